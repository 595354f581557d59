//! A connection as another user, as with `kubectl --as`.

use std::path::Path;

use super::environment::Environment;
use super::{ConnectError, Transport, kubeconfig};

/// [`Transport::connect_in_context`] as this user. Without groups, those that the kubeconfig impersonates stay.
pub fn connect_as(
    kubeconfig: Option<&Path>,
    context: Option<&str>,
    environment: &Environment,
    user: &str,
    groups: &[String],
) -> Result<Transport, ConnectError> {
    let mut access = kubeconfig::find(kubeconfig, context, environment)?;

    let login = &mut access.config.auth_info;
    login.impersonate = Some(user.to_owned());
    if !groups.is_empty() {
        login.impersonate_groups = Some(groups.to_vec());
    }
    Transport::with_access(access)
}

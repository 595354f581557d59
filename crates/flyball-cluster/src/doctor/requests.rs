//! Why requests fail, in the words of the findings.

use std::error::Error;

use flyball_client::api_error::ApiError;
use flyball_client::transport::failure::ConnectionError;
use flyball_explain::doctor::diagnosis::Examination;
use flyball_explain::doctor::{Finding, Trouble};
use flyball_explain::input::export::messages::without_secrets;

/// The result of `doctor` if it can't connect.
pub fn without_connection(error: &ConnectionError) -> Examination {
    let finding = Finding {
        id: "server",
        text: format!(
            "Flyball can't connect to {}: {}.",
            error.cluster, error.cause
        ),
        next: Some(error.advice.to_owned()),
    };

    Examination {
        of_cluster: vec![finding],
        ..Examination::default()
    }
}

/// Whether the cause may be on the way from Flyball to the API server.
pub(super) const fn may_be_own(trouble: &Trouble) -> bool {
    !matches!(trouble, Trouble::Forbidden | Trouble::Missing)
}

pub(super) fn trouble(error: ApiError) -> Trouble {
    match error {
        ApiError::Status { code, message, .. } => {
            Trouble::of_status(code, without_secrets(&message))
        }
        ApiError::NoAnswer { cause, .. } => Trouble::Silent(first_cause(&*cause)),
        ApiError::Unreadable { .. } => Trouble::Failed(error.to_string()),
    }
}

/// What people understand: `Connection refused` in place of the errors that it led to.
fn first_cause(error: &(dyn Error + 'static)) -> String {
    let mut first = error;
    while let Some(source) = first.source() {
        first = source;
    }
    first.to_string()
}

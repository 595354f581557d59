//! The environment variables that determine how a cluster is reached. The library does not read
//! them itself.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};

/// The variables of a process, as `std::env::vars_os()` returns them.
#[derive(Clone, Default)]
pub struct Environment(BTreeMap<OsString, OsString>);

impl Environment {
    /// The value of the first of `names` that is set and not empty.
    pub(super) fn get(&self, names: &[&str]) -> Option<&OsStr> {
        let mut values = names
            .iter()
            .filter_map(|name| self.0.get(OsStr::new(name)).map(OsString::as_os_str));
        values.find(|value| !value.is_empty())
    }

    /// The same as text; `None` if it is not UTF-8.
    pub(super) fn text(&self, names: &[&str]) -> Option<&str> {
        self.get(names).and_then(OsStr::to_str)
    }
}

impl<N: Into<OsString>, V: Into<OsString>> FromIterator<(N, V)> for Environment {
    fn from_iter<I: IntoIterator<Item = (N, V)>>(variables: I) -> Self {
        let variables = variables.into_iter();
        Self(variables.map(|(n, v)| (n.into(), v.into())).collect())
    }
}

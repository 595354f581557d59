//! The name of an HPA. It has no UID: an object that is deleted and created again keeps its key.

use std::fmt;

use flyball_hpa::kind::Kind;

/// Namespace, name and kind of an HPA.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ObjectKey {
    /// Its namespace.
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// Its kind: a twin and a native HPA may have the same name.
    pub kind: Kind,
}

impl ObjectKey {
    /// The key of the native HPA `namespace/name`.
    pub fn new(namespace: impl Into<String>, name: impl Into<String>) -> Self {
        Self {
            namespace: namespace.into(),
            name: name.into(),
            kind: Kind::Native,
        }
    }
}

impl fmt::Display for ObjectKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            Kind::Native => write!(f, "{}/{}", self.namespace, self.name),
            Kind::Twin => write!(
                f,
                "{}/{}/{}",
                self.namespace,
                self.kind.short_name(),
                self.name
            ),
        }
    }
}

//! The pauses in the annotations of a ScaledObject.
//!
//! Source: KEDA 2.21.0, `apis/keda/v1alpha1/scaledobject_types.go` (`NeedToBePausedByAnnotation`, `getBoolAnnotation`).

/// What a user has told KEDA to pause.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KedaPauses {
    /// The annotation `paused`.
    pub all: bool,
    /// `paused-scale-out`.
    pub scale_out: bool,
    /// `paused-scale-in`.
    pub scale_in: bool,
    /// `paused-replicas`, or its text if that is no replica count.
    pub replicas: Option<Result<i32, String>>,
}

impl KedaPauses {
    /// The pauses of a ScaledObject. `annotation` returns the value for a full name.
    pub fn read<T: AsRef<str>>(annotation: impl Fn(&str) -> Option<T>) -> Self {
        let value = |name: &str| annotation(&format!("autoscaling.keda.sh/{name}"));
        let is_on = |name: &str| value(name).is_some_and(|text| is_true_for_keda(text.as_ref()));
        let count = |text: &str| {
            let count = text.parse().ok().filter(|count| *count >= 0);
            count.ok_or_else(|| text.to_owned())
        };

        Self {
            all: is_on("paused"),
            scale_out: is_on("paused-scale-out"),
            scale_in: is_on("paused-scale-in"),
            replicas: value("paused-replicas").map(|text| count(text.as_ref())),
        }
    }

    /// Whether the user wants no scale-up.
    pub fn up(&self) -> bool {
        self.all || self.replicas.is_some() || self.scale_out
    }

    /// Whether the user wants no scale-down.
    pub fn down(&self) -> bool {
        self.all || self.replicas.is_some() || self.scale_in
    }
}

/// KEDA takes the value of an annotation for true unless Go reads it as false.
pub fn is_true_for_keda(text: &str) -> bool {
    !["0", "f", "F", "false", "False", "FALSE"].contains(&text)
}

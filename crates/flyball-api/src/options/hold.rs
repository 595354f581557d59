//! What takes the place of an option that protects pods, while that option can't work.

/// Scale-downs stop at a replica count. Scale-ups go on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScaleDownHold {
    /// The annotation of the option whose place it takes.
    pub option: &'static str,
    /// The most replicas that it keeps.
    pub replicas: i32,
    /// It follows the word "because".
    pub cause: String,
    /// What ends the hold.
    pub advice: String,
}

impl ScaleDownHold {
    /// The value of [`Self::replicas`] that stops every scale-down.
    pub const ALL_REPLICAS: i32 = i32::MAX;

    /// What it does and why, as a sentence without its full stop.
    pub fn describe(&self) -> String {
        let cause = &self.cause;
        match self.replicas {
            Self::ALL_REPLICAS => format!("Flyball makes no scale-down, because {cause}"),
            replicas => format!("Flyball makes no scale-down below {replicas}, because {cause}"),
        }
    }
}

//! Standing settings without a symptom. An overview counts them, and gives them no row.

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Routine {
    LongOff,
    FixedSize,
    Lint,
}

impl Routine {
    /// What follows the number of autoscalers.
    pub(crate) const fn words(self) -> &'static str {
        match self {
            Self::LongOff => "at 0 replicas for more than a day",
            Self::FixedSize => "with a fixed size, and no symptom",
            Self::Lint => "with a lint finding, and no symptom",
        }
    }
}

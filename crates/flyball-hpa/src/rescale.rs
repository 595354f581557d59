//! Which of a workload's pods a past decision saw. `explain` and the shadow only see the pods after it.

/// A decision that has changed the replica count, or kept it.
#[derive(Clone, Copy, Debug)]
pub struct Rescale {
    /// The replicas before it.
    pub from: i32,
    /// The replicas after it.
    pub to: i32,
}

impl Rescale {
    /// How many of the pods that are new since then it has added itself. It was made without them.
    pub fn added(self, new_pods: i64) -> i64 {
        new_pods.min(self.change()).max(0)
    }

    /// How many of the pods that are gone since then it has removed itself. It was made with them.
    pub fn removed(self, gone_pods: i64) -> i64 {
        gone_pods.min(-self.change()).max(0)
    }

    fn change(self) -> i64 {
        i64::from(self.to) - i64::from(self.from)
    }
}

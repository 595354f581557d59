//! Stops scale-downs in the place of an option that can't work. It never adds a replica.

use super::{Override, Size};
use crate::policy::{Policy, Text};

/// The replicas that stay while an option can't protect them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldReplicas {
    /// The most that stay.
    pub replicas: i32,
    /// The option whose place this takes.
    pub option: Override,
    /// What is held and why, as messages print it.
    pub message: Text,
}

pub(super) fn apply(held: Option<&HeldReplicas>, policy: &Policy, size: &mut Size) {
    let Some(held) = held else {
        return;
    };

    let kept = if held.replicas >= size.from {
        size.from
    } else {
        held.replicas.min(policy.replicas_max)
    };
    size.set(size.to.max(kept), held.option, held.message.to_string());
}

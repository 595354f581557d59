//! The gates in a decision record: the names of those that are on, and then the release if one was
//! named.

use serde::{Deserialize, Serialize};

use super::{Gate, Gates};
use crate::release::Release;

#[derive(Serialize, Deserialize)]
#[serde(untagged)]
pub(crate) enum Entry {
    Gate(Gate),
    Release { release: String },
}

impl From<Gates> for Vec<Entry> {
    fn from(gates: Gates) -> Self {
        let release = gates.named_release().map(|release| Entry::Release {
            release: release.name().to_owned(),
        });
        let on = Vec::<Gate>::from(gates).into_iter();
        on.map(Entry::Gate).chain(release).collect()
    }
}

impl TryFrom<Vec<Entry>> for Gates {
    type Error = String;

    fn try_from(entries: Vec<Entry>) -> Result<Self, String> {
        let add = |gates: Self, entry| match entry {
            Entry::Gate(gate) => Ok(gates.with(gate)),
            Entry::Release { release } => Release::named(&release)
                .map(|release| gates.in_release(release))
                .ok_or_else(|| {
                    format!("this version of Flyball does not know Kubernetes {release}")
                }),
        };
        let none = Self::from(Vec::<Gate>::new());
        entries.into_iter().try_fold(none, add)
    }
}

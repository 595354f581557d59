//! A shadow's whole report. [`Page`] is released and exhaustive, so newer keys are added here.

use std::fmt;

use flyball_text::words::grouped;
use serde::{Deserialize, Serialize};

use super::Shadow;
use super::page::Page;

/// How often a shadow and the acting controller agreed, and how much was not compared.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ShadowReport {
    /// The decisions that were compared.
    #[serde(flatten)]
    pub page: Page,
    /// The syncs that were skipped, because their adapter had no capacity to spare, and those that depend on a skipped one.
    /// Releases before 0.7.0 skipped none.
    #[serde(default)]
    pub not_compared: u64,
}

impl ShadowReport {
    /// The report up to now.
    pub fn of(shadow: &Shadow) -> Self {
        let page = shadow.page();
        let state = shadow.state();

        Self {
            page,
            not_compared: state.records.values().map(|one| one.not_compared).sum(),
        }
    }
}

impl fmt::Display for ShadowReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.page.write_summary(f)?;

        let skipped = match self.not_compared {
            0 => None,
            1 => Some("1 sync was".to_owned()),
            many => Some(format!("{} syncs were", grouped(many))),
        };
        if let Some(skipped) = skipped {
            writeln!(
                f,
                "{skipped} not compared, to leave a metrics adapter to the other controller"
            )?;
        }

        self.page.write_details(f)
    }
}

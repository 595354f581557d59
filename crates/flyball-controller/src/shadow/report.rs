//! The report of a shadow on its admin endpoint: JSON for programs, text for people.

use std::fmt;

use flyball_text::words::grouped;
use serde::{Deserialize, Serialize};

use crate::shadow::cause::Cause;

/// The path of the report on the admin endpoint.
pub const PATH: &str = "/shadow";

/// How often a shadow and the acting controller agreed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ShadowReport {
    /// When the comparison started.
    pub since: String,
    /// When the report was made.
    pub until: String,
    /// Decisions that were compared.
    pub decisions: u64,
    /// Decisions that were the same.
    pub agreed: u64,
    /// Settings that seem to differ.
    pub settings: Vec<OtherSetting>,
    /// Each HPA, those with the most differences first.
    pub autoscalers: Vec<Autoscaler>,
    /// The syncs that were skipped, because their adapter had no capacity to spare, and those that depend on a skipped one.
    /// Releases before 0.7.0 skipped none.
    #[serde(default)]
    pub not_compared: u64,
}

/// A setting that seems to differ.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OtherSetting {
    /// The flag.
    pub flag: String,
    /// The shadow's value.
    pub shadow: String,
    /// The lowest value that explains the other controller's decisions.
    pub other_from: String,
    /// The highest such value.
    pub other_to: String,
}

/// One HPA.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Autoscaler {
    /// Its namespace.
    pub namespace: String,
    /// Its name, after `fhpa/` if it is a twin.
    pub name: String,
    /// When its comparison started.
    pub since: String,
    /// Decisions that were compared.
    pub decisions: u64,
    /// Decisions that were the same.
    pub agreed: u64,
    /// Whether it has `External` or `Object` metrics, whose values the shadow takes from the status. Older reports lack this.
    #[serde(default)]
    pub values_from_status: bool,
    /// The differences, by cause.
    pub differences: Vec<Difference>,
}

/// Differences with one cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Difference {
    /// The cause.
    pub cause: Cause,
    /// The cause in a sentence.
    pub text: String,
    /// Their number.
    pub count: u64,
    /// The last one.
    pub last: Example,
}

/// One difference.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Example {
    /// Its time.
    pub at: String,
    /// Replicas before.
    pub from: i32,
    /// Replicas that the other controller decided on.
    pub other: i32,
    /// Replicas that the shadow decided on.
    pub shadow: i32,
}

impl ShadowReport {
    /// HPAs with differences.
    pub(crate) fn differing(&self) -> usize {
        let differ = |one: &&Autoscaler| one.agreed < one.decisions;
        self.autoscalers.iter().filter(differ).count()
    }
}

/// Rounded down, so that 100% means all of them.
fn percent(part: u64, whole: u64) -> String {
    if whole == 0 {
        return "-".to_owned();
    }
    let tenths = u128::from(part) * 1000 / u128::from(whole);
    if tenths == 1000 {
        "100%".to_owned()
    } else {
        format!("{}.{}%", tenths / 10, tenths % 10)
    }
}

impl fmt::Display for ShadowReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_summary(f)?;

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

        self.write_details(f)
    }
}

impl ShadowReport {
    /// The first line.
    fn write_summary(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let differing = self.differing();
        let all = self.autoscalers.len();
        let hpas = if all == 1 { "HPA" } else { "HPAs" };
        let (decisions, agree) = match self.decisions {
            1 => ("decision", "agrees"),
            _ => ("decisions", "agree"),
        };
        let differ = match differing {
            0 => "none differs".to_owned(),
            1 => "1 HPA differs".to_owned(),
            many => format!("{many} HPAs differ"),
        };

        if self.decisions == 0 {
            writeln!(
                f,
                "no decisions yet for {all} {hpas}; try again in a minute"
            )
        } else {
            writeln!(
                f,
                "{} of {} {decisions} of {all} {hpas} {agree}; {differ}",
                percent(self.agreed, self.decisions),
                grouped(self.decisions),
            )
        }
    }

    fn write_details(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "counted from {} to {}", self.since, self.until)?;

        let all = self.autoscalers.iter();
        let of_status = match all.filter(|one| one.values_from_status).count() {
            0 => None,
            1 => Some("1 HPA".to_owned()),
            many => Some(format!("{many} HPAs")),
        };
        if let Some(hpas) = of_status {
            writeln!(
                f,
                "for {hpas}, it took External and Object values from the status, and compared only the decisions"
            )?;
        }

        for setting in &self.settings {
            writeln!(f, "{setting}")?;
        }

        if self.autoscalers.is_empty() {
            return Ok(());
        }
        let names = self.autoscalers.iter().map(Autoscaler::full_name);
        let width = names.map(|name| name.len()).max().unwrap_or(0).max(4);
        writeln!(
            f,
            "\n{:width$}  {:>9}  {:>7}  DIFFERENCES",
            "HPA", "DECISIONS", "AGREE"
        )?;

        for one in &self.autoscalers {
            let agree = percent(one.agreed, one.decisions);
            let row = format!(
                "{:width$}  {:>9}  {agree:>7}",
                one.full_name(),
                one.decisions
            );
            writeln!(
                f,
                "{row}{}",
                if one.differences.is_empty() {
                    "  none"
                } else {
                    ""
                }
            )?;
            for difference in &one.differences {
                writeln!(f, "  {difference}")?;
            }
        }
        Ok(())
    }
}

impl Autoscaler {
    fn full_name(&self) -> String {
        format!("{}/{}", self.namespace, self.name)
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Example {
            at,
            from,
            other,
            shadow,
        } = &self.last;
        write!(
            f,
            "{} x {}; last at {at}: from {from} replicas to {other}, the shadow to {shadow}",
            self.count, self.text
        )
    }
}

impl fmt::Display for OtherSetting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            flag,
            shadow,
            other_from,
            other_to,
        } = self;
        if other_from == other_to {
            write!(
                f,
                "{flag} is {shadow} here; {other_from} explains the other controller's decisions"
            )
        } else {
            write!(
                f,
                "{flag} is {shadow} here; a value from {other_from} to {other_to} explains the other controller's decisions"
            )
        }
    }
}

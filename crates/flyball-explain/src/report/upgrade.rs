//! What another release of Kubernetes would do with the present values of an autoscaler, and why.

use std::fmt;

use flyball_core::release::{Change, Release};
use flyball_core::step::Hold;
use flyball_text::words::harmless;
use serde::Serialize;

use super::{Options, has_values};
use crate::evidence::status::Status;
use crate::input::bundle::{Bundle, BundleError};
use crate::input::inputs::Inputs;
use crate::input::situation::{Situation, is_of_flyball};
use crate::words::count;

/// The autoscalers that another release would scale differently. As JSON it is a stable interface.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Upgrade {
    from: &'static str,
    to: &'static str,
    #[serde(skip)]
    releases: (Release, Release),
    different: Vec<Difference>,
    /// How many would be scaled in the same way.
    same: usize,
    /// The names of those whose pods or metrics are not known, or whose metrics fail in both releases.
    unknown: Vec<String>,
    /// How many Flyball's controller scales, which keeps its profile.
    of_flyball: usize,
}

/// The result for one autoscaler.
#[derive(Clone, Debug)]
pub struct Comparison(Verdict);

#[derive(Clone, Debug)]
enum Verdict {
    Same,
    Unknown(String),
    OfFlyball,
    Different(Difference),
}

#[derive(Clone, Debug, Serialize)]
struct Difference {
    autoscaler: String,
    replicas: i32,
    before: Goal,
    after: Goal,
    causes: Vec<Cause>,
}

#[derive(Clone, Debug, Serialize)]
struct Cause {
    since: &'static str,
    function: &'static str,
    text: String,
}

/// Where a sync leads. Stabilization windows and policies only delay that, so they are left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "result", rename_all = "kebab-case")]
enum Goal {
    Scales { replicas: i32 },
    Fails,
    Off,
}

impl Goal {
    fn new(situation: &Situation, release: Release) -> Self {
        let mut settings = situation.controller.settings.clone();
        settings.gates = settings.gates.in_release(release);
        let inputs = Inputs::under(situation, &situation.hpa, &settings);
        let verdict = inputs.decide();
        let policy = &inputs.policy;
        let outcome = &verdict.outcome;
        let asked = outcome.recommendation.as_ref().map(|best| best.replicas);
        match (asked, verdict.to) {
            (Some(asked), _) => Self::Scales {
                replicas: asked.min(policy.replicas_max).max(policy.min()),
            },
            _ if outcome.hold == Some(Hold::Paused) => Self::Off,
            (None, Some(replicas)) if outcome.error.is_none() => Self::Scales { replicas },
            _ => Self::Fails,
        }
    }
}

impl fmt::Display for Goal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scales { replicas } => write!(f, "recommends {replicas}"),
            Self::Fails => f.write_str("fails and stops scaling"),
            Self::Off => f.write_str("leaves the workload at zero whatever its metrics are"),
        }
    }
}

impl Upgrade {
    /// An empty list for a change between these releases. It may also lead to an older one.
    pub const fn new(from: Release, to: Release) -> Self {
        Self {
            from: from.name(),
            to: to.name(),
            releases: (from, to),
            different: Vec::new(),
            same: 0,
            unknown: Vec::new(),
            of_flyball: 0,
        }
    }

    /// Compares the releases for the autoscaler `name` of a bundle.
    ///
    /// # Errors
    /// There is no such autoscaler, or one of the objects that it needs can't be read.
    pub fn compare(
        &self,
        bundle: &Bundle,
        name: &str,
        options: &Options,
    ) -> Result<Comparison, BundleError> {
        let (situation, ..) = options.situation(bundle, name)?;
        let (from, to) = self.releases;
        let hpa = &situation.hpa;
        if is_of_flyball(hpa) && !options.has_profile {
            return Ok(Comparison(Verdict::OfFlyball));
        }

        let autoscaler = format!("{}/{}", hpa.metadata.namespace, hpa.metadata.name);
        // Apply the changes between the releases one by one, to see which of them matter.
        let before = Goal::new(&situation, from);
        let mut causes = Vec::new();
        let mut after = before;
        for (change, release) in from.steps_to(to) {
            let next = Goal::new(&situation, release);
            causes.extend((next != after).then(|| Cause::new(change)));
            after = next;
        }

        let is_known = has_values(
            &situation,
            &Status::new(hpa, &situation.controller.settings),
        );
        Ok(Comparison(match &situation.scale {
            Ok(scale) if is_known && before != after => Verdict::Different(Difference {
                autoscaler,
                replicas: scale.spec.replicas,
                before,
                after,
                causes,
            }),
            Ok(_) if is_known && before != Goal::Fails => Verdict::Same,
            _ => Verdict::Unknown(autoscaler),
        }))
    }

    /// Adds the result for one autoscaler.
    pub fn add(&mut self, Comparison(verdict): Comparison) {
        match verdict {
            Verdict::Same => self.same += 1,
            Verdict::OfFlyball => self.of_flyball += 1,
            Verdict::Unknown(name) => self.unknown.push(name),
            Verdict::Different(difference) => self.different.push(difference),
        }
    }
}

impl Cause {
    fn new(change: Change) -> Self {
        Self {
            since: change.since().name(),
            function: change.function(),
            text: change.to_string(),
        }
    }
}

/// **Bound:** the autoscalers that the text names as not compared.
const UNKNOWN_MAX: usize = 10;

impl fmt::Display for Upgrade {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let from = self.from;
        let to = self.to;
        let different = self.different.len();
        match different + self.same {
            0 => writeln!(f, "No autoscaler could be compared.")?,
            all => writeln!(
                f,
                "With their present values, Kubernetes {to} would scale {different} of {} differently than {from}.",
                count(all as i64, "autoscaler")
            )?,
        }

        for one in &self.different {
            let name = harmless(&one.autoscaler);
            let size = count(one.replicas, "replica");
            let before = one.before;
            let after = one.after;
            writeln!(f, "\n{name} has {size}: {from} {before}, and {to} {after}.")?;
            for cause in &one.causes {
                writeln!(f, "  {}", cause.text)?;
            }
        }

        if !self.unknown.is_empty() {
            let names = &self.unknown[..self.unknown.len().min(UNKNOWN_MAX)];
            let more = if names.len() < self.unknown.len() {
                ", …"
            } else {
                ""
            };
            writeln!(
                f,
                "\nNot compared, because pods or metrics are unknown or fail in both releases: {}{more}",
                harmless(&names.join(", "))
            )?;
        }

        if self.of_flyball > 0 {
            let some = count(self.of_flyball as i64, "autoscaler");
            writeln!(
                f,
                "\nNot compared: {some} of Flyball's controller, which only follows an upgrade with `--profile cluster`. This command takes that flag, too."
            )?;
        }

        Ok(())
    }
}

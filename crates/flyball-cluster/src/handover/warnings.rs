//! What a user must know about a handover that succeeds.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::deployer::Deployer;
use flyball_api::options::names::{is_option, short};
use flyball_hpa::kind::Kind;
use serde::Deserialize as _;
use serde_json::Value;

use super::{Handover, copy};

impl Handover<'_> {
    /// One line for each warning about the handover of `old`.
    pub(super) fn warning(&self, old: &Value, new: &Value) -> Option<String> {
        // An HPA that existed before may lack the options, so they are taken from the old one.
        let copied = if copy::has_period_field(new) {
            copy::with_same_spec(old, self.to)
        } else {
            copy::copy(old, self.to)
        };

        let read = |object: &Value| HorizontalPodAutoscaler::deserialize(object).ok();
        let ended = read(&copied).and_then(|new| self.options_end(&new));
        let undone = read(old).and_then(|old| self.is_undone(&old));
        let lines: Vec<_> = [
            ended,
            self.tolerance_ends(old, new),
            undone,
            self.is_needless(old),
            self.is_not_assisted(new),
        ]
        .into_iter()
        .flatten()
        .collect();
        (!lines.is_empty()).then(|| lines.join("\n"))
    }

    fn tolerance_ends(&self, old: &Value, new: &Value) -> Option<String> {
        (copy::lacks_tolerances(new) && !copy::lacks_tolerances(old)).then(|| {
            format!(
                "{} lacks the twin's tolerance, so that of the controller applies; before \
                 Kubernetes 1.35, the API server drops that field",
                self.id(self.to)
            )
        })
    }

    fn is_not_assisted(&self, new: &Value) -> Option<String> {
        (self.to == Kind::Native && copy::has_period_field(new)).then(|| {
            format!(
                "{} keeps spec.syncPeriodSeconds, so assist mode leaves it alone",
                self.id(self.to)
            )
        })
    }

    fn is_needless(&self, old: &Value) -> Option<String> {
        (self.to == Kind::Twin && copy::has_period_field(old)).then(|| {
            format!(
                "this cluster stores spec.syncPeriodSeconds, so {} needs no twin for its sync \
                 period alone",
                self.id(self.from)
            )
        })
    }

    /// An option that holds no replicas is no reason to refuse, because `helm uninstall` must be able to return twins.
    fn options_end(&self, new: &HorizontalPodAutoscaler) -> Option<String> {
        let names = new.metadata.annotations.keys();
        let names: Vec<_> = names
            .filter(|name| is_option(name))
            .map(|name| short(name))
            .collect();
        (self.to == Kind::Native && !names.is_empty()).then(|| {
            format!(
                "{} has options that the built-in controller ignores: {}",
                self.id(self.to),
                names.join(", "),
            )
        })
    }

    /// The new autoscaler keeps the tool's labels and annotations, because Helm takes an existing object into a release only
    /// if it has them.
    fn is_undone(&self, old: &HorizontalPodAutoscaler) -> Option<String> {
        Some(format!(
            "{} is managed by {}, which undoes the handover as long as its manifest has that kind: replace the manifest there with \
             what `flyball convert --to {} FILE` prints",
            self.id(self.from),
            Deployer::of(&old.metadata)?,
            self.form(),
        ))
    }
}

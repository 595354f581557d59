//! A request to the rules of prometheus-adapter, and their answer.

use flyball_api::selector::Selector;

use super::Reading;

/// What a request is about.
#[derive(Clone, Copy, Debug)]
pub enum Described<'a> {
    /// Each of these pods.
    Pods(&'a Selector),
    /// One object.
    Object {
        /// With its group, as in `ingresses.networking.k8s.io`.
        resource: &'a str,
        /// The name of the object.
        name: &'a str,
    },
    /// It is for an external metric.
    Nothing,
}

/// The values of a rule. The response names the rule and its query in the field `rule`, which only `explain` reads.
#[derive(Debug)]
pub struct RuleReadings {
    /// The place of the rule in its file.
    pub rule: String,
    /// PromQL.
    pub query: String,
    /// Why there are no readings.
    pub why_empty: Option<String>,
    /// For an external metric, each has the labels of its series in place of an object.
    pub readings: Vec<Reading>,
}

/// Why rules have no values.
#[derive(Debug)]
pub enum RuleRefusal {
    /// There is no such metric, or not for this object.
    NotFound(String),
    /// The values can't be read.
    Failed(String),
}

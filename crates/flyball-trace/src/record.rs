//! The record of one decision, its schema version, and its line of JSON.

use flyball_core::final_reason::FinalReason;
use flyball_core::options::{OVERRIDDEN, Override};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::inputs::{self, Inputs};
use crate::step::Step;

/// The version this crate writes. Fields and steps may be added within a version; any other change
/// needs a new one.
pub const SCHEMA: u32 = 1;

/// What one sync decided, and why: one JSON object on one line.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DecisionRecord {
    /// [`SCHEMA`].
    pub schema: u32,
    /// The time of the snapshot, in milliseconds since the Unix epoch. The core uses the same unit,
    /// so nothing is rounded.
    pub at_ms: i64,
    /// The autoscaler that decided.
    pub autoscaler: Autoscaler,
    /// The object that is scaled.
    pub target: Target,
    /// Which version's arithmetic was used, by name.
    pub profile: String,
    /// The metrics of the specification, in order. Steps refer to them by index.
    pub metrics: Vec<Metric>,
    /// The replica count before the sync; absent if the scale could not be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<i32>,
    /// The replica count after the sync; the same as `from` unless a new one was written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<i32>,
    /// The largest replica count that a metric asked for, if any metric gave one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recommendation: Option<Recommendation>,
    /// The id of the reason why the replica count was kept, if it was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<String>,
    /// What was done to the replica count.
    pub action: Action,
    /// The conditions of the next status, in order.
    pub conditions: Vec<Condition>,
    /// The events that were sent, in order.
    pub events: Vec<Event>,
    /// The error of the sync, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// The explanation, in the order of the decision; empty when steps were not recorded.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<Step>,
    /// What the decision was based on, if that was recorded.
    #[serde(
        default,
        deserialize_with = "inputs::known",
        skip_serializing_if = "Option::is_none"
    )]
    pub inputs: Option<Box<Inputs>>,
}

/// The autoscaler a record belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Autoscaler {
    /// Its namespace.
    pub namespace: String,
    /// Its name.
    pub name: String,
}

/// The scaled object; it lives in the namespace of the autoscaler.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Target {
    /// Its kind.
    pub kind: String,
    /// Its name.
    pub name: String,
}

/// One metric of the specification.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Metric {
    /// `type` of the specification.
    #[serde(rename = "type")]
    pub kind: String,
    /// Resource or metric name; empty for an unknown type.
    pub name: String,
    /// The container, for a ContainerResource metric.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container: Option<String>,
    /// `Kind/name` of the described object, for an Object metric.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub object: Option<String>,
    /// The target value that is used; absent if no field is set that this source reads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub aim: Option<Aim>,
}

/// The target of a metric, in its unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Aim {
    /// Percent of the request.
    UtilizationPercent(i32),
    /// Thousandths, average per pod.
    AverageValueMilli(i64),
    /// Thousandths, in total.
    ValueMilli(i64),
}

/// The largest replica count that a metric asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recommendation {
    /// Replicas; below zero counts as zero.
    pub replicas: i32,
    /// The index of the metric that asks for them; absent if no metric does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metric: Option<usize>,
}

/// What was done to the replica count. The names are the values of Kubernetes' metric label
/// `action`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Action {
    /// It grew.
    ScaleUp,
    /// It shrank.
    ScaleDown,
    /// Nothing.
    None,
}

/// A condition of the next status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Condition {
    /// Its type.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its status.
    pub status: String,
    /// Its reason.
    pub reason: String,
    /// Its message.
    pub message: String,
    /// When its status last changed, in milliseconds since the Unix epoch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<i64>,
}

/// An event on the autoscaler.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// `Normal` or `Warning`.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its reason.
    pub reason: String,
    /// Its message.
    pub message: String,
}

/// Why a line is not a decision record.
#[derive(Debug, Error)]
pub enum ReadError {
    /// Not JSON, or without the fields of a record.
    #[error("this is not a decision record: {0}")]
    Shape(#[source] serde_json::Error),
    /// Written by another version.
    #[error(
        "the record has schema version {found}; this version of Flyball reads version {SCHEMA}"
    )]
    Schema {
        /// The version in the line.
        found: u32,
    },
}

impl DecisionRecord {
    /// The option that chose the replica count of this sync, or else why it did not scale.
    /// `None` if it scaled without an option, or if this version doesn't know the reason.
    pub fn final_reason(&self) -> Option<FinalReason> {
        if let Some(id) = &self.hold {
            return FinalReason::of_id(id);
        }

        let condition = self.conditions.iter().find(|one| one.kind == OVERRIDDEN)?;
        Override::of_reason(&condition.reason).map(FinalReason::of_option)
    }

    /// What the options of the autoscaler ask for, if they have changed the size that the steps end
    /// with.
    pub fn overridden(&self) -> Option<&str> {
        let mut conditions = self.conditions.iter();
        let found = conditions.find(|one| one.kind == OVERRIDDEN && one.status == "True");
        found.map(|one| one.message.as_str())
    }

    /// The record as one line of JSON, without a newline.
    ///
    /// # Panics
    /// Never: a record has only text keys, and every number in it has a JSON form.
    pub fn to_json_line(&self) -> String {
        serde_json::to_string(self).expect("a record has text keys and no failing serializer")
    }

    /// Reads a record from a line of JSON. Fields and steps that this version does not know are
    /// ignored.
    pub fn from_json_line(line: &str) -> Result<Self, ReadError> {
        #[derive(Deserialize)]
        struct Head {
            schema: u32,
        }

        let head: Head = serde_json::from_str(line).map_err(ReadError::Shape)?;
        if head.schema != SCHEMA {
            return Err(ReadError::Schema { found: head.schema });
        }
        serde_json::from_str(line).map_err(ReadError::Shape)
    }
}

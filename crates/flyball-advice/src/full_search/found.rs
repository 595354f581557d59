//! The result of a search as lines of JSON: a header, then the front.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use flyball_scenario::part::{MergeError, Part, WHOLE};
use serde::de::Error as _;
use serde::{Deserialize, Serialize};
use serde_json::{Error, Value};

use super::front::Front;
use super::problem::Problem;
use super::score::{Pain, Score};
use crate::advice::Advice;
use crate::case::Case;
use crate::knob::Setting;

/// The version of this format. Later releases may add fields to a version, but don't change or
/// remove any.
const SCHEMA: u32 = 1;

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Found {
    /// What was searched.
    pub header: Header,
    /// The front, the cheapest setting first.
    pub points: Vec<Point>,
}

/// The first line.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Header {
    /// Always `tune`.
    flyball: String,
    /// The version of the format: [`SCHEMA`].
    schema: u32,
    /// The number of the part, from 0.
    part: usize,
    /// The number of parts.
    of: usize,
    /// The number of points.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    rows: Option<usize>,
    /// The name of the autoscaler.
    pub autoscaler: String,
    /// How overload is measured.
    pub pain: Pain,
    /// The highest load that a pod may have, in percent of its request.
    pub peak_percent: i64,
    /// The number of days on which each setting is tested.
    pub days: usize,
    /// The highest number of runs of the whole search.
    pub runs: usize,
    /// The results of today's setting.
    pub today: Score,
    /// The advice, if the points are its trade-offs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    advice: Option<Value>,
}

/// A setting and its results.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Point {
    /// The fields of the manifest that differ from today's, by their paths.
    pub set: BTreeMap<String, Value>,
    /// The results.
    #[serde(flatten)]
    pub score: Score,
}

/// The fields of a point. Fewer fields are sorted first.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Fields(BTreeMap<String, Value>);

impl Ord for Fields {
    fn cmp(&self, other: &Self) -> Ordering {
        let key = |fields: &Self| (fields.0.len(), serde_json::json!(fields.0).to_string());
        key(self).cmp(&key(other))
    }
}

impl PartialOrd for Fields {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Header {
    pub(crate) fn new(problem: &Problem, part: Part, runs: usize, today: Score) -> Self {
        Self {
            flyball: "tune".to_owned(),
            schema: SCHEMA,
            part: part.index,
            of: part.of,
            rows: None,
            autoscaler: problem.name().to_owned(),
            pain: problem.pain,
            peak_percent: problem.peak_percent,
            days: problem.days(),
            runs,
            today,
            advice: None,
        }
    }
}

impl Found {
    /// The trade-offs of advice in this format, with the whole advice in the header.
    pub fn of_advice(problem: &Problem, case: &Case, advice: &Advice) -> Self {
        let today = problem.score(&Setting::default());
        let points = advice.points.iter().map(|point| Point {
            set: point.set.clone(),
            score: problem.score_of(&case.hpa_with(&point.set)),
        });
        let header = Header {
            rows: Some(advice.points.len()),
            advice: Some(serde_json::json!(advice)),
            ..Header::new(problem, WHOLE, advice.tried, today)
        };
        Self {
            header,
            points: points.collect(),
        }
    }

    /// Keeps the points that belong to the front.
    pub(crate) fn of(mut header: Header, points: impl Iterator<Item = Point>) -> Self {
        let mut front = Front::default();
        for point in points {
            front.add(point.score, Fields(point.set));
        }
        let points = front.into_points().into_iter();
        let points = points.map(|(score, Fields(set))| Point { set, score });
        let points: Vec<_> = points.collect();
        header.rows = Some(points.len());
        Self { header, points }
    }

    /// Joins the points of several parts and writes those that belong to the front, a line each.
    pub(crate) fn best<'t>(
        lines: impl Iterator<Item = (Part, &'t str)>,
    ) -> Result<Vec<String>, MergeError> {
        let mut front = Front::default();
        for (part, line) in lines {
            let point: Point = serde_json::from_str(line).map_err(|error| MergeError::Line {
                part,
                why: error.to_string(),
            })?;
            front.add(point.score, Fields(point.set));
        }
        let points = front.into_points().into_iter();
        Ok(points
            .map(|(score, Fields(set))| line(&Point { set, score }))
            .collect())
    }

    /// Parses the output of [`Self::lines`].
    ///
    /// # Errors
    /// A line has another format or is missing, or the text is a single part of a search.
    pub fn read(text: &str) -> serde_json::Result<Self> {
        let mut lines = text.lines();
        let header: Header = serde_json::from_str(lines.next().unwrap_or_default())?;
        let points: Vec<_> = lines.map(serde_json::from_str).collect::<Result<_, _>>()?;
        if header.rows.is_some_and(|rows| rows != points.len()) {
            return Err(Error::custom(
                "lines are missing at the end: copy the whole file",
            ));
        }
        Ok(Self { header, points })
    }

    /// A line for the header and one for each point.
    pub fn lines(&self) -> String {
        let points: String = self.points.iter().map(line).collect();
        line(&self.header) + &points
    }
}

fn line(value: &impl Serialize) -> String {
    // This can't fail, because all keys are strings.
    serde_json::to_string(value).unwrap_or_default() + "\n"
}

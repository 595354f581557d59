//! Checks `flyball validate` with manifests that people have asked about, and the response of an
//! API server to each. The names and the order of the cases have no meaning.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use flyball_api::gates::{Gate, Gates};
use flyball_manifest::{Checker, Fault, Problem};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::report::{Tally, Verdict};

#[derive(Deserialize)]
struct Case {
    id: String,
    title: String,
    #[serde(default)]
    expected: Expected,
}

#[derive(Default, Deserialize)]
struct Expected {
    /// `None` if the case is about something else.
    validate: Option<Answer>,
}

/// The response of a server.
#[derive(Deserialize)]
struct Answer {
    outcome: String,
    #[serde(default)]
    errors: Vec<Broken>,
    #[serde(default)]
    unknown_fields: Vec<String>,
    #[serde(default)]
    bad_fields: Vec<String>,
    /// The response if unknown fields are ignored.
    lenient: Option<Box<Answer>>,
    /// The response of a server that knows the field of KEP-6003.
    with_kep_6003: Option<Box<Answer>>,
}

/// A field that breaks a rule.
#[derive(Deserialize)]
struct Broken {
    field: String,
    r#type: String,
    #[serde(default)]
    detail: String,
}

/// Runs every case below `folder` that has an answer, and writes a line for each that differs.
pub fn run(folder: &Path, out: &mut dyn Write) -> Result<Tally> {
    let mut tally = Tally::default();
    for place in folders(folder)? {
        let (case, bundle): (Case, String) = read(&place)?;
        let Some(expected) = &case.expected.validate else {
            continue;
        };
        let verdict = check(&bundle, expected);
        tally.count(&verdict);
        if let Verdict::Failed(difference) = verdict {
            let Case { id, title, .. } = &case;
            writeln!(
                out,
                "{id} {title}: differs (- expected, + actual)\n{difference}"
            )?;
        }
    }
    Ok(tally)
}

/// The folders with a case, by name.
pub(crate) fn folders(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries =
        fs::read_dir(folder).with_context(|| format!("cannot read {}", folder.display()))?;
    let mut places = entries
        .map(|entry| Ok(entry?.path()))
        .collect::<Result<Vec<_>>>()?;
    places.retain(|place| place.join("case.yaml").is_file());
    places.sort();
    Ok(places)
}

/// What a case says, as far as `C` needs it, and its objects.
pub(crate) fn read<C: DeserializeOwned>(place: &Path) -> Result<(C, String)> {
    let text = |name: &str| {
        let path = place.join(name);
        fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))
    };
    let case = serde_saphyr::from_str(&text("case.yaml")?)
        .with_context(|| format!("{} holds no case", place.display()))?;
    Ok((case, text("bundle.yaml")?))
}

fn check(bundle: &str, expected: &Answer) -> Verdict {
    let with_period = Gates::default().with(Gate::ConfigurableSyncPeriod, true);
    let mut verdict = answer(bundle, Gates::default(), expected);
    if let (Verdict::Passed, Some(expected)) = (&verdict, &expected.with_kep_6003) {
        verdict = answer(bundle, with_period, expected);
    }
    verdict
}

/// Validates the first autoscaler of the file; the other objects are there because it may depend on
/// them.
fn answer(bundle: &str, gates: Gates, expected: &Answer) -> Verdict {
    let checker = Checker::new(gates);
    let documents = bundle.split("\n---").map(str::as_bytes);
    let mut reports = documents.map(|document| checker.check(document));
    match reports.find(|report| report.autoscalers > 0) {
        Some(report) => Verdict::equal(
            &expected.beside(&report.problems),
            &response(&report.problems),
        ),
        None => Verdict::unreadable("there is no autoscaler in it"),
    }
}

/// The response of a server. It stops at the first stage that finds a problem.
fn response(problems: &[Problem]) -> Value {
    let unknown = fields(problems, Fault::UnknownField);
    let bad = fields(problems, Fault::WrongType);
    let rules = sorted(problems.iter().filter_map(rule));
    let judged = if rules.is_empty() {
        "accepted"
    } else {
        "invalid"
    };
    let judged = json!({"outcome": judged, "errors": rules});
    if problems
        .iter()
        .any(|problem| problem.fault == Fault::VersionNotServed)
    {
        json!({"outcome": "no-match"})
    } else if !bad.is_empty() {
        json!({"outcome": "bad-request", "unknown_fields": unknown, "bad_fields": bad})
    } else if !unknown.is_empty() {
        json!({"outcome": "bad-request", "unknown_fields": unknown, "bad_fields": bad, "lenient": judged})
    } else {
        judged
    }
}

/// The fields with this fault, by name.
fn fields(problems: &[Problem], fault: Fault) -> Vec<&str> {
    let of_fault = problems.iter().filter(|problem| problem.fault == fault);
    let mut fields: Vec<_> = of_fault.map(|problem| problem.field.as_str()).collect();
    fields.sort_unstable();
    fields
}

/// `expected` by name. If it contains only the map in which the fields of `found` are, those fields.
fn beside<'a>(expected: &'a [String], found: &[&'a str]) -> Vec<&'a str> {
    let fields = expected.iter().flat_map(|field| {
        let is_in = |inner: &&str| {
            let rest = inner.strip_prefix(field.as_str());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let inner: Vec<_> = found.iter().copied().filter(is_in).collect();
        if inner.is_empty() {
            vec![field.as_str()]
        } else {
            inner
        }
    });
    let mut fields: Vec<_> = fields.collect();
    fields.sort_unstable();
    fields
}

fn rule(problem: &Problem) -> Option<Value> {
    let Fault::Rule(kind) = problem.fault else {
        return None;
    };
    let name = kind.cause().trim_start_matches("FieldValue");
    Some(json!({"field": problem.field, "type": name, "message": problem.message}))
}

/// Cases have the errors in the order of the rules, and some of them twice. A server returns each
/// only once, and those of its schema last.
fn sorted(errors: impl Iterator<Item = Value>) -> Vec<Value> {
    let mut errors: Vec<_> = errors.collect();
    errors.sort_by_key(Value::to_string);
    errors.dedup();
    errors
}

impl Answer {
    /// The expected response in the form of [`response`]. If the messages mean the same, ours are
    /// used.
    fn beside(&self, problems: &[Problem]) -> Value {
        let found: Vec<_> = problems.iter().filter_map(rule).collect();
        let errors = sorted(self.errors.iter().map(|error| error.beside(&found)));
        let unknown = beside(&self.unknown_fields, &fields(problems, Fault::UnknownField));
        let bad = beside(&self.bad_fields, &fields(problems, Fault::WrongType));
        let mut answer = match self.outcome.as_str() {
            "bad-request" => json!({"unknown_fields": unknown, "bad_fields": bad}),
            "no-match" => json!({}),
            _ => json!({"errors": errors}),
        };
        answer["outcome"] = self.outcome.as_str().into();
        if let Some(lenient) = &self.lenient {
            answer["lenient"] = lenient.beside(problems);
        }
        answer
    }
}

impl Broken {
    fn beside(&self, found: &[Value]) -> Value {
        let same = |error: &&Value| {
            error["field"] == *self.field
                && error["type"] == *self.r#type
                && error["message"]
                    .as_str()
                    .is_some_and(|message| self.is_said_by(message))
        };
        let expected = json!({"field": self.field, "type": self.r#type, "message": self.detail});
        found.iter().find(same).cloned().unwrap_or(expected)
    }

    /// Whether a message contains the detail, or starts with it. Rules of the schema have no detail
    /// of their own.
    fn is_said_by(&self, message: &str) -> bool {
        let Some((_, said)) = message.split_once(": ") else {
            return true;
        };
        let ends = |rest: &str| !rest.starts_with(char::is_alphanumeric);
        !self.detail.is_empty()
            && said
                .match_indices(&self.detail)
                .any(|(at, detail)| ends(&said[at + detail.len()..]))
    }
}

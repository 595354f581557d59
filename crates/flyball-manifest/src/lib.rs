//! Reads manifests for every command, and validates and converts their HorizontalPodAutoscalers with the decoder,
//! defaults and rules of the embedded API server. It reports the problems that an API server would report, but all at once, each with
//! its place and what to do.
//!
//! `stream` splits a file into documents, `node` parses one, and `objects` lists what they contain. No other crate may
//! split or parse manifests itself. The caller reads the files.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - Who controls an object: `change/owner.rs`.
//! - The object and the field that advice changes: `change.rs`; commands only print or write its result. Then run `test backtest`.
//! - The twin's CRD: `schema/twin.yaml`. Then run `gen`.

pub mod adapter;
pub mod advice;
mod autoscaler;
pub mod change;
mod convert;
mod definition;
mod edit;
pub mod field;
mod first_beta;
pub mod keda;
pub mod kind;
pub mod kinds;
pub mod metadata;
pub mod nested;
mod node;
pub mod objects;
pub mod old_deployment;
pub mod partial;
pub mod resolve;
pub mod scaled_workload;
pub mod schema;
pub mod source;
mod stream;
pub mod structural;
pub mod target;
pub mod text;
mod version;
pub mod yaml;

use std::fmt;

use flyball_api::autoscaling::TWIN;
use flyball_api::field::FieldErrorKind;
use flyball_api::gates::{Gate, Gates, Lack};
use flyball_api::object;

use autoscaler::{AutoscalerNode, autoscalers};
use kind::Kind;
use kinds::horizontal_pod_autoscaler::{self, Release};
use node::Unreadable;
use stream::Document;

pub use autoscaler::is_autoscaler;
pub use first_beta::upgrade;
pub use node::Node;
use node::Place;
pub use version::{Difference, Target};

/// The largest file in bytes: five times the largest bundles of CustomResourceDefinitions that are
/// applied as one file.
pub const BYTES_MAX: usize = 16 << 20;

/// The highest number of documents in one file. Real manifests reach [`BYTES_MAX`] first.
const DOCUMENTS_MAX: usize = 100_000;

const KIND: &str = "HorizontalPodAutoscaler";
/// Versions that were removed from Kubernetes, with the release that removed them.
const REMOVED: [(&str, &str); 2] = [
    ("autoscaling/v2beta1", "1.25"),
    ("autoscaling/v2beta2", "1.26"),
];

/// The result for one file.
#[derive(Debug, Default)]
pub struct Report {
    /// The number of autoscalers.
    pub autoscalers: usize,
    /// The problems, in the order of the file.
    pub problems: Vec<Problem>,
    /// Documents that are no manifests: templates of charts, documents without a kind, and empty
    /// files. They are normal in a folder, and a mistake in a file that the user names. Also autoscalers with
    /// variables, which are never a mistake; only these have another fault than [`Fault::Unreadable`].
    pub skipped: Vec<Problem>,
}

impl Report {
    /// The report of a file with these documents, before they are read.
    fn of(documents: &[Document<'_>]) -> Self {
        let mut report = Self::default();
        if documents.iter().all(|document| is_empty(document.text)) {
            report.skipped.push(unreadable(Unreadable {
                at: stream::FIRST,
                why: "it is empty".to_owned(),
                advice: advice::EMPTY,
            }));
        }
        report
    }

    /// Reads a document. `None` if it has a problem, which is added to the report, or is no
    /// manifest.
    fn read(&mut self, document: &Document<'_>) -> Option<Node> {
        match read_document(document) {
            Ok(root) if root.is_null() || root.is_manifest() => Some(root),
            Ok(root) => {
                self.skipped.push(unreadable(Unreadable {
                    at: root.at,
                    why: "it has no kind, so it is not a manifest".to_owned(),
                    advice: advice::NO_KIND,
                }));
                None
            }
            Err(NotRead::Template(at)) => {
                self.skipped.push(unreadable(Unreadable {
                    at,
                    why: "it is the template of a chart".to_owned(),
                    advice: advice::TEMPLATE,
                }));
                None
            }
            Err(NotRead::Invalid(problem)) => {
                self.problems.push(unreadable(problem));
                None
            }
        }
    }

    /// The report of a file that can't be opened.
    pub fn of_unreadable(why: &dyn fmt::Display) -> Self {
        Self::refusing(stream::FIRST, why.to_string(), advice::OTHER_FILE)
    }

    fn refusing(at: Place, why: String, advice: &'static str) -> Self {
        Self {
            problems: vec![unreadable(Unreadable { at, why, advice })],
            ..Self::default()
        }
    }
}

/// A problem that a server would report, with its place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The line of the field's name, from 1. If the field is missing, that of its closest parent.
    pub line: usize,
    /// The column of the same place, in characters, from 1.
    pub column: usize,
    /// `namespace/name` of the autoscaler, or only its name; `""` if the file can't be read.
    pub object: String,
    /// The path of the field as a server reports it; `""` for the whole object.
    pub field: String,
    /// The type of the problem.
    pub fault: Fault,
    /// The server's message.
    pub message: String,
    /// What to do.
    pub advice: String,
}

/// The type of a problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The document can't be read.
    Unreadable,
    /// No server supports this version of the kind.
    VersionNotServed,
    /// The type does not have this field.
    UnknownField,
    /// The field is duplicated.
    DuplicateField,
    /// The value has a wrong type or can't be parsed.
    WrongType,
    /// The value breaks a rule.
    Rule(FieldErrorKind),
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Unreadable => "Unreadable",
            Self::VersionNotServed => "VersionNotServed",
            Self::UnknownField => "UnknownField",
            Self::DuplicateField => "DuplicateField",
            Self::WrongType => "WrongType",
            Self::Rule(kind) => kind.cause(),
        })
    }
}

/// Checks manifests with the rules of an API server.
#[derive(Debug)]
pub struct Checker {
    gates: Gates,
    native: Kind,
    twin: Kind,
    deployment: Kind,
}

impl Checker {
    /// Uses the rules of a server with these feature gates.
    pub fn new(gates: Gates) -> Self {
        Self {
            gates,
            native: horizontal_pod_autoscaler::kind(gates, Release::default()),
            twin: horizontal_pod_autoscaler::kind(
                // Its definition has the same fields in every release.
                match gates.release() {
                    Some(_) => Gates::default(),
                    None => gates,
                }
                .with(Gate::ConfigurableSyncPeriod, true),
                Release::default(),
            ),
            deployment: kinds::deployment::kind(),
        }
    }

    /// Checks the autoscalers and MetricSources in a file of YAML or JSON documents, including those in lists.
    pub fn check(&self, bytes: &[u8]) -> Report {
        let documents = match documents(bytes) {
            Ok(documents) => documents,
            Err(refused) => return refused,
        };

        let mut report = Report::of(&documents);
        for document in documents {
            let root = report.read(&document);
            for found in root.iter().flat_map(autoscalers) {
                if let Some(variable) = partial::variable(&found.node.to_value()) {
                    let Place { line, column, .. } = found.node.at;
                    report.skipped.push(Problem {
                        line,
                        column,
                        object: String::new(),
                        field: String::new(),
                        fault: Fault::WrongType,
                        message: format!("the value of {variable} is not known"),
                        advice: "fill in the variables first, and pipe the result to flyball"
                            .to_owned(),
                    });
                    continue;
                }

                report.autoscalers += 1;
                report.problems.extend(self.problems(&found));
            }

            for found in root
                .iter()
                .flat_map(|root| autoscaler::objects(root, source::is_source))
            {
                report.problems.extend(source::problems(found.node));
            }
        }
        report
    }

    /// The problems of one object in a larger document: an autoscaler, a Deployment or a MetricSource.
    pub fn object(&self, node: &Node) -> Vec<Problem> {
        let api_version = node.text("apiVersion");
        let kind = node.text("kind");
        let found = AutoscalerNode {
            node,
            api_version,
            kind,
        };
        if (api_version, kind) == ("apps/v1", "Deployment") {
            let mut problems = found.object_problems(&self.deployment, "v1", &node.json());
            partial::drop_guesses(&mut problems, node);
            problems
        } else if source::is_source(api_version, kind) {
            source::problems(node)
        } else {
            self.problems(&found)
        }
    }

    fn problems(&self, found: &AutoscalerNode<'_>) -> Vec<Problem> {
        let mut problems: Vec<_> = found.version_problem().into_iter().collect();
        let (kind, version) = match found.api_version {
            "autoscaling/v1" => (&self.native, "v1"),
            "autoscaling/v2" => (&self.native, "v2"),
            TWIN => (&self.twin, "v2"),
            // Also reports problems that remain after the version is changed.
            removed if REMOVED.iter().any(|(known, _)| *known == removed) => (&self.native, "v2"),
            _ => return problems,
        };

        problems.extend(found.object_problems(kind, version, &found.node.json()));
        if found.api_version == first_beta::VERSION {
            // Its status has other fields. It is that of a server, which ignores it in a new object.
            problems.retain(|problem| !problem.field.starts_with("status."));
        }
        if found.api_version != TWIN && self.gates.lacks(Lack::ToleranceField) {
            problems.extend(found.tolerance_problems());
        }
        if found.api_version == TWIN {
            problems.extend(found.definition_problems(found.node.to_value(), &problems));
        }

        partial::drop_guesses(&mut problems, found.node);
        problems.sort_by_key(|problem| (problem.line, problem.column));
        problems
    }
}

/// Splits a file into its documents.
///
/// # Errors
/// It is not text, or too large.
fn documents(bytes: &[u8]) -> Result<Vec<Document<'_>>, Report> {
    if bytes.len() > BYTES_MAX {
        let why = format!("the file is larger than {} MiB", BYTES_MAX >> 20);
        return Err(Report::refusing(stream::FIRST, why, advice::SPLIT));
    }
    let text = match str::from_utf8(bytes) {
        Ok(text) => text,
        Err(error) => {
            let before = String::from_utf8_lossy(&bytes[..error.valid_up_to()]);
            let at = stream::FIRST.after(&before);
            let why = "the file is not UTF-8".to_owned();
            return Err(Report::refusing(at, why, advice::SAVE_AS_UTF_8));
        }
    };
    let documents = stream::documents(text);
    if let Some(document) = documents.get(DOCUMENTS_MAX) {
        let why = format!("the file has more than {DOCUMENTS_MAX} documents");
        return Err(Report::refusing(document.start, why, advice::SPLIT));
    }
    Ok(documents)
}

/// Whether a text only has comments, document markers and blank lines.
pub fn is_empty(text: &str) -> bool {
    text.lines().all(|line| {
        let line = line.trim();
        line.is_empty() || line.starts_with(['#', '%']) || line == "---" || line == "..."
    })
}

/// Whether a text that can't be read is the template of a chart.
fn is_template(text: &str) -> bool {
    text.contains("{{") && text.contains("}}")
}

/// Why a document gives no object.
enum NotRead {
    /// It is a template, which this place shows.
    Template(Place),
    Invalid(Unreadable),
}

fn read_document(document: &Document<'_>) -> Result<Node, NotRead> {
    match Node::read(document) {
        Ok(_) if partial::has_comment_values(document.text) => {
            Err(NotRead::Template(document.start))
        }
        Ok(root) => Ok(root),
        Err(problem) => {
            let number = problem.at.line.saturating_sub(document.start.line);
            let line = document.text.lines().nth(number);
            if is_template(document.text) || line.is_some_and(partial::breaks_syntax) {
                return Err(NotRead::Template(problem.at));
            }
            if has_lost_indentation(document.text) {
                return Err(NotRead::Invalid(Unreadable {
                    why: "it has lost its indentation".to_owned(),
                    advice: "copy the original file, or the output of `kubectl get -o yaml`: in YAML, the indentation says which field belongs where",
                    ..problem
                }));
            }
            Err(NotRead::Invalid(problem))
        }
    }
}

/// Whether no line of a text is indented, although a field that has fields of its own is followed by another one. Web pages do that to YAML.
pub fn has_lost_indentation(text: &str) -> bool {
    let parents = [
        "metadata:",
        "spec:",
        "scaleTargetRef:",
        "behavior:",
        "resource:",
        "target:",
    ];
    let lines: Vec<_> = text.lines().filter(|line| !is_empty(line)).collect();
    let is_flat = !lines.iter().any(|line| line.starts_with([' ', '\t']));
    let parents = lines
        .windows(2)
        .filter(|pair| parents.contains(&pair[0].trim_end()) && pair[1].contains(':'));
    is_flat && parents.count() > 0
}

fn unreadable(problem: Unreadable) -> Problem {
    let Unreadable { at, why, advice } = problem;
    Problem {
        line: at.line,
        column: at.column,
        object: String::new(),
        field: String::new(),
        fault: Fault::Unreadable,
        message: format!("cannot be read: {why}"),
        advice: advice.to_owned(),
    }
}

#[cfg(test)]
mod tests;

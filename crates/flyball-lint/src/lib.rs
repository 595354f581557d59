//! `flyball lint`: finds settings of autoscalers that can't work, that work against each other, or that surprise, by reading each
//! HorizontalPodAutoscaler together with its target, the requests of its pods, and its neighbours.
//!
//! [`lint`] reads files through a function, so there is no I/O here. Each rule is a file in `rules`. `repository` keeps the
//! objects of all files, `subject` is one autoscaler as rules see it, and `decision` answers questions with arithmetic.

mod config;
mod decision;
#[cfg(test)]
mod example;
mod finding;
pub mod fix;
pub mod output;
#[cfg(test)]
mod reference;
mod repository;
mod rule;
mod rules;
mod subject;
mod suppress;

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use flyball_api::gates::Gates;
use flyball_manifest::objects::{Contents, NO_KIND, NO_KIND_HELP};
use flyball_manifest::{Checker, Fault};
use rayon::prelude::*;

use finding::Found;
use repository::{FileContents, Item, Repository};
use rule::Check;
use subject::Subject;
use suppress::Comment;
use suppress::effect::{Placed, Suppressions};

pub use config::{Config, ConfigError, Controller, FILE as CONFIG_FILE};
pub use finding::{Edit, Finding, Severity};
pub use rule::Rule;
pub use rules::ALL as RULES;

/// The name of a file that isn't one: the objects of a cluster. Its findings have no lines.
pub const CLUSTER: &str = "cluster";

/// What is found in all files.
#[derive(Debug, Default)]
pub struct Report {
    /// By file and line.
    pub findings: Vec<Finding>,
    /// Files and documents that can't be read.
    pub unreadable: Vec<Unreadable>,
    /// What was left out, and why: a sentence each.
    pub notes: Vec<String>,
    /// How many autoscalers were checked.
    pub autoscalers: usize,
    /// How many findings are suppressed.
    pub suppressed: usize,
    /// File and line of the documents without a kind.
    without_kind: Vec<(Arc<str>, usize)>,
}

/// A document that can't be read.
#[derive(Clone, Debug)]
pub struct Unreadable {
    /// The name of the file.
    pub file: Arc<str>,
    /// From 1.
    pub line: usize,
    /// From 1.
    pub column: usize,
    /// Why.
    pub message: String,
    /// What to do.
    pub help: String,
}

/// Returns the bytes of a file.
pub type Read<'a> = &'a (dyn Fn(&str) -> io::Result<Vec<u8>> + Sync);

/// Checks the autoscalers of all files together. `read` is called again for files with findings.
pub fn lint(files: &[String], read: Read<'_>, config: &Config) -> Report {
    let mut report = Report::default();
    let (items, comments) = report.read(files, read, config);
    let repository = Repository::new(items, files);
    let checked: Vec<_> = repository
        .items
        .par_iter()
        .filter_map(|item| Subject::new(&repository, config.controller, item))
        .map(|subject| (subject.item, found(&subject)))
        .collect();
    report.autoscalers = checked.len();
    let mut placed = Vec::new();
    for (autoscaler, found) in checked {
        for (rule, found) in found {
            let Some(severity) = config.severity(rule) else {
                continue;
            };
            let item = found.object.unwrap_or(autoscaler);
            placed.push(Placed {
                autoscaler,
                item,
                finding: Finding::new(rule, severity, item, found),
            });
        }
    }
    locate(placed.iter_mut().map(|placed| &mut placed.finding), read);
    let suppressions = Suppressions {
        repository: &repository,
        comments: &comments,
        config,
    };
    let all = placed.len();
    let (findings, used) = suppressions.apply(placed);
    report.suppressed = all - findings.len();
    let mut about_annotations = suppressions.about_annotations(&used);
    locate(about_annotations.iter_mut(), read);
    let about_comments = suppressions.about_comments(&used);
    report.findings = [findings, about_annotations, about_comments].concat();
    report.sort();
    report
}

/// Everything that the rules find in one autoscaler.
fn found<'r>(subject: &Subject<'r>) -> Vec<(&'static Rule, Found<'r>)> {
    let mut all: Vec<(&'static Rule, Found<'r>)> = Vec::new();
    for rule in rules::ALL {
        if let Check::Autoscaler(check) = rule.check {
            let found = check(subject).into_iter();
            all.extend(found.map(|found| (*rule, subject.as_written(found))));
        }
    }
    for problem in &subject.item.problems {
        // A rule that looks itself says more than the API server.
        let is_known = |(rule, found): &(&Rule, Found<'_>)| {
            rule.severity == Severity::Error && value_of(&found.field) == value_of(&problem.field)
        };
        let is_rule = matches!(problem.fault, Fault::Rule(_) | Fault::VersionNotServed);
        if is_rule && all.iter().any(is_known) {
            continue;
        }
        let claimed = rules::ALL.iter().find_map(|rule| match rule.check {
            Check::Refused(claims) => Some((*rule, claims(problem, subject)?)),
            _ => None,
        });
        all.extend(claimed);
    }
    all
}

/// The fields of a target are one value: if one of them is wrong, the server also misses the others.
fn value_of(field: &str) -> &str {
    let end = field.find(".target.").map(|at| at + ".target".len());
    end.map_or(field, |end| &field[..end])
}

/// Looks up lines and columns. Only files with findings are read again, one after the other.
fn locate<'f>(findings: impl Iterator<Item = &'f mut Finding>, read: Read<'_>) {
    let mut files: BTreeMap<Arc<str>, Vec<&mut Finding>> = BTreeMap::new();
    for finding in findings.filter(|finding| &*finding.file != CLUSTER) {
        files.entry(finding.file.clone()).or_default().push(finding);
    }
    files.into_par_iter().for_each(|(file, findings)| {
        let text = read(&file).unwrap_or_default();
        let contents = Contents::read(&file, &text);
        let text = String::from_utf8_lossy(&text);
        let lines: Vec<&str> = text.lines().collect();
        for finding in findings {
            if let Some(object) = contents.objects.get(finding.index) {
                let place = object.place_of(&finding.field);
                (finding.line, finding.column) = (place.line, place.column);
                let line = lines.get(place.line - 1).copied().unwrap_or_default();
                line.clone_into(&mut finding.source);
            }
        }
    });
}

impl Report {
    /// Reads the objects and comments of all files, and reports what can't be read.
    fn read(
        &mut self,
        files: &[String],
        read: Read<'_>,
        config: &Config,
    ) -> (Vec<Item>, Vec<Comment>) {
        let checker = Checker::new(Gates::default());
        let chosen = files.par_iter().filter(|file| !config.excludes(file));
        let contents = chosen.map(|file| {
            let text = read(file).map_err(|error| (file, error))?;
            Ok(FileContents::read(&checker, file, &text))
        });
        let contents: Vec<Result<_, (&String, io::Error)>> = contents.collect();
        let (mut items, mut comments) = (Vec::new(), Vec::new());
        for contents in contents {
            match contents {
                Ok(contents) => {
                    items.extend(contents.items);
                    comments.extend(contents.comments);
                    self.without_kind.extend(contents.without_kind);
                    self.notes.extend(contents.notes);
                    let unreadable = contents.unreadable.into_iter();
                    self.unreadable
                        .extend(unreadable.map(|(file, problem)| Unreadable {
                            file,
                            line: problem.line,
                            column: problem.column,
                            message: problem.message,
                            help: problem.advice,
                        }));
                }
                Err((file, error)) => self.unreadable.push(Unreadable {
                    file: file.as_str().into(),
                    line: 1,
                    column: 1,
                    message: format!("cannot be read: {error}"),
                    help: "name a file or folder that exists and may be read".to_owned(),
                }),
            }
        }
        (items, comments)
    }

    /// Counts documents without a kind as unreadable, in the files that the user has named. In a folder they are normal.
    pub fn expect_manifests(&mut self, is_named: impl Fn(&str) -> bool) {
        let named = self
            .without_kind
            .drain(..)
            .filter(|(file, _)| is_named(file));
        self.unreadable.extend(named.map(|(file, line)| Unreadable {
            file,
            line,
            column: 1,
            message: NO_KIND.to_owned(),
            help: NO_KIND_HELP.to_owned(),
        }));
    }

    fn sort(&mut self) {
        self.findings.sort_by(|a, b| {
            let place = |one: &Finding| (one.file.clone(), one.line, one.column);
            place(a)
                .cmp(&place(b))
                .then_with(|| a.rule.id.cmp(b.rule.id))
                .then_with(|| a.message.cmp(&b.message))
        });
        // Two autoscalers can have the same target.
        self.findings.dedup_by(|a, b| {
            let what = |one: &Finding| (one.rule.id, one.file.clone(), one.index);
            what(a) == what(b) && a.field == b.field && a.message == b.message
        });
    }

    /// The most severe finding.
    pub fn worst(&self) -> Option<Severity> {
        self.findings.iter().map(|finding| finding.severity).max()
    }
}

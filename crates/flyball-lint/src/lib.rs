//! `flyball lint`: finds settings of autoscalers that can't work, that work against each other, or that surprise, by reading each
//! HorizontalPodAutoscaler together with its target, the requests of its pods, and its neighbours.
//!
//! [`lint`] reads files through a function, so there is no I/O here. Each rule is a file in `rules`. `repository` keeps the
//! objects of all files, `subject` is one autoscaler as rules see it, and `decision` answers questions with arithmetic.

pub mod config;
mod decision;
pub mod diff;
#[cfg(test)]
mod example;
mod explain;
mod finding;
pub mod fix;
pub mod output;
#[cfg(test)]
mod reference;
mod repository;
mod rule;
pub mod rules;
mod subject;
mod suppress;
pub mod unchecked;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use flyball_explain::input::export::messages::line_without_credentials;
use flyball_explain::input::unread::NotRead;
use flyball_manifest::Fault;
use flyball_manifest::objects::{Contents, NO_KIND, NO_KIND_HELP, Object};
use rayon::prelude::*;

use config::Config;
pub use explain::add_findings;
use finding::Violation;
pub use finding::{Finding, Severity};
use repository::{FileContents, Item, Repository, Scope};
use rule::Check;
use rule::Rule;
use subject::Subject;
use suppress::Comment;
use suppress::effect::{Placed, Suppressions};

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
    /// The files that have nothing but templates.
    templates: Vec<Arc<str>>,
    /// The targets that are not among the objects, and the ScaledJobs.
    unchecked: Vec<NotRead>,
    /// The resources that could not be read although a rule needs them, each with the file that says so.
    needed: BTreeSet<(Arc<str>, String)>,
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

/// Objects that are deployed together: those of an overlay or a chart.
#[derive(Clone, Copy, Debug)]
pub struct Group<'g> {
    name: &'g str,
    objects: &'g [Object],
    is_whole: bool,
}

impl<'g> Group<'g> {
    /// `name` is the folder. Unless it `is_whole`, the cluster may have other objects, too.
    pub const fn new(name: &'g str, objects: &'g [Object], is_whole: bool) -> Self {
        Self {
            name,
            objects,
            is_whole,
        }
    }
}

/// Checks the autoscalers of all files together. `read` is called again for files with findings.
pub fn lint(files: &[String], read: Read<'_>, config: &Config) -> Report {
    lint_deployed(files, &[], read, config, &|_, _, _| false)
}

/// Whether the tool that deploys a folder or a file leaves `spec.replicas` of a workload alone. It gets that path, the namespace
/// of the workload (empty if it is not written), and its `Kind/name`.
pub type IgnoresReplicas<'a> = &'a dyn Fn(&str, &str, &str) -> bool;

/// Like [`lint`], and also checks each group by itself, with what is known about the tool that deploys the objects.
pub fn lint_deployed(
    files: &[String],
    groups: &[Group<'_>],
    read: Read<'_>,
    config: &Config,
    ignores_replicas: IgnoresReplicas<'_>,
) -> Report {
    let mut report = Report::default();
    let (items, mut comments) = report.read(files, read, config);
    let mut repositories = vec![("", Repository::new(items, files, Scope::Folders))];
    repositories.extend(report.read_groups(groups, config));
    let notes = repositories
        .iter()
        .flat_map(|(_, one)| one.notes.iter().cloned());
    report.notes.extend(notes.collect::<BTreeSet<_>>());
    report
        .unchecked
        .extend(unchecked::scaled_jobs(&repositories));

    let is_checked = files_of(groups, files);
    comments.par_extend(is_checked.par_iter().flat_map(|(file, _)| {
        let bytes = read(file).unwrap_or_default();
        suppress::comments(file, &String::from_utf8_lossy(&bytes))
    }));

    let mut placed = report.check(&repositories, config);
    locate(placed.iter_mut().map(|placed| &mut placed.finding), read);

    let suppressions = Suppressions {
        repositories: &repositories,
        comments: &comments,
        config,
    };
    let all = placed.len();
    let (mut findings, used) = suppressions.apply(placed);
    report.suppressed = all - findings.len();

    // After the suppressions, so that those which users have written for this case are not reported as unused.
    findings.retain(|one| {
        one.rule.id != "replicas-in-manifest"
            || !ignores_replicas(&one.deployed_from, &one.namespace, &one.object)
    });

    let mut about_annotations = suppressions.about_annotations(&used);
    locate(about_annotations.iter_mut(), read);
    let about_comments =
        suppressions.about_comments(&used, |file| is_checked.get(file) != Some(&false));

    report.findings = [findings, about_annotations, about_comments].concat();
    report
        .findings
        .retain(|finding| !config.excludes(&finding.file));
    report.sort();

    for (file, resource) in std::mem::take(&mut report.needed) {
        rules::folder_not_checked::add_unread(&mut report, config, &file, &resource);
    }
    for file in unchecked::files_with_scaled_jobs(&repositories) {
        rules::folder_not_checked::add_scaled_job(&mut report, config, file);
    }
    report
}

/// The files of the groups that are not among `others`, and whether all that each can produce is checked.
fn files_of(groups: &[Group<'_>], others: &[String]) -> BTreeMap<Arc<str>, bool> {
    let mut files = BTreeMap::new();
    for group in groups {
        for object in group.objects {
            for file in object.files() {
                *files.entry(file.clone()).or_insert(true) &=
                    group.is_whole && !object.is_of_template();
            }
        }
    }
    for other in others {
        files.remove(other.as_str());
    }
    files
}

/// Everything that the rules find in one autoscaler.
fn found<'r>(subject: &Subject<'r>) -> Vec<(&'static Rule, Violation<'r>)> {
    let mut all: Vec<(&'static Rule, Violation<'r>)> = Vec::new();
    for rule in rules::ALL {
        if let Check::Autoscaler(check) = rule.check {
            let found = check(subject).into_iter();
            all.extend(found.map(|found| (*rule, subject.as_written(found))));
        }
    }

    // Clients drop a duplicate before a server sees it.
    let problems = subject.item.problems.iter();
    for problem in problems.filter(|one| one.fault != Fault::DuplicateField) {
        // If a rule has found the same error, its message is more helpful than the API server's.
        let is_known = |(rule, found): &(&Rule, Violation<'_>)| {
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

/// **Bound:** the characters of a line that a finding keeps. One line of JSON can have a whole cluster.
const SOURCE_MAX: usize = 500;

/// Looks up lines and columns. Only files with findings are read again.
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
            let object = contents.objects.get(finding.index);
            if let Some(object) = object.filter(|_| finding.rendered_in.is_empty()) {
                let place = object.place_of(&finding.field);
                finding.line = place.line;
                finding.column = place.column;
            }

            let line = finding
                .line
                .checked_sub(1)
                .and_then(|index| lines.get(index));
            let chars = line.into_iter().flat_map(|line| line.chars());
            let line: String = chars.take(SOURCE_MAX).collect();
            finding.source = line_without_credentials(&line);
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
        let checker = config.checker();

        let chosen = files.par_iter().filter(|file| !config.excludes(file));
        let contents = chosen.map(|file| {
            let text = read(file).map_err(|error| (file, error))?;
            Ok(FileContents::read(&checker, file, &text))
        });
        let contents: Vec<Result<_, (&String, io::Error)>> = contents.collect();

        let mut items = Vec::new();
        let mut comments = Vec::new();
        for contents in contents {
            match contents {
                Ok(contents) => {
                    items.extend(contents.items);
                    comments.extend(contents.comments);
                    self.without_kind.extend(contents.without_kind);
                    self.notes.extend(contents.notes);
                    self.templates.extend(contents.template);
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

    fn read_groups<'g>(
        &mut self,
        groups: &[Group<'g>],
        config: &Config,
    ) -> Vec<(&'g str, Repository)> {
        let checker = config.checker();
        let read = groups.par_iter().map(|group| {
            let contents = FileContents::of_objects(&checker, group.objects);
            let scope = if group.is_whole {
                Scope::Whole
            } else {
                Scope::Part
            };
            (
                (group.name, Repository::new(contents.items, &[], scope)),
                contents.notes,
            )
        });
        let (repositories, notes): (Vec<_>, Vec<_>) = read.unzip();
        // Overlays share their bases.
        self.notes
            .extend(notes.into_iter().flatten().collect::<BTreeSet<_>>());
        repositories
    }

    /// Applies the rules to all autoscalers, and counts them.
    fn check<'r>(
        &mut self,
        repositories: &'r [(&str, Repository)],
        config: &Config,
    ) -> Vec<Placed<'r>> {
        let checked = repositories.par_iter().map(|(name, repository)| {
            let items = repository.items.par_iter();
            let subjects = items.filter_map(|item| {
                Subject::new(repository, config.controller(item.controller_flags), item)
            });
            let checked = subjects.map(|mut subject| {
                subject.assist = config.assist();
                subject.has_other_mode = config.has_other_mode();
                subject.now_ms = config.now_ms;
                subject.release = config.release.unwrap_or_default();

                let mut found = found(&subject);
                let unread = unchecked::drop_unproven(&subject, &mut found)
                    .or_else(|| unchecked::unread_target(&subject));
                let absent = unchecked::absent_target(&subject, &found);

                let placed = found.into_iter().filter_map(|(rule, found)| {
                    let item = found.object.unwrap_or(subject.item);
                    Some(Placed {
                        autoscaler: subject.item,
                        item,
                        finding: Finding::new(rule, config.severity(rule)?, name, item, found),
                    })
                });
                let target = subject.target.as_ref().map(|target| target.item);
                (placed.collect::<Vec<_>>(), (target, (absent, unread)))
            });

            let (placed, (targets, gaps)): (Vec<_>, (Vec<_>, Vec<_>)) = checked.unzip();
            let targets: Vec<_> = targets.into_iter().flatten().collect();
            (placed, (repository.namesake_notes(&targets), gaps))
        });

        let (checked, (notes, gaps)): (Vec<_>, (Vec<_>, Vec<_>)) = checked.unzip();
        let (absent, unread): (Vec<_>, Vec<_>) = gaps.into_iter().flatten().unzip();

        let unlisted = repositories
            .iter()
            .flat_map(|(_, one)| unchecked::unread_autoscalers(one));
        let marks = unread.into_iter().flatten().chain(unlisted);
        self.needed
            .extend(marks.map(|mark| (mark.file.clone(), mark.name().to_owned())));

        self.unchecked.extend(absent.into_iter().flatten());
        self.notes
            .extend(notes.into_iter().flatten().collect::<BTreeSet<_>>());
        self.autoscalers = checked.iter().map(Vec::len).sum();
        checked.into_iter().flatten().flatten().collect()
    }

    /// Counts documents without a kind, and templates, as unreadable, in the files that the user has named. In a folder they are normal.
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
        let named = self.templates.drain(..).filter(|file| is_named(file));
        self.unreadable.extend(named.map(|file| Unreadable {
            file,
            line: 1,
            column: 1,
            message: "cannot be read: it is a template".to_owned(),
            help: "name the folder of its chart, or render it first".to_owned(),
        }));
    }

    fn sort(&mut self) {
        self.findings.sort_by(|a, b| {
            let place = |one: &Finding| (one.file.clone(), one.line, one.column);
            place(a)
                .cmp(&place(b))
                .then_with(|| a.rule.id.cmp(b.rule.id))
                .then_with(|| (&a.message, &a.field, a.index).cmp(&(&b.message, &b.field, b.index)))
        });
        // Two autoscalers can have the same target, and two overlays the same base.
        self.findings.dedup_by(|later, first| {
            let what = |one: &Finding| (one.rule.id, one.file.clone(), one.index, one.line);
            let is_same = what(later) == what(first)
                && later.field == first.field
                && later.message == first.message;
            let is_same_object = later.object == first.object && later.namespace == first.namespace;
            let is_elsewhere = later.rendered_in.last() != first.rendered_in.last();
            if is_same && is_elsewhere {
                first.rendered_in.append(&mut later.rendered_in);
            }
            is_same && (is_same_object || is_elsewhere)
        });
    }
}

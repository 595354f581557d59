//! Tries fixes on copies of the texts, and keeps those whose result is valid and changes nothing else. An object gets all of
//! its fixes or none.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::gates::Gates;
use flyball_manifest::Checker;
use flyball_manifest::change::patch::Patch;
use flyball_manifest::objects::Contents;
use rayon::prelude::*;
use serde_json::Value;

use super::{fixed, valid};
use crate::{Finding, Read, Report};

/// How often files are fixed and checked again, because one fix can uncover the next: a misspelled field may have
/// another one in it.
const ROUNDS_MAX: usize = 12;
/// How often that starts again without the objects whose fixes are refused. After that, nothing is fixed.
const ATTEMPTS_MAX: usize = 6;

/// Texts by the names of their files.
pub type Texts = BTreeMap<String, String>;

/// The files that were checked, as they would be with other texts.
pub trait Files {
    /// The findings.
    fn lint(&self, texts: &Texts) -> Report;
    /// The side effects of these texts on what is rendered. `changes` are those of the written objects, and `check` says why a
    /// rendered one is not valid.
    fn side_effects(
        &self,
        texts: &Texts,
        changes: &[flyball_manifest::change::Change],
        check: &(dyn Fn(&Value) -> Option<String> + Sync),
    ) -> Vec<SideEffect>;
}

/// Why some changed files must not be written.
#[derive(Debug)]
pub struct SideEffect {
    /// A clause.
    pub why: String,
    /// Their names.
    pub files: Vec<String>,
    /// The kind and the rendered name of the object that it is about, if it is about one.
    pub object: Option<(String, String)>,
}

impl SideEffect {
    /// The changes that have likely caused it. The others must be tried again without them.
    fn causes<'c>(&self, changes: &[&'c Change]) -> Vec<&'c Change> {
        let is_likely = |change: &Change| match &self.object {
            // An overlay may add a prefix and a suffix to names.
            Some((kind, name)) => {
                let own = flyball_api::object::name(&change.old);
                change.old["kind"] == *kind && name.contains(own)
            }
            None => change.old["apiVersion"] != change.new["apiVersion"],
        };

        let mut causes = changes.to_vec();
        causes.retain(|change| self.files.iter().any(|file| **file == *change.key.0));
        if causes.iter().any(|change| is_likely(change)) {
            causes.retain(|change| is_likely(change));
        }
        causes
    }
}

/// The safe fixes of a report. After them, there are no further ones.
#[derive(Debug, Default)]
pub struct Plan {
    /// The old and the new text of each file that changes.
    pub changed: BTreeMap<String, [String; 2]>,
    /// The objects that are not fixed, and why: a sentence each.
    pub notes: Vec<String>,
}

/// The file of an object, and its index there.
type Key = (Arc<str>, usize);

fn key(finding: &Finding) -> Key {
    (finding.file.clone(), finding.index)
}

/// An object that fixes have changed.
struct Change {
    key: Key,
    old: Value,
    new: Value,
    /// Why it must not be changed like this.
    problem: Option<String>,
}

impl Plan {
    /// Removes the fixes that are not safe from the findings of `report`. `read` returns the files as they are.
    pub fn new(report: &mut Report, read: Read<'_>, files: &dyn Files) -> Self {
        let mut trial = Trial {
            checker: Checker::new(Gates::default()),
            read,
            files,
            originals: Texts::new(),
            refused: BTreeMap::new(),
        };
        let texts = (0..ATTEMPTS_MAX).find_map(|_| trial.attempt(&report.findings));

        let mut plan = Self::default();
        for (file, new) in texts.into_iter().flatten() {
            let old = trial.originals.remove(&file).unwrap_or_default();
            plan.changed.insert(file, [old, new]);
        }

        let mut noted = BTreeSet::new();
        for finding in &mut report.findings {
            let why = match trial.refused.get(&key(finding)) {
                _ if finding.has_lost_fix => {
                    "a template or a patch decides the value; change it by hand"
                }
                _ if finding.fix.is_empty() => continue,
                Some(why) => why,
                None if plan.changed.contains_key(&*finding.file) => continue,
                None => "it depends on other fixes that are not safe",
            };

            finding.fix.clear();
            if noted.insert(key(finding)) {
                let file = &finding.file;
                let object = &finding.object;
                let note = match finding.line {
                    0 => format!("{file}: {object} is not fixed: {why}"),
                    line => format!("{file}:{line}: {object} is not fixed: {why}"),
                };
                plan.notes.push(note);
            }
        }
        plan
    }
}

struct Trial<'t> {
    checker: Checker,
    read: Read<'t>,
    files: &'t dyn Files,
    originals: Texts,
    /// The objects that are left alone, with the reason.
    refused: BTreeMap<Key, String>,
}

impl Trial<'_> {
    /// The new texts, or `None` if further objects are refused.
    fn attempt(&mut self, findings: &[Finding]) -> Option<Texts> {
        let mut texts = Texts::new();
        let mut findings = findings.to_vec();
        for _ in 0..ROUNDS_MAX {
            if !self.apply(&findings, &mut texts) {
                break;
            }
            findings = self.files.lint(&texts).findings;
        }

        let checker = &self.checker;
        let originals = &self.originals;
        let changes: BTreeMap<&String, Vec<Change>> = texts
            .par_iter()
            .map(|(file, new)| (file, changes(checker, file, [&originals[file], new])))
            .collect();

        let left = findings.iter().filter(|finding| self.is_offered(finding));
        let why =
            "the change can't be made in this place, for example because of an alias or a patch";
        let mut refused: BTreeMap<_, _> = left.map(|one| (key(one), why.to_owned())).collect();
        let all = changes.values().flatten();
        refused.extend(all.filter_map(|one| Some((one.key.clone(), one.problem.clone()?))));

        if refused.is_empty() && !texts.is_empty() {
            let all: Vec<_> = changes.values().flatten().collect();
            let written = all.iter().map(|one| flyball_manifest::change::Change {
                old: one.old.clone(),
                new: one.new.clone(),
            });
            let written: Vec<_> = written.collect();
            let check = |object: &Value| valid::problem_of(checker, object);

            for effect in self.files.side_effects(&texts, &written, &check) {
                for change in effect.causes(&all) {
                    let why = &effect.why;
                    let patch = Patch::between(&change.old, &change.new).sentence();
                    refused
                        .entry(change.key.clone())
                        .or_insert_with(|| format!("{why}. {patch}"));
                }
            }
        }

        let is_safe = refused.is_empty();
        self.refused.append(&mut refused);
        is_safe.then_some(texts)
    }

    fn is_offered(&self, finding: &Finding) -> bool {
        !finding.fix.is_empty() && !self.refused.contains_key(&key(finding))
    }

    /// Makes the fixes in `texts`, and returns whether one of them has changed.
    fn apply(&mut self, findings: &[Finding], texts: &mut Texts) -> bool {
        let mut files: BTreeMap<&str, Vec<&Finding>> = BTreeMap::new();
        for finding in findings.iter().filter(|finding| self.is_offered(finding)) {
            files.entry(&finding.file).or_default().push(finding);
        }
        for file in files.keys() {
            // A file that can't be read any more has no objects to change.
            let read = || String::from_utf8((self.read)(file).unwrap_or_default());
            let original = self.originals.entry((*file).to_owned());
            original.or_insert_with(|| read().unwrap_or_default());
        }
        let originals = &self.originals;
        let changed = files.par_iter().filter_map(|(file, findings)| {
            let old = texts.get(*file).unwrap_or_else(|| &originals[*file]);
            let new = fixed(file, old, findings);
            (new != *old).then(|| ((*file).to_owned(), new))
        });
        let changed: Vec<_> = changed.collect();
        let has_changed = !changed.is_empty();
        texts.extend(changed);
        has_changed
    }
}

/// The objects that differ between the old and the new text of a file.
fn changes(checker: &Checker, file: &str, texts: [&String; 2]) -> Vec<Change> {
    let [old, new] = texts.map(|text| Contents::read(file, text.as_bytes()));
    // The actions of a template may reach into the documents that can be read.
    let is_template = !old.notes.is_empty();
    let both = old.objects.iter().zip(&new.objects).enumerate();
    let other = both.filter(|(_, (old, new))| old.value != new.value);
    let changes = other.map(|(index, (old, new))| Change {
        key: (old.file.clone(), index),
        old: old.whole(),
        new: new.whole(),
        problem: if is_template {
            Some("the file is a template".to_owned())
        } else {
            // A base may leave the maximum to its overlays. What they render is checked, too.
            let is_open = file != "-" && new.value["spec"]["maxReplicas"].is_null();
            valid::problem(checker, new)
                .filter(|why| !(is_open && why.starts_with("spec.maxReplicas")))
                .map(|why| format!("it would not be valid: {why}"))
        },
    });
    changes.collect()
}

//! Finds, for each of many steps, the first of its alternatives that can be proven. All steps are tried at once, because one render can serve
//! hundreds of them. An objection usually shows which step has caused it; otherwise they are tried in halves.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::Path;
use std::sync::Arc;

use super::Repository;
use super::edits::Edit;
use super::fields::Field;
use super::proof::{Check, Intent, Objection, Target};
use super::release::Release;
use super::version::Version;

/// One value that a service should get.
#[derive(Clone, Debug)]
pub(super) struct Wish {
    /// The position of the service.
    pub service: usize,
    /// The releases that have its object, and that change together.
    pub releases: Vec<Arc<Release>>,
    pub field: Field,
    /// The name of the container that has the field, if one does.
    pub container: Option<String>,
}

/// Wishes that the same edits fulfil.
pub(super) struct Step {
    /// Their positions.
    pub wishes: Vec<usize>,
    /// The first one is being tried, or is proven.
    pub alternatives: VecDeque<Alternative>,
    /// Why the earlier alternatives have failed.
    pub objections: Vec<String>,
}

pub(super) struct Alternative {
    pub edits: Vec<Edit>,
    /// The key that it sets, if that is not the field's own.
    pub key: Option<String>,
}

pub(super) struct Search<'s> {
    repository: &'s Repository,
    wishes: &'s [Wish],
    /// With it, each step is the whole change of a service.
    check: Option<Check<'s>>,
    /// The steps that are proven together.
    pub proven: Vec<Step>,
    /// The titles of the releases that were compared for that.
    pub compared: Vec<String>,
}

impl Step {
    pub(super) fn new(
        wishes: Vec<usize>,
        alternatives: impl IntoIterator<Item = Alternative>,
    ) -> Self {
        Self {
            wishes,
            alternatives: alternatives.into_iter().collect(),
            objections: Vec::new(),
        }
    }

    pub(super) fn edits(&self) -> &[Edit] {
        self.alternatives.front().map_or(&[], |it| &it.edits)
    }
}

impl<'s> Search<'s> {
    pub(super) fn new(
        repository: &'s Repository,
        wishes: &'s [Wish],
        check: Option<Check<'s>>,
    ) -> Self {
        Self {
            repository,
            wishes,
            check,
            proven: Vec::new(),
            compared: Vec::new(),
        }
    }

    /// Adds the steps to the proven ones. Returns those without an alternative that works.
    pub(super) fn settle(&mut self, mut steps: Vec<Step>) -> Vec<Step> {
        let mut failed = Vec::new();
        loop {
            failed.extend(steps.extract_if(.., |it| it.alternatives.is_empty()));
            if steps.is_empty() {
                return failed;
            }

            let causes = match self.try_with(&steps) {
                Ok(compared) => {
                    self.compared = compared;
                    self.proven.append(&mut steps);
                    return failed;
                }
                Err(causes) => causes,
            };
            if causes.is_empty() {
                let second = steps.split_off(steps.len() / 2);
                failed.extend(
                    [self.settle(steps), self.settle(second)]
                        .into_iter()
                        .flatten(),
                );
                return failed;
            }

            for (position, why) in causes {
                steps[position].alternatives.pop_front();
                steps[position].objections.extend(why);
            }
        }
    }

    /// The error has the positions of those steps that are known to fail, each with the objection if its edits could be made.
    fn try_with(&self, steps: &[Step]) -> Result<Vec<String>, BTreeMap<usize, Option<String>>> {
        let all = || self.proven.iter().chain(steps);
        let only = |suspects: Vec<usize>| match suspects[..] {
            [one] => Some(one),
            _ => (steps.len() == 1).then_some(0),
        };

        let edits = all()
            .enumerate()
            .flat_map(|(at, step)| step.edits().iter().map(move |it| (at, it)));
        let (owners, edits): (Vec<_>, Vec<_>) = edits.unzip();
        let texts = self.repository.with_edits(&edits).map_err(|positions| {
            let suspects = positions
                .iter()
                .filter_map(|it| owners[*it].checked_sub(self.proven.len()));
            let suspects = Vec::from_iter(suspects.collect::<BTreeSet<_>>());
            BTreeMap::from_iter(only(suspects).map(|it| (it, None)))
        })?;

        let wishes = all()
            .flat_map(|step| &step.wishes)
            .map(|it| &self.wishes[*it]);
        let intent = Intent {
            targets: &targets(wishes),
            written: &[],
            check: self.check,
        };
        let proof = self
            .repository
            .prove(&Version::new(self.repository, texts), &intent);

        proof.map_err(|objections| {
            let causes = objections.into_iter().rev();
            let causes =
                causes.filter_map(|it| Some((only(self.suspects(steps, &it))?, Some(it.why))));
            causes.collect()
        })
    }

    /// The positions of the steps that may have caused an objection.
    fn suspects(&self, steps: &[Step], objection: &Objection) -> Vec<usize> {
        let has_file = |step: &Step, is_it: &dyn Fn(&Path) -> bool| {
            step.edits().iter().any(|it| is_it(it.file()))
        };
        let has_wish = |step: &Step, is_it: &dyn Fn(&Wish) -> bool| {
            step.wishes.iter().any(|it| is_it(&self.wishes[*it]))
        };
        let (kind, name) = objection.object.clone().unwrap_or_default();

        let is_of_object = |wish: &Wish| {
            wish.field.object.name == name
                || wish.releases[0]
                    .owners()
                    .any(|it| it.kind == kind && it.name == name)
        };
        let signs: [&dyn Fn(&Step) -> bool; 4] = [
            &|step| {
                has_wish(step, &|it| {
                    it.field.object.kind == kind
                        && Some(&it.field.steps) == objection.steps.as_ref()
                })
            },
            &|step| has_wish(step, &is_of_object),
            &|step| has_file(step, &|it| Some(it) == objection.origin.as_deref()),
            &|step| has_wish(step, &|it| it.field.object.kind == kind),
        ];

        let mut suspects: Vec<_> = (0..steps.len()).collect();
        suspects.retain(|at| has_file(&steps[*at], &|it| objection.files.contains(it)));
        for sign in signs {
            if suspects.iter().any(|at| sign(&steps[*at])) {
                suspects.retain(|at| sign(&steps[*at]));
            }
        }
        suspects
    }
}

/// The fields of these wishes, by their releases.
pub(super) fn targets<'w>(wishes: impl Iterator<Item = &'w Wish>) -> Vec<Target> {
    let mut all = BTreeMap::new();
    for wish in wishes {
        for release in &wish.releases {
            let target = all.entry(&release.id).or_insert_with(|| Target {
                release: release.clone(),
                fields: Vec::new(),
            });
            target.fields.push(wish.field.clone());
        }
    }
    all.into_values().collect()
}

//! Chooses what to do next. Rules only offer steps, and say what stands in the way of more pods.

use crate::change::{Next, Purpose};
use crate::state::State;
use crate::statement::Id;

/// Why a step for more pods may not give more pods that serve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Obstacle {
    /// New pods are refused, find no node, or don't become ready.
    AddedPodsFail,
    /// The same only for the new revision of a rollout. A Deployment also adds pods to the old one.
    NewRevisionFails,
    /// The value that recommends them doesn't fall with more pods.
    MorePodsDontHelp,
    /// A pause or another writer decides the replica count.
    Overruled,
}

/// The step of a finding.
pub(super) struct Offer {
    pub(super) step: Next,
    pub(super) origin: Origin,
}

/// The kind of finding that offers a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    Ordinary,
    /// Only the details show it, so its step would stand alone.
    Hidden,
    /// A harmless reason why no sync decides the replica count.
    HarmlessStop,
}

/// What all findings together say about a workload.
#[derive(Clone, Debug, Default)]
pub(super) struct Circumstances {
    pub(super) obstacles: Vec<Obstacle>,
    /// The replicas that have a pod.
    pub(super) pods: i32,
    pub(super) load: Load,
    pub(super) is_at_maximum: bool,
}

/// What the CPU usage says about the ready pods.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Load {
    /// Nothing shows that all of them are needed.
    #[default]
    Unremarkable,
    /// They do more work than the metrics show, so fewer may not be enough.
    Underrated,
    /// They can take no further load.
    Overloaded,
}

/// Returns the steps that help: those that only read, relief, and then the causes in their order. `with_room` adds what a quota needs to a step.
pub(super) fn choose(
    mut offers: Vec<Offer>,
    circumstances: &Circumstances,
    with_room: impl Fn(Next) -> Next,
) -> Vec<Next> {
    offers.retain(|offer| offer.origin != Origin::Hidden);
    // Summaries show only the first step, which must be that of a risk if there is one.
    offers.sort_by_key(|offer| offer.origin == Origin::HarmlessStop);

    let mut steps: Vec<_> = offers.into_iter().map(|offer| offer.step).collect();
    steps.retain(|step| !circumstances.rules_out(step));

    // A minimum must be lowered again later, so it is the last choice.
    let adds_pods = |step: &Next| circumstances.adds_pods(step);
    if steps.iter().any(|one| !is_minimum(one) && adds_pods(one)) {
        steps.retain(|step| !is_minimum(step));
    }

    // Where nothing else is to change, a low target is no reason to act.
    let is_other_change =
        |one: &Next| one.purpose != Purpose::UsualTarget && one.replicas.is_some();
    if !circumstances.is_at_maximum && !steps.iter().any(is_other_change) {
        steps.retain(|step| step.purpose != Purpose::UsualTarget);
    }

    // A higher maximum raises the quota further.
    let raises_maximum =
        |one: &Next| one.purpose == Purpose::HigherMaximum && one.command.is_some();
    if steps.iter().any(raises_maximum) {
        steps.retain(|step| step.id != Id::Quota || step.purpose != Purpose::Unblock);
    }

    steps.sort_by_key(|step| step.purpose);
    let mut changed = Vec::new();
    let safe = steps.into_iter().map(|step| {
        let step = match circumstances.danger(&step, &changed) {
            Some(warning) => step.instead(&step.text).and(warning),
            None if adds_pods(&step) && step.id != Id::Quota => with_room(step).sparing(&changed),
            None => step,
        };
        changed.extend(step.changed_objects());
        step
    });
    reading_first(safe.collect())
}

/// A change can delete the pod that a later command would read, or alter what it shows.
fn reading_first(mut steps: Vec<Next>) -> Vec<Next> {
    let changes = |step: &Next| {
        let is_other = step.purpose == Purpose::UsualTarget || step.id == Id::SetSaferRule;
        step.command.is_some() && !step.only_reads && !is_other
    };
    if let Some(first) = steps.iter().position(changes) {
        steps[first..].sort_by_key(|step| !step.only_reads);
    }
    steps
}

/// Puts the steps of the sync behind the chosen ones, and each command only once.
pub(super) fn with_steps_of_sync(
    mut steps: Vec<Next>,
    mut of_sync: Vec<Next>,
    state: State,
) -> Vec<Next> {
    // More output is of no use once the cause and its step are known.
    if state < State::Unknown && !steps.is_empty() {
        of_sync.retain(|step| step.id != Id::SeeMore);
    }

    steps.append(&mut of_sync);
    steps.dedup_by(|one, other| one.command.is_some() && one.command == other.command);
    steps
}

const fn is_minimum(step: &Next) -> bool {
    matches!(step.purpose, Purpose::HigherMinimum | Purpose::HigherBounds)
}

impl Circumstances {
    fn adds_pods(&self, step: &Next) -> bool {
        step.replicas > Some(self.pods)
    }

    fn has(&self, obstacle: Obstacle) -> bool {
        self.obstacles.contains(&obstacle)
    }

    /// Whether a step that only gives relief would give none.
    fn rules_out(&self, step: &Next) -> bool {
        match step.purpose {
            Purpose::UsualTarget => self.load > Load::Unremarkable,
            Purpose::HigherMaximum | Purpose::HigherBounds => !self.obstacles.is_empty(),
            Purpose::HigherMinimum => {
                let is_futile =
                    self.has(Obstacle::AddedPodsFail) || self.has(Obstacle::MorePodsDontHelp);
                self.has(Obstacle::Overruled) || is_futile && self.adds_pods(step)
            }
            Purpose::Unblock => self.has(Obstacle::MorePodsDontHelp) && self.adds_pods(step),
            Purpose::Check | Purpose::Cause => false,
        }
    }

    /// Why a step that is right in itself must wait. Earlier steps have `changed` these objects.
    fn danger(&self, step: &Next, changed: &[String]) -> Option<&'static str> {
        let removes_pods = step.replicas.is_some_and(|replicas| replicas < self.pods);
        let replaces_pods = step.id == Id::MissingRequest && step.changed_object.is_some();

        if (self.adds_pods(step) || replaces_pods) && self.has(Obstacle::AddedPodsFail) {
            Some("Do that only when new pods start.")
        } else if removes_pods && self.load > Load::Unremarkable {
            Some("Do that only when the pods are no longer busy.")
        } else if step.changed_objects().any(|one| changed.contains(&one)) {
            // It was tried without the earlier change, and could undo it.
            Some("For its command, run `flyball explain` again after the change above.")
        } else {
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Obstacle::{AddedPodsFail, MorePodsDontHelp, NewRevisionFails, Overruled};
    use super::Purpose::{Cause, HigherBounds, HigherMaximum, HigherMinimum, Unblock, UsualTarget};
    use super::*;

    const PODS: i32 = 4;

    fn step(purpose: Purpose, replicas: i32) -> Next {
        let next = Next::new(Id::SeeMore, "Do it.").run(&["kubectl", "patch"]);
        next.for_purpose(purpose).leading_to(replicas)
    }

    fn look() -> Next {
        Next::new(Id::SeeMore, "Look.")
    }

    fn with(obstacles: &[Obstacle]) -> Circumstances {
        Circumstances {
            obstacles: obstacles.to_vec(),
            pods: PODS,
            ..Circumstances::default()
        }
    }

    fn offers(steps: Vec<Next>) -> Vec<Offer> {
        let origin = Origin::Ordinary;
        let offer = |step| Offer { step, origin };
        steps.into_iter().map(offer).collect()
    }

    fn changing(object: &str, mut step: Next) -> Next {
        step.changed_object = Some(object.to_owned());
        step.run(&["patch", object])
    }

    fn chosen(steps: Vec<Next>, circumstances: &Circumstances) -> Vec<Purpose> {
        let steps = choose(offers(steps), circumstances, |step| step);
        steps.iter().map(|step| step.purpose).collect()
    }

    #[test]
    fn relief_comes_before_the_cause_unless_it_gives_no_pods_that_serve() {
        for (obstacles, is_minimum_offered, is_maximum_offered) in [
            (&[][..], true, true),
            (&[NewRevisionFails], true, false),
            (&[AddedPodsFail], false, false),
            (&[MorePodsDontHelp], false, false),
            (&[Overruled], false, false),
        ] {
            for (purpose, is_offered) in [
                (HigherMinimum, is_minimum_offered),
                (HigherMaximum, is_maximum_offered),
                (HigherBounds, is_maximum_offered),
            ] {
                let expected = is_offered.then_some(purpose).into_iter().chain([Cause]);
                assert_eq!(
                    chosen(vec![look(), step(purpose, 8)], &with(obstacles)),
                    expected.collect::<Vec<_>>(),
                    "{obstacles:?}"
                );
            }
        }
    }

    #[test]
    fn a_minimum_is_only_raised_if_nothing_else_adds_pods() {
        let steps = |replicas| vec![step(Cause, replicas), step(HigherMinimum, 8)];

        assert_eq!(chosen(steps(PODS + 1), &with(&[])), [Cause]);
        assert_eq!(chosen(steps(PODS), &with(&[])), [HigherMinimum, Cause]);
    }

    #[test]
    fn a_usual_target_comes_after_a_higher_maximum_but_never_alone() {
        let usual = || step(UsualTarget, 2);

        assert_eq!(
            chosen(vec![usual(), step(HigherMaximum, 8)], &with(&[])),
            [HigherMaximum, UsualTarget]
        );
        assert_eq!(chosen(vec![look(), usual()], &with(&[])), [Cause]);
    }

    #[test]
    fn a_repair_loses_its_command_while_it_would_do_harm() {
        let [underrated, overloaded] =
            [Load::Underrated, Load::Overloaded].map(|load| Circumstances { load, ..with(&[]) });

        for (circumstances, replicas, has_command) in [
            (&underrated, PODS - 1, false),
            (&overloaded, PODS - 1, false),
            (&overloaded, PODS + 1, true),
            (&with(&[AddedPodsFail]), PODS - 1, true),
            (&with(&[AddedPodsFail]), PODS + 1, false),
        ] {
            let steps = choose(offers(vec![step(Cause, replicas)]), circumstances, |step| {
                step
            });
            assert_eq!(steps[0].command.is_some(), has_command, "{replicas}");
        }
    }

    #[test]
    fn a_command_that_reads_comes_before_one_that_changes() {
        let log = look().run(&["kubectl", "-n", "shop", "logs", "web"]);
        let steps = vec![look(), log, step(Unblock, PODS)];

        let steps = choose(offers(steps), &with(&[]), |step| step);

        let commands: Vec<_> = steps.iter().map(|step| step.command.as_deref()).collect();
        assert_eq!(
            commands,
            [
                Some("kubectl -n shop logs web"),
                Some("kubectl patch"),
                None
            ]
        );
    }

    #[test]
    fn a_quota_is_raised_once() {
        let quota = Next::new(Id::Quota, "").for_purpose(Unblock).leading_to(6);
        let steps = vec![quota, step(HigherMaximum, 8)];

        let steps = choose(offers(steps), &with(&[]), |step| step.and("And the quota."));

        assert_eq!(steps.len(), 1);
        assert_eq!(steps[0].text, "Do it. And the quota.");
    }

    #[test]
    fn a_quota_is_not_raised_for_pods_that_do_not_help() {
        let steps = vec![step(Unblock, 8), look()];

        assert_eq!(chosen(steps, &with(&[MorePodsDontHelp])), [Cause]);
    }

    #[test]
    fn each_object_gets_at_most_one_command() {
        let steps = ["hpa", "deployment", "hpa"].map(|object| changing(object, step(Cause, 8)));
        let with_room = |step: Next| step.after(&changing("quota", look()));

        let steps = choose(offers(steps.to_vec()), &with(&[]), with_room);

        assert_eq!(
            steps
                .iter()
                .map(|step| step.command.as_deref())
                .collect::<Vec<_>>(),
            [
                Some("patch quota && patch hpa"),
                Some("patch deployment"),
                None
            ]
        );
    }

    #[test]
    fn a_harmless_stop_has_the_last_step_and_a_hidden_finding_has_none() {
        let offer = |(text, origin)| Offer {
            step: Next::new(Id::SeeMore, text),
            origin,
        };
        let offers = [
            ("Wake it.", Origin::HarmlessStop),
            ("Look.", Origin::Hidden),
            ("Repair it.", Origin::Ordinary),
        ];

        let steps = choose(offers.map(offer).into(), &with(&[]), |step| step);

        let texts: Vec<_> = steps.iter().map(|step| step.text.as_str()).collect();
        assert_eq!(texts, ["Repair it.", "Wake it."]);
    }
}

//! Rollouts that don't finish, and the way back from one whose pods fail.

use flyball_api::deployer::Tool;
use flyball_api::pod::Pod;

use super::subject::{Subject, items};
use super::{Finding, refused, resets};
use crate::change::{Next, Purpose};
use crate::evidence::symptom::START_MAX;
use crate::evidence::writer::deployer_tool;
use crate::report::changes::Changes;
use crate::report::symptoms::lasting::Lasting;
use crate::report::symptoms::rollout::{
    StalledRollout, has_expired, is_paused, revision_name, revision_number,
};
use crate::state::State;
use crate::statement::Id;
use crate::words::{count, list};

const ID: Id = Id::StalledRollout;

/// A rollout has passed its deadline, and neither a refusal nor a failing pod explains that.
pub(super) fn expired(subject: &Subject<'_>) -> Option<Finding> {
    if !has_expired(subject.workload()?) || refused::refusal(subject).is_some() {
        return None;
    }

    let text = format!(
        "The rollout of {} has made no progress within its deadline.",
        subject.target()
    );
    let advice = if subject.symptoms.unready.iter().any(|pod| pod.is_expected) {
        "A new pod is still within its startup probe, so wait. If starts take that long, raise progressDeadlineSeconds. This shows the rollout:"
    } else {
        "Its conditions and events show what it waits for:"
    };
    let next = subject.kubectl(Next::new(ID, advice), &["describe", &subject.target()]);
    Some(Finding::new(State::Failing, "stalled rollout", text, next))
}

/// Only a Deployment keeps adding pods of its old revision.
pub(super) fn can_go_back(subject: &Subject<'_>, rollout: &StalledRollout<'_>) -> bool {
    rollout.is_revision_broken && subject.target_kind() == "deployment"
}

/// The step back from a revision whose pods fail. It only has a command for a revision that is known to work.
pub(super) fn way_back(subject: &Subject<'_>) -> Option<Next> {
    let stalled = StalledRollout::of(subject)
        .filter(|rollout| rollout.is_hopeless && can_go_back(subject, rollout));
    let crashing = crashing_revision(subject);
    if stalled.is_none() && crashing.is_none() {
        return None;
    }

    let serving = stalled.and_then(|rollout| rollout.serving).and_then(|it| {
        let pods = count(it.ready() as i64, "ready pod");
        described(subject, it.name, &format!("has {pods}"))
    });
    let known = serving.or_else(|| described(subject, replaced(subject, crashing?)?, "ran before"));

    let step = |advice: String| Next::new(ID, advice).for_purpose(Purpose::Unblock);
    let workload = subject.workload()?;
    let target = subject.target();
    let logs = "That deletes the failing pods with their logs";

    if deployer_tool(workload).is_some_and(|tool| tool != Tool::Helm) {
        let serving = known.map(|(_, words)| format!(" {words}."));
        return Some(step(format!(
            "Revert the change in Git, because a sync would undo a rollback in the cluster. {logs}.{}",
            serving.unwrap_or_default()
        )));
    }

    let paused = if is_paused(workload) {
        "The rollout is paused, so resume it just before you go back. "
    } else {
        ""
    };
    let Some((number, words)) = known else {
        let advice = format!(
            "{paused}Go back to a revision that you know to work, with `kubectl rollout undo --to-revision`. This lists them:"
        );
        return Some(subject.kubectl(Next::new(ID, advice), &["rollout", "history", &target]));
    };

    let next = step(format!(
        "{words}. If it can still be used, go back to it. {paused}{logs}:"
    ));
    let revision = format!("--to-revision={number}");
    let undo = subject.kubectl(next, &["rollout", "undo", &target, &revision]);
    let resume = subject.kubectl(Next::new(ID, ""), &["rollout", "resume", &target]);
    Some(if paused.is_empty() {
        undo
    } else {
        undo.after(&resume)
    })
}

/// The ReplicaSet of a recent rollout, if at least a third of its pods have crashed since, and that goes on.
fn crashing_revision<'a>(subject: &Subject<'a>) -> Option<&'a str> {
    let symptoms = &subject.symptoms;
    let goes_on = symptoms.failing_pods().any(|pod| pod.why.is_crash())
        || symptoms.lasting == Some(Lasting::Restarts);
    if !goes_on || subject.target_kind() != "deployment" {
        return None;
    }

    let name = Changes::of(subject).rollout_before_failure()?.name;
    let restarted: Vec<_> = symptoms.restarts.iter().map(|one| one.pod).collect();
    let (own, others): (Vec<&&Pod>, Vec<_>) =
        (symptoms.pods.iter()).partition(|pod| revision_name(pod) == name);
    let has_crashed = |pod: &&&&Pod| restarted.contains(&pod.metadata.name.as_str());

    let crashed = own.iter().filter(has_crashed).count();
    let are_only_own = !others.iter().any(|pod| has_crashed(&pod));
    (are_only_own && crashed > 0 && 3 * crashed >= own.len()).then_some(name)
}

/// The ReplicaSet that the only recent rollout has replaced, if it had run for a while. After a rollback, it is the younger one.
fn replaced<'a>(subject: &Subject<'a>, new: &str) -> Option<&'a str> {
    let mut sets = resets::replica_sets(subject);
    sets.remove(new);
    let old = sets.pop_first().filter(|_| sets.is_empty())?;

    let age =
        |name| subject.age(&subject.object("ReplicaSet", name)?["metadata"]["creationTimestamp"]);
    (age(old)?.0 - age(new)?.0 >= START_MAX.0).then_some(old)
}

/// The number of a ReplicaSet, and `Revision 4 (app:1.2)` with the rest of a sentence. A bundle has no images.
fn described(subject: &Subject<'_>, name: &str, rest: &str) -> Option<(u64, String)> {
    let set = subject.object("ReplicaSet", name)?;
    let number = revision_number(set)?;

    let containers = items(&set["spec"]["template"]["spec"]["containers"]);
    let images: Vec<_> = containers.filter_map(|one| one["image"].as_str()).collect();
    let images = if images.is_empty() {
        String::new()
    } else {
        format!(" ({})", list(&images))
    };
    Some((number, format!("Revision {number}{images} {rest}")))
}

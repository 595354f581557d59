//! The whole answer for one autoscaler: what the last sync did, what the next one will do, and what that rests on.
//!
//! It decides which evidence an answer is made of. A decision is only shown if it gives the observed status, or if it is
//! about the next sync.

pub mod activity;
mod changes;
pub(crate) mod cluster_cause;
pub mod explanation;
pub mod facts;
pub mod group;
pub(crate) mod impact;
mod open;
mod options;
pub mod past;
pub(crate) mod pods;
mod recorded;
pub(crate) mod routine;
pub mod scaled_object;
pub(crate) mod short;
pub(crate) mod symptoms;
pub mod trouble;
mod unchecked;
pub mod upgrade;
pub mod verdict;

use std::collections::BTreeMap;

use flyball_core::release::Release;
use flyball_core::step::Hold;
use flyball_core::time::Instant;
use flyball_hpa::settings::Controller;
use flyball_hpa::shown::{ControllerFlags, ScaledBy};
use flyball_trace::record::DecisionRecord;
use serde::Serialize;

use crate::change::Next;
use crate::evidence::last_sync::{Cause, LastSync};
use crate::evidence::next_sync::{NextSync, predict};
use crate::evidence::period::SyncPeriod;
use crate::evidence::status::{End, Status};
use crate::evidence::{keda, witness};
use crate::input::bundle::{Bundle, BundleError};
use crate::input::gaps::Gap;
use crate::input::inputs::{Inputs, Verdict};
use crate::input::served::{Absent, Answer};
use crate::input::situation::{Memory, Situation, is_of_flyball};
use crate::input::unread::NotRead;
use crate::input::{edit, sources, unanswered};
use crate::report::activity::ControllerActivity;
use crate::report::cluster_cause::ClusterCause;
use crate::report::explanation::Explanation;
use crate::report::verdict::{Claim, Grounds};
use crate::sentences::{answer, observed, window};
use crate::startup::DeadTime;
use crate::state::State;
use crate::view::View;

pub use trouble::lint::LintFinding;

/// What is known beside the objects, and what to show.
#[derive(Clone, Debug)]
pub struct Options {
    /// The flags of the controller. Those that have their default value count as assumed.
    pub controller: Controller,
    /// Those of them that the user has given. They win over those that the objects show.
    pub given: ControllerFlags,
    /// When the objects were read, if that is known.
    pub at: Option<Instant>,
    /// Whether to list the pods, and how long a new one takes.
    pub pods: bool,
    /// The newest record of the autoscaler. It has the controller's flags and, if it is recent, its history.
    pub record: Option<DecisionRecord>,
    /// The controller's history, if it is known without a record.
    pub memory: Memory,
    /// The release of the cluster; `None` for that of the bundle. The built-in controller decides as it does.
    pub release: Option<Release>,
    /// Whether the user has chosen the profile of `controller`. Then the release of the cluster is not used.
    pub has_profile: bool,
    /// What `lint` has found, by the `namespace/name` of the autoscaler.
    pub lint: BTreeMap<String, Vec<LintFinding>>,
    pub(crate) activity: ControllerActivity,
    is_only_row: bool,
}

/// Makes reports only fit for a row of an overview. They lack the facts, the changes and the safer rules, which take much of the time.
pub const fn only_for_rows(options: &mut Options) {
    options.is_only_row = true;
}

impl Options {
    /// Nothing is known but the flags.
    pub const fn new(controller: Controller) -> Self {
        Self {
            controller,
            given: ControllerFlags::UNKNOWN,
            at: None,
            pods: false,
            record: None,
            memory: Memory::Unknown,
            release: None,
            has_profile: false,
            lint: BTreeMap::new(),
            activity: ControllerActivity::UNKNOWN,
            is_only_row: false,
        }
    }

    /// The release that says which fields the objects can have.
    pub fn release_of(&self, bundle: &Bundle) -> Option<Release> {
        let named = || self.controller.settings.gates.named_release();
        self.cluster(bundle).or_else(named)
    }

    fn cluster(&self, bundle: &Bundle) -> Option<Release> {
        let stored = || bundle.minor_version().map(Release::nearest);
        self.release.or_else(stored).filter(|_| !self.has_profile)
    }

    /// The flags of an autoscaler's controller that need not be assumed.
    fn known_flags(&self, bundle: &Bundle, situation: &Situation) -> ControllerFlags {
        let scaled_by = ScaledBy::of(&situation.hpa);
        ControllerFlags::in_force(self.given, bundle.controller_flags(), scaled_by)
    }

    /// What a sync of the autoscaler `name` sees, its period, and what a record has added to that.
    fn situation(
        &self,
        bundle: &Bundle,
        name: &str,
    ) -> Result<(Situation, SyncPeriod, Option<recorded::Known>), BundleError> {
        let now = self.at.or_else(|| bundle.newest_time());
        let controller = self.controller.clone();
        let memory = self.memory.clone();
        let mut situation =
            bundle.situation(Some(name), now.unwrap_or_default(), controller, memory)?;

        self.known_flags(bundle, &situation)
            .apply_to(&mut situation.controller);

        let cluster = self.cluster(bundle);
        if let Some(release) = cluster.filter(|_| !is_of_flyball(&situation.hpa)) {
            let gates = &mut situation.controller.settings.gates;
            *gates = gates.in_release(release);
        }

        if self.at.is_none() && lacks_answers(bundle, &situation) {
            situation.served.absent = Absent::NotAsked;
        }
        sources::trust_status(bundle, &mut situation);
        unanswered::trust_status(bundle, &mut situation);

        let period = SyncPeriod::of(bundle, &situation.hpa, &situation.controller);
        options::take_from_owner(bundle, &mut situation.hpa);
        period.apply_to(&mut situation);
        edit::notice(&mut situation);

        let record = self.record.as_ref();
        let known = record.and_then(|record| recorded::learn(&mut situation, record));

        let settings = &mut situation.controller.settings;
        if let Some(release) = cluster.or_else(|| settings.gates.named_release()) {
            flyball_hpa::release::limit_to(settings, &situation.hpa, release);
        }
        Ok((situation, period, known))
    }
}

/// An explanation with its evidence. As JSON it is a stable interface, with the fields of the explanation at the top.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// The sentences. Its sizes are those of the next sync if the values are newer than the status, else those of the last.
    #[serde(flatten)]
    pub explanation: Explanation,
    /// What the status says; `None` if it shows no sync.
    pub last_sync: Option<LastSync>,
    /// What follows from the newest values; `None` if there are none.
    pub next_sync: Option<NextSync>,
    /// Flags of the controller that the answer rests on and that nobody gave, such as
    /// `--horizontal-pod-autoscaler-tolerance=0.1`.
    pub assumed: Vec<String>,
    /// What to do.
    pub next: Vec<Next>,
    /// The release of Kubernetes that the answer follows, such as `1.34`; `None` if none is known, and it follows the default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub release: Option<&'static str>,
    /// The explanation has `default` for a namespace that a paste doesn't show.
    #[serde(skip)]
    knows_namespace: bool,
    /// Whether the input has settings, and no status.
    #[serde(skip)]
    is_manifest: bool,
    /// What was observed, whether or not a rule has a finding.
    pub(crate) facts: Vec<facts::Fact>,
    /// The harms and risks that the rules have found, by rank.
    #[serde(skip)]
    pub(crate) findings: Vec<trouble::Listed>,
    /// What its verdict follows from.
    #[serde(skip)]
    pub(crate) grounds: Grounds,
    /// A cause in the whole cluster, and its step. Neither names an autoscaler, so that a summary can print equal ones once.
    #[serde(skip)]
    pub(crate) cluster_cause: Option<ClusterCause>,
    /// Its cells in a table of autoscalers.
    #[serde(skip)]
    pub(crate) cells: facts::Cells,
    /// The command that shows what is older than the events.
    #[serde(skip)]
    pub(crate) timeline: Option<Next>,
    /// What its metrics miss most, and Flyball can't see either.
    #[serde(skip)]
    pub(crate) unseen: &'static str,
    /// What the cluster did not return, such as `pods`.
    #[serde(skip)]
    pub(crate) unread: Vec<NotRead>,
}

/// What a report was made of, for rules that add to it.
pub(crate) struct Case<'a> {
    pub(crate) bundle: &'a Bundle,
    pub(crate) situation: &'a Situation,
    pub(crate) period: SyncPeriod,
    pub(crate) activity: &'a ControllerActivity,
    pub(crate) lint: &'a [LintFinding],
    /// The decision behind the changes and notes; `None` if none fits the evidence.
    pub(crate) view: Option<&'a View<'a>>,
    /// See [`only_for_rows`].
    pub(crate) is_only_row: bool,
}

/// A decision that may be shown, and what it is about.
struct Shown {
    situation: Situation,
    inputs: Inputs,
    verdict: Verdict,
    /// The smallest and the largest size, if it is a prediction.
    sizes: Option<(i32, i32)>,
    knows_history: bool,
}

impl Shown {
    fn new(mut situation: Situation, inputs: Inputs, verdict: Verdict) -> Self {
        let knows_history = matches!(situation.memory, Memory::Known(_));
        // "What would happen if" must start from the same history as the decision.
        situation.memory = Memory::Known(inputs.history.clone());
        Self {
            situation,
            inputs,
            verdict,
            sizes: None,
            knows_history,
        }
    }

    fn view(&self) -> View<'_> {
        let mut view = View::new(&self.situation, &self.inputs, &self.verdict);
        view.range = self.sizes.filter(|(least, most)| least != most);
        view.is_history_known = self.knows_history;
        view
    }

    /// A decision on `situation` that ends as the last sync did.
    fn witness(situation: Situation, status: &Status<'_>, last: &LastSync) -> Option<Self> {
        let can_fit = status.gaps.can_decide() && status.end() != End::Unknown;
        let (inputs, verdict) = can_fit.then(|| witness::find(&situation, status, last))??;
        Some(Self::new(situation, inputs, verdict))
    }
}

impl Report {
    /// Explains the autoscaler `name` (`namespace/name`, or a name alone) of a bundle.
    ///
    /// # Errors
    /// There is no such autoscaler, or one of the objects that it needs can't be read.
    pub fn new(bundle: &Bundle, name: &str, options: &Options) -> Result<Self, BundleError> {
        let (situation, period, known) = options.situation(bundle, name)?;
        let (mut report, shown) = Self::with_decision(&situation, options.is_only_row);

        let flags = options.known_flags(bundle, &situation);
        report.assumed.retain(|flag| !flags.has(flag));

        let own = situation.controller.settings.gates.named_release();
        report.release = own.map(Release::name);
        let view = shown.as_ref().map(Shown::view);
        // The cluster has another release, which Flyball's controller follows only if it is told to.
        if own.is_none()
            && options
                .cluster(bundle)
                .is_some_and(|one| one != Release::DEFAULT)
        {
            report.assumed.push("--profile=upstream".to_owned());
        }

        if let Some(known) = known {
            known.apply(&mut report);
        }
        if options.pods {
            report.explanation.pods = pods::rows(&situation);
            report.explanation.dead_time =
                DeadTime::new(bundle.objects(), situation.now, situation.sync_period());
        }

        let lint = options.lint.get(&report.explanation.autoscaler);
        let case = Case {
            bundle,
            situation: &situation,
            period,
            activity: &options.activity,
            lint: lint.map_or(&[], Vec::as_slice),
            view: view.as_ref(),
            is_only_row: options.is_only_row,
        };
        let mut report = trouble::diagnose(&case, &report);
        unchecked::add(&mut report, bundle, &situation);
        Ok(report)
    }

    /// The namespace of the autoscaler; `None` if the input doesn't show it.
    pub fn namespace(&self) -> Option<&str> {
        let (namespace, _) = self.explanation.autoscaler.split_once('/')?;
        self.knows_namespace.then_some(namespace)
    }

    /// Explains a situation without the objects around it.
    pub(crate) fn of(situation: &Situation) -> Self {
        let (sync, shown) = Self::with_decision(situation, false);
        sync.diagnosed_alone(situation, shown.as_ref().map(Shown::view).as_ref())
    }

    /// With the findings that need no other objects than those of the situation.
    fn diagnosed_alone(&self, situation: &Situation, view: Option<&View<'_>>) -> Self {
        let bundle = &Bundle::of_files([]);
        trouble::diagnose(
            &Case {
                bundle,
                situation,
                period: SyncPeriod::of(bundle, &situation.hpa, &situation.controller),
                activity: &ControllerActivity::UNKNOWN,
                lint: &[],
                view,
                is_only_row: false,
            },
            self,
        )
    }

    fn with_decision(situation: &Situation, is_only_row: bool) -> (Self, Option<Shown>) {
        let chosen = options::Chosen::of(&situation.hpa);
        let situation = &*chosen.with_rules(situation);
        let status = Status::new(&situation.hpa, &situation.controller.settings);
        let (mut report, shown) = if chosen.can_override(&situation.hpa) {
            chosen.explain(situation, &status)
        } else if is_only_row {
            Self::without_changes(situation, &status)
        } else {
            Self::without_options(situation, &status)
        };

        report.knows_namespace = !status.gaps.has(Gap::Namespace);
        report.is_manifest = status.is_manifest();
        let view = shown.as_ref().map(Shown::view);
        open::list(&mut report, situation, &status, view.as_ref());
        (report, shown)
    }

    fn without_options(situation: &Situation, status: &Status<'_>) -> (Self, Option<Shown>) {
        let (mut report, shown) = Self::without_changes(situation, status);
        if let Some(shown) = &shown {
            report.explanation.add_changes(&shown.view());
        }
        (report, shown)
    }

    fn without_changes(situation: &Situation, status: &Status<'_>) -> (Self, Option<Shown>) {
        match status.is_evidence().then(|| LastSync::new(status)) {
            Some(last) if !has_values(situation, status) => Self::observed(situation, status, last),
            last => Self::live(situation, status, last),
        }
    }

    /// Changes the grounds of the verdict, from which the state in the explanation follows.
    fn revise(&mut self, change: impl FnOnce(&mut Grounds)) {
        change(&mut self.grounds);
        self.explanation.state = self.grounds.assess().state;
    }

    fn around(explanation: Explanation) -> Self {
        Self {
            grounds: Grounds::of_sync(Claim::of_sync(&explanation)),
            explanation,
            last_sync: None,
            next_sync: None,
            assumed: Vec::new(),
            next: Vec::new(),
            release: None,
            knows_namespace: true,
            is_manifest: false,
            facts: Vec::new(),
            findings: Vec::new(),
            cluster_cause: None,
            cells: facts::Cells::default(),
            timeline: None,
            unseen: "",
            unread: Vec::new(),
        }
    }

    /// The last sync from the status alone.
    fn observed(
        situation: &Situation,
        status: &Status<'_>,
        last: LastSync,
    ) -> (Self, Option<Shown>) {
        let shown = Shown::witness(witness::of_figures(situation, last.from), status, &last);
        let shown = shown.filter(|_| status.has_all_figures() || status.figures().next().is_none());

        let answer = observed::answer(status, &last);
        let steps = observed::steps(status);
        let view = shown.as_ref().map(Shown::view);
        let mut report = Self::around(Explanation::with(situation, view.as_ref(), answer, steps));
        report.take_last(status, last, true);
        (report, shown)
    }

    /// The next sync from pods and metrics, and the last one if the status shows it.
    fn live(
        situation: &Situation,
        status: &Status<'_>,
        last: Option<LastSync>,
    ) -> (Self, Option<Shown>) {
        let (inputs, verdict, mut next) = predict(situation, status, last.as_ref());
        let coming = Shown {
            sizes: next.as_ref().map(|next| (next.at_least, next.at_most)),
            ..Shown::new(situation.clone(), inputs, verdict)
        };

        let (mut report, shown) = match last {
            Some(last) if status.end() != End::Unknown => {
                Self::both(situation, status, last, coming)
            }
            last => {
                let view = coming.view();
                let answer = answer::coming(&view, status.is_blank());
                let mut report = Self::around(Explanation::shown(&view, answer));
                report.last_sync = last;
                (report, coming)
            }
        };

        let last = report.last_sync.as_ref();
        if let Some((next, last)) = next.as_mut().zip(last)
            && next.to != Some(next.from)
            && doubts_tolerance(last, &shown.view())
        {
            next.to = None;
            next.at_least = next.at_least.min(next.from);
            next.at_most = next.at_most.max(next.from);
            report.explanation.to = report.explanation.to.filter(|to| Some(*to) == last.to);
        }

        let is_known = report.last_sync.is_some() || report.explanation.state != State::Unknown;
        report.next_sync = next.filter(|_| is_known);
        (report, Some(shown))
    }

    /// One sentence if the values explain the last sync, else one for each sync.
    fn both(
        situation: &Situation,
        status: &Status<'_>,
        mut last: LastSync,
        coming: Shown,
    ) -> (Self, Shown) {
        let is_newer = witness::has_newer_values(&coming.verdict, status)
            || witness::has_newer_pods(situation, &last);
        let is_resized = coming.verdict.from != last.to;
        let is_kept = last.from == last.to;

        let then = witness::at_last_sync(situation, last.from);
        let same = (status.is_current() && !is_resized && (is_kept || !is_newer))
            .then(|| Shown::witness(then, status, &last));
        if let Some(shown) = same.flatten() {
            let view = shown.view();
            let mut report = Self::around(Explanation::shown(&view, answer::past(&view)));
            last.fitting_tolerance = None;
            report.take_last(status, last, true);
            return (report, shown);
        }

        let view = coming.view();

        // KEDA has woken the target, so the pause in the status is over.
        if status.end() == End::Paused && view.from() > 0 && keda::owner(status.hpa).is_some() {
            let said = answer::next(&view, false, false).reworded(|next| {
                format!(
                    "{} has left 0 replicas since the last sync. {next}",
                    view.name()
                )
            });
            let mut report = Self::around(Explanation::shown(&view, said));
            report.last_sync = Some(last);
            return (report, coming);
        }

        if view.are_pods_steady() && last.fitting_tolerance.is_some() && !is_resized {
            if last.causes.remove(&Cause::Pods) {
                last.possible.insert(Cause::NearTarget);
            }
            last.possible.remove(&Cause::Pods);
        }

        let mut said =
            window::bridged(&view, &last).unwrap_or_else(|| observed::answer(status, &last));
        let doubts = doubts_tolerance(&last, &view);
        let will = answer::next(&view, last.has(Cause::Failure), doubts);
        // A second sentence about the same replica count would push the findings down.
        let is_repeated = is_kept && !is_resized && !last.has(Cause::Failure);
        if !is_repeated || !answer::is_calm(&view) {
            said.text = format!("{} {}", said.text, will.text);
        }
        said.ids.extend(will.ids);
        said.field = said.field.or(will.field);
        said.pods = will.pods;
        said.containers = will.containers;

        let mut report = Self::around(Explanation::shown(&view, said));
        let is_about_last = !is_resized && (!is_newer || status.is_clamped() == Some(true));
        report.take_last(status, last, is_about_last);
        (report, coming)
    }

    /// Adds the last sync. If it `is_explained`, the explanation shows its replica counts.
    fn take_last(&mut self, status: &Status<'_>, last: LastSync, is_explained: bool) {
        let explanation = &mut self.explanation;
        explanation.state = explanation.state.min(State::observed(status, &last));
        if is_explained {
            let is_same = (explanation.from, explanation.to) == (last.from, last.to);
            let is_window = explanation.hold == Some(Hold::StabilizationWindow.id());
            let hold = explanation.hold.filter(|_| is_same && !is_window);
            explanation.hold = hold.or_else(|| status.hold().map(Hold::id));
            explanation.from = last.from;
            explanation.to = last.to;
        }
        self.last_sync = Some(last);
    }
}

/// Whether another tolerance explains the last sync, and the pods, as they are now, don't.
fn doubts_tolerance(last: &LastSync, view: &View<'_>) -> bool {
    last.fitting_tolerance.is_some() && view.do_all_pods_count()
}

/// Whether files lack the answers for metrics that work for the controller. An API that has failed leaves its error.
fn lacks_answers(bundle: &Bundle, situation: &Situation) -> bool {
    let status = Status::new(&situation.hpa, &situation.controller.settings);
    status.figures().count() == status.readings.len() && bundle.of("Status").is_empty()
}

/// Whether the situation has what a sync reads, and not only the status.
fn has_values(situation: &Situation, status: &Status<'_>) -> bool {
    if situation.around.lacks_targets || !status.gaps.can_decide() || status.is_taken() {
        return false;
    }
    let Ok(scale) = &situation.scale else {
        // The objects show that the target is missing, also if the status is from before that.
        return true;
    };
    let answers = situation.answers(&situation.hpa, &status.policy);
    let is_old = |answer: &Answer| matches!(answer, Answer::InStatus(_));
    let is_unknown = |answer: &Answer| matches!(answer, Answer::Unknown);
    let is_per_pod = |answer: &Answer| matches!(answer, Answer::PerPod(_));
    let lacks_pods = situation.pods.is_empty() && scale.status.replicas > 0;
    let lacks_values = answers.iter().all(is_old) || answers.iter().any(is_unknown);
    !(lacks_values || lacks_pods && answers.iter().any(is_per_pod))
}

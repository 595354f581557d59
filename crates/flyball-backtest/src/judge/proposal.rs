//! Runs today's manifests and the proposed ones on the same load, and gives the rules' verdict the form of a row.

use flyball_advice::case::backlog::assumed_kind;
use flyball_advice::review::{RuleResult, review};
use flyball_advice::text::not_checked_sentence;
use flyball_manifest::scaled_workload::ScaledWorkload;
use flyball_scenario::output::text::compare_requested;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::queue::assumed_count;
use flyball_sim::start::start_at_target;

use super::replay::Replayed;
use super::{Judge, sentence};
use crate::Outcome;
use crate::metric::{Metric, MetricType};
use crate::model::{self, Model};
use crate::queue::judge::Backlog;
use crate::row::Judgement;
use crate::subject::Subject;

impl Judge<'_> {
    pub(super) fn judge_proposal(
        &self,
        replayed: &Replayed<'_>,
        proposal: &Subject,
        workload: &ScaledWorkload,
    ) -> Result<Judgement, String> {
        let today = &replayed.model;
        let proposed = Model {
            load_factor: today.load_factor,
            ..self.model(proposal, workload.pod.clone())?
        };

        let mut loads = today
            .metrics
            .iter()
            .filter(|metric| !today.is_simulated(metric));
        if let Some(Metric { name, .. }) =
            loads.find(|old| !proposed.metrics.iter().any(|new| new.shares_load(old)))
        {
            return Err(format!(
                "the proposal has no metric {name}, so its overload can't be compared"
            ));
        }

        // The recorded replicas don't suit pods of another size.
        let mut world = proposed.world()?;
        let changes_utilization = |metric: &Metric| {
            metric.source == MetricType::Cpu
                && model::request(&today.pod, metric) != model::request(&proposed.pod, metric)
        };
        if proposed.metrics.iter().any(changes_utilization) {
            start_at_target(&mut world, 0);
        }

        let old_size = PodSize::of(&today.pod);
        let new_size = PodSize::of(&proposed.pod);
        let backlog = Backlog::of(proposal, &world, self.options);
        let assumptions: Vec<_> = assumed_kind(&world, 0)
            .into_iter()
            .chain(assumed_count(&world, 0))
            .collect();

        let case = self.case(
            today.world()?,
            self.workload.clone(),
            self.goal(&today.metrics),
        )?;
        let review = review(&case, world, workload.clone()).map_err(|why| why.to_string())?;
        let backlog = backlog.filter(|_| review.changes_backlog);
        let (outcome, summary) = match (review.decisive_rule(), &backlog) {
            (Some(rule), _) if rule.result == RuleResult::Harm => {
                (Outcome::Worse, format!("worse: {}", rule.brief))
            }
            (_, Some(backlog)) => (Outcome::NoAdvice, backlog.why.clone()),
            (Some(_), None) => (
                Outcome::NoAdvice,
                "a rule against harm lacks its input".to_owned(),
            ),
            (None, None) => (Outcome::Acceptable, "acceptable".to_owned()),
        };

        let mut notes = review.sentences();
        notes.extend(not_checked_sentence(&review.not_checked));
        if backlog.is_none() {
            let before = old_size.requested(review.today.pod_hours(), old_size);
            notes.extend((new_size != old_size).then(|| {
                compare_requested(
                    before,
                    new_size.requested(review.proposed.pod_hours(), old_size),
                )
            }));
            notes.extend(assumptions);
            notes.extend(
                proposed
                    .metrics
                    .iter()
                    .filter_map(Metric::why_fixed)
                    .map(sentence),
            );
        }

        let judgement = Judgement {
            rules: review.rules.clone(),
            not_checked: review.not_checked.clone(),
            notes,
            chart: replayed.chart(
                backlog
                    .is_none()
                    .then_some((&proposed, &|| review.replay(&case))),
            ),
            ..self.with_results(
                outcome,
                summary,
                &review.today,
                backlog.is_none().then_some((&review.proposed, new_size)),
            )
        };
        Ok(judgement.with_backlog(backlog.as_ref()))
    }
}

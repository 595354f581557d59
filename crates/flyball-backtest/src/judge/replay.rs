//! Replays today's autoscaler with the recorded load, and says whether that agrees with the recorded replicas.

use flyball_sim::run::Replay;

use super::Judge;
use crate::cause::{Causes, Reach};
use crate::chart::Chart;
use crate::fit::{Comparison, Fit};
use crate::model::Model;
use crate::queue::judge::{self as queue, Backlog};

/// **Bound:** the factor by which a calibration raises the load.
const CALIBRATION_MAX: f64 = 1.2;
/// Pods at the minimum don't follow the load, so a calibration can take several rounds.
const CALIBRATION_ROUNDS: usize = 3;

/// The replay of the past.
pub(crate) struct Replayed<'r> {
    pub model: Model<'r>,
    /// The replayed replicas at each step.
    sizes: Vec<f64>,
    /// `None` for a workload without an autoscaler, which has no decisions to replay.
    pub fit: Option<Fit>,
    /// Why it does not agree with the record, and what to do.
    pub misfit: Option<String>,
    /// The recorded backlog that keeps other settings from being compared.
    pub backlog: Option<Backlog>,
}

impl Judge<'_> {
    /// An autoscaler keeps the highest of its noisy samples, which the record has averaged. So a replay that is a little low gets a higher
    /// load, if it then follows the replicas. That never hides overload.
    pub(crate) fn replay(&self) -> Result<Replayed<'_>, String> {
        if !self.subject.has_autoscaler() {
            return Ok(Replayed {
                model: self.today()?,
                sizes: self.past.desired.clone(),
                fit: None,
                misfit: None,
                backlog: None,
            });
        }

        let plain = self.replay_with(1.0)?;
        let Some(mut fit) = plain.fit.filter(|fit| {
            plain.model.queue.is_none() && plain.misfit.is_some() && fit.is_a_little_low()
        }) else {
            return Ok(plain);
        };

        let mut factor = 1.0;
        for _ in 0..CALIBRATION_ROUNDS {
            factor = (100.0 * factor / (1.0 + fit.pod_hours_percent / 100.0)).round() / 100.0;
            let calibrated = self.replay_with(factor.min(CALIBRATION_MAX))?;
            if calibrated.misfit.is_none() {
                return Ok(calibrated);
            }
            fit = calibrated.fit.unwrap_or(fit);
        }
        Ok(plain)
    }

    fn replay_with(&self, load_factor: f64) -> Result<Replayed<'_>, String> {
        let past = self.past;
        let model = Model {
            load_factor,
            ..self.today()?
        };
        let jobs = self.jobs?;
        let (world, edits) = model.replay()?;
        let sizes = past.replicas(&Replay::of(&world, 0, &edits));

        let comparison = Comparison {
            past,
            sizes: &sizes,
        };
        let fit = if jobs.is_some() {
            queue::fit(&comparison)
        } else {
            comparison.fit()
        };
        let is_good = if jobs.is_some() {
            queue::is_good(fit)
        } else {
            fit.is_good()
        };
        let causes = Causes {
            comparison,
            reach: Reach::of(&world, past.grid.step),
            metrics: &model.metrics,
            jobs,
        };

        Ok(Replayed {
            misfit: (!is_good).then(|| causes.text()),
            backlog: Backlog::of(self.subject, &world, self.options),
            model,
            sizes,
            fit: Some(fit),
        })
    }
}

impl Replayed<'_> {
    /// The factor by which the recorded load was raised, if it was.
    pub(crate) fn calibration(&self) -> Option<f64> {
        Some(self.model.load_factor).filter(|factor| *factor > 1.0)
    }

    /// The chart, if the user wants one. It has the run of a `changed` model, too.
    pub(crate) fn chart(
        &self,
        changed: Option<(&Model<'_>, &dyn Fn() -> Replay)>,
    ) -> Option<Chart> {
        self.model.options.has_charts.then(|| {
            let mut chart = Chart::of(&self.model, &self.sizes);
            if let Some((model, replay)) = changed {
                chart.add_changed(model, &replay());
            }
            chart
        })
    }
}

#[cfg(test)]
mod tests {
    use flyball_advice::case::record::Record;
    use flyball_manifest::scaled_workload::ObjectSource;
    use serde_json::json;

    use super::*;
    use crate::Options;
    use crate::metric::Metric;
    use crate::past::Past;
    use crate::read::query::CpuRate;
    use crate::subject::Subject;

    /// The calibration and the misfit for a record whose autoscaler has seen so many times the recorded load.
    fn replayed(seen_times: f64) -> (Option<f64>, Option<String>) {
        let pod = json!({"containers": [{"name": "app", "resources": {"requests": {"cpu": "1"}}}]});
        let hpa = json!({"apiVersion": "autoscaling/v1", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"},
            "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "maxReplicas": 99}});
        let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"template": {"spec": pod}}});
        let subject = &Subject::all(&[hpa, deployment], "shop")[0];

        // The load rises and falls between 2 and 8 cores.
        let cores: Vec<_> = (0..2880)
            .map(|step| 2.0 + f64::from((step % 720 - 360_i32).abs()) / 60.0)
            .collect();
        let mut past = Past::of_replicas(vec![10.0; cores.len()], vec![10.0; cores.len()]);
        past.settings = vec![vec![f64::NAN; cores.len()]; 3];
        past.loads = vec![(Metric::all(&subject.hpa).unwrap().remove(0), cores)];
        past.pod = subject.admitted_pod();

        let (workload, _) = subject.scaled_workloads(&[], ObjectSource::Files, &past.pod);
        let judge = Judge {
            subject,
            past: &past,
            workload: &workload,
            proposed_workload: None,
            record: &Record::default(),
            failed_query: None,
            jobs: Ok(None),
            options: &Options::default(),
            cpu_rate: CpuRate::Latest,
        };
        let real = judge.replay_with(seen_times).unwrap().sizes;
        let past = &Past {
            desired: real.clone(),
            current: real,
            ..past.clone()
        };

        let judge = Judge { past, ..judge };
        let replayed = judge.replay().unwrap();
        (replayed.calibration(), replayed.misfit)
    }

    #[test]
    fn only_a_replay_that_is_a_few_percent_low_is_calibrated() {
        assert_eq!(replayed(1.0), (None, None));

        let (factor, misfit) = replayed(1.08);
        assert!(
            factor.is_some_and(|factor| (1.05..=1.11).contains(&factor)) && misfit.is_none(),
            "{factor:?} {misfit:?}"
        );

        for seen_times in [0.92, 1.5] {
            let (factor, misfit) = replayed(seen_times);
            assert!(
                factor.is_none() && misfit.as_ref().is_some_and(|why| !why.contains("edited")),
                "{seen_times}: {misfit:?}"
            );
        }
    }
}

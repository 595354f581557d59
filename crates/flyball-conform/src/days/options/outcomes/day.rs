//! One day of the comparison. The seed determines the workload and its events, whichever controllers run.

use std::time::Duration;

use anyhow::Result;
use flyball_api::autoscaling::TWIN;
use flyball_clock::Clock;
use flyball_core::release::{Change, Release};
use flyball_sim::world::START;
use flyball_testkit::Dice;
use serde_json::{Value, json};

use super::case::{Mode, Story};
use crate::days::options::cluster::{Cluster, FLYBALL, Resource};
use crate::days::options::demand::{Demand, Metric};
use crate::days::options::server::{Client, Faults, Server, merge};
use crate::days::options::workload::{Rollout, Workload};
use crate::days::options::{Process, built_in};

const DEFAULT_WINDOW_SECONDS: usize = 300;
/// How long a day goes on after its last scale-down window: enough for a job to end, and for a sync of each controller.
const SETTLE_SECONDS: usize = 75;
/// How long the load is high in most stories, and how long it stays the same in those that are about a fall.
const RISE_SECONDS: usize = 150;
const STEP_SECONDS: usize = 60;
const SLOW_DATABASE_SECONDS: usize = 45;
const BURST_SECONDS: usize = 10;
const BURST_EVERY: usize = 127;
/// The replica count in the manifest that a tool applies.
const IN_GIT: usize = 2;
/// Argo CD's field manager.
pub(super) const ARGO_CD: &str = "argocd-controller";

/// What became of the workload on one day.
#[derive(Clone, Default)]
pub(super) struct Outcome {
    pub(super) interrupted: usize,
    pub(super) waited_seconds: usize,
    pub(super) pod_seconds: usize,
    /// The highest replica count.
    pub(super) peak: usize,
    /// How often Argo CD has reset the replica count.
    pub(super) resets: usize,
    pub(super) warnings: Vec<String>,
    pub(super) log: Vec<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Day {
    pub(super) metric: Metric,
    pub(super) story: Story,
    pub(super) seed: u64,
    pub(super) release: Release,
    /// `None` for the built-in controller alone.
    pub(super) mode: Option<Mode>,
}

impl Day {
    pub(super) fn run(self) -> Result<Outcome> {
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        let runtime = runtime.enable_time().start_paused(true).build()?;
        Ok(runtime.block_on(self.live()))
    }

    async fn live(self) -> Outcome {
        let clock = Clock::starting_at(START.0);
        let server = Server::new(self.seed, self.cluster(), clock.clone());
        let is_replaced = self.mode.is_some_and(Mode::replaces_built_in);
        let _built_in = (!is_replaced)
            .then(|| Process::start(&server, Client::BuiltIn, built_in(self.release), None));

        let mut flyball = None;
        let mut outcome = Outcome::default();

        for second in 1..=self.seconds() {
            if let Some(mode) = self.mode
                && self.starts_flyball(second)
            {
                let client = server.cluster().next_client();
                let started = Process::start(&server, client, mode.config(), None);
                if let Some(killed) = flyball.replace(started) {
                    killed.stop.cancel();
                }
            }

            self.pass(&mut server.cluster(), second, &mut outcome);

            // Half a second after the syncs, so that the few milliseconds of a request decide nothing.
            let next = Duration::from_millis(1000 * second as u64 - 500);
            clock.sleep(next.saturating_sub(clock.elapsed())).await;
        }

        let mut cluster = server.cluster();
        outcome.warnings.append(&mut cluster.warnings);
        outcome.log.append(&mut cluster.log);
        if let Some(demand) = &cluster.demand {
            outcome.interrupted = demand.interrupted;
            outcome.waited_seconds = demand.waited_ms / 1000;
        }
        outcome
    }

    /// The second at which the story begins. Consecutive seeds meet different parts of the built-in controller's period.
    fn begin(self) -> usize {
        32 + (4 * self.seed as usize) % 15
    }

    /// The length of the day, which includes the scale-down after the last change of the load.
    fn seconds(self) -> usize {
        let window = self.story.window().unwrap_or(DEFAULT_WINDOW_SECONDS);
        self.begin() + self.story_seconds() + window + SETTLE_SECONDS
    }

    /// How long the story takes. After that, the load stays as it is.
    fn story_seconds(self) -> usize {
        match self.story {
            Story::StuckRollout => 0,
            Story::Bursts if self.metric.is_latency() => SLOW_DATABASE_SECONDS,
            // The built-in controller misses some of these bursts, so it takes more of them to see what Flyball does then.
            story if story.has_bursts() && self.metric == Metric::WaitingJobs => {
                3 * BURST_EVERY + BURST_SECONDS
            }
            story if story.has_bursts() => BURST_EVERY + BURST_SECONDS,
            Story::Rise | Story::RiseWithSlowPods => STEP_SECONDS,
            _ => RISE_SECONDS,
        }
    }

    fn starts_flyball(self, second: usize) -> bool {
        // If both controllers have the same period, the start decides for the whole day which of them sees a change first.
        let first = if self.mode == Some(Mode::Managed) {
            1 + Dice::new(self.seed, 3).below(15)
        } else {
            1
        };

        second == first || (self.story == Story::Restart && second == self.begin() + 20)
    }

    fn manages_scale_down(self) -> bool {
        self.mode.is_some_and(Mode::manages_scale_down)
    }

    /// Lets one second pass.
    fn pass(self, cluster: &mut Cluster, second: usize, outcome: &mut Outcome) {
        if let Some(time) = second.checked_sub(self.begin()) {
            self.change_load(cluster, time);
            self.disturb(cluster, time, outcome);
        }

        cluster.start_pods();
        if let Some(demand) = &mut cluster.demand {
            demand.pass(&cluster.workload, second);
        }

        outcome.pod_seconds += cluster.workload.pods.len();
        outcome.peak = outcome.peak.max(cluster.workload.replicas);
    }

    fn change_load(self, cluster: &mut Cluster, time: usize) {
        let Some(demand) = &mut cluster.demand else {
            return;
        };
        let dice = &mut cluster.dice;
        let usual = self.usual_load();

        match self.story {
            _ if time > self.story_seconds() => {}
            Story::StuckRollout => {}
            Story::SelfHealInFall => demand.load = usual - 2 - time / STEP_SECONDS,
            Story::Bursts if self.metric.is_latency() => {
                demand.is_database_slow = time < SLOW_DATABASE_SECONDS;
            }
            story if story.has_bursts() => match time % BURST_EVERY {
                0 if self.metric.is_queue() => demand.waiting_jobs += 4 + dice.below(2),
                0 => demand.load = 2 * usual,
                BURST_SECONDS => demand.load = usual,
                _ => {}
            },
            _ if time == 0 => demand.load = 10 + dice.below(6),
            story if time == STEP_SECONDS && story.is_fall() => demand.load = usual,
            _ if time == RISE_SECONDS => demand.load = usual,
            _ => {}
        }
    }

    fn disturb(self, cluster: &mut Cluster, time: usize, outcome: &mut Outcome) {
        match self.story {
            Story::StuckRollout if time == 0 => cluster
                .workload
                .begin_rollout(Rollout::Stalled, cluster.now_ms),
            Story::FallWithEdits if self.manages_scale_down() && time.is_multiple_of(13) => {
                cluster.change_a_line(&mut Dice::new(self.seed, time as u64));
            }
            Story::Redeploy if time == 60 => reset(cluster, "helm"),
            story
                if story.has_argo_cd()
                    && time.is_multiple_of(5)
                    && cluster.manager == FLYBALL
                    && cluster.workload.replicas != IN_GIT =>
            {
                reset(cluster, ARGO_CD);
                outcome.resets += 1;
            }
            Story::HangingMetric if time == 20 => {
                cluster.faults = Faults {
                    until_ms: cluster.now_ms + 60_000,
                    metric_delay_ms: 55_000,
                    metric_fails: true,
                    ..Faults::default()
                };
            }
            _ => {}
        }
    }

    fn usual_load(self) -> usize {
        match self.story {
            story if story.has_bursts() && self.metric.is_queue() => 0,
            Story::StuckRollout => 10,
            Story::SelfHealInFall => 8,
            _ => 4,
        }
    }

    fn cluster(self) -> Cluster {
        let mut dice = Dice::new(self.seed, 2);
        let mut workload = Workload::default();
        workload.strategy = (5, 0);
        workload.start_ms = *dice.pick(if self.story == Story::RiseWithSlowPods {
            &[20_000, 40_000]
        } else {
            &[2000, 4000]
        });

        let load = self.usual_load();
        let mut cluster = Cluster::with(self.autoscaler(), workload, load.max(1), dice);
        cluster.demand = Some(Demand::new(self.metric, load));
        cluster.quiet_until_ms = u64::MAX;
        cluster.store(Resource::Hpas);

        if let Some(mode) = self.mode {
            mode.annotate(&mut cluster, self.metric.is_queue());
        }
        cluster
    }

    fn autoscaler(self) -> Value {
        let mut hpa = json!({
            "metadata": {"namespace": "shop", "name": "web", "uid": "1", "managedFields": [{"manager": "kubectl"}]},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                "minReplicas": 1,
                "maxReplicas": 100,
                "metrics": [self.metric.spec()],
            },
        });

        let mut scale_down = json!({});
        if self.story == Story::BurstsWithPolicy {
            scale_down["policies"] = json!([{"type": "Pods", "value": 1, "periodSeconds": 15}]);
        }
        if let Some(window) = self.story.window() {
            scale_down["stabilizationWindowSeconds"] = window.into();
        }

        // What the API server makes of an empty `behavior`.
        if self.seed % 2 == 1 || scale_down != json!({}) || self.manages_scale_down() {
            let pods = json!({"type": "Pods", "value": 4, "periodSeconds": 15});
            let percent = json!({"type": "Percent", "value": 100, "periodSeconds": 15});
            hpa["spec"]["behavior"] = json!({
                "scaleUp": {"stabilizationWindowSeconds": 0, "selectPolicy": "Max", "policies": [pods, percent]},
                "scaleDown": {"selectPolicy": "Max", "policies": [percent]},
            });
            merge(&mut hpa["spec"]["behavior"]["scaleDown"], &scale_down);
        }
        if self.release.has(Change::Generation) {
            hpa["metadata"]["generation"] = 1.into();
        }
        if self.mode == Some(Mode::Twin) {
            hpa["apiVersion"] = TWIN.into();
        }
        hpa
    }
}

/// Applies the manifest from Git as this field manager.
fn reset(cluster: &mut Cluster, manager: &'static str) {
    cluster.note(&format!("{manager} scales to {IN_GIT}"));
    cluster.manager = manager;
    cluster.scale(IN_GIT);
}

#[cfg(test)]
mod tests {
    use flyball_controller::config::Config;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_scale_down_after_the_busy_timeout_warns_with_the_number_of_busy_pods() {
        let day = Day {
            metric: Metric::WaitingJobs,
            story: Story::Rise,
            seed: 0,
            release: Release::default(),
            mode: None,
        };
        let mut cluster = Cluster::with(day.autoscaler(), Workload::default(), 6, Dice::new(0, 0));
        cluster.load = 0;
        cluster.quiet_until_ms = u64::MAX;
        for pod in cluster.workload.pods.values_mut() {
            pod.is_busy = true;
        }
        cluster.annotate(&json!({"scale-down-order": "least-loaded", "scale-down-metric": "jobs", "busy-above": "0", "busy-timeout": "2m"}));

        let client = cluster.next_client();
        let server = Server::new(0, cluster, Clock::starting_at(START.0));
        let config = Config {
            idle_pods_first: true,
            ..Config::default()
        };
        let _flyball = Process::start(&server, client, config, None);
        server.clock().sleep(Duration::from_secs(320)).await;
        assert_eq!(server.cluster().warnings, [""; 0]);

        server.clock().sleep(Duration::from_mins(1)).await;
        let warnings = server.cluster().warnings.concat();
        assert!(
            warnings.contains("6 pods are busy, but the metrics recommend"),
            "{warnings}"
        );

        server.clock().sleep(Duration::from_mins(2)).await;
        let warnings = server.cluster().warnings.concat();
        assert!(
            warnings.contains("removes 5 of 6 busy pods, because busy-timeout"),
            "{warnings}"
        );
    }
}

//! The queries for what happened around an autoscaler. [`Topic`] says what the values of each mean.

use flyball_explain::evidence::symptom::AT_LIMIT;
use flyball_explain::report::past::topic::Topic;

use crate::read::inventory::Inventory;
use crate::read::query::{
    CPU, CURRENT, DESIRED, KEDA_ACTIVE, LIMITS, MEMORY, PHASE, PODS, Queries, REQUESTS, RESTARTS,
    SET_CREATED, SET_OWNER, UPDATED,
};

/// The seconds that one value of a survey covers.
pub(super) const SURVEY_STEP: i64 = 600;
/// The label of a series that only marks the times that Prometheus has recorded.
pub(super) const RECORDED: &str = "recorded";
/// The number of rows, if all apply.
pub(crate) const ROWS_MAX: usize = 11;

const KEDA_ERRORS: &str = "keda_scaled_object_errors_total";
const KEDA_VALUE: &str = "keda_scaler_metrics_value";
/// It has two samples of cAdvisor, even with one scrape a minute.
const RATE_WINDOW: &str = "[150s]";

pub(super) struct Row {
    pub(super) topic: Topic,
    /// The series without which the topic is unknown. Without the first, the survey has no value. A workload may have none of
    /// the others, so they are only missing if the whole cluster lacks them.
    pub(super) needs: &'static [&'static str],
    /// One series, which is above 0 if `query` may find something in the last [`SURVEY_STEP`].
    pub(super) survey: String,
    /// It only has samples at the times when there is something to say.
    pub(super) query: String,
}

pub(super) struct Table<'q> {
    pub(super) queries: &'q Queries<'q>,
    pub(super) inventory: &'q Inventory,
    /// The seconds between two scrapes of kube-state-metrics.
    pub(super) step: i64,
}

impl Table<'_> {
    /// Returns the rows that apply to the autoscaler.
    pub(super) fn rows(&self, scaled_object: Option<&str>) -> Vec<Row> {
        let rows: [_; ROWS_MAX] = [
            match self.queries.kind().as_str() {
                "statefulset" => self.rollouts_of_stateful_set(),
                _ => self.rollouts_of_deployment(),
            },
            self.refused_pods(),
            Some(self.restarts("container", &[RESTARTS])),
            Some(self.memory_limits()),
            // Most pods have no init container or native sidecar.
            Some(self.restarts("init_container", &[])),
            Some(self.pending_pods()),
            Some(self.failed_pods()),
            Some(self.cpu_limits()),
            Some(self.requests()),
            scaled_object.map(|name| self.keda_errors(name)),
            scaled_object.map(|name| self.inactive_triggers(name)),
        ];
        rows.into_iter().flatten().collect()
    }

    /// That series shows whether nothing happened, or whether a replica of Prometheus has no data.
    pub(super) fn with_recorded_times(&self, query: &str) -> String {
        let scraped = self.last(&self.queries.of_hpa(DESIRED, ""));
        format!(r#"({query}) or label_replace(count({scraped}),"{RECORDED}","1","","")"#)
    }

    /// A quick rollout is over before the next scrape, but it leaves a ReplicaSet with a new name.
    fn rollouts_of_deployment(&self) -> Option<Row> {
        let old_pods = if self.inventory.has(PODS) && self.inventory.has(UPDATED) {
            self.old_pods_by_count()?
        } else {
            self.old_pods_by_name()?
        };

        let series = if self.inventory.has(SET_CREATED) {
            SET_CREATED
        } else {
            SET_OWNER
        };
        let sets = self.queries.of_replica_sets(series, "");
        let may_be_new = format!(
            "count({} unless on (replicaset) {sets} offset {SURVEY_STEP}s)",
            over("max", &sets)
        );

        // After a gap in the record, all names are new.
        let now = self.last(&sets);
        let before = self.before(&sets);
        let others = self.queries.replica_sets_of_others();
        let is_new = format!(
            "count({now} unless on (replicaset) ({before} or {others})) and count({before})"
        );

        Some(Row {
            survey: format!("{may_be_new} or {}", old_pods.survey),
            query: format!("{} or {is_new}", old_pods.query),
            ..old_pods
        })
    }

    fn old_pods_by_count(&self) -> Option<Row> {
        let pods = self.queries.of_workload("status_replicas")?;
        let updated = self.queries.of_workload("status_replicas_updated")?;

        Some(Row {
            topic: Topic::Rollout,
            needs: &[UPDATED],
            survey: format!(
                "max({} != bool {})",
                over("sum", &pods),
                over("sum", &updated)
            ),
            query: format!("max({} - {}) > 0", self.last(&pods), self.last(&updated)),
        })
    }

    /// The name of a pod begins with that of its ReplicaSet.
    fn old_pods_by_name(&self) -> Option<Row> {
        let updated = self.last(&self.queries.of_workload("status_replicas_updated")?);
        let sets = |pods: &str| {
            format!(r#"count(count by (set) (label_replace({pods},"set","$1","pod","(.*)-.*")))"#)
        };

        let phase = self.phase("Pending|Running");
        let lately = self.own(format!("{} == 1", over("max", &phase)));
        let now = self.true_now(&phase);
        let old_pods = format!("count(count by (pod) ({now})) - max({updated}) > 0 or vector(1)");

        Some(Row {
            topic: Topic::Rollout,
            needs: &[PHASE],
            survey: format!("{} - 1", sets(&lately)),
            query: format!(
                "({old_pods}) and {} > 1",
                sets(&self.queries.of_own_pods(&now))
            ),
        })
    }

    /// A terminating pod never counts as updated, so the numbers alone would make each scale-down a rollout. And with `OnDelete`,
    /// the revisions can still differ after the last old pod has gone. Upstream: `computeReplicaStatus`, 1.37.2.
    fn rollouts_of_stateful_set(&self) -> Option<Row> {
        let pods = self.last(&self.queries.of_workload("status_replicas")?);
        let updated = self.last(&self.queries.of_workload("status_replicas_updated")?);
        let current = self.queries.of_workload("status_current_revision")?;
        let update = self.queries.of_workload("status_update_revision")?;

        let more_than_one = |[current, update]: [String; 2]| {
            let revisions = format!("count(count by (revision) ({current} or {update}))");
            format!("({revisions} - 1 and on () {current} and on () {update})")
        };
        let has_two = more_than_one([self.last(&current), self.last(&update)]);

        Some(Row {
            topic: Topic::Rollout,
            needs: &["kube_statefulset_status_{current,update}_revision"],
            survey: more_than_one([over("max", &current), over("max", &update)]),
            query: format!("(max({pods} - {updated}) or vector(1)) > 0 and {has_two} > 0"),
        })
    }

    /// The scrapes have the number of pods. The condition also shows if the extra pods of a rollout are refused.
    fn refused_pods(&self) -> Option<Row> {
        let matchers = r#",condition="ReplicaFailure",status="true""#;
        let failure = self
            .queries
            .of_workload_with("status_condition", matchers)?;

        Some(Row {
            topic: Topic::UncreatedPods,
            needs: &[],
            survey: format!("max({})", over("max", &failure)),
            query: format!("0 * max by (condition) ({} == 1)", self.last(&failure)),
        })
    }

    fn restarts(&self, kind: &str, needs: &'static [&'static str]) -> Row {
        let status = |field| {
            self.queries
                .of_pods(&format!("kube_pod_{kind}_status_{field}"), "")
        };
        let counter = status("restarts_total");

        // A new pod of a StatefulSet has the name of an old one, but not its uid.
        let each = |query| format!("max by (pod, uid, container) ({})", self.own(query));
        let now = each(format!("{} > 0", self.last(&counter)));
        let before = each(self.before(&counter));

        // A counter can begin above 0 when its pod is new, but also when the record begins.
        let was_known = self.own(self.before(&self.phase("Pending")));
        let increase = format!("({now} - {before} or {now} and on (pod) {was_known}) > 0");
        let reasons = self.true_now(&status("last_terminated_reason"));

        Row {
            topic: Topic::Restarts,
            needs,
            survey: format!("max({})", over("max", &counter)),
            query: self
                .queries
                .of_own_pods(&with_reasons(&increase, "pod, container", &reasons)),
        }
    }

    fn pending_pods(&self) -> Row {
        let phase = self.phase("Pending");
        let pending = format!("max by (pod) ({})", self.true_now(&phase));

        let [starting, waiting] = ["=~", "!~"].map(|operator| {
            let usual = format!(r#",reason{operator}"ContainerCreating|PodInitializing""#);
            self.queries
                .of_pods("kube_pod_container_status_waiting_reason", &usual)
        });
        let pending = format!(
            "0 * max by (pod) ({}) and {pending} or {pending}",
            self.true_now(&starting)
        );

        let no_node = self.true_now(&self.queries.of_pods("kube_pod_status_unschedulable", ""));
        let no_node = format!(r#"label_replace({no_node},"reason","Unschedulable","","")"#);
        let reasons = format!("{no_node} or {}", self.true_now(&waiting));

        // Every pod is Pending for a moment. The longer range has a wait that began in the step before.
        let scrapes = format!("sum_over_time({phase}[{}s])", SURVEY_STEP + 120);
        Row {
            topic: Topic::PendingPods,
            needs: &[PHASE],
            survey: format!("max({scrapes}) * {} >= bool 60", self.step),
            query: self
                .queries
                .of_own_pods(&with_reasons(&pending, "pod", &reasons)),
        }
    }

    /// An evicted pod can stay for weeks, so only the change of its phase counts.
    fn failed_pods(&self) -> Row {
        let phase = self.phase("Failed");
        let just_failed = self.own(format!("{} > {}", self.last(&phase), self.before(&phase)));

        // A deleted pod also fails if its container ends with an error.
        let deleted = self.own(self.queries.of_pods("kube_pod_deletion_timestamp", ""));
        let failed = format!("max by (pod) ({just_failed}) unless on (pod) {deleted}");

        let reasons = self.true_now(&self.queries.of_pods("kube_pod_status_reason", ""));
        Row {
            topic: Topic::FailedPods,
            needs: &[PHASE],
            survey: format!("max({})", over("max", &phase)),
            query: self
                .queries
                .of_own_pods(&with_reasons(&failed, "pod", &reasons)),
        }
    }

    fn requests(&self) -> Row {
        let requests = self.queries.of_pods(REQUESTS, r#",resource=~"cpu|memory""#);
        let requests = self.own(self.last(&requests));

        // The phases come in the same scrape as the requests, so a pod without requests shows, too.
        let live = self
            .queries
            .of_own_pods(&self.true_now(&self.phase("Pending|Running")));
        Row {
            topic: Topic::Requests,
            needs: &[PHASE, REQUESTS],
            survey: format!("count({})", over("max", &self.phase("Running"))),
            query: format!(
                "max by (container, resource) ({requests} and on (pod) ({live})) or count({live})"
            ),
        }
    }

    fn cpu_limits(&self) -> Row {
        let usage = format!(
            "irate({}{RATE_WINDOW})",
            self.queries.of_containers(CPU, "")
        );
        let peak = format!("max_over_time({usage}[{SURVEY_STEP}s:100s])");
        self.limits(Topic::CpuLimit, &[CPU, LIMITS], &usage, &peak)
    }

    fn memory_limits(&self) -> Row {
        let usage = self.queries.of_containers(MEMORY, "");
        let last = format!("last_over_time({usage}[90s])");
        self.limits(
            Topic::MemoryLimit,
            &[MEMORY, LIMITS],
            &last,
            &over("max", &usage),
        )
    }

    fn limits(&self, topic: Topic, needs: &'static [&'static str], usage: &str, peak: &str) -> Row {
        let resource = if topic == Topic::CpuLimit {
            "cpu"
        } else {
            "memory"
        };
        let limits = self
            .queries
            .of_pods(LIMITS, &format!(r#",resource="{resource}""#));

        let reached = |labels: &str, usage: &str, limits: String| {
            let limits = format!("min by ({labels}) ({} > 0)", self.own(limits));
            format!("max by ({labels}) ({usage}) / {limits} >= {AT_LIMIT}")
        };

        // The highest usage and the lowest limit of all pods miss nothing, and cost Prometheus less than a join for each pod.
        let in_any_pod = reached("container", peak, over("min", &limits));
        let is_recorded = over("count", &self.queries.of_containers(needs[0], ""));

        Row {
            topic,
            needs,
            survey: format!("max({in_any_pod}) or 0 * max({is_recorded})"),
            query: self
                .queries
                .of_own_pods(&reached("pod, container", usage, self.last(&limits))),
        }
    }

    /// A scaler that can't be built has no counter of its own.
    fn keda_errors(&self, name: &str) -> Row {
        let selectors = |series| self.queries.of_scaled_object(series, name, "");
        let increases = |series| {
            let each = selectors(series).map(|it| format!("{it} - {it} offset {}s > 0", self.step));
            format!("max by (metric) ({})", each.join(" or "))
        };

        let both = ["keda_scaler_detail_errors_total", KEDA_ERRORS];
        let highest = both.map(|series| selectors(series).map(|it| over("max", &it)));
        Row {
            topic: Topic::KedaErrors,
            needs: &[KEDA_ERRORS],
            survey: format!("max({})", highest.concat().join(" or ")),
            query: both.map(increases).join(" or on () "),
        }
    }

    /// At zero replicas, the HPA has no values.
    fn inactive_triggers(&self, name: &str) -> Row {
        let selectors = |series| self.queries.of_scaled_object(series, name, "");
        let [value, active] = [KEDA_VALUE, KEDA_ACTIVE]
            .map(|series| format!("max by (metric) ({})", selectors(series).join(" or ")));
        let replicas = self.queries.size(CURRENT);

        let highest = selectors(KEDA_VALUE).map(|it| over("max", &it));
        Row {
            topic: Topic::InactiveTrigger,
            needs: &[KEDA_VALUE],
            survey: format!("max({})", highest.join(" or ")),
            query: format!("1000 * {value} > 0 and {active} == 0 and on () {replicas} == 0"),
        }
    }

    fn phase(&self, pattern: &str) -> String {
        self.queries
            .of_pods(PHASE, &format!(r#",phase=~"{pattern}""#))
    }

    /// The samples of the last scrape. Without staleness markers, a plain selector would keep a deleted pod for five minutes.
    fn last(&self, selector: &str) -> String {
        format!("last_over_time({selector}[{}s])", self.step + 1)
    }

    /// The last samples before that scrape.
    fn before(&self, selector: &str) -> String {
        format!(
            "last_over_time({selector}[{SURVEY_STEP}s] offset {}s)",
            self.step
        )
    }

    fn true_now(&self, selector: &str) -> String {
        self.own(format!("{} == 1", self.last(selector)))
    }

    fn own(&self, query: String) -> String {
        self.queries.with_own_labels(query)
    }
}

/// A function such as `max` over one step of a survey.
fn over(function: &str, selector: &str) -> String {
    format!("{function}_over_time({selector}[{SURVEY_STEP}s])")
}

/// The samples of `query`, with the label `reason` where `reasons` have one for the same `labels`.
fn with_reasons(query: &str, labels: &str, reasons: &str) -> String {
    let one_reason = format!("topk by ({labels}) (1, {reasons})");
    format!("({query}) * on ({labels}) group_left (reason) {one_reason} or on ({labels}) ({query})")
}

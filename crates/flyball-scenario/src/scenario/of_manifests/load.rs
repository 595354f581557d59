//! The load of a workload for each of its metrics: as the user gives it, as the status has it, or
//! assumed with a note.

use std::collections::BTreeMap;

use flyball_api::pod::admitted::AdmittedPod;
use flyball_sim::number::{float, integer};
use flyball_sim::world::Container;
use flyball_text::command_line::CommandLine;
use serde_json::{Map, Value, json};

use super::{Missing, shares};
use crate::scenario::load_argument::Wish;
use crate::scenario::metric::{Metric, milli};
use crate::scenario::scaled::written;

/// What is known about the present state of a workload.
pub(super) struct Today<'m, 'n> {
    pub name: String,
    pub replicas: i64,
    /// The pods that exist, if that is known. With a quota they are fewer than the replicas.
    pub running: Option<i64>,
    pub hpa: &'m Value,
    pub deployment: &'m Value,
    /// `status.currentMetrics` of the autoscaler.
    pub measured: &'m Value,
    /// The part of each container, if PodMetrics show it.
    pub measured_shares: Option<BTreeMap<String, u32>>,
    /// Whether a queue of the workload is simulated.
    pub has_queue: bool,
    pub notes: &'n mut Vec<String>,
}

impl Today<'_, '_> {
    /// The number of pods with which the load at the start just meets the target.
    pub(super) fn settled(&self, metrics: &[Value], wish: &Wish) -> Option<i64> {
        let first = wish.first()?;
        let metrics: Vec<_> = metrics.iter().map(Metric::of).collect();
        let metric = metrics.iter().find(|metric| is_meant(metric, wish))?;
        let target = metric.target(self.deployment, self.replicas);
        let target = target.filter(|target| *target > 0.0)?;

        let read = (float(first) / self.pod_factor(&metrics, metric)).round();
        Some(integer((read / target).ceil()))
    }

    pub(super) fn load(&mut self, metrics: &[Value], wishes: &[Wish]) -> Result<Value, Missing> {
        let mut load = Value::Object(Map::new());
        let metrics: Vec<_> = metrics.iter().map(Metric::of).collect();
        for wish in wishes {
            if metrics.is_empty() && !wish.is_factor() {
                let why = format!(
                    "--load: {} only has timetables, or no metric that works: give no load",
                    self.name
                );
                return Err(Missing::Asked(why));
            }
            if !metrics.is_empty() && !metrics.iter().any(|metric| is_meant(metric, wish)) {
                let names: Vec<_> = metrics.iter().map(|metric| metric.name).collect();
                let name = &self.name;
                let first = load_flag(names[0], "x3");
                let names = names.join(", ");
                return Err(Missing::Asked(wish.metric.as_ref().map_or_else(
                    || {
                        format!(
                            "--load: the metrics of {name} are {names}, which don't follow the \
                             traffic: name one, as in {first}"
                        )
                    },
                    |wanted| {
                        format!(
                            "--load {wanted}=...: the metrics of {name} are {names}: use one of \
                             these names"
                        )
                    },
                )));
            }
        }

        // A factor applies to all metrics that grow with the traffic; any other load without a
        // name, to one metric.
        let mut taken = vec![false; wishes.len()];
        for metric in &metrics {
            // All metrics of a resource read one load.
            if metric.is_of_resource() && !load[metric.name].is_null() {
                continue;
            }

            let wish = wishes.iter().enumerate().find(|(index, wish)| {
                let is_free = !taken[*index] || wish.is_factor();
                is_free && is_meant(metric, wish)
            });
            let curve = if let Some((index, wish)) = wish {
                taken[index] = true;
                wish.curve(if wish.is_factor() {
                    self.amount(metric) * self.pod_factor(&metrics, metric)
                } else {
                    0.0
                })
            } else {
                // A guessed load would keep pods, and a saving for the queue would rest on those.
                let (share, level) = if self.has_queue && metric.name != "memory" {
                    (0.0, "0")
                } else {
                    (0.5, "half of its target")
                };

                let measured = self.measured(metric);
                let total = measured.or_else(|| {
                    let target = metric.target(self.deployment, self.replicas)?;
                    Some(share * target * float(self.replicas))
                });
                let total = total.unwrap_or(0.0) * self.pod_factor(&metrics, metric);
                if measured.is_none() {
                    self.notes.push(format!(
                        "{}: assuming that {name} stays at {level}; {} sets \
                         another value",
                        self.name,
                        load_flag(metric.name, "AMOUNT"),
                        name = metric.name
                    ));
                }
                if metric.name == "memory" {
                    // Each new pod adds its own memory, and nothing comes on top of that.
                    load["idle"]["memory"] = 0.into();
                    load["each"]["memory"] = written(total / float(self.replicas)).into();
                    continue;
                }
                written(total).into()
            };

            if !metric.source["target"]["value"].is_null() {
                self.notes.push(format!(
                    "{}: assuming that {} does not fall when there are more pods",
                    self.name, metric.name
                ));
            } else if wish.is_some() && metric.is_backlog(self.hpa) {
                self.notes.push(format!(
                    "{}: assuming that {} does not depend on the pods, but a real queue \
                     empties when they keep up; --arrivals and --job-time simulate that",
                    self.name, metric.name
                ));
            }
            put(&mut load, metric, curve);
        }

        let shares = self.shares(&metrics);
        if !shares.is_empty() {
            load["shares"] = json!(shares);
        }
        if !load["cpu"].is_null() {
            self.notes.extend(self.note_on_shares(&shares));
        }
        Ok(load)
    }

    fn note_on_shares(&self, shares: &BTreeMap<String, u32>) -> Option<String> {
        let parts = shares::in_words(&AdmittedPod::of_template(self.deployment, []), shares)?;
        let basis = match self.measured_shares {
            Some(_) => "as they do right now",
            None if shares.is_empty() => "like their requests",
            None => "as the metrics suggest",
        };

        Some(format!(
            "{}: assuming that the containers share the CPU load {basis}: {parts}",
            self.name
        ))
    }

    fn shares(&self, metrics: &[Metric<'_>]) -> BTreeMap<String, u32> {
        if let Some(measured) = &self.measured_shares {
            return measured.clone();
        }
        let pod = AdmittedPod::of_template(self.deployment, []);

        shares::of_containers(&pod, metrics, |metric| match self.measured(metric) {
            Some(total) => Some(total / self.pods()),
            None => metric.target(self.deployment, self.replicas),
        })
    }

    /// A load is that of whole pods. It is this many times what one of the `metrics` reads.
    fn pod_factor(&self, metrics: &[Metric<'_>], metric: &Metric<'_>) -> f64 {
        let pod = AdmittedPod::of_template(self.deployment, []);

        Container::pod_factor(
            &Container::all(&pod, &self.shares(metrics)),
            metric.container(),
        )
    }

    fn pods(&self) -> f64 {
        float(self.running.unwrap_or(self.replicas).min(self.replicas))
    }

    /// The present sum of a metric over all pods, in thousandths.
    fn amount(&mut self, metric: &Metric<'_>) -> f64 {
        if let Some(measured) = self.measured(metric) {
            self.notes.push(format!(
                "{}: the load right now is {} in total, according to its status; flyball backtest --load x3 starts from last week",
                self.name,
                metric.amount_in_words(measured)
            ));
            return measured;
        }

        // Without a request, the autoscaler reads no load, and the result says that.
        let Some(target) = metric.target(self.deployment, self.replicas) else {
            return 1000.0 * float(self.replicas);
        };
        let total = target * float(self.replicas);
        let pods = if self.replicas == 1 {
            "pod is"
        } else {
            "pods are"
        };
        self.notes.push(format!(
            "{}: assuming that today {} {pods} at the target, which is {} in total; {} \
             sets another value",
            self.name,
            self.replicas,
            metric.amount_in_words(total),
            load_flag(metric.name, "TODAY..x3"),
        ));
        total
    }

    /// The sum of a metric over all pods according to the autoscaler's status, in thousandths.
    fn measured(&self, metric: &Metric<'_>) -> Option<f64> {
        let mut known = self.measured.as_array()?.iter().map(Metric::of);
        let known = known.find(|known| {
            known.name == metric.name
                && known.field == metric.field
                && known.container() == metric.container()
        })?;
        let current = &known.source["current"];
        let replicas = self.pods();
        let each = milli(&current["averageValue"]).map(|each| each * replicas);
        each.or_else(|| milli(&current["value"])).or_else(|| {
            Some(
                metric.request(self.deployment)? * current["averageUtilization"].as_f64()? / 100.0
                    * replicas,
            )
        })
    }
}

fn load_flag(metric: &str, load: &str) -> CommandLine {
    CommandLine::new("--load").arg(format!("{metric}={load}"))
}

pub(super) fn is_meant(metric: &Metric<'_>, wish: &Wish) -> bool {
    match &wish.metric {
        Some(name) => name == metric.name,
        None => metric.follows_traffic(),
    }
}

/// Writes a curve into the part of the load that the metric reads.
pub(super) fn put(load: &mut Value, metric: &Metric<'_>, curve: Value) {
    let source = metric.source;
    let name = metric.name;
    let labels = &source["metric"]["selector"]["matchLabels"];
    let series = if labels.is_null() {
        curve.clone()
    } else {
        json!([{"labels": labels, "value": curve.clone()}])
    };
    match metric.field.as_str() {
        "pods" | "external" => load[&metric.field][name] = series,
        "object" => load["objects"][metric.object()][name] = series,
        _ => load[name] = curve,
    }
}

//! All loads of a command line together: which metric each is for, and which factors multiply it.
//!
//! No load may be left without an effect: that is an error.

use serde_json::Value;

use super::{Shape, Wish, WishError, curves, factor_of, split};
use crate::loads::Reading;
use crate::scenario::csv::Open;
use crate::scenario::keda::{load_of_trigger, loaded};
use crate::scenario::metric::Metric;
use crate::scenario::recorded::pod_amounts;

/// The texts of loads in short form, and how files among them are read.
#[derive(Clone, Copy)]
pub struct Wishes<'w> {
    texts: &'w [String],
    reading: &'w Reading,
    open: &'w Open<'w>,
}

impl<'w> Wishes<'w> {
    /// `open` returns the text of a file.
    pub const fn new(texts: &'w [String], reading: &'w Reading, open: &'w Open<'w>) -> Self {
        Self {
            texts,
            reading,
            open,
        }
    }

    /// The loads for manifests, in the order in which `of_manifests` takes them. `today` is their
    /// scenario with any factor. A load without a name is for the next metric that grows with the
    /// traffic.
    ///
    /// # Errors
    /// A load can't be read, or there is no metric left for it.
    pub fn for_manifests(&self, today: &Value) -> Result<Vec<Wish>, WishError> {
        let workload = &today["workloads"][0];
        let mut names = loads(workload);
        let metrics = loaded(&workload["hpa"]);
        let metrics = metrics.iter().map(Metric::of);
        let mut ordered: Vec<String> = metrics.map(|metric| metric.name.to_owned()).collect();
        ordered.retain(|name| names.contains(name));
        names.retain(|name| !ordered.contains(name));
        ordered.append(&mut names);

        let texts = self.with_names_of(today);
        Wishes {
            texts: &texts,
            ..*self
        }
        .read(ordered, workload)
    }

    /// The loads for a scenario, in the order in which they are applied. A load without a name is
    /// for cpu, or for the only load that there is.
    ///
    /// # Errors
    /// As for [`Self::for_manifests`].
    pub fn for_scenario(&self, scenario: &Value) -> Result<Vec<Wish>, WishError> {
        let workloads = scenario["workloads"].as_array().into_iter().flatten();
        let mut names: Vec<String> = workloads.clone().flat_map(loads).collect();
        names.retain(|name| name != "memory");
        if names.len() != 1 {
            names = vec!["cpu".to_owned()];
        }
        let texts = self.with_names_of(scenario);
        let wanted = texts.iter().find_map(|text| split(text).0);
        let name = wanted.unwrap_or(&names[0]).to_owned();
        let mut workloads = workloads;
        let workload = workloads.find(|workload| loads(workload).contains(&name));
        let renamed = Wishes {
            texts: &texts,
            ..*self
        };
        let mut wishes = renamed.read(names, workload.unwrap_or(&Value::Null))?;
        // The other loads have their factors already, and replace what a factor has changed.
        wishes.sort_by_key(|wish| !wish.is_factor());
        Ok(wishes)
    }

    /// The texts, in which the name of a trigger or of its metric is replaced with that of its load. With several workloads, the
    /// same trigger can stand for several metrics, so they stay as they are.
    fn with_names_of(&self, scenario: &Value) -> Vec<String> {
        let names = match scenario["workloads"].as_array().map(Vec::as_slice) {
            Some([only]) => loads(only),
            _ => Vec::new(),
        };

        let renamed = |text: &String| {
            let (name, load) = split(text);
            Some(format!(
                "{}={load}",
                load_of_trigger(scenario, name?, &names)?
            ))
        };
        let texts = self.texts.iter();
        texts
            .map(|it| renamed(it).unwrap_or_else(|| it.clone()))
            .collect()
    }

    /// The amounts and files with the names of their metrics, and then the factors.
    fn read(&self, mut free: Vec<String>, workload: &Value) -> Result<Vec<Wish>, WishError> {
        let texts = self.texts.iter().map(String::as_str);
        let (factors, mut others): (Vec<&str>, Vec<&str>) =
            texts.partition(|text| factor_of(split(text).1).is_some());
        // Loads with a name choose their metrics first.
        others.sort_by_key(|text| split(text).0.is_none());
        let name = workload["deployment"]["metadata"]["name"].as_str();

        let mut wishes: Vec<Wish> = Vec::new();
        for text in others {
            // Memory doesn't follow the traffic, but a file can only be meant for it if there is no
            // other metric.
            let is_of_memory = wishes.is_empty()
                && free == ["memory"]
                && split(text).0.is_none()
                && (self.open)(text).is_ok();
            let metric = if is_of_memory {
                free.pop()
            } else {
                take(&mut free, text, &wishes)?
            };

            if let Some(shaped) = factors
                .iter()
                .find(|it| is_shaped_for(it, metric.as_deref()))
            {
                return Err(WishError {
                    text: (*shaped).to_owned(),
                    why: "a factor that multiplies another load has no shape or time of its own; \
                        write one load, as in 900m..x3@10s"
                        .to_owned(),
                });
            }

            let reading = Reading {
                growth: growth(&factors, metric.as_deref()),
                metric: metric.clone().unwrap_or_else(|| "cpu".to_owned()),
                pod: pod_amounts(workload, metric.as_deref().unwrap_or("cpu")),
                workload: name.unwrap_or_default().to_owned(),
                ..self.reading.clone()
            };
            let wish = Wish::read(text, self.open, &reading)?;
            wishes.push(Wish { metric, ..wish });
        }

        if *self.reading != Reading::default() && wishes.iter().all(|wish| wish.note.is_none()) {
            return Err(WishError {
                text: self.texts.join(" --load "),
                why: "--load-column, --load-unit, --load-replicas, --load-factor and --load-as are for a file \
                    with a measured load"
                    .to_owned(),
            });
        }

        // A factor does not make a measured load longer.
        let watched = wishes.iter().map(Wish::watched).max();
        for text in factors {
            let wish = Wish::parse(text, self.open)?;
            let watched = watched.unwrap_or(wish.watched);
            wishes.push(Wish { watched, ..wish });
        }
        Ok(wishes)
    }
}

/// The metric for the load `text`, which is then no longer `free`. `None` if the scenario has none
/// that it could be for; using the load reports that.
fn take(free: &mut Vec<String>, text: &str, before: &[Wish]) -> Result<Option<String>, WishError> {
    let (named, _) = split(text);
    let is_meant = |name: &str| named.map_or(name != "memory", |named| named == name);
    if let Some(found) = free.iter().position(|name| is_meant(name)) {
        return Ok(Some(free.remove(found)));
    }
    let mut taken = before.iter().filter_map(|wish| wish.metric.as_deref());
    match taken.find(|name| is_meant(name)) {
        None => Ok(named.map(str::to_owned)),
        Some(name) => Err(WishError {
            text: text.to_owned(),
            why: format!(
                "{name} has a load already; give one for each metric, as in --load NAME=900m"
            ),
        }),
    }
}

/// The product of the factors for a metric; `None` if there are none.
fn growth(factors: &[&str], metric: Option<&str>) -> Option<f64> {
    let factors = factors.iter().map(|text| split(text));
    let meant =
        factors.filter(|(name, _)| name.map_or(metric != Some("memory"), |_| *name == metric));
    let numbers = meant.filter_map(|(_, text)| factor_of(text));
    numbers.reduce(|product, factor| product * factor)
}

/// Whether a factor applies to a metric, and is a spike or has a time.
fn is_shaped_for(factor: &str, metric: Option<&str>) -> bool {
    let is_shaped = Shape::split(split(factor).1).is_ok_and(|(_, shape)| shape != Shape::USUAL);
    is_shaped && growth(&[factor], metric).is_some()
}

/// The names of the loads of a workload.
fn loads(workload: &Value) -> Vec<String> {
    let mut load = workload["load"].clone();
    let names = curves(&mut load).into_iter();
    names.map(|(name, _)| name).collect()
}

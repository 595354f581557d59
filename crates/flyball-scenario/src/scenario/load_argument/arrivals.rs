//! A queue in short form: its arrivals as a load, with the time of a job and the jobs that a pod runs at once.

use flyball_api::InputError;
use flyball_api::duration::written::split_rate;
use flyball_sim::number::second;
use flyball_text::words::harmless;
use serde_json::Value;

use super::{Wish, split};
use crate::loads::Reading;
use crate::scenario::csv::Open;
use crate::scenario::queues::queue_metric;
use crate::scenario::unit::SECONDS_MAX;
use crate::scenario::workers::GivenWorkers;

/// Arrivals in short form are simulated for at least the time of so many jobs.
const JOB_TIMES: i64 = 30;

/// What the user says about a queue.
#[derive(Clone, Debug)]
pub struct QueueArgument {
    /// A load in short form, such as `2..10`, `300/h` or `export.csv`. A name in front selects the metric.
    pub arrivals: String,
    /// The time of a job in milliseconds.
    pub job_ms: i64,
    /// How the pods work on the jobs.
    pub workers: GivenWorkers,
}

/// The jobs of a load that is the arrivals of a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Jobs {
    pub(crate) job_ms: i64,
    pub(crate) workers: GivenWorkers,
    /// The milliseconds in which the amounts of the load arrive.
    pub(crate) per_ms: i64,
}

impl QueueArgument {
    /// The load for manifests whose scenario with a factor is `today`. `open` returns the text of a file.
    pub fn wish(
        &self,
        today: &Value,
        reading: &Reading,
        open: &Open<'_>,
    ) -> Result<Wish, InputError> {
        let error = |why: &str| harmless(&format!("--arrivals {}: {why}", self.arrivals));

        let (text, per_ms) = match open(split(&self.arrivals).1) {
            Ok(_) => (self.arrivals.clone(), None),
            Err(_) => without_unit(&self.arrivals),
        };
        let (name, load) = split(&text);
        let metric = match (name, today["workloads"].as_array().map(Vec::as_slice)) {
            (Some(name), _) => Some(name.to_owned()),
            (None, Some([only])) => Some(queue_metric(&only["hpa"]).map_err(|why| error(&why.0))?),
            // Making the scenario says what is wrong with the manifests.
            (None, _) => None,
        };

        let reading = Reading {
            metric: metric.clone().unwrap_or_default(),
            is_of_arrivals: true,
            // A unit after the name of a file replaces the one in its heading.
            unit: per_ms.map_or_else(|| reading.unit.clone(), |_| Some("per-second".to_owned())),
            ..reading.clone()
        };
        let wish = Wish::read(load, open, &reading).map_err(|why| match open(load) {
            Ok(_) => error(&why.why),
            Err(why) => error(&format!("it is neither a file ({why}) nor a rate; {HELP}")),
        })?;
        if wish.is_factor() {
            return Err(error(HELP).into());
        }

        let for_jobs = second((JOB_TIMES * self.job_ms / 1000).min(SECONDS_MAX.into()));
        Ok(Wish {
            metric,
            watched: match wish.note {
                Some(_) => wish.watched,
                None => wish.watched.max(for_jobs),
            },
            jobs: Some(Jobs {
                job_ms: self.job_ms,
                workers: self.workers,
                per_ms: per_ms.unwrap_or(1000),
            }),
            ..wish
        })
    }
}

const HELP: &str = "write the jobs that arrive each second, as in 5, 2..10 (a rise), 2..10..2 (a spike) or 300/h, \
    or name a file with them";

/// The text without its units, such as `/min`, and the milliseconds of the last one. Another unit than that stays, and is an error later.
fn without_unit(text: &str) -> (String, Option<i64>) {
    let (amounts, time) = text.split_at(text.find('@').unwrap_or(text.len()));
    let Some((_, per_ms)) = split_rate(amounts) else {
        return (text.to_owned(), None);
    };

    let parts = amounts.split("..").map(|part| {
        let rate = split_rate(part).filter(|(_, own_ms)| *own_ms == per_ms);
        rate.map_or(part, |(amount, _)| amount)
    });
    (parts.collect::<Vec<_>>().join("..") + time, Some(per_ms))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arrivals_can_have_a_unit_and_a_path_has_none() {
        for (text, rest, per_ms) in [
            ("5", "5", None),
            ("300/H", "300", Some(3_600_000)),
            ("2/m..10/min@1m", "2..10@1m", Some(60_000)),
            ("2/s..10/min", "2/s..10", Some(60_000)),
            ("../exports/mail.csv", "../exports/mail.csv", None),
        ] {
            assert_eq!(without_unit(text), (rest.to_owned(), per_ms));
        }
    }
}

//! Are the metrics APIs there, do they answer, and how old are their figures?

use flyball_api::duration::parse_millis;
use flyball_api::time;
use flyball_core::time::{Instant, Span};
use serde_json::Value;

use super::{Finding, Trouble};
use crate::evidence::usage::AGE_MAX;
use crate::words::{count, span};

/// An API that autoscalers read metrics from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Api {
    /// cpu and memory.
    Resource,
    /// Other metrics of pods, and metrics of objects.
    Custom,
    /// Metrics from outside the cluster.
    External,
}

impl Api {
    /// All of them.
    pub const ALL: [Self; 3] = [Self::Resource, Self::Custom, Self::External];

    /// Its group.
    pub const fn group(self) -> &'static str {
        match self {
            Self::Resource => "metrics.k8s.io",
            Self::Custom => "custom.metrics.k8s.io",
            Self::External => "external.metrics.k8s.io",
        }
    }

    /// Whether a metric of this autoscaler comes from it.
    pub fn is_read_by(self, autoscaler: &Value) -> bool {
        let metrics = autoscaler["spec"]["metrics"].as_array();
        let Some(metrics) = metrics.filter(|metrics| !metrics.is_empty()) else {
            return self == Self::Resource;
        };
        metrics
            .iter()
            .any(|metric| match metric["type"].as_str().unwrap_or_default() {
                "Pods" | "Object" => self == Self::Custom,
                "External" => self == Self::External,
                _ => self == Self::Resource,
            })
    }

    const fn server(self) -> &'static str {
        match self {
            Self::Resource => "metrics-server",
            Self::Custom => "an adapter such as prometheus-adapter",
            Self::External => "an adapter such as KEDA or prometheus-adapter",
        }
    }
}

/// What is known of one API.
#[derive(Clone, Debug)]
pub struct Asked<'a> {
    /// Which one.
    pub api: Api,
    /// Whether it answers.
    pub reply: Result<(), Trouble>,
    /// Lists of figures that it returned; `None` if it wasn't asked for any.
    pub lists: Option<Vec<&'a Value>>,
    /// How many autoscalers read it; `None` if they aren't known.
    pub readers: Option<usize>,
}

impl Asked<'_> {
    /// The state of the API at `now`, by the clock of the server.
    pub fn finding(&self, now: Instant) -> Finding {
        let group = self.api.group();
        let id = group;
        let why = match &self.reply {
            Ok(()) => return self.figures(now),
            Err(Trouble::Missing) => {
                let Some(readers) = self.readers.filter(|readers| *readers > 0) else {
                    let text = format!("There is no {group}{}.", self.unneeded());
                    return Finding::fine(id, text);
                };

                let need = if readers == 1 { "needs" } else { "need" };
                let readers = count(readers as i64, "autoscaler");
                let text = format!("There is no {group}, and {readers} {need} it.");
                return Finding::problem(id, text, format!("Install {}.", self.api.server()));
            }
            Err(Trouble::Forbidden) => {
                let text = format!("You may not read {group}, so its values are not known.");
                return Finding::fine(id, text);
            }
            Err(Trouble::Silent(why)) => {
                format!("did not respond ({why}); --request-timeout sets how long to wait")
            }
            Err(why) => format!("does not work: {why}"),
        };

        Finding::problem(
            id,
            format!("{group} {why}."),
            "`kubectl get apiservices` shows which Service is behind it; look at its pods.",
        )
    }

    fn unneeded(&self) -> &'static str {
        if self.readers == Some(0) {
            ", and no autoscaler here needs it"
        } else {
            ""
        }
    }

    fn figures(&self, now: Instant) -> Finding {
        let group = self.api.group();
        let id = self.api.group();
        let lists = self.lists.iter().flatten();
        let items = lists.filter_map(|list| list["items"].as_array());
        let items: Vec<_> = items.flatten().collect();

        let ages = items.iter().filter_map(|item| {
            let at = time::parse(item["timestamp"].as_str()?)?;
            Some(now.since(Instant(at)).0.max(0))
        });
        let ages: Vec<_> = ages.collect();
        let (Some(newest), Some(oldest)) = (ages.iter().min(), ages.iter().max()) else {
            if self.lists.is_none() || self.readers.unwrap_or_default() == 0 {
                return Finding::fine(id, format!("{group} answers{}.", self.unneeded()));
            }
            let text = format!("{group} answers, but has no values for autoscalers.");
            let next = match self.api {
                Api::Resource => {
                    "Only running pods have metrics, about a minute after their start. If those have none, look at the log of metrics-server."
                }
                _ => "`flyball explain` shows for each autoscaler which metric is missing.",
            };
            return Finding::problem(id, text, next);
        };

        let [newest, oldest] = [newest, oldest].map(|age| span(Span(*age)));
        let ages_text = if newest == oldest {
            format!("{oldest} old")
        } else {
            format!("{newest} to {oldest} old")
        };
        let figures = match self.api {
            Api::Resource => format!("values of {}", count(items.len() as i64, "pod")),
            _ => count(items.len() as i64, "value"),
        };

        if ages.iter().any(|age| *age > AGE_MAX.0) {
            let text = format!("{group} is out of date: {figures}, {ages_text}.");
            let next = format!(
                "Look at the log of the server behind {group}: it can't read some of its sources."
            );
            return Finding::problem(id, text, next);
        }

        let windows = items
            .iter()
            .filter_map(|item| parse_millis(item["window"].as_str()?).ok());
        let window = windows.max().filter(|window| *window > 0);
        let window = window.map_or_else(String::new, |window| {
            format!(", averaged over {}", span(Span(window)))
        });
        Finding::fine(
            id,
            format!("{group} answers: {figures}, {ages_text}{window}."),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn each_type_of_metric_has_its_api() {
        for (metrics, apis) in [
            (json!(null), vec![Api::Resource]),
            (json!([{"type": "ContainerResource"}]), vec![Api::Resource]),
            (
                json!([{"type": "Object"}, {"type": "External"}]),
                vec![Api::Custom, Api::External],
            ),
        ] {
            let hpa = json!({"spec": {"metrics": metrics}});
            let found: Vec<_> = Api::ALL
                .into_iter()
                .filter(|api| api.is_read_by(&hpa))
                .collect();
            assert_eq!(found, apis, "{hpa}");
        }
    }

    #[test]
    fn an_api_is_only_missed_if_an_autoscaler_reads_it() {
        let failed = || Err(Trouble::Failed("no endpoints".to_owned()));
        for (reply, readers, problem) in [
            (Err(Trouble::Missing), 0, None),
            (
                Err(Trouble::Missing),
                2,
                Some("There is no custom.metrics.k8s.io, and 2 autoscalers need it."),
            ),
            (Err(Trouble::Forbidden), 1, None),
            (
                failed(),
                0,
                Some("custom.metrics.k8s.io does not work: no endpoints."),
            ),
            (Ok(()), 0, None),
            (Ok(()), 1, Some("has no values")),
        ] {
            let asked = Asked {
                api: Api::Custom,
                reply,
                lists: Some(Vec::new()),
                readers: Some(readers),
            };
            let finding = asked.finding(Instant(0));
            assert_eq!(finding.is_problem(), problem.is_some(), "{finding:?}");
            assert!(
                finding.text.contains(problem.unwrap_or_default()),
                "{finding:?}"
            );
        }
    }

    #[test]
    fn nothing_is_said_about_autoscalers_that_are_not_known() {
        for (reply, text) in [
            (Ok(()), "custom.metrics.k8s.io answers."),
            (Err(Trouble::Missing), "There is no custom.metrics.k8s.io."),
        ] {
            let asked = Asked {
                api: Api::Custom,
                reply,
                lists: None,
                readers: None,
            };
            let finding = Finding::fine("custom.metrics.k8s.io", text);
            assert_eq!(asked.finding(Instant(0)), finding);
        }
    }

    #[test]
    fn figures_are_old_after_two_minutes() {
        let list = json!({"items": [
            {"timestamp": "2026-01-01T12:00:00Z", "window": "15s"},
            {"timestamp": "2026-01-01T12:00:20Z", "window": "15s"},
        ]});
        let finding = |after: i64| {
            let asked = Asked {
                api: Api::Resource,
                reply: Ok(()),
                lists: Some(vec![&list]),
                readers: Some(1),
            };
            asked.finding(Instant(1_767_268_800_000 + after * 1000))
        };
        assert_eq!(
            finding(30),
            Finding::fine(
                "metrics.k8s.io",
                "metrics.k8s.io answers: values of 2 pods, 10 s to 30 s old, averaged over 15 s."
            )
        );
        assert_eq!(
            finding(121).text,
            "metrics.k8s.io is out of date: values of 2 pods, 1 min 41 s to 2 min 1 s old."
        );
        assert!(finding(121).is_problem());
    }
}

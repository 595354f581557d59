//! Chooses what would have changed the result of a sync. The web UI has the words for it.

use std::ops::RangeInclusive;

use flyball_core::final_reason::FinalReason;
use flyball_core::step::Hold;
use flyball_scenario::output::report::SyncReport;
use flyball_trace::record::DecisionRecord;
use flyball_trace::step::{Limit, Step};
use serde::Serialize;

/// What would have given another replica count.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Otherwise {
    /// An option chose the replica count.
    WithoutOption {
        /// Its id, such as `option-paused`.
        option: &'static str,
        /// The replica count without any option; `None` if the record doesn't have it.
        replicas: Option<i32>,
    },
    /// The sync's reason for not scaling is all that is known.
    Hold,
    /// A higher `maxReplicas`.
    HigherMax {
        /// The recommendation.
        replicas: i32,
    },
    /// A lower `minReplicas`.
    LowerMin {
        /// The recommendation.
        replicas: i32,
    },
    /// No stabilization window.
    WithoutWindow {
        /// The recommendation, limited by `minReplicas` and `maxReplicas`.
        replicas: i32,
    },
    /// No limit on the scaling rate.
    WithoutRateLimit {
        /// The recommendation, limited by `minReplicas` and `maxReplicas`.
        replicas: i32,
    },
    /// With a wider tolerance, the sync would not have scaled.
    WiderTolerance {
        /// The tolerance must be above this.
        percent: f64,
    },
    /// A value outside the tolerance.
    OutsideBand {
        /// A tolerance that would have changed the result, too.
        narrower: Option<NarrowerTolerance>,
    },
    /// A narrower tolerance.
    NarrowerTolerance(NarrowerTolerance),
    /// Metrics for all pods.
    AllPodsReport,
    /// A load that differs by a whole pod, because the replica count is rounded up.
    WholePod,
}

/// A tolerance with which a sync would have recommended another replica count.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct NarrowerTolerance {
    /// The tolerance must be below this.
    percent: f64,
    replicas: i32,
}

impl Otherwise {
    /// `None` if it is not known. `sync` is the report of `record`, and `bounds` are `minReplicas`
    /// and `maxReplicas`.
    pub fn of(
        sync: &SyncReport,
        record: &DecisionRecord,
        bounds: RangeInclusive<i32>,
    ) -> Option<Self> {
        let hold = match record.final_reason() {
            None => None,
            Some(FinalReason::Hold(hold)) => Some(hold),
            Some(
                option @ (FinalReason::Schedule
                | FinalReason::Fallback
                | FinalReason::BusyPods
                | FinalReason::Pause),
            ) => {
                return Some(Self::WithoutOption {
                    option: option.id(),
                    replicas: replicas_without_options(record),
                });
            }
        };
        let Some(recommendation) = sync.recommendation else {
            return hold.map(|_| Self::Hold);
        };

        if sync.cut_by == Some(Limit::Max) && recommendation > sync.to {
            return Some(Self::HigherMax {
                replicas: recommendation,
            });
        }

        let replicas = recommendation.max(*bounds.start()).min(*bounds.end());
        if replicas != sync.to {
            return match (sync.held_by, sync.cut_by) {
                (Some(_), _) => Some(Self::WithoutWindow { replicas }),
                // The bounds of a live autoscaler are not known, but its record names them as the
                // limit.
                (None, Some(Limit::Min)) => Some(Self::LowerMin { replicas }),
                (None, Some(_)) => Some(Self::WithoutRateLimit { replicas }),
                (None, None) => hold.map(|_| Self::Hold),
            };
        }

        if recommendation < sync.to {
            return Some(Self::LowerMin {
                replicas: recommendation,
            });
        }
        Self::of_metric(sync, hold, &bounds)
    }

    /// What would have changed the recommendation.
    fn of_metric(
        sync: &SyncReport,
        hold: Option<Hold>,
        bounds: &RangeInclusive<i32>,
    ) -> Option<Self> {
        let ratio = sync.ratio_refilled.or(sync.ratio)?.0;
        if !ratio.is_finite() {
            return None;
        }

        // Two decimals keep the response short.
        let percent = ((ratio - 1.0).abs() * 10_000.0).round() / 100.0;
        if sync.from != sync.to {
            return Some(Self::WiderTolerance { percent });
        }

        let narrower = sync
            .asked
            .filter(|replicas| *replicas != sync.to && bounds.contains(replicas))
            .map(|replicas| NarrowerTolerance { percent, replicas });
        match hold? {
            Hold::InsideTolerance => Some(Self::OutsideBand { narrower }),
            Hold::InsideToleranceAfterRefill => {
                Some(narrower.map_or(Self::AllPodsReport, Self::NarrowerTolerance))
            }
            Hold::DirectionFlip | Hold::CountGuard => Some(Self::AllPodsReport),
            Hold::SameCount => Some(Self::WholePod),
            Hold::SaferRule
            | Hold::StabilizationWindow
            | Hold::RateLimit
            | Hold::Disabled
            | Hold::BoundMin
            | Hold::BoundMax
            | Hold::MetricsFailed
            | Hold::PartialFailure
            | Hold::Selector
            | Hold::ScaleUnreadable
            | Hold::TargetTaken
            | Hold::Paused => None,
        }
    }
}

/// The result of the recorded steps, which end before the options apply.
fn replicas_without_options(record: &DecisionRecord) -> Option<i32> {
    record.steps.iter().find_map(|step| match step {
        Step::Decided { to, .. } => Some(*to),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use flyball_scenario::scenario::read::Document;
    use serde_json::{Value, json};

    use crate::{respond, scenario_data, scenarios};

    /// Each sync of a spike with one changed field, and what would have changed its result.
    fn syncs(field: &str, value: Value) -> Vec<(Value, Value)> {
        let (_, text) = scenarios()
            .find(|(name, _)| *name == "article-spike")
            .unwrap();
        let mut document = Document::read(text.as_bytes(), &scenario_data).unwrap();
        document.set(field, value).unwrap();

        let response = respond("simulate", json!({"text": document.text()})).unwrap();
        let response: Value = serde_json::from_str(&response.text).unwrap();
        let syncs = response["run"]["autoscalers"][0]["syncs"]
            .as_array()
            .unwrap();
        let otherwise = response["outcomes"][0]["otherwise"].as_array().unwrap();
        assert_eq!(syncs.len(), otherwise.len());
        syncs.iter().cloned().zip(otherwise.clone()).collect()
    }

    #[test]
    fn a_paused_sync_names_the_pause_and_not_the_rate_limit() {
        let mut syncs = syncs(
            "hpa.metadata.annotations.autoscaling.flyball.dev/paused",
            json!("all"),
        );
        syncs.retain(|(sync, _)| sync["recommendation"] == 12);
        assert_ne!(syncs, []);

        let expected = json!({"kind": "without-option", "option": "option-paused", "replicas": 8});
        for (sync, otherwise) in syncs {
            assert_eq!(otherwise, expected);
            assert_eq!(sync["cut_by"], Value::Null);
        }
    }

    #[test]
    fn each_obstacle_is_named() {
        for (field, value, kind) in [
            ("hpa.spec.maxReplicas", json!(6), "higher-max"),
            ("hpa.spec.minReplicas", json!(4), "lower-min"),
            ("hpa.spec.minReplicas", json!(1), "wider-tolerance"),
            ("controller.tolerance", json!(0.5), "outside-band"),
            (
                "controller.downscaleStabilization",
                json!("2m"),
                "without-window",
            ),
            // The response has only some of the syncs of such a long run.
            ("duration", json!("3h"), "without-rate-limit"),
        ] {
            let syncs = syncs(field, value);
            assert!(
                syncs.iter().any(|(_, otherwise)| otherwise["kind"] == kind),
                "{kind}"
            );
        }
    }
}

//! Reports the problems of the served rules as a metric.

use flyball_controller::metrics::rules::Rules;
use flyball_controller::metrics::rules::problems::ProblemCause;
use prometheus::core::{Collector, Desc};
use prometheus::proto::MetricFamily;
use prometheus::{IntGaugeVec, Opts};

/// Counts them at each scrape.
pub(crate) struct RuleProblemsGauge {
    gauge: IntGaugeVec,
    rules: Option<Rules>,
}

impl RuleProblemsGauge {
    pub(crate) fn new(rules: Option<Rules>) -> prometheus::Result<Self> {
        let help = "[ALPHA] Number of problems with the rules of prometheus-adapter. The cause is `rule` for a broken rule or a refused \
            change, and `prometheus` while the requests to that server fail.";
        let gauge = IntGaugeVec::new(Opts::new("flyball_adapter_rule_problems", help), &["cause"])?;
        Ok(Self { gauge, rules })
    }
}

impl Collector for RuleProblemsGauge {
    fn desc(&self) -> Vec<&Desc> {
        self.gauge.desc()
    }

    fn collect(&self) -> Vec<MetricFamily> {
        let problems = self.rules.as_ref().map_or_default(Rules::problems);

        for cause in ProblemCause::ALL {
            let count = problems.iter().filter(|one| one.cause == cause).count();
            self.gauge
                .with_label_values(&[cause.as_str()])
                .set(count as i64);
        }
        self.gauge.collect()
    }
}

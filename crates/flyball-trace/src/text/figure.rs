//! How single numbers and names are printed.

use std::fmt;

use crate::real::Real;
use crate::record::{Aim, DecisionRecord, Metric};
use crate::step::{Compared, Limit, Measure, PodCounts};

/// The short name of a metric: `cpu`, `cpu of container app`, `hits on Ingress/front`.
#[derive(Clone, Copy)]
pub(super) struct Name<'a>(Option<&'a Metric>);

impl<'a> Name<'a> {
    pub(super) fn at(record: &'a DecisionRecord, index: usize) -> Self {
        Self(record.metrics.get(index))
    }

    fn has_average_target(self) -> bool {
        self.0
            .is_some_and(|metric| matches!(metric.aim, Some(Aim::AverageValueMilli(_))))
    }

    fn is_bytes(self) -> bool {
        self.0
            .is_some_and(|metric| metric.name == "memory" && metric.kind.ends_with("Resource"))
    }
}

impl fmt::Display for Name<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(metric) = self.0 else {
            return f.write_str("a metric that is not listed");
        };
        let name = if metric.name.is_empty() {
            &metric.kind
        } else {
            &metric.name
        };
        let is_cpu = metric.name == "cpu" && metric.kind.ends_with("Resource");
        f.write_str(if is_cpu { "CPU" } else { name.as_str() })?;
        if let Some(container) = &metric.container {
            write!(f, " of container {container}")?;
        }
        if let Some(object) = &metric.object {
            write!(f, " on {object}")?;
        }
        Ok(())
    }
}

/// `96% (target 80%)`, `1500m (target 1)`, `300Mi (target 200Mi)`.
pub(super) struct Compare<'a>(pub(super) &'a Measure, pub(super) Name<'a>);

impl fmt::Display for Compare<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0.compared {
            Compared::Percent { value, target } => {
                write!(f, "{}% (target {target}%)", Brief(*value))
            }
            // A total can't be divided by zero replicas.
            Compared::Milli { target, .. }
                if self.0.entries == 0 && self.1.has_average_target() =>
            {
                write!(
                    f,
                    "{} (target {} per pod)",
                    Milli(self.0.usage_milli),
                    Milli(*target)
                )
            }
            Compared::Milli { value, target } => {
                let target = Real(*target as f64);
                let is_bytes = self.1.is_bytes();
                write!(
                    f,
                    "{} (target {})",
                    Amount(*value, is_bytes),
                    Amount(target, is_bytes)
                )
            }
        }
    }
}

/// Thousandths in the form that specifications use: `1500m`, `300`, and bytes as `300Mi`.
struct Amount(Real, bool);

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(Real(milli), is_bytes) = *self;
        let whole = milli / 1000.0;
        if milli.fract() != 0.0 {
            // A quantity has no fraction before its suffix.
            return write!(f, "{}", Brief(Real(whole)));
        }
        if whole.fract() != 0.0 {
            return write!(f, "{}m", Brief(Real(milli)));
        }
        let fits = |unit: &&(f64, &str)| whole != 0.0 && whole % unit.0 == 0.0;
        match BINARY.iter().find(fits).filter(|_| is_bytes) {
            Some((unit, suffix)) => write!(f, "{}{suffix}", whole / unit),
            None => write!(f, "{}", Brief(Real(whole))),
        }
    }
}

const BINARY: [(f64, &str); 3] = [(1_073_741_824.0, "Gi"), (1_048_576.0, "Mi"), (1024.0, "Ki")];

/// The target of a metric in the form that specifications use.
pub(super) struct Target<'a>(pub(super) Option<&'a Aim>);

impl fmt::Display for Target<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some(Aim::UtilizationPercent(percent)) => write!(f, "{percent}% of the request"),
            Some(Aim::AverageValueMilli(milli)) => write!(f, "{} per pod", Milli(*milli)),
            Some(Aim::ValueMilli(milli)) => write!(f, "{} in total", Milli(*milli)),
            None => f.write_str("no target"),
        }
    }
}

/// Thousandths as a quantity: `1500m`, `2`.
pub(super) struct Milli(pub(super) i64);

impl fmt::Display for Milli {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 % 1000 == 0 {
            write!(f, "{}", self.0 / 1000)
        } else {
            write!(f, "{}m", self.0)
        }
    }
}

/// A number with at most three decimals, for the short line. Steps print every digit.
pub(super) struct Brief(pub(super) Real);

impl fmt::Display for Brief {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format!("{:.3}", self.0.0);
        let short = if text.contains('.') {
            text.trim_end_matches('0').trim_end_matches('.')
        } else {
            &text
        };
        f.write_str(short)
    }
}

/// `4 selected: 3 counted, 1 missing`; classes without pods are left out.
pub(super) struct Counts(pub(super) PodCounts);

impl fmt::Display for Counts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pods = self.0;
        write!(f, "{} selected: {} counted", pods.selected, pods.counted)?;
        for (count, name) in [
            (pods.unready, "unready"),
            (pods.missing, "without a sample"),
            (pods.ignored, "ignored"),
            (pods.extraneous, "samples without a pod"),
        ] {
            if count != 0 {
                write!(f, ", {count} {name}")?;
            }
        }
        Ok(())
    }
}

/// What limited the replica count, as the end of a sentence.
pub(super) const fn limit(by: Limit) -> &'static str {
    match by {
        Limit::Nothing => "not limited",
        Limit::UpRate => "limited by the scale-up rate",
        Limit::DownRate => "limited by the scale-down rate",
        Limit::UpDisabled => "scaling up is switched off by scaleUp.selectPolicy: Disabled",
        Limit::DownDisabled => "scaling down is switched off by scaleDown.selectPolicy: Disabled",
        Limit::Max => "limited by maxReplicas",
        Limit::Min => "limited by minReplicas",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_written_as_in_a_specification() {
        for (milli, is_bytes, text) in [
            (1500.0, false, "1500m"),
            (33_333.333, false, "33.333"),
            (300_000.0, false, "300"),
            (2_048_000.0, false, "2048"),
            (2_048_000.0, true, "2Ki"),
            (314_572_800_000.0, true, "300Mi"),
            (3_221_225_472_000.0, true, "3Gi"),
            (1_000_000.0, true, "1000"),
            (0.0, true, "0"),
        ] {
            assert_eq!(Amount(Real(milli), is_bytes).to_string(), text);
        }
    }

    #[test]
    fn numbers_are_short_and_keep_every_digit_before_the_point() {
        for (figure, text) in [
            (100.0, "100"),
            (1.05, "1.05"),
            (0.666_666, "0.667"),
            (1.0, "1"),
            (f64::INFINITY, "inf"),
            (f64::NAN, "NaN"),
        ] {
            assert_eq!(Brief(Real(figure)).to_string(), text);
        }
    }
}

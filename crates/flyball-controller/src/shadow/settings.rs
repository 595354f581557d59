//! Finds the setting of the other controller that explains its decisions.

use flyball_core::policy::Policy;
use flyball_core::time::Span;

use crate::shadow::cause::Cause;

/// Tolerances to try, in hundredths.
const TOLERANCES: [u16; 16] = [0, 1, 2, 3, 5, 7, 10, 12, 15, 20, 25, 30, 40, 50, 75, 100];
/// Windows to try, in seconds.
const WINDOWS: [u16; 16] = [
    0, 1, 2, 5, 10, 15, 30, 60, 120, 180, 240, 300, 420, 600, 900, 1800,
];

/// A setting for which several values are tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Setting {
    /// `--horizontal-pod-autoscaler-tolerance`
    Tolerance,
    /// `--horizontal-pod-autoscaler-downscale-stabilization`
    DownscaleStabilization,
}

/// How many decisions each value of one setting explains. **Bound:** sixteen values.
#[derive(Clone, Debug)]
pub(crate) struct Evidence {
    setting: Setting,
    explained: [u64; 16],
}

impl Evidence {
    /// No decisions yet.
    pub(crate) const fn new(setting: Setting) -> Self {
        Self {
            setting,
            explained: [0; 16],
        }
    }

    /// The cause that a difference in this setting is reported as.
    pub(crate) const fn cause(&self) -> Cause {
        match self.setting {
            Setting::Tolerance => Cause::Tolerance,
            Setting::DownscaleStabilization => Cause::DownscaleStabilization,
        }
    }

    /// Whether this setting has explained a difference.
    pub(crate) fn is_suspected(&self) -> bool {
        self.explained.iter().any(|count| *count > 0)
    }

    /// Tries every value for one decision. Returns whether at least one explains it.
    pub(crate) fn weigh(&mut self, policy: &Policy, explains: impl Fn(&Policy) -> bool) -> bool {
        let mut found = false;
        for (index, count) in self.explained.iter_mut().enumerate() {
            if explains(&with(policy, self.setting, index)) {
                found = true;
                *count += 1;
            }
        }
        found
    }

    /// The policy with the value that explains the most decisions; if several do, the default one
    /// is preferred.
    pub(crate) fn believed(&self, policy: &Policy) -> Option<Policy> {
        let best = self.best();
        let usual = match self.setting {
            Setting::Tolerance => TOLERANCES.iter().position(|value| *value == 10),
            Setting::DownscaleStabilization => WINDOWS.iter().position(|value| *value == 300),
        };
        let index = usual.filter(|index| best.contains(index));
        let index = index.or_else(|| best.get(best.len() / 2).copied())?;
        Some(with(policy, self.setting, index))
    }

    /// The values that explain the most decisions, if at least one value explains one.
    fn best(&self) -> Vec<usize> {
        let most = self.explained.iter().copied().max().unwrap_or(0);
        let is_best = |index: &usize| most > 0 && self.explained[*index] == most;
        (0..self.explained.len()).filter(is_best).collect()
    }

    /// The lowest and the highest of the values that explain the most decisions, in the notation of
    /// the flag.
    pub(crate) fn range(&self) -> Option<(String, String)> {
        let best = self.best();
        Some((self.print(*best.first()?), self.print(*best.last()?)))
    }

    fn print(&self, index: usize) -> String {
        match self.setting {
            Setting::Tolerance => format!("{}", f64::from(TOLERANCES[index]) / 100.0),
            Setting::DownscaleStabilization => format!("{}s", WINDOWS[index]),
        }
    }
}

/// The policy with another value.
fn with(policy: &Policy, setting: Setting, index: usize) -> Policy {
    let mut policy = policy.clone();
    match setting {
        Setting::Tolerance => policy.settings.tolerance = f64::from(TOLERANCES[index]) / 100.0,
        Setting::DownscaleStabilization => {
            policy.settings.downscale_window = Span::seconds(i64::from(WINDOWS[index]));
        }
    }
    policy
}

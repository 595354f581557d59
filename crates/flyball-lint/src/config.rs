//! The configuration file: severities of rules, files to leave out, and settings of the cluster's controller.

use std::collections::BTreeMap;
use std::path::MAIN_SEPARATOR;
use std::sync::LazyLock;

use flyball_api::gates::{Gate, Gates};
use flyball_core::policy::Settings;
use flyball_core::release::Release;
use flyball_core::time::Span;
use flyball_hpa::assist::Way;
use flyball_hpa::release::server_gates;
use flyball_hpa::settings;
use flyball_hpa::shown::ControllerFlags;
use flyball_manifest::Checker;
use serde::Deserialize;
use thiserror::Error;

use crate::finding::Severity;
use crate::rule::Rule;

/// The file that is read if no other is named.
pub const FILE: &str = ".flyball-lint.yaml";

/// What the configuration file says.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// Another severity for a rule, by its id or its name in another linter.
    rules: BTreeMap<String, Level>,
    /// Beginnings of the paths of files that are left out.
    exclude: Vec<String>,
    /// The mode in which Flyball runs in the cluster, if that is known.
    mode: Option<Mode>,
    /// Settings of kube-controller-manager.
    controller: GivenFlags,
    /// The value of `flyball controller --assist`, if that runs in the cluster.
    assist: Option<Way>,
    /// The present time in Unix milliseconds, if the caller has given it.
    #[serde(skip)]
    pub(crate) now_ms: Option<i64>,
    /// The release of Kubernetes, if the caller has given it.
    #[serde(skip)]
    pub(crate) release: Option<Release>,
}

/// The value `mode` of the chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Mode {
    Shadow,
    Assist,
    Twin,
    Replace,
}

/// The severity of a rule in the configuration file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Level {
    Ignore,
    Info,
    Warning,
    Error,
}

/// The fields of a [`Controller`] that the configuration file has.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
struct GivenFlags {
    sync_period_seconds: Option<f64>,
    tolerance: Option<f64>,
}

/// Settings of kube-controller-manager that rules depend on.
#[derive(Clone, Copy, Debug)]
pub struct Controller {
    /// `--horizontal-pod-autoscaler-sync-period`.
    pub sync_period_seconds: f64,
    /// `--horizontal-pod-autoscaler-tolerance`, a fraction.
    pub tolerance: f64,
}

impl Default for Controller {
    fn default() -> Self {
        let usual = settings::Controller::default();
        Self {
            sync_period_seconds: usual.sync_period.0 as f64 / 1000.0,
            tolerance: usual.settings.tolerance,
        }
    }
}

impl Controller {
    pub(crate) fn settings(self) -> settings::Controller {
        settings::Controller {
            settings: Settings {
                tolerance: self.tolerance,
                ..Settings::default()
            },
            sync_period: Span((self.sync_period_seconds * 1000.0) as i64),
        }
    }
}

/// Why a configuration file can't be used.
#[derive(Debug, Error)]
pub enum ConfigError {
    /// It isn't YAML, or has an unknown field or value.
    #[error("{0}")]
    Unreadable(String),
    /// It names a rule that doesn't exist.
    #[error("there is no rule {name}{}", .like.map_or_default(|like| format!("; did you mean {like}?")))]
    NoRule {
        /// The name.
        name: String,
        /// The rule that was probably meant.
        like: Option<&'static str>,
    },
}

/// The rules for the objects of a cluster or a bundle. The cluster has accepted them, perhaps with feature gates that are not known here.
pub(crate) static STORED: LazyLock<Checker> =
    LazyLock::new(|| Checker::new(Gates::default().with(Gate::ConfigurableSyncPeriod, true)));

impl Config {
    /// Reads the text of a configuration file.
    pub fn parse(text: &str) -> Result<Self, ConfigError> {
        if text
            .lines()
            .all(|line| line.trim().is_empty() || line.starts_with('#'))
        {
            return Ok(Self::default());
        }
        let options = serde_saphyr::options! { with_snippet: false, coerce_quoted_scalars: true };
        let config: Self = serde_saphyr::from_str_with_options(text, options)
            .map_err(|error| ConfigError::Unreadable(error.to_string()))?;
        let unknown = config.rules.keys().find(|name| Rule::named(name).is_none());
        match unknown {
            Some(name) => Err(ConfigError::NoRule {
                like: Rule::like(name),
                name: name.clone(),
            }),
            None => Ok(config),
        }
    }

    /// The default configuration for a controller with these settings.
    pub fn of_controller(controller: Controller) -> Self {
        Self {
            controller: GivenFlags {
                sync_period_seconds: Some(controller.sync_period_seconds),
                tolerance: Some(controller.tolerance),
            },
            ..Self::default()
        }
    }

    /// The settings of the file, else those that a cluster has `shown`, else the defaults.
    pub(crate) fn controller(&self, shown: ControllerFlags) -> Controller {
        let usual = Controller::default();
        let shown_period = shown.sync_period_ms.map(|millis| millis as f64 / 1000.0);
        let period = self.controller.sync_period_seconds.or(shown_period);
        let tolerance = self.controller.tolerance.or(shown.tolerance);

        Controller {
            sync_period_seconds: period.unwrap_or(usual.sync_period_seconds),
            tolerance: tolerance.unwrap_or(usual.tolerance),
        }
    }

    /// The same configuration for a check at this time, in Unix milliseconds. Without one, no rule depends on the date.
    #[must_use]
    pub fn at(mut self, now_ms: i64) -> Self {
        self.now_ms = Some(now_ms);
        self
    }

    /// The same configuration for a cluster of this release of Kubernetes. Without one, it is the default release.
    #[must_use]
    pub const fn in_release(mut self, release: Option<Release>) -> Self {
        self.release = release;
        self
    }

    /// The rules of its API server.
    pub(crate) fn checker(&self) -> Checker {
        Checker::new(self.release.map_or_default(server_gates))
    }

    /// The severity of a rule; `None` if it is ignored.
    pub fn severity(&self, rule: &Rule) -> Option<Severity> {
        let mut names = std::iter::once(&rule.id).chain(rule.also);
        let mode = self.mode.or_else(|| self.assist.map(|_| Mode::Assist));
        let of_mode = mode
            .filter(|_| rule.id == "option-needs-flyball")
            .map(|mode| match mode {
                Mode::Replace => &Level::Ignore,
                Mode::Shadow | Mode::Assist | Mode::Twin => &Level::Warning,
            });
        match names.find_map(|name| self.rules.get(*name)).or(of_mode) {
            None => Some(rule.severity),
            Some(Level::Ignore) => None,
            Some(Level::Info) => Some(Severity::Info),
            Some(Level::Warning) => Some(Severity::Warning),
            Some(Level::Error) => Some(Severity::Error),
        }
    }

    /// How Flyball works alongside the built-in controller, if it does.
    pub(crate) fn assist(&self) -> Option<Way> {
        let of_mode = (self.mode == Some(Mode::Assist)).then(Way::default);
        self.assist.or(of_mode)
    }

    /// Whether it names a mode, and Flyball does not assist in it.
    pub(crate) fn has_other_mode(&self) -> bool {
        self.mode.is_some() && self.assist().is_none()
    }

    /// Whether a file is left out.
    pub fn excludes(&self, file: &str) -> bool {
        let file = file.replace(MAIN_SEPARATOR, "/");
        let file = file.trim_start_matches("./");
        self.exclude.iter().any(|begin| {
            let begin = begin.replace(MAIN_SEPARATOR, "/");
            let begin = begin.trim_start_matches("./").trim_end_matches('/');
            let rest = file.strip_prefix(begin);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_gets_another_severity_by_its_id_or_the_name_of_another_linter() {
        let text =
            "rules: {no-room-to-scale: error, no-readiness-probe: ignore}\nexclude: [vendor/]\n";
        let config = Config::parse(text).unwrap();
        let severity = |id| config.severity(Rule::named(id).unwrap());
        assert_eq!(severity("no-room-to-scale"), Some(Severity::Error));
        assert_eq!(severity("readiness-probe-missing"), None);
        assert!(config.excludes("./vendor/a.yaml") && !config.excludes("vendors/a.yaml"));
    }

    #[test]
    fn a_number_may_have_quotes() {
        let config = Config::parse("controller: {tolerance: '0.25'}").unwrap();
        assert_eq!(config.controller.tolerance, Some(0.25));
    }

    #[test]
    fn mistakes_in_it_are_reported() {
        let error = Config::parse("rules: {no-room-to-scal: error}").unwrap_err();
        assert_eq!(
            error.to_string(),
            "there is no rule no-room-to-scal; did you mean no-room-to-scale?"
        );
        assert!(Config::parse("rule: {}").is_err());
    }
}

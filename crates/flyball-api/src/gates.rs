//! The feature gates that affect autoscaling, with their stages in Kubernetes 1.37, and the flag
//! `--feature-gates`. The API server and the controller use the same ones.
//!
//! Source: pkg/features/kube_features.go, component-base featuregate/feature_gate.go, v1.37.2.
//! `HPAConfigurableSyncPeriod` comes from KEP-6003.

pub mod proposed;

use std::str::FromStr;

use thiserror::Error;

/// Declares the gates with name and stage. The comment on each says what it does; the reference
/// manual prints it.
macro_rules! gates {
    ($(#[doc = $doc:literal] $gate:ident: $name:literal, $stage:ident;)*) => {
        /// A feature gate.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Gate {
            $(#[doc = $doc] $gate,)*
        }

        /// Every gate.
        pub const KNOWN: &[Known] = &[$(Known {
            name: $name,
            gate: Gate::$gate,
            stage: Stage::$stage,
            what: $doc.trim_ascii(),
        },)*];
    };
}

// Ordered by name.
gates! {
    /// A sync period for each HPA.
    ConfigurableSyncPeriod: "HPAConfigurableSyncPeriod", Alpha;
    /// A tolerance for each HPA and direction.
    ConfigurableTolerance: "HPAConfigurableTolerance", General;
    /// An HPA is synced immediately when its spec changes, and its status has `observedGeneration`.
    Generation: "HPAGeneration", Beta;
    /// The search for HPAs that select the same pods stops after two.
    OptimizedSelectorStore: "HPAOptimizedSelectorStore", Beta;
    /// `minReplicas: 0`, and the condition `ScaledToZero`.
    ScaleToZero: "HPAScaleToZero", Beta;
    /// Utilization is measured against the pod-level request, if a pod has one.
    PodLevelResources: "PodLevelResources", Beta;
    /// An HPA is not synced while the cache is older than the last status that was written.
    StaleCacheCheck: "StaleControllerConsistencyHPA", Beta;
}

/// A feature gate as the flag and the reference manual name it.
#[derive(Clone, Copy, Debug)]
pub struct Known {
    /// Its name.
    pub name: &'static str,
    /// The gate.
    pub gate: Gate,
    /// Its stage.
    pub stage: Stage,
    /// What it does when it is on, as a sentence.
    pub what: &'static str,
}

/// The stage of a feature. Alpha features are off by default, the others on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// Off by default.
    Alpha,
    /// On by default.
    Beta,
    /// On, and cannot be switched off.
    General,
}

/// Names that set all gates of a stage, except those that are named themselves.
const GROUPS: [(&str, Stage); 2] = [("AllAlpha", Stage::Alpha), ("AllBeta", Stage::Beta)];

/// The other gates of Kubernetes 1.31 to 1.38, one on each line. They are accepted and have no effect, so
/// that the flag can be copied from kube-controller-manager.
const OTHERS: &str = include_str!("gates/others.txt");

/// Why a `--feature-gates` value is refused.
#[derive(Debug, PartialEq, Eq, Error)]
pub enum GateError {
    /// An entry is not `Name=true` or `Name=false`.
    #[error("feature gate entry {0:?} is not of the form Name=true or Name=false")]
    Malformed(String),
    /// No gate has this name.
    #[error("unknown feature gate {name}; known are {known}")]
    Unknown {
        /// The name, as written.
        name: String,
        /// All names, separated by commas.
        known: String,
    },
    /// The feature is stable, so its gate cannot be changed.
    #[error("cannot set feature gate {name} to {wanted}, feature is locked to true")]
    Locked {
        /// The name, as written.
        name: String,
        /// The value, as written.
        wanted: bool,
    },
}

/// What the API server of an older release lacks, apart from feature gates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lack {
    /// `tolerance` in `spec.behavior` is an unknown field.
    ToleranceField,
    /// It accepts any `apiVersion` in a reference.
    ApiVersionCheck,
}

/// The value of every gate, and the release that they belong to. The default is that of 1.37.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gates {
    /// One bit for each gate.
    on: u8,
    /// One bit for each [`Lack`].
    lacks: u8,
    minor: Option<u8>,
    /// Whether the API server knows `syncPeriodSeconds` even while its gate is off.
    knows_sync_period: bool,
}

impl Default for Gates {
    fn default() -> Self {
        let none = Self {
            on: 0,
            lacks: 0,
            minor: None,
            knows_sync_period: false,
        };
        let initial = KNOWN.iter().filter(|known| known.stage != Stage::Alpha);
        initial.fold(none, |gates, known| gates.with(known.gate, true))
    }
}

impl Gates {
    /// Whether `gate` is on.
    pub const fn enabled(self, gate: Gate) -> bool {
        self.on & bit(gate) != 0
    }

    /// Sets a gate, even a locked one; used for comparisons with another release.
    #[must_use]
    pub const fn with(self, gate: Gate, on: bool) -> Self {
        let others = self.on & !bit(gate);
        Self {
            on: if on { others | bit(gate) } else { others },
            ..self
        }
    }

    /// The same gates in the release `1.minor`. It changes none of them.
    #[must_use]
    pub const fn in_release(mut self, minor: u8) -> Self {
        self.minor = Some(minor);
        self
    }

    /// The minor number of the release, if one was set.
    pub const fn release(self) -> Option<u8> {
        self.minor
    }

    /// The same for an API server that lacks this.
    #[must_use]
    pub const fn lacking(mut self, lack: Lack) -> Self {
        self.lacks |= 1 << lack as u8;
        self
    }

    /// Whether the API server lacks this.
    pub const fn lacks(self, lack: Lack) -> bool {
        self.lacks & (1 << lack as u8) != 0
    }

    /// The gate called `name`.
    pub fn named(name: &str) -> Option<Gate> {
        known(name).map(|known| known.gate)
    }
}

fn known(name: &str) -> Option<&'static Known> {
    KNOWN.iter().find(|known| known.name == name)
}

const fn bit(gate: Gate) -> u8 {
    1 << gate as u8
}

/// The value of a `--feature-gates` flag: `A=true,B=false`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Settings {
    gates: Vec<(Gate, bool)>,
    stages: Vec<(Stage, bool)>,
}

impl Settings {
    /// The gates, with `usual` for those that the flag does not set. A gate's own name takes
    /// precedence over `AllAlpha` and `AllBeta`, whatever the order. If a name occurs twice, the
    /// last one counts.
    pub fn over(&self, usual: Gates) -> Gates {
        let by_stage = self.stages.iter().fold(usual, |gates, (wanted, on)| {
            let meant = KNOWN.iter().filter(|known| known.stage == *wanted);
            meant.fold(gates, |gates, known| gates.with(known.gate, *on))
        });
        let named = self.gates.iter();
        named.fold(by_stage, |gates, (gate, on)| gates.with(*gate, *on))
    }

    fn add(&mut self, name: &str, wanted: bool, has_locks: bool) -> Result<(), GateError> {
        if let Some((_, stage)) = GROUPS.iter().find(|(known, _)| *known == name) {
            self.stages.push((*stage, wanted));
            return Ok(());
        }

        // Other gates of Kubernetes are accepted, and have no effect.
        let Some(known) = known(name) else {
            if OTHERS.lines().any(|other| other == name) {
                return Ok(());
            }
            let names = GROUPS.iter().map(|(known, _)| *known);
            let names = names.chain(KNOWN.iter().map(|known| known.name));
            return Err(GateError::Unknown {
                name: name.to_owned(),
                known: names.collect::<Vec<_>>().join(", "),
            });
        };

        if has_locks && known.stage == Stage::General && !wanted {
            return Err(GateError::Locked {
                name: name.to_owned(),
                wanted,
            });
        }

        self.gates.push((known.gate, wanted));
        Ok(())
    }
}

/// Several flags work like one that contains all their entries, in their order.
impl FromIterator<Self> for Settings {
    fn from_iter<I: IntoIterator<Item = Self>>(flags: I) -> Self {
        flags.into_iter().fold(Self::default(), |mut all, flag| {
            all.gates.extend(flag.gates);
            all.stages.extend(flag.stages);
            all
        })
    }
}

impl FromStr for Settings {
    type Err = GateError;

    fn from_str(text: &str) -> Result<Self, GateError> {
        Self::parse(text, true)
    }
}

impl Settings {
    /// Reads the flag of any release, in which a gate may not be locked yet.
    ///
    /// # Errors
    /// An entry is malformed, or no release has its gate.
    pub fn of_any_release(text: &str) -> Result<Self, GateError> {
        Self::parse(text, false)
    }

    fn parse(text: &str, has_locks: bool) -> Result<Self, GateError> {
        let mut settings = Self::default();
        let entries = text.split(',').map(str::trim);
        for entry in entries.filter(|entry| !entry.is_empty()) {
            let malformed = || GateError::Malformed(entry.to_owned());
            let (name, value) = entry.split_once('=').ok_or_else(malformed)?;
            let on = parse_bool(value.trim()).ok_or_else(malformed)?;
            // The component may come first, as in `kube:HPAScaleToZero=true`. Only Kubernetes' own
            // gates exist here.
            let name = name.trim();
            settings.add(name.strip_prefix("kube:").unwrap_or(name), on, has_locks)?;
        }
        Ok(settings)
    }
}

/// Go's `strconv.ParseBool`.
pub fn parse_bool(text: &str) -> Option<bool> {
    match text {
        "1" | "t" | "T" | "true" | "TRUE" | "True" => Some(true),
        "0" | "f" | "F" | "false" | "FALSE" | "False" => Some(false),
        _ => None,
    }
}

impl FromStr for Gates {
    type Err = GateError;

    /// Reads [`Settings`] over the defaults.
    fn from_str(text: &str) -> Result<Self, GateError> {
        Ok(text.parse::<Settings>()?.over(Self::default()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(text: &str) -> Gates {
        text.parse().expect("valid")
    }

    fn refusal(text: &str) -> String {
        text.parse::<Gates>().expect_err("refused").to_string()
    }

    #[test]
    fn defaults_are_those_of_1_37() {
        let gates = Gates::default();
        let off = KNOWN.iter().filter(|known| !gates.enabled(known.gate));
        let off: Vec<_> = off.map(|known| known.name).collect();
        assert_eq!(off, ["HPAConfigurableSyncPeriod"]);
        assert_eq!(parsed(""), gates);
    }

    #[test]
    fn entries_change_the_defaults() {
        let gates = parsed("HPAScaleToZero=f, HPAConfigurableSyncPeriod=true,");
        assert!(!gates.enabled(Gate::ScaleToZero));
        assert!(gates.enabled(Gate::ConfigurableSyncPeriod));
        assert!(gates.enabled(Gate::Generation));
    }

    #[test]
    fn all_gates_of_a_stage_are_set_except_those_named_themselves() {
        for text in [
            "AllBeta=false,HPAGeneration=true",
            "HPAGeneration=true,AllBeta=false",
        ] {
            let gates = parsed(text);
            assert!(gates.enabled(Gate::Generation), "{text}");
            assert!(!gates.enabled(Gate::ScaleToZero), "{text}");
            assert!(gates.enabled(Gate::ConfigurableTolerance), "{text}");
        }
        assert!(parsed("AllAlpha=true").enabled(Gate::ConfigurableSyncPeriod));
    }

    #[test]
    fn gates_that_are_not_set_keep_their_usual_value() {
        let usual = Gates::default().with(Gate::ConfigurableSyncPeriod, true);
        let asked = |text: &str| text.parse::<Settings>().expect("valid").over(usual);
        assert_eq!(asked(""), usual);
        assert_eq!(asked("HPAConfigurableSyncPeriod=false"), Gates::default());
    }

    #[test]
    fn an_unknown_gate_is_refused_with_the_known_ones() {
        let error = refusal("HPAScaleToOne=true");
        assert!(error.starts_with(
            "unknown feature gate HPAScaleToOne; known are AllAlpha, AllBeta, HPAConfigurableSyncPeriod, "
        ));
        assert!(error.contains("HPAScaleToZero"));
    }

    #[test]
    fn the_other_gates_of_kubernetes_are_accepted_and_have_no_effect() {
        let gates = parsed("kube:HPAScaleToZero=false,ContextualLogging=true, NodeSwap=0");
        assert_eq!(gates, Gates::default().with(Gate::ScaleToZero, false));
    }

    #[test]
    fn a_flag_can_be_copied_from_any_release_but_not_misspelled() {
        let flag =
            "AnyVolumeDataSource=true,HPAContainerMetrics=true,HPAConfigurableTolerance=false";
        let gates = Settings::of_any_release(flag).expect("valid");
        let expected = Gates::default().with(Gate::ConfigurableTolerance, false);
        assert_eq!(gates.over(Gates::default()), expected);
        assert!(Settings::of_any_release("AnyVolumeDatasource=true").is_err());
    }

    #[test]
    fn several_flags_are_one_with_all_entries() {
        let flags = [
            "AllBeta=true",
            "HPAScaleToZero=true",
            "HPAScaleToZero=false,AllBeta=false",
        ];
        let flags = flags.map(|flag| flag.parse::<Settings>().expect("valid"));
        let all = flags
            .into_iter()
            .collect::<Settings>()
            .over(Gates::default());
        assert!(!all.enabled(Gate::ScaleToZero) && !all.enabled(Gate::Generation));
    }

    #[test]
    fn a_locked_gate_keeps_its_value() {
        assert_eq!(parsed("HPAConfigurableTolerance=true"), Gates::default());
        assert_eq!(
            refusal("HPAConfigurableTolerance=false"),
            "cannot set feature gate HPAConfigurableTolerance to false, feature is locked to true"
        );
    }

    #[test]
    fn an_entry_without_a_value_is_refused() {
        for entry in ["HPAScaleToZero", "HPAScaleToZero=maybe"] {
            let error = entry.parse::<Gates>().expect_err("malformed");
            assert_eq!(error, GateError::Malformed(entry.to_owned()));
        }
    }
}

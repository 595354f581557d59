//! The ways in which kubectl names an object: `web`, `hpa web`, `hpa/web`, `horizontalpodautoscalers.autoscaling/web`. An autoscaler can
//! also be named by its target or its owner, as in `deploy/web`. It sends no request.

use std::fmt;

use flyball_controller::config::Kind;
use flyball_trace::DecisionRecord;
use serde_json::Value;

use crate::exit::UsageError;

const AUTOSCALER: &str = "horizontalpodautoscaler";

/// The short name of each type that may be a word of its own, and its kind in lower case.
const TYPES: [(&str, &str); 9] = [
    ("hpa", AUTOSCALER),
    ("fhpa", AUTOSCALER),
    ("deploy", "deployment"),
    ("sts", "statefulset"),
    ("rs", "replicaset"),
    ("rc", "replicationcontroller"),
    ("po", "pod"),
    ("ro", "rollout"),
    ("so", "scaledobject"),
];

/// Which autoscalers.
#[derive(Debug, clap::Args)]
pub(crate) struct NameArgs {
    /// Which autoscaler: web, hpa/web, hpa web, fhpa/web for a twin, or its target, such as deploy/web
    #[arg(id = "autoscaler", value_name = "[TYPE/]NAME")]
    pub(crate) words: Vec<String>,
}

impl NameArgs {
    /// The names. There are none if all autoscalers are meant.
    pub(crate) fn names(&self) -> Result<Vec<Name>, UsageError> {
        parse(&self.words)
    }

    /// Whether the words begin with a known type, as `hpa/web` and `deploy web` do.
    pub(crate) fn has_type(&self) -> bool {
        let path = self.words.join("/");
        path.split_once('/')
            .is_some_and(|(of, _)| !matches!(Type::of(of), Type::Other(_)))
    }
}

/// An object on the command line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Name {
    pub(crate) of: Type,
    pub(crate) name: String,
}

/// What stands before a name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Type {
    /// Nothing, or `hpa`: the built-in kind, or else a twin.
    Autoscaler,
    /// Only a twin.
    Twin,
    /// Another kind of [`TYPES`], in lower case.
    Known(&'static str),
    /// Any other word, in lower case: a kind, its plural, or a namespace as in the output of `explain`.
    Other(String),
}

impl Type {
    /// Reads `TYPE[.VERSION][.GROUP]`.
    fn of(text: &str) -> Self {
        let text = text.to_ascii_lowercase();
        let (word, _) = text.split_once('.').unwrap_or((&text, ""));
        let known = TYPES
            .iter()
            .find(|(short, kind)| word == *short || is_kind(word, kind));
        match known {
            Some((_, AUTOSCALER)) if word == "fhpa" || text.ends_with(Kind::Twin.group()) => {
                Self::Twin
            }
            Some((_, AUTOSCALER)) => Self::Autoscaler,
            Some((_, kind)) => Self::Known(kind),
            None => Self::Other(word.to_owned()),
        }
    }

    fn includes(&self, kind: &str) -> bool {
        match self {
            Self::Autoscaler | Self::Twin => false,
            Self::Known(own) => own.eq_ignore_ascii_case(kind),
            Self::Other(word) => is_kind(word, &kind.to_ascii_lowercase()),
        }
    }
}

/// Whether `word` is `kind` or its plural.
fn is_kind(word: &str, kind: &str) -> bool {
    matches!(word.strip_prefix(kind), Some("" | "s" | "es"))
}

/// Reads `TYPE NAME...` or `[TYPE/]NAME...`. `hpa` alone means all autoscalers, and gives no names.
pub(crate) fn parse(words: &[impl AsRef<str>]) -> Result<Vec<Name>, UsageError> {
    let words: Vec<&str> = words.iter().map(AsRef::as_ref).collect();

    // Names can have dots, too, so `hpa.yaml` is no type.
    let is_type = |word: &&&str| {
        let group = word.split_once('.').map(|(_, group)| group);
        !word.contains('/')
            && (words.len() > 1 || group.is_none_or(|group| group.contains(Kind::Native.group())))
    };
    let first = words.first().filter(is_type);
    let (of, words) = match first.map(|first| Type::of(first)) {
        Some(of @ (Type::Autoscaler | Type::Twin)) => (of, &words[1..]),
        Some(of @ Type::Known(_)) if words.len() > 1 => (of, &words[1..]),
        _ => (Type::Autoscaler, &words[..]),
    };

    let name = |word: &&str| {
        let (of, name) = match word.split_once('/') {
            Some((of, name)) => (Type::of(of), name),
            None => (of.clone(), *word),
        };
        if matches!(name, "" | "." | "..") || name.contains('/') || of == Type::Other(String::new())
        {
            return Err(UsageError(format!(
                "{word:?} is not the name of an object: write TYPE/NAME, such as hpa/web or deploy/web; files come after -f"
            )));
        }
        let name = name.to_owned();
        Ok(Name { of, name })
    };
    words.iter().map(name).collect()
}

/// The name in `web` or `hpa/web`, for the value of a flag.
pub(crate) fn autoscaler_name(word: &str) -> Result<String, String> {
    match word.split_once('/') {
        None => Ok(word.to_owned()),
        Some((of, name)) => match Type::of(of) {
            Type::Autoscaler | Type::Twin => Ok(name.to_owned()),
            Type::Known(_) => Err("must name an autoscaler, such as hpa/web".to_owned()),
            // It can be a namespace.
            Type::Other(_) => Ok(word.to_owned()),
        },
    }
}

impl Name {
    /// The autoscaler of this name.
    pub(crate) fn autoscaler(name: &str) -> Self {
        let of = Type::Autoscaler;
        let name = name.to_owned();
        Self { of, name }
    }

    /// Whether it names this autoscaler, its target or its owner.
    pub(crate) fn matches(&self, autoscaler: &Value) -> bool {
        fn text<'a>(object: &'a Value, key: &str) -> &'a str {
            object[key].as_str().unwrap_or_default()
        }
        let metadata = &autoscaler["metadata"];
        let namespace = metadata["namespace"].as_str().unwrap_or("default");
        let owners = metadata["ownerReferences"].as_array().into_iter().flatten();
        let mut related = owners.chain([&autoscaler["spec"]["scaleTargetRef"]]);
        let is_twin = autoscaler["apiVersion"] == Kind::Twin.api_version();
        (self.is(namespace, text(metadata, "name")) && (is_twin || self.of != Type::Twin))
            || related.any(|one| self.is_related(text(one, "kind"), text(one, "name")))
    }

    /// Whether it names the autoscaler of this decision, or its target. A record doesn't say whether it is of a twin.
    pub(crate) fn matches_record(&self, record: &DecisionRecord) -> bool {
        self.is(&record.autoscaler.namespace, &record.autoscaler.name)
            || self.is_related(&record.target.kind, &record.target.name)
    }

    fn is(&self, namespace: &str, name: &str) -> bool {
        self.name == name
            && match &self.of {
                Type::Autoscaler | Type::Twin => true,
                Type::Known(_) => false,
                Type::Other(word) => word == namespace,
            }
    }

    fn is_related(&self, kind: &str, name: &str) -> bool {
        self.name == name && self.of.includes(kind)
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let of = match &self.of {
            Type::Autoscaler => Kind::Native.short_name(),
            Type::Twin => Kind::Twin.short_name(),
            Type::Known(kind) => kind,
            Type::Other(word) => word,
        };
        write!(f, "{of}/{}", self.name)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn parsed(line: &str) -> Result<Vec<Name>, UsageError> {
        parse(&line.split_whitespace().collect::<Vec<_>>())
    }

    #[test]
    fn an_object_has_the_names_that_kubectl_accepts() {
        for (line, expected) in [
            ("", ""),
            ("hpa", ""),
            ("web", "hpa/web"),
            ("hpa/hpa", "hpa/hpa"),
            ("hpa web api", "hpa/web hpa/api"),
            ("web deploy/api", "hpa/web deployment/api"),
            ("HorizontalPodAutoscaler/web", "hpa/web"),
            ("horizontalpodautoscalers.v2.autoscaling web", "hpa/web"),
            ("hpa.v2.autoscaling.flyball.dev/web", "fhpa/web"),
            ("fhpa web", "fhpa/web"),
            ("deployments.apps web.v2", "deployment/web.v2"),
            ("deployment", "hpa/deployment"),
            ("hpa.web", "hpa/hpa.web"),
            ("hpa.yaml", "hpa/hpa.yaml"),
            ("clonesets.apps.kruise.io/web", "clonesets/web"),
        ] {
            let names = parsed(line).unwrap();
            let names: Vec<_> = names.iter().map(Name::to_string).collect();
            assert_eq!(names.join(" "), expected, "{line}");
        }
        for line in ["hpa/", "/web", "./k8s", "deploy/../x", "hpa/.."] {
            assert!(parsed(line).is_err(), "{line}");
        }
    }

    #[test]
    fn an_autoscaler_is_named_by_itself_its_target_or_its_owner() {
        let autoscaler = json!({
            "apiVersion": "autoscaling/v2",
            "metadata": {"name": "a", "namespace": "shop", "ownerReferences": [{"kind": "ScaledObject", "name": "b"}]},
            "spec": {"scaleTargetRef": {"kind": "CloneSet", "name": "c"}},
        });
        let matches = |line| parsed(line).unwrap()[0].matches(&autoscaler);
        for line in ["a", "shop/a", "so/b", "cloneset/c", "clonesets/c"] {
            assert!(matches(line), "{line}");
        }
        for line in ["c", "fhpa/a", "other/a", "so/a", "deploy/c"] {
            assert!(!matches(line), "{line}");
        }
    }
}

//! The ways in which kubectl names an object: `web`, `hpa web`, `hpa/web`, `horizontalpodautoscalers.autoscaling/web`. An autoscaler can
//! also be named by its target or its owner, as in `deploy/web`, and as our tables print it: `shop/web`. It sends no request.

use std::borrow::Cow;
use std::fmt;

use flyball_api::json::text;
use flyball_api::keda;
use flyball_cluster::pod_owners::PodOwner;
use flyball_hpa::kind::Kind;
use flyball_trace::record::DecisionRecord;
use serde_json::{Value, json};

use crate::exit::UsageError;

const AUTOSCALER: &str = "horizontalpodautoscaler";
const SCALED_OBJECT: &str = "scaledobject";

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
    ("so", SCALED_OBJECT),
];

/// Which autoscalers.
#[derive(Clone, Debug, Default, clap::Args)]
pub(crate) struct NameArgs {
    /// Which autoscaler: web, shop/web with its namespace, hpa/web, fhpa/web for a twin, or its target or a pod, such as deploy/web
    #[arg(id = "autoscaler", value_name = "[TYPE/]NAME")]
    pub(crate) words: Vec<String>,
}

impl NameArgs {
    /// The names. There are none if all autoscalers are meant.
    pub(crate) fn names(&self) -> Result<Vec<Name>, UsageError> {
        parse(&self.words)
    }

    /// Whether the words are exactly one name.
    pub(crate) fn is_one(&self) -> bool {
        self.names().is_ok_and(|names| names.len() == 1)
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
#[expect(clippy::struct_field_names, reason = "it is the `metadata.name`")]
pub(crate) struct Name {
    pub(crate) of: Type,
    pub(crate) name: String,
    /// The word before the slash. Even `rc` or `deploy` can be a namespace.
    prefix: Option<String>,
    /// Set if that word is read as a namespace.
    pub(super) namespace: Option<String>,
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
    pub(super) const POD: Self = Self::Known("pod");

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

    pub(crate) fn includes(&self, kind: &str) -> bool {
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
        let mut name = Name::parse(word)?;
        if name.prefix.is_none() {
            name.of = of.clone();
        }
        Ok(name)
    };
    words.iter().map(name).collect()
}

/// The word without a type that only says that it is an autoscaler: `web` for `hpa/web`.
pub(crate) fn autoscaler_name(word: &str) -> &str {
    match word.split_once('/') {
        Some((of, name)) if matches!(Type::of(of), Type::Autoscaler | Type::Twin) => name,
        _ => word,
    }
}

pub(crate) fn is_scaled_object(object: &Value) -> bool {
    object["kind"] == "ScaledObject"
}

/// An HPA itself. For a ScaledObject, the name, owner and target that its HPA has or would have.
pub(crate) fn as_hpa(object: &Value) -> Cow<'_, Value> {
    if !is_scaled_object(object) {
        return Cow::Borrowed(object);
    }

    let target = &object["spec"]["scaleTargetRef"];
    let usual_name = keda::hpa_name(object);
    Cow::Owned(json!({
        "metadata": {
            "namespace": object["metadata"]["namespace"],
            "name": object["status"]["hpaName"].as_str().unwrap_or(&usual_name),
            "ownerReferences": [{"kind": object["kind"], "name": object["metadata"]["name"]}],
        },
        "spec": {"scaleTargetRef": {
            "apiVersion": target["apiVersion"].as_str().unwrap_or("apps/v1"),
            "kind": target["kind"].as_str().unwrap_or("Deployment"),
            "name": target["name"],
        }},
    }))
}

impl Name {
    /// The autoscaler of this name.
    pub(crate) fn autoscaler(name: &str) -> Self {
        Self {
            of: Type::Autoscaler,
            name: name.to_owned(),
            prefix: None,
            namespace: None,
        }
    }

    /// The name of a pod's workload.
    pub(super) fn of_owner(owner: PodOwner) -> Self {
        Self {
            of: Type::of(&owner.kind),
            name: owner.name,
            prefix: None,
            namespace: Some(owner.namespace),
        }
    }

    /// Reads `NAME`, `TYPE/NAME` or `NAMESPACE/NAME`.
    pub(crate) fn parse(word: &str) -> Result<Self, UsageError> {
        let parsed = match word.split_once('/') {
            Some((prefix, name)) => Self {
                of: Type::of(prefix),
                prefix: Some(prefix.to_owned()),
                ..Self::autoscaler(name)
            },
            None => Self::autoscaler(word),
        };

        let is_path = matches!(&*parsed.name, "" | "." | "..")
            || parsed.name.contains('/')
            || parsed.of == Type::Other(String::new());
        if is_path {
            return Err(UsageError(format!(
                "{word:?} is not the name of an object: write web, shop/web, hpa/web or deploy/web"
            )));
        }
        Ok(parsed)
    }

    /// What it can mean. The first reading that matches something is the right one.
    pub(crate) fn readings(&self) -> impl Iterator<Item = Self> {
        let names = [Some(self.clone()), self.with_namespace()]
            .into_iter()
            .flatten();
        names.flat_map(|name| {
            // Users know KEDA's HPA by the name of its ScaledObject.
            let scaled = (name.of == Type::Autoscaler).then(|| Self {
                of: Type::Known(SCALED_OBJECT),
                ..name.clone()
            });
            [name].into_iter().chain(scaled)
        })
    }

    /// The word before its slash, unless that is a known type.
    pub(crate) fn written_namespace(&self) -> Option<&str> {
        self.prefix
            .as_deref()
            .filter(|_| matches!(self.of, Type::Other(_)))
    }

    /// Its reading as `NAMESPACE/NAME`.
    pub(super) fn with_namespace(&self) -> Option<Self> {
        Some(Self {
            namespace: Some(self.prefix.clone()?),
            ..Self::autoscaler(&self.name)
        })
    }

    /// Those of these HPAs and ScaledObjects that it means.
    pub(crate) fn select<'a>(&self, autoscalers: &[&'a Value]) -> Vec<&'a Value> {
        let matching = |reading: Self| -> Vec<_> {
            autoscalers
                .iter()
                .copied()
                .filter(|one| reading.matches(one))
                .collect()
        };
        self.readings()
            .map(matching)
            .find(|found| !found.is_empty())
            .unwrap_or_default()
    }

    /// Whether any of its readings matches.
    pub(crate) fn can_mean(&self, autoscaler: &Value) -> bool {
        self.readings().any(|reading| reading.matches(autoscaler))
    }

    /// Whether this reading names the HPA or ScaledObject, its target or its owner.
    pub(super) fn matches(&self, object: &Value) -> bool {
        self.matches_fields(object)
            || is_scaled_object(object) && self.matches_fields(&as_hpa(object))
    }

    fn matches_fields(&self, autoscaler: &Value) -> bool {
        let metadata = &autoscaler["metadata"];
        let namespace = metadata["namespace"].as_str().unwrap_or("default");

        let is_twin = autoscaler["apiVersion"] == Kind::Twin.api_version();
        let is_itself =
            self.is(namespace, text(&metadata["name"])) && (is_twin || self.of != Type::Twin);

        let owners = metadata["ownerReferences"].as_array().into_iter().flatten();
        let mut related = owners.chain([&autoscaler["spec"]["scaleTargetRef"]]);
        let is_related = related.any(|one| self.is_related(text(&one["kind"]), text(&one["name"])))
            || keda::owner_of_object(autoscaler)
                .is_some_and(|owner| self.is_related(SCALED_OBJECT, owner));

        self.is_in(namespace) && (is_itself || is_related)
    }

    /// Whether this reading names the autoscaler of a decision, or its target. A record doesn't say whether it is of a twin, and only
    /// the usual name of KEDA's HPA shows its ScaledObject.
    pub(crate) fn matches_record(&self, record: &DecisionRecord) -> bool {
        let autoscaler = &record.autoscaler;
        let owner = autoscaler.name.strip_prefix(keda::HPA_PREFIX);

        self.is_in(&autoscaler.namespace)
            && (self.is(&autoscaler.namespace, &autoscaler.name)
                || self.is_related(&record.target.kind, &record.target.name)
                || owner.is_some_and(|owner| self.is_related(SCALED_OBJECT, owner)))
    }

    fn is_in(&self, namespace: &str) -> bool {
        self.namespace.as_ref().is_none_or(|own| own == namespace)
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
    fn a_scaled_object_has_the_names_of_its_autoscaler() {
        let object = json!({"kind": "ScaledObject", "metadata": {"name": "jobs"}, "spec": {"scaleTargetRef": {"name": "worker"}}});
        let is_meant = |word| Name::parse(word).unwrap().matches(&object);
        for word in ["jobs", "so/jobs", "hpa/keda-hpa-jobs", "deploy/worker"] {
            assert!(is_meant(word), "{word}");
        }
        assert!(!is_meant("sts/worker") && !is_meant("web"));
    }

    #[test]
    fn an_hpa_comes_before_a_scaled_object_and_a_type_before_a_namespace() {
        let hpa = json!({"metadata": {"name": "web"}, "spec": {"scaleTargetRef": {"kind": "Deployment", "name": "web"}}});
        let of_keda = json!({"metadata": {"name": "keda-hpa-web", "ownerReferences": [{"kind": "ScaledObject", "name": "web"}]}});
        let in_deploy = json!({"metadata": {"name": "web", "namespace": "deploy"}});

        for (word, second) in [("web", &of_keda), ("deploy/web", &in_deploy)] {
            let name = Name::parse(word).unwrap();
            assert_eq!(name.select(&[second, &hpa]), [&hpa]);
            assert_eq!(name.select(&[second]), [second]);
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

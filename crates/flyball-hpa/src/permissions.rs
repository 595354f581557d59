//! The permissions that the controller needs, and for what, as one table. `cargo xtask gen` writes the files in `deploy/rbac` from it,
//! `flyball doctor` checks it, and the controller uses it to explain a request that was refused.

pub mod switched;

use crate::kind::Kind;

/// One row of the table.
#[derive(Debug, PartialEq, Eq)]
pub struct Right {
    /// API group; empty for the core group, `*` for any.
    pub group: &'static str,
    /// Resources in the notation of RBAC, with a subresource after a slash. If the text begins with
    /// a slash, it is a path.
    pub resources: &'static [&'static str],
    /// Verbs in the notation of RBAC. In shadow mode only those that read are needed.
    pub verbs: &'static [&'static str],
    /// The names of the objects, if it is not for all of them.
    pub names: &'static [&'static str],
    /// The kind of HPA that needs it, if not both do.
    pub kind: Option<Kind>,
    /// Whether a shadow needs it, too, at least the verbs that read.
    pub for_shadow: bool,
    /// Where it is granted.
    pub source: Source,
    /// What it is for.
    pub purpose: &'static str,
    /// What happens while it is missing.
    pub without: &'static str,
}

/// Where a permission is granted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The files in `deploy/rbac`, for every namespace in which the controller scales.
    Files,
    /// The same files, only in the namespace of the Lease.
    LeaseNamespace,
    /// Kubernetes itself: every authenticated user has the ClusterRole `system:discovery`.
    Kubernetes,
    /// The user: for some flags, and for kinds that are not part of Kubernetes if the role lists its kinds.
    User,
}

/// The values that most rows share.
const ROW: Right = Right {
    group: "",
    resources: &[],
    verbs: &[],
    names: &[],
    kind: None,
    for_shadow: true,
    source: Source::Files,
    purpose: "",
    without: "",
};

const TWINS: &str = "autoscaling.flyball.dev";
const NO_SCALING: &str = "nothing is scaled";
const NO_KIND: &str = "targets of this kind are not scaled";

/// Every permission that the controller uses without further flags. If several rows match a request, the first one
/// counts.
pub const RIGHTS: &[Right] = &[
    Right {
        group: "autoscaling",
        resources: &["horizontalpodautoscalers"],
        verbs: &["list", "watch"],
        purpose: "Finds the autoscalers. Twins need it, too: two autoscalers never act on one target.",
        without: NO_SCALING,
        ..ROW
    },
    Right {
        group: "autoscaling",
        resources: &["horizontalpodautoscalers/status"],
        verbs: &["update"],
        kind: Some(Kind::Native),
        purpose: "Writes the result of each sync into the status.",
        without: "the status of autoscalers is out of date",
        ..ROW
    },
    Right {
        group: TWINS,
        resources: &["horizontalpodautoscalers"],
        verbs: &["list", "watch"],
        kind: Some(Kind::Twin),
        purpose: "Finds the twins.",
        without: "twins do not scale their targets",
        ..ROW
    },
    Right {
        group: TWINS,
        resources: &["horizontalpodautoscalers/status"],
        verbs: &["update"],
        kind: Some(Kind::Twin),
        purpose: "Writes the result of each sync into the status.",
        without: "the status of twins is out of date",
        ..ROW
    },
    Right {
        group: crate::keda::GROUP,
        resources: &["scaledobjects"],
        verbs: &["list", "watch"],
        purpose: "Reads the options of KEDA HPAs from their ScaledObjects. Without KEDA it is not used.",
        without: "KEDA HPAs wait a minute after each start, and get a changed annotation only when KEDA has copied it",
        ..ROW
    },
    Right {
        resources: &["pods"],
        verbs: &["list", "watch"],
        purpose: "Reads which pods are ready, and their resource requests.",
        without: NO_SCALING,
        ..ROW
    },
    Right {
        group: "apps",
        resources: &[
            "deployments/scale",
            "replicasets/scale",
            "statefulsets/scale",
        ],
        verbs: &["get", "update"],
        purpose: "Reads and sets the replicas of Kubernetes' own workloads.",
        without: NO_KIND,
        ..ROW
    },
    Right {
        group: "apps",
        resources: &["deployments", "replicasets", "statefulsets"],
        verbs: &["list", "watch"],
        for_shadow: false,
        purpose: "Reads the replicas of many targets with one request, from 20 autoscalers on (--shared-reads-from).",
        without: "the controller sends one more request for each sync",
        ..ROW
    },
    Right {
        resources: &["replicationcontrollers/scale"],
        verbs: &["get", "update"],
        purpose: "The same for ReplicationControllers.",
        without: NO_KIND,
        ..ROW
    },
    Right {
        group: "metrics.k8s.io",
        resources: &["pods"],
        verbs: &["list"],
        purpose: "Reads metrics of the types Resource and ContainerResource.",
        without: "autoscalers do not see metrics of the types Resource and ContainerResource",
        ..ROW
    },
    Right {
        group: "custom.metrics.k8s.io",
        resources: &["*"],
        verbs: &["get"],
        purpose: "Reads metrics of the types Pods and Object. Their names are the resources.",
        without: "autoscalers do not see metrics of the types Pods and Object",
        ..ROW
    },
    Right {
        group: "external.metrics.k8s.io",
        resources: &["*"],
        verbs: &["list"],
        purpose: "Reads metrics of the type External. Their names are the resources.",
        without: "autoscalers do not see metrics of the type External",
        ..ROW
    },
    Right {
        resources: &["events"],
        verbs: &["create", "patch"],
        purpose: "Reports scaling and failures as events.",
        without: "there are no events about autoscalers",
        ..ROW
    },
    Right {
        group: "coordination.k8s.io",
        resources: &["leases"],
        verbs: &["create"],
        source: Source::LeaseNamespace,
        purpose: "Creates the Lease for the leader election. RBAC cannot restrict this to one name.",
        without: "no replica becomes the leader, and nothing is scaled",
        ..ROW
    },
    Right {
        group: "coordination.k8s.io",
        resources: &["leases"],
        verbs: &["get", "update"],
        names: &["flyball-controller"],
        source: Source::LeaseNamespace,
        purpose: "Reads and renews this Lease and no other. Its name is the value of --leader-elect-resource-name.",
        without: "no replica becomes the leader, and nothing is scaled",
        ..ROW
    },
    Right {
        resources: &["/api", "/apis"],
        verbs: &["get"],
        source: Source::Kubernetes,
        purpose: "Finds the resource of a kind, and the version of an API.",
        without: NO_SCALING,
        ..ROW
    },
    Right {
        group: "*",
        resources: &["*/scale"],
        verbs: &["get", "update"],
        source: Source::User,
        purpose: "Reads and sets the replicas of every kind of target, as the built-in controller may.",
        without: NO_KIND,
        ..ROW
    },
];

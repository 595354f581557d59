//! The embedded control plane: an API server in one process that stock kubectl and kube-rs can use
//! like Kubernetes 1.37, with the workload controllers and metrics APIs of a small cluster. It
//! stores autoscalers like any other object, but does not act on them.
//!
//! # Shape
//!
//! ```text
//! listen (TLS) -> auth (token) -> service -> verbs ----> registry -> store -> log (redb, synced)
//!                                    |         |            |          |
//!                       discovery, openapi   table,       kinds     history -> watches, workloads
//!                       metrics_api          patch        (rules)
//! ```
//!
//! - [`store`]: objects in memory, ordered by (resource, namespace, name). On disk a log of changes; a change is synced before
//!   anybody sees it. One writer thread commits waiting changes together. In memory there is no thread at all.
//! - `registry`: create, update and delete of any kind, with upstream's order of steps and its messages.
//! - `admission`: the policies and quotas that the registry checks before it changes anything.
//! - `kind`, `kinds`: what differs between kinds, one file each: names, defaults, rules. What no autoscaler, workload controller or
//!   simulator reads has no rules of its own: the published schema says which fields are required and which values are allowed.
//! - `custom`, `cel`: kinds of CustomResourceDefinitions, compiled from their schemas. `definitions` makes definitions take
//!   effect, with or without workload controllers; `serving` is what is served at a moment, made anew when one has.
//! - `verbs`, `request`, [`respond`], `negotiation`, `body`: HTTP in front of it. [`Service`] is the whole as one
//!   `tower::Service`, in process and trusted; [`Plane::serve`] puts TLS and the token around it.
//! - `apply`: server-side apply, and the record of who has set which fields.
//! - `schema`, `patch`, `table`, `protobuf`: the types, and what is done to and with them.
//! - [`manifest`]: the errors of the server for autoscalers in files, all at once and with line numbers.
//! - [`metrics_server`]: only the metrics APIs, for the objects of another cluster.
//! - [`adapter`]: only the custom metrics API, with values that the caller provides.
//! - [`workload`], `metrics_api`: controllers and metrics as pure functions; `workloads` runs the
//!   controllers when the store changes or their time has come, so that everything also runs in
//!   virtual time.
//!
//! # Who has access
//!
//! The listener uses loopback addresses unless [`Exposure::EverybodyOnTheNetwork`] is set. Every
//! request needs the bearer token of the kubeconfig, except for `/healthz`, `/livez`, `/readyz` and
//! `/version`, which upstream leaves open as well. There is one user and no authorization: whoever
//! has the token may do everything. Web pages have no access, even with the token: a request whose
//! `Host` is a name other than `localhost` or `kubernetes.default.svc` gets 421, and one with the
//! `Origin` of another page 403. [`Service`], in this process, checks none of this. Certificates,
//! token and port stay the same after a restart.
//!
//! # Bounds
//!
//! | what | bound | beyond it |
//! |---|---|---|
//! | body of a request | 3 MiB (`body::BYTES_MAX`) | 413 |
//! | operations of a JSON patch | 10,000 | 413 |
//! | requests at the same time, without watches | 600 | 429, `Retry-After: 1` |
//! | watches at the same time | 1024 | 429, `Retry-After: 1` |
//! | connections at the same time | 512, with 250 HTTP/2 streams each | they wait in the kernel |
//! | handshake, first request, head of a request | 32 s | the connection is closed |
//! | head of a request | 64 KiB | 431, or the stream is refused |
//! | a request, except watches | 60 s | 504 |
//! | pause between requests | 32 s, with HTTP/2 90 s | the connection is closed |
//! | serialized events that all watchers share | 8 MiB | the oldest are serialized again |
//! | changes kept for watchers, pages and lists of the past | 8192 ([`store::HISTORY_MAX`]) | 410 Expired, for a watcher as the last event |
//! | changes waiting for the disk | 1024, 256 in one transaction | their senders wait |
//! | attempts to store a change | 2, with the log written again in between | 500, then 503 until the disk works ([`store`]) |
//! | attempts if others write the same object | 64 | 409 |
//! | attempts for a generated name | 8 | 409 |
//! | kinds of CustomResourceDefinitions | 1000 (`serving::CUSTOM_KINDS_MAX`) | more are stored but not served |
//! | nesting of a custom resource | 100 levels (`flyball_manifest::structural::DEPTH_MAX`) | 400 |
//! | cost of a CEL expression, and of all for one object | one million and ten million steps (`cel::BUDGET`), as upstream | 422 |
//! | depth of a CEL expression | 250 levels, as upstream | 422 |
//! | age of Events | one hour | they are deleted |
//!
//! # What is missing
//!
//! OpenAPI v2, protobuf responses except for the metrics APIs, admission webhooks, `exec`, `log`, lists of
//! versions that are older than the history (410), OpenMetrics format of `/metrics`, compressed or
//! indented responses, `binding` and `eviction` of pods. DaemonSets, Jobs, PodDisruptionBudgets,
//! Ingresses, NetworkPolicies, RBAC roles and APIServices are stored, but have no effect.
//! ResourceQuotas limit numbers of
//! objects, not the resources of pods. Conversion webhooks are stored but not called. The cost of a
//! CEL rule is known only when it is evaluated, not when its definition is created.
//!
//! # Adding a kind
//!
//! A kind is one file in `kinds`; autoscalers and Deployments are in `flyball-manifest`. Its columns go into `table`, and
//! `tools/gen-schema.py` writes its schema.

pub mod adapter;
mod admission;
mod api;
mod apply;
mod auth;
mod body;
mod cel;
mod certs;
mod changes;
mod custom;
mod definitions;
mod discovery;
mod entropy;
mod kinds;
mod kubeconfig;
mod listen;
mod metadata;
mod metrics_api;
pub mod metrics_server;
mod negotiation;
mod openapi;
mod past_loads;
mod patch;
mod plane;
mod protobuf;
mod refusal;
mod registry;
mod request;
pub mod respond;
mod secret;
mod service;
mod serving;
mod snapshot;
pub mod store;
mod table;
mod telemetry;
mod verbs;
mod workloads;

pub use auth::Token;
pub use listen::{ListenError, crypto_provider};
pub use plane::{Config, Controllers, Exposure, Plane, PlaneError};
pub use service::Service;

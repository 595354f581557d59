//! The kinds that the embedded API server serves, one file for each.

mod api_service;
mod config_map;
mod controller_revision;
mod custom_resource_definition;
mod daemon_set;
mod event;
mod ingress;
mod job;
mod lease;
mod namespace;
mod network_policy;
pub(crate) mod node;
mod pod;
mod pod_admission;
mod pod_disruption_budget;
mod pod_update;
mod replica_set;
mod replication_controller;
mod resource_quota;
mod role;
mod secret;
mod service;
mod service_account;
mod stateful_set;
pub(crate) mod surroundings;
mod validating_admission_policy;
mod validating_admission_policy_binding;

use flyball_api::gates::Gates;
use flyball_manifest::kind::{Kind, Kinds};
use flyball_manifest::kinds::horizontal_pod_autoscaler::Release;
use flyball_manifest::kinds::{
    deployment, horizontal_pod_autoscaler, pod_spec, pod_template, reading, workload,
    workload_status,
};

/// All built-in kinds of a release. `gates` determines which optional fields they have.
pub(crate) fn builtin(gates: Gates, release: Release) -> Kinds {
    let mut kinds: Vec<Kind> = vec![
        api_service::kind(),
        config_map::kind(),
        controller_revision::kind(),
        daemon_set::kind(),
        custom_resource_definition::kind(),
        deployment::kind(),
        horizontal_pod_autoscaler::kind(gates, release),
        ingress::kind(),
        job::kind(),
        lease::kind(),
        namespace::kind(),
        network_policy::kind(),
        node::kind(),
        pod::kind(),
        pod_disruption_budget::kind(),
        replica_set::kind(),
        replication_controller::kind(),
        resource_quota::kind(),
        secret::kind(),
        service::kind(),
        service_account::kind(),
        stateful_set::kind(),
        validating_admission_policy::kind(),
        validating_admission_policy_binding::kind(),
    ];
    kinds.extend(event::kinds());
    kinds.extend(role::kinds());

    Kinds::new(kinds)
}

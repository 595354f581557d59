//! Decides which HPA acts if a native one and a twin have the same target, because only one may.
//! Two HPAs of the same kind are recognized by their selectors, as in upstream
//! ([`crate::cache::selector_store`]).

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::target::serving_group;
use flyball_hpa::kind::kind_of;
use flyball_hpa::trial::is_unproven;

use crate::cache::hpa_cache::key_of;
use crate::sync::gather::group_of;

/// If an HPA of the other kind takes precedence over `hpa` on its target, returns that one.
/// `others` are all HPAs of the namespace.
///
/// An HPA that another controller acts on comes first, because nothing here can stop that
/// controller; then the oldest; then a native one. One that `flyball adopt` has made does not come
/// first before it works, because there may be no other controller.
pub(crate) fn first_of_other_kind<'a>(
    hpa: &HorizontalPodAutoscaler,
    others: &'a [Arc<HorizontalPodAutoscaler>],
    is_ours: impl Fn(&HorizontalPodAutoscaler) -> bool,
) -> Option<&'a HorizontalPodAutoscaler> {
    let rivals = others.iter().filter(|other| target(other) == target(hpa));
    let first = rivals.min_by_key(|other| {
        let created = other.metadata.creation_timestamp;
        (
            is_ours(other) || is_unproven(other),
            created,
            kind_of(other),
            key_of(other),
        )
    });
    first
        .map(Arc::as_ref)
        .filter(|first| kind_of(first) != kind_of(hpa))
}

/// Another HPA that has the same kind and target as `hpa`.
pub(super) fn same_kind_and_target<'a>(
    hpa: &HorizontalPodAutoscaler,
    others: &'a [Arc<HorizontalPodAutoscaler>],
) -> Option<&'a Arc<HorizontalPodAutoscaler>> {
    let mut others = others
        .iter()
        .filter(|other| other.metadata.name != hpa.metadata.name);
    others.find(|other| kind_of(other) == kind_of(hpa) && target(other) == target(hpa))
}

/// The group, kind and name of the target. Different spellings that the mapper accepts give the
/// same result.
fn target(hpa: &HorizontalPodAutoscaler) -> (Result<&str, flyball_api::InputError>, String, &str) {
    let target = &hpa.spec.scale_target_ref;
    let group = group_of(&target.api_version).map(|group| serving_group(group, &target.kind));
    (group, target.kind.to_lowercase(), &target.name)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// An HPA `kind/name`, created at second `age`, whose target is `apps/v1 Deployment web`.
    fn hpa(id: &str, age: u32) -> Arc<HorizontalPodAutoscaler> {
        on(
            id,
            age,
            &json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}),
        )
    }

    fn on(id: &str, age: u32, target: &Value) -> Arc<HorizontalPodAutoscaler> {
        let (kind, name) = id.split_once('/').unwrap();
        let group = if kind == "fhpa" {
            "autoscaling.flyball.dev"
        } else {
            "autoscaling"
        };
        let created = format!("2000-01-01T00:00:{:02}Z", 59 - age);
        let object = json!({
            "apiVersion": format!("{group}/v2"),
            "metadata": {"namespace": "shop", "name": name, "creationTimestamp": created},
            "spec": {"scaleTargetRef": target, "maxReplicas": 3},
        });
        Arc::new(serde_json::from_value(object).unwrap())
    }

    /// Checks which HPA takes precedence over each of `all`; another controller acts on those in
    /// `foreign`.
    #[track_caller]
    fn check(all: &[Arc<HorizontalPodAutoscaler>], foreign: &str, expected: &[&str]) {
        let is_ours = |hpa: &HorizontalPodAutoscaler| hpa.metadata.name != foreign;
        let first = |hpa| first_of_other_kind(hpa, all, is_ours);
        let name = |hpa| first(hpa).map_or("", |first| first.metadata.name.as_str());
        let found: Vec<_> = all.iter().map(|hpa| name(hpa)).collect();
        assert_eq!(found, expected);
    }

    #[test]
    fn the_older_one_acts_and_a_native_one_of_the_same_second() {
        check(&[hpa("hpa/a", 9), hpa("fhpa/b", 1)], "", &["", "a"]);
        check(&[hpa("hpa/a", 1), hpa("fhpa/b", 9)], "", &["b", ""]);
        check(&[hpa("hpa/a", 1), hpa("fhpa/b", 1)], "", &["", "a"]);
    }

    #[test]
    fn one_that_another_controller_acts_on_comes_before_older_ones() {
        check(&[hpa("hpa/a", 1), hpa("fhpa/b", 9)], "a", &["", "a"]);
    }

    #[test]
    fn two_hpas_of_the_same_kind_are_left_to_the_check_of_their_selectors() {
        let all = [hpa("hpa/a", 9), hpa("fhpa/b", 5), hpa("hpa/c", 1)];
        check(&all, "", &["", "a", ""]);
    }

    #[test]
    fn a_target_is_the_same_in_each_version_of_its_group() {
        let beta = json!({"apiVersion": "apps/v1beta1", "kind": "Deployment", "name": "web"});
        let other = json!({"apiVersion": "example.com/v1", "kind": "Deployment", "name": "web"});
        let all = [
            hpa("hpa/a", 9),
            on("fhpa/b", 1, &beta),
            on("fhpa/c", 1, &other),
        ];
        check(&all, "", &["", "a", ""]);
    }

    #[test]
    fn a_target_is_the_same_however_it_is_written() {
        let target = |version, kind| json!({"apiVersion": version, "kind": kind, "name": "web"});
        let lower = on("fhpa/b", 1, &target("apps/v1", "deployment"));
        check(&[hpa("hpa/a", 9), lower], "", &["", "a"]);
        let old = on("hpa/a", 9, &target("v1", "DeploymentConfig"));
        let new = on(
            "fhpa/b",
            1,
            &target("apps.openshift.io/v1", "DeploymentConfig"),
        );
        check(&[old, new], "", &["", "a"]);
    }
}

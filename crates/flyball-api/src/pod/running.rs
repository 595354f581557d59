//! Finds the pod that shows what admission makes of a workload's template.

use std::collections::BTreeMap;

use serde_json::Value;

use super::admitted::may_share_namespace;
use crate::object;

/// The running pods of any workloads.
#[derive(Debug, Default)]
pub struct RunningPods<'p> {
    /// Without the terminating ones.
    by_label: BTreeMap<(&'p str, &'p str), Vec<&'p Value>>,
    terminating: Vec<&'p Value>,
}

impl<'p> RunningPods<'p> {
    /// Leaves out the pods that don't run.
    pub fn new(pods: impl IntoIterator<Item = &'p Value>) -> Self {
        let mut all = Self::default();

        for pod in pods
            .into_iter()
            .filter(|pod| pod["status"]["phase"] == "Running")
        {
            if object::is_being_deleted(pod) {
                all.terminating.push(pod);
            } else {
                for label in labels(pod) {
                    all.by_label.entry(label).or_default().push(pod);
                }
            }
        }
        all
    }

    /// The terminating pods of this workload.
    pub fn terminating(&self, workload: &Value) -> Vec<&'p Value> {
        let has_labels = labels(&workload["spec"]["template"]).next().is_some();
        let own = self
            .terminating
            .iter()
            .filter(|pod| has_labels && matches_template(workload, pod));
        own.copied().collect()
    }

    /// The pods of this workload, without the terminating ones.
    pub fn of(&self, workload: &Value) -> Vec<&'p Value> {
        let template = &workload["spec"]["template"];
        let lists = labels(template).map(|label| self.with_label(label));
        let candidates = lists.min_by_key(|pods| pods.len());

        let mut pods = candidates.unwrap_or_default().to_vec();
        pods.retain(|pod| matches_template(workload, pod));

        // Another workload's pods can have all these labels, too.
        if pods.iter().any(|pod| is_named_owner(workload, pod)) {
            pods.retain(|pod| is_named_owner(workload, pod));
        }
        pods
    }

    /// A pod with the resources that most pods of this workload's newest revision have. In a tie, the newest pod decides.
    pub fn usual(&self, workload: &Value) -> Option<&'p Value> {
        let mut pods = self.of(workload);
        pods.sort_by_key(|pod| object::meta(pod, "creationTimestamp"));
        let newest = revision(pods.last()?);
        pods.retain(|pod| revision(pod) == newest);

        let mut counts = BTreeMap::<String, usize>::new();
        pods.into_iter().max_by_key(|pod| {
            let resources = containers(pod).map(|it| it["resources"].to_string());
            let count = counts.entry(resources.collect()).or_default();
            *count += 1;
            *count
        })
    }

    fn with_label<'s>(&'s self, label: (&'s str, &'s str)) -> &'s [&'p Value] {
        self.by_label.get(&label).map_or(&[], Vec::as_slice)
    }
}

fn matches_template(workload: &Value, pod: &Value) -> bool {
    let template = &workload["spec"]["template"];

    may_share_namespace(pod, workload)
        && labels(template).all(|(key, value)| object::label(pod, key) == Some(value))
        && containers(template).all(|it| containers(pod).any(|own| own["name"] == it["name"]))
}

fn owner(pod: &Value) -> &str {
    pod["metadata"]["ownerReferences"][0]["name"]
        .as_str()
        .unwrap_or_default()
}

/// A ReplicaSet has the name of its workload, and a hash.
fn is_named_owner(workload: &Value, pod: &Value) -> bool {
    let name = object::name(workload);
    owner(pod) == name
        || owner(pod)
            .rsplit_once('-')
            .is_some_and(|(own, _)| own == name)
}

fn revision(pod: &Value) -> (&str, Option<&str>) {
    (owner(pod), object::label(pod, "controller-revision-hash"))
}

fn labels(pod: &Value) -> impl Iterator<Item = (&str, &str)> {
    let labels = pod["metadata"]["labels"].as_object().into_iter().flatten();
    labels.filter_map(|(key, value)| Some((key.as_str(), value.as_str()?)))
}

fn containers(pod: &Value) -> impl Iterator<Item = &Value> {
    let lists = ["containers", "initContainers"].map(|list| pod["spec"][list].as_array());
    lists.into_iter().flatten().flatten()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_most_common_pod_of_the_workload_counts() {
        let pod = |cpu: &str| {
            let app = json!({"name": "app", "resources": {"requests": {"cpu": cpu}}});
            let metadata = json!({"namespace": "shop", "labels": {"app": "web"}});
            json!({"metadata": metadata, "spec": {"containers": [app]}, "status": {"phase": "Running"}})
        };
        let workload = json!({"metadata": {"namespace": "shop"}, "spec": {"template": pod("1")}});

        for field in [
            "/metadata/namespace",
            "/metadata/labels/app",
            "/spec/containers/0/name",
            "/status/phase",
        ] {
            let mut foreign = pod("4");
            *foreign.pointer_mut(field).unwrap() = "other".into();
            let pods = [
                &pod("2"),
                &pod("2"),
                &pod("3"),
                &foreign,
                &foreign,
                &foreign,
            ];

            assert_eq!(
                RunningPods::new(pods).usual(&workload),
                Some(&pod("2")),
                "{field}"
            );
        }
    }

    #[test]
    fn pods_of_an_old_revision_or_another_owner_do_not_count() {
        let labels = json!({"app": "web"});
        let workload = json!({"metadata": {"name": "web"}, "spec": {"template": {"metadata": {"labels": labels}}}});
        let pods = [("web-old", "2025"), ("web-old", "2025"), ("web-new", "2026"), ("web-worker-new", "2027")].map(|(owner, year)| {
            let metadata = json!({"labels": labels, "creationTimestamp": year, "ownerReferences": [{"name": owner}]});
            json!({"metadata": metadata, "spec": {"containers": [{"resources": year}]}, "status": {"phase": "Running"}})
        });

        assert_eq!(
            RunningPods::new(&pods).usual(&workload).map(owner),
            Some("web-new")
        );
    }
}

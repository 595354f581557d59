//! Released functions that Flyball no longer calls. Each keeps its released path.

use flyball_api::list;
use flyball_core::time::Instant;
use flyball_manifest::objects::Contents;
use flyball_manifest::resolve::{Resolved, read};
use flyball_manifest::upgrade;
use serde_json::Value;

use crate::doctor::autoscalers::row_in;
use crate::doctor::{self, Finding};
use crate::input::files::{add_hpas, refusals, removed_version, why_incomplete};
use crate::input::paste;
use crate::internal::{report_without_hpa, row_of_report};
use crate::print::overview::Row;
use crate::print::text::{Style, page};
use crate::report::facts::Fact;
use crate::{Bundle, Controller, Explanation, Options, Report};

/// An ordinary file of YAML or JSON.
#[derive(Debug)]
#[non_exhaustive]
pub struct Documents {
    /// Its complete objects, with lists unpacked.
    pub objects: Vec<Value>,
    /// What can't be read, and templates.
    pub contents: Contents,
    /// Why objects are left out, one sentence each.
    pub left_out: Vec<String>,
    /// Which of the others have a removed version, one sentence each.
    pub outdated: Vec<String>,
}

impl Documents {
    /// Reads the bytes of the file with this name.
    #[deprecated(note = "use `files::read`")]
    pub fn read(file: &str, bytes: &[u8]) -> Self {
        let (documents, contents) = read::documents(file, bytes);
        let mut objects = Vec::new();
        let mut left_out = Vec::new();
        for object in documents.into_iter().flat_map(list::objects) {
            match why_incomplete(&object) {
                Some(why) => left_out.push(format!("{file}: {why}")),
                None => objects.push(object),
            }
        }
        let outdated = objects.iter().filter_map(removed_version).collect();
        objects.iter_mut().for_each(upgrade);
        Self {
            objects,
            contents,
            left_out,
            outdated,
        }
    }
}

/// Upgrades old Deployments among manifests, and fills in the namespaces of autoscalers. Returns a sentence for each change that
/// matters, and for each autoscaler that a server would refuse.
#[deprecated(note = "use `files::resolve`")]
pub fn check_manifests(objects: &mut [Value]) -> Vec<String> {
    let assumed = Resolved::of_values(&*objects).fill_namespaces(objects);
    [refusals(objects), assumed].concat()
}

/// Adds the autoscalers that KEDA would create for the ScaledObjects of manifests. Returns the same as [`crate::files::resolve`].
#[deprecated(note = "use `files::resolve`")]
pub fn add_autoscalers<Row>(
    objects: &mut Vec<Value>,
    stopped: impl Fn(&Value) -> Option<Row>,
) -> (Vec<Row>, Vec<String>) {
    let resolved = Resolved::of_values(&*objects);
    add_hpas(objects, &resolved, stopped)
}

/// The answer for the autoscaler `name`, from everything that decides it; `None` if an object can't be read.
#[deprecated(note = "use `doctor::autoscalers::row_in`")]
pub fn row(name: &str, objects: Vec<Value>, now: Instant) -> Option<Row> {
    row_in((None, None), name, objects, now)
}

/// The autoscalers that the output of kubectl in a text shows, and their events; nothing if it has no such output.
#[deprecated(note = "use `files::pasted`")]
pub fn objects(text: &str) -> Vec<Value> {
    paste::objects(text, &|_| None).unwrap_or_default()
}

/// The explanation, ending with a newline.
pub fn text(explanation: &Explanation, style: Style) -> String {
    let field = explanation
        .answer
        .field
        .iter()
        .map(|field| Fact::new("Field", field));
    page(explanation, &field.collect::<Vec<_>>(), &[], style.screen())
}

/// A finding for each controller or tool that works against an autoscaler. `around` has their targets, and lists of
/// VerticalPodAutoscalers and ScaledObjects.
pub fn scaler_findings(autoscalers: &[Value], around: &[Value]) -> Vec<Finding> {
    let mut findings = diagnosed(autoscalers, around, &["replicas", "vertical"]);
    findings.extend(doctor::scalers::conflicts(autoscalers, around));
    findings
}

/// Nothing if no autoscaler has a short sync period. `around` has the lists of ScaledObjects.
pub fn assist_findings(autoscalers: &[Value], around: &[Value]) -> Vec<Finding> {
    let mut findings = diagnosed(autoscalers, around, &["assist"]);
    findings.extend(doctor::assist::needed_flags(autoscalers, around));
    findings
}

/// The findings of the diagnosis that have one of these ids in `doctor`.
fn diagnosed(autoscalers: &[Value], around: &[Value], ids: &[&str]) -> Vec<Finding> {
    let bundle = Bundle::of_files(autoscalers.iter().chain(around).cloned());
    let options = Options::new(Controller::default());
    let reports = bundle
        .autoscalers()
        .into_iter()
        .filter_map(|name| Report::new(&bundle, &name, &options).ok());

    let mut findings =
        doctor::autoscalers::findings(reports.map(|report| row_of_report(&report)).collect());
    findings.retain(|finding| ids.contains(&finding.id));
    findings
}

impl Row {
    /// The row of a ScaledObject without an autoscaler; `None` if it is neither paused nor broken.
    pub fn of_scaled_object(object: &Value) -> Option<Self> {
        Some(row_of_report(&report_without_hpa(object))).filter(Self::is_problem)
    }
}

#[cfg(test)]
#[expect(deprecated, reason = "these are the tests of the deprecated functions")]
mod tests {
    use serde_json::json;

    use super::*;

    const TABLE: &str = "\
NAME   REFERENCE        TARGETS        MINPODS   MAXPODS   REPLICAS   AGE
web    Deployment/web   cpu: 90%/60%   2         5         5          3d
";

    fn hpa() -> Value {
        let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
        json!({
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": "web"},
            "spec": {"scaleTargetRef": target, "maxReplicas": 5},
        })
    }

    fn deployment() -> Value {
        json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": "web", "namespace": "shop"},
            "spec": {
                "selector": {"matchLabels": {"app": "web"}},
                "template": {"spec": {"containers": [{"name": "app", "image": "web"}]}},
            },
        })
    }

    fn scaled_object() -> Value {
        let cpu = json!({"type": "cpu", "metricType": "Utilization", "metadata": {"value": "70"}});
        json!({
            "apiVersion": "keda.sh/v1alpha1",
            "kind": "ScaledObject",
            "metadata": {"name": "web"},
            "spec": {"scaleTargetRef": {"name": "web"}, "minReplicaCount": 2, "triggers": [cpu]},
        })
    }

    #[test]
    fn a_scaled_object_has_a_row_only_with_a_problem() {
        let mut object = json!({"metadata": {"name": "jobs", "namespace": "shop"}});
        assert_eq!(Row::of_scaled_object(&object), None);

        object["metadata"]["annotations"] = json!({"autoscaling.keda.sh/paused": "true"});
        let row = Row::of_scaled_object(&object).unwrap();
        assert!(row.line().starts_with("shop/jobs is paused"));
    }

    #[test]
    fn documents_leave_out_an_object_with_a_variable() {
        let mut incomplete = hpa();
        incomplete["spec"]["maxReplicas"] = "${MAX}".into();
        let list = json!({"apiVersion": "v1", "kind": "List", "items": [hpa(), incomplete]});

        let documents = Documents::read("web.json", list.to_string().as_bytes());

        assert_eq!(documents.objects, [hpa()]);
        assert!(documents.left_out.concat().contains("${MAX}"));
    }

    #[test]
    fn check_manifests_reports_refusals_and_fills_in_namespaces() {
        let mut objects = [hpa(), deployment()];
        objects[0]["spec"]["minReplicas"] = 9.into();

        let notes = check_manifests(&mut objects);

        assert!(notes[0].contains("a server would refuse it"), "{notes:?}");
        assert_eq!(objects[0]["metadata"]["namespace"], "shop");
    }

    #[test]
    fn add_autoscalers_adds_the_hpa_unless_the_scaled_object_is_stopped() {
        let mut objects = vec![scaled_object()];

        let (rows, _) = add_autoscalers(&mut objects, |_| Some("paused"));
        assert_eq!(rows, ["paused"]);
        assert_eq!(objects.len(), 1);

        add_autoscalers(&mut objects, |_| None::<()>);
        assert_eq!(objects[1]["metadata"]["name"], "keda-hpa-web");
    }

    #[test]
    fn row_has_the_answer_for_the_named_autoscaler() {
        let line = row("web", vec![hpa()], Instant(0)).unwrap().line();

        assert!(line.contains("there is no Deployment web"), "{line}");
        assert_eq!(row("other", vec![hpa()], Instant(0)), None);
    }

    #[test]
    fn scaler_findings_have_the_risk_of_an_applied_replica_count() {
        let mut target = deployment();
        let applied = crate::evidence::writer::APPLIED;
        target["metadata"] =
            json!({"name": "web", "annotations": {applied: r#"{"spec": {"replicas": 3}}"#}});

        assert_eq!(scaler_findings(&[hpa()], &[target])[0].id, "replicas");
    }

    #[test]
    fn objects_are_read_from_the_output_of_kubectl() {
        assert_eq!(objects(TABLE)[0]["spec"]["maxReplicas"], 5);
        assert!(objects("Why does it not scale?").is_empty());
    }

    #[test]
    fn text_begins_with_the_answer() {
        let bundle = Bundle::of_files(objects(TABLE));
        let report = Report::new(&bundle, "web", &Options::new(Controller::default())).unwrap();

        let text = text(&report.explanation, Style::Plain);

        assert!(text.starts_with("web is at 5: CPU is at 90%"), "{text}");
    }
}

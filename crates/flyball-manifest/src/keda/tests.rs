//! Comparisons with what KEDA's own code has made, and the cases that it can't be asked about.

use flyball_api::quantity::Quantity;

use super::*;

fn recorded(name: &str) -> Vec<Value> {
    let root = env!("CARGO_MANIFEST_DIR");
    let file = format!("{root}/../../conformance/keda/recorded/{name}.jsonl");
    let text = std::fs::read_to_string(file).unwrap();
    let rows = text.lines().map(|line| serde_json::from_str(line).unwrap());
    rows.collect()
}

/// The value with each quantity in thousandths, since one amount has several spellings.
fn normal(value: &Value) -> Value {
    match value {
        Value::Array(all) => all.iter().map(normal).collect(),
        Value::Object(all) => all
            .iter()
            .map(|(name, value)| (name.clone(), normal(value)))
            .collect(),
        Value::String(text) => {
            Quantity::parse(text).map_or_else(|_| value.clone(), |it| it.milli_value().into())
        }
        other => other.clone(),
    }
}

fn read(spec: &str) -> ScaledObject {
    let text = format!("metadata: {{name: web}}\nspec: {{scaleTargetRef: {{name: web}}, {spec}}}");
    ScaledObject::read(&serde_saphyr::from_str(&text).unwrap())
}

#[test]
fn each_field_of_the_autoscaler_is_that_of_keda() {
    let mut rows = recorded("hpas");
    rows.retain(|row| row["hpa"].is_object());
    assert!(rows.len() > 150, "{}", rows.len());
    for row in rows {
        let scaled = ScaledObject::read(&row["object"]);
        let hpa = scaled.autoscaler();
        assert_eq!(scaled.obstacle(), None, "{row}");
        assert_eq!(hpa["metadata"]["name"], row["hpa"]["name"], "{row}");
        assert_eq!(normal(&hpa["spec"]), normal(&row["hpa"]["spec"]), "{row}");
    }
}

#[test]
fn scalers_that_need_their_service_have_the_names_and_targets_of_their_sources() {
    for (trigger, name, target) in [
        (
            "mysql, metadata: {dbName: shop, queryValue: '2.5'}",
            "s0-mysql-shop",
            "2500m",
        ),
        (
            "gcp-storage, metadata: {bucketName: a.b}",
            "s0-gcp-storage-a-b",
            "100",
        ),
        (
            "temporal, metadata: {taskQueue: mail}",
            "s0-temporal-default-mail",
            "5",
        ),
        ("redis-sentinel, metadata: {listName: a}", "s0-redis-a", "5"),
        (
            "redis-cluster-streams, metadata: {stream: a, consumerGroup: g, lagCount: '9'}",
            "s0-redis-streams-a",
            "9",
        ),
        (
            "aws-sqs-queue, metadata: {queueURLFromEnv: URL}",
            "s0-aws-sqs",
            "5",
        ),
    ] {
        let hpa = read(&format!("triggers: [{{type: {trigger}}}]")).autoscaler();
        let external = &hpa["spec"]["metrics"][0]["external"];
        assert_eq!(external["metric"]["name"], name);
        assert_eq!(external["target"]["averageValue"], target, "{name}");
    }
}

#[test]
fn activation_thresholds_have_the_fields_and_defaults_of_their_scalers() {
    for (trigger, milli) in [
        ("kafka, metadata: {}", 0),
        ("kafka, metadata: {activationLagThreshold: '3'}", 3000),
        ("artemis-queue, metadata: {}", 10_000),
        (
            "github-runner, metadata: {targetWorkflowQueueLength: '2'}",
            1999,
        ),
    ] {
        let operator = read(&format!("triggers: [{{type: {trigger}}}]")).operator;
        assert_eq!(operator.triggers[0].activation_milli, milli, "{trigger}");
    }
}

#[test]
fn a_variable_is_unknown_and_not_wrong() {
    let scaled = read(
        "minReplicaCount: '${MIN}', idleReplicaCount: 0, triggers: [{type: kafka, metadata: {lagThreshold: '${LAG}'}}]",
    );
    assert_eq!(scaled.about(Concern::Unknown).count(), 2);
    assert_eq!(scaled.about(Concern::Refused).count(), 0);
}

#[test]
fn formulas_that_are_too_large_or_use_more_of_the_language_are_unsupported() {
    for text in [
        format!("{}a{}", "(".repeat(200), ")".repeat(200)),
        "a + ".repeat(10_000) + "a",
        "count([a], any([a], # > 1))".to_owned(),
        "now().Hour() > 8 ? a : 0".to_owned(),
        "a in 1..5 ? 1 : 0".to_owned(),
        "a | abs()".to_owned(),
        "'é".to_owned(),
    ] {
        let error = Formula::parse(&text, &["a".to_owned()]).unwrap_err();
        assert!(matches!(error, FormulaError::Unsupported(_)), "{text}");
    }
}

proptest::proptest! {
    #[test]
    fn no_formula_or_schedule_causes_a_panic(text in r#"(a|1|\.|e|é|min\(|count\(\[|let |if |[-+*/%<>?:()\[\]{},;=#!"' ]){0,20}"#) {
        if let Ok(formula) = Formula::parse(&text, &["a".to_owned()]) {
            formula.milli([None].into_iter(), None);
        }
        let _ = Schedule::try_from(text);
    }
}

#[test]
fn its_name_and_that_of_its_hpa_have_at_most_63_characters() {
    for (length, expected) in [
        (54, None),
        (55, Some(Concern::Removed)),
        (64, Some(Concern::Refused)),
    ] {
        let trigger = json!({"type": "redis", "metadata": {"listName": "a", "listLength": "5"}});
        let spec = json!({"scaleTargetRef": {"name": "web"}, "triggers": [trigger]});
        let object = json!({"metadata": {"name": "a".repeat(length)}, "spec": spec});

        let remarks = ScaledObject::read(&object).remarks;
        let found = remarks.iter().find(|it| it.field == "metadata.name");
        assert_eq!(found.map(|it| it.concern), expected, "{length}");
    }
}

//! `cargo xtask suite adapter` compares the values of rules with those of the real adapter.

use flyball_api::selector::Selector;
use flyball_series::confine::confine;
use flyball_series::source::request::Request;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::json;

use super::catalog::{Catalog, SeriesLabels};
use super::kinds::{Kinds, ObjectKind};
use super::*;

/// A rule for the series `hits`, with these changes.
pub(super) fn rule(changes: &Value) -> Value {
    let mut rule = json!({
        "seriesQuery": "hits{pod!=''}",
        "resources": {"template": "<<.Resource>>"},
        "metricsQuery": "sum(<<.Series>>{<<.LabelMatchers>>}) by (<<.GroupBy>>)",
    });
    rule.as_object_mut()
        .unwrap()
        .extend(changes.as_object().unwrap().clone());
    rule
}

fn read(file: &Value) -> AdapterConfig {
    AdapterConfig::read(file.to_string().as_bytes()).unwrap()
}

fn kinds() -> Kinds {
    let all = [
        ("", "Node"),
        ("", "Service"),
        ("batch", "Job"),
        ("serving.knative.dev", "Service"),
    ];
    Kinds::new(all.map(|(group, kind)| ObjectKind::usual(group, kind)))
}

/// Each `seriesQuery` finds all `series`. Each of those has its name and then its labels.
fn listed(file: &Value, series: &[&str]) -> Catalog {
    let labels = series.iter().map(|one| {
        let mut words = one.split(' ').map(str::to_owned);
        (words.next().unwrap(), words.collect())
    });
    let labels = Arc::new(labels.collect::<SeriesLabels>());

    let mut catalog = Catalog::new(read(file));
    for query in catalog.series_queries() {
        catalog.set_series(&query, &labels);
    }
    catalog
}

/// A request with the names of its objects. `path` is `NAMESPACE/RESOURCE/NAME/METRIC`, or `NAMESPACE/METRIC` for an external metric.
fn request<'a>(path: &'a str, selector: &str) -> (Request<'a>, Vec<&'a str>) {
    let parts: Vec<_> = path.split('/').collect();
    let (subject, objects) = match parts[1..] {
        ["pods", "*", _] => (Subject::Pods, vec!["a.1", "b-2"]),
        [resource, name, _] => {
            let resource = resource.to_owned();
            (Subject::Object { resource, name }, vec![name])
        }
        _ => (Subject::External, Vec::new()),
    };
    let request = Request {
        namespace: parts[0],
        subject,
        metric: parts[parts.len() - 1],
        series: Selector::parse(selector).unwrap(),
    };
    (request, objects)
}

/// The rule and its query, with single quotes.
fn served(catalog: &Catalog, path: &str, selector: &str) -> String {
    let (request, objects) = request(path, selector);

    match catalog.find(&request, &kinds()) {
        Ok(Some(found)) => {
            let query = found.query(&request, &objects).unwrap_or_else(|why| why);
            format!("{} {}", found.title(), query.replace('"', "'"))
        }
        Ok(None) => "none".to_owned(),
        Err(unlisted) => format!("{} is unlisted", unlisted.title),
    }
}

#[test]
fn the_rules_are_found_in_each_form_that_teams_keep() {
    let own = rule(&json!({}));
    let config = json!({"rules": [own]}).to_string();
    let map = json!({"kind": "ConfigMap", "data": {"config.yaml": config}});
    let other = "kind: ClusterRole\nrules: []\n---\n# empty\n---\nkind: ConfigMap\ndata: {config.yaml: 'a: 1'}";
    let values = json!({"rules": {"default": false, "custom": [own]}});

    #[rustfmt::skip]
    let rows = [
        (config.clone(), "1 rules"),
        (map.to_string(), "1 rules"),
        (json!({"kind": "List", "items": [map]}).to_string(), "1 rules"),
        (format!("{other}\n---\n{map}\n---\n"), "1 rules"),
        (values.to_string(), "1 rules"),
        (json!({"prometheus-adapter": values}).to_string(), "1 rules"),
        (json!({"kind": "HelmRelease", "spec": {"values": values}}).to_string(), "1 rules"),
        (json!({"rules": {"custom": [own], "external": [own], "existing": null}}).to_string(), "8 rules"),
        ("prometheus: {url: 'http://main'}".to_owned(), "6 rules"),
        ("rules: {existing: mine}".to_owned(), "in the ConfigMap mine"),
        ("rules: {custom: [{seriesQuery: '{{ .Values.a }}'}]}".to_owned(), "only Helm"),
        (format!("---\n{map}\n---\n{map}"), "it has 2 configurations"),
        (other.to_owned(), "it has no rules"),
        (format!("{other}\n---\na: b: c"), "line 9"),
        ("rules: [{}, {seriesquery: a}]".to_owned(), "rules[1]: unknown field `seriesquery`"),
    ];
    for (text, expected) in rows {
        let found = match AdapterConfig::read(text.as_bytes()) {
            Ok(config) => format!("{} rules", config.all().count()),
            Err(error) => error.to_string(),
        };
        assert!(found.contains(expected), "{text}: {found}");
    }
}

#[test]
fn each_invalid_rule_is_named() {
    #[rustfmt::skip]
    let rows = [
        (json!({"seriesQuery": ""}), "no seriesQuery"),
        (json!({"seriesFilters": [{"is": "("}]}), "regular expression"),
        (json!({"seriesFilters": [{"is": "a", "isNot": "b"}]}), "either"),
        (json!({"name": {"matches": "(a)(b)"}}), "needs name.as"),
        (json!({"resources": {"template": "pod"}}), "must have <<.Resource>>"),
        (json!({"metricsQuery": ""}), "no metricsQuery"),
        (json!({"metricsQuery": "<<.Series"}), "without >>"),
        (json!({"metricsQuery": "a{b='<<.LabelMatchers>>'}"}), "<<.LabelMatchers>> is not supported here"),
    ];
    for (changes, expected) in rows {
        let file =
            json!({"rules": [rule(&json!({})), rule(&changes)], "externalRules": [rule(&changes)]});
        let error = read(&file).check().unwrap_err().to_string();

        assert!(error.starts_with("rules[1]: "), "{error}");
        assert!(error.contains("; externalRules[0]: "), "{error}");
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn each_request_gets_the_query_of_the_last_rule_that_has_its_metric() {
    let peak = rule(
        &json!({"seriesQuery": "jobs", "metricsQuery": "max( <<- .Series ->> {<<.LabelMatchers>>})<</* all */>>",
        "resources": {"overrides": {"ns": {"resource": "namespaces"}, "namespace": {"resource": "namespace"}, "pod": {"resource": "pod"}}}}),
    );
    let external = rule(&json!({"seriesQuery": "Lag"}));
    let file = json!({"rules": {"custom": [peak], "external": [external]}});
    let series = [
        "jobs namespace pod service",
        "hits_total namespace pod job node",
        "container_cpu_seconds_total namespace pod",
        "Lag",
    ];
    let catalog = listed(&file, &series);

    #[rustfmt::skip]
    let rows = [
        ("shop/pods/*/jobs", "", r"rules.custom[0] max(jobs{namespace='shop',pod=~'a\\.1|b-2'})"),
        ("shop/services/web/jobs", "", "rules[3] sum(jobs{namespace='shop',service='web'}) by (service)"),
        ("shop/services.serving.knative.dev/web/jobs", "", "none"),
        ("shop/pods/a/cpu", "", "rules[0] sum(rate(container_cpu_seconds_total{namespace='shop',pod='a',container!='POD'}[5m])) by (pod)"),
        ("shop/jobs.batch/a/hits", "a,!b,c in (z,x.y)", r"rules[4] sum(rate(hits_total{a!='',b='',c=~'x\\.y|z',namespace='shop',job='a'}[5m])) by (job)"),
        ("shop/namespaces/shop/hits", "", "rules[4] sum(rate(hits_total{namespace='shop'}[5m])) by (namespace)"),
        ("/nodes/a/hits", "", "rules[4] sum(rate(hits_total{node='a'}[5m])) by (node)"),
        ("shop/pods/*/hits", "a.b/c=d", "rules[4] \"a.b/c\" is not the name of a Prometheus label"),
        ("shop/pods/*/hits_total", "", "none"),
        ("shop/lag", "topic=a", "externalRules[0] sum(Lag{topic='a',namespace='shop'}) by ()"),
        ("shop/jobs", "", "none"),
        // The user was only checked for the namespace of the request.
        ("shop/namespace/other/hits", "", "none"),
        ("shop/nodes/a/hits", "", "none"),
        ("/pods/a/hits", "", "none"),
    ];
    for (path, selector, expected) in rows {
        assert_eq!(
            served(&catalog, path, selector),
            expected.replace('"', "'"),
            "{path}"
        );
    }

    let all = catalog.custom_metrics(&kinds());
    let names: Vec<_> = all.keys().filter(|name| name.ends_with("/hits")).collect();
    assert_eq!(
        names,
        [
            "jobs.batch/hits",
            "namespaces/hits",
            "nodes/hits",
            "pods/hits"
        ]
    );
    assert!(all["pods/hits"] && !all["nodes/hits"]);
}

#[test]
fn an_earlier_rule_does_not_stand_in_for_one_whose_series_are_unknown() {
    let file = json!({"rules": [rule(&json!({"seriesQuery": "{pod!=''}"})), rule(&json!({}))]});
    let series = ["hits", "jobs"].map(|name| (name.to_owned(), ["pod".to_owned()].into()));
    let mut catalog = Catalog::new(read(&file));
    catalog.set_series("{pod!=''}", &Arc::new(series.into()));

    assert_eq!(
        served(&catalog, "shop/pods/*/hits", ""),
        "rules[1] is unlisted"
    );
    assert!(served(&catalog, "shop/pods/*/jobs", "").starts_with("rules[0] sum"));
}

#[test]
fn a_broken_last_rule_blocks_each_name_that_it_could_make() {
    #[rustfmt::skip]
    let rows = [
        (json!({"seriesQuery": "{a='b' c='d'}"}), true),
        (json!({"seriesQuery": "{a='b' c='d'}", "name": {"matches": "(.*)_total", "as": "${1}_rate"}}), false),
        (json!({"seriesQuery": "peak{a='b' c='d'}"}), false),
        (json!({"seriesQuery": "{a='b' c='d'}", "name": {"as": "hits"}}), true),
        (json!({"seriesQuery": "hits{a='b' c='d'}"}), true),
        (json!({"seriesQuery": "hits{a='b' c='d'}", "resources": {"overrides": {"a": {"resource": "service"}}}}), false),
        (json!({"seriesQuery": "{a='b'}", "metricsQuery": "<<.Typo>>"}), true),
        (json!({"seriesQuery": "{a='b'}", "typo": 1}), true),
        (json!({"seriesQuery": "hits", "name": {"typo": 1, "as": "hits"}}), true),
        (json!({"seriesQuery": "hits", "name": {"typo": 1, "as": "peak"}}), false),
        (json!({"seriesQuery": "hits", "seriesFilters": [{"is": "("}]}), true),
    ];
    for (changes, blocks) in rows {
        let file = json!({"rules": [rule(&json!({})), rule(&changes)]}).to_string();
        let mut catalog = Catalog::new(AdapterConfig::read_leniently(file.as_bytes()).unwrap());
        catalog.inherit(&listed(
            &json!({"rules": [rule(&json!({}))]}),
            &["hits pod"],
        ));

        let expected = if blocks {
            "rules[1] is unlisted"
        } else {
            "rules[0] sum"
        };
        assert!(
            served(&catalog, "shop/pods/*/hits", "").starts_with(expected),
            "{changes}"
        );
    }
}

fn why_missing(catalog: &Catalog, path: &str) -> String {
    assert_eq!(served(catalog, path, ""), "none");

    let why = catalog.why_missing(&request(path, "").0, &kinds());
    why.unwrap_or_else(|| "unknown".to_owned())
}

#[test]
fn a_missing_metric_has_the_step_at_which_its_rule_loses_it() {
    #[rustfmt::skip]
    let rows = [
        (json!({"resources": {"overrides": {"pod_name": {"resource": "pod"}}}}), "shop/pods/*/hits", "no label pod_name for pods"),
        (json!({"resources": null}), "shop/pods/*/hits", "map no label to pods; resources.overrides can map one of its labels (namespace, pod)"),
        (json!({}), "shop/services/web/hits", "no label service for services"),
        (json!({"name": {"matches": "_total$", "as": "rps"}}), "shop/pods/*/rps", "name.matches doesn't match"),
        (json!({"name": {"matches": "(.*)_total", "as": "${1}_rate"}}), "shop/pods/*/hits_rate", "name.matches doesn't match"),
        (json!({"name": {"matches": "(.*)", "as": "$1_rate"}}), "shop/pods/*/hits_rate", "an empty name"),
        (json!({"name": {"as": "rps"}}), "shop/pods/*/hits", "the metric name rps"),
        (json!({"name": {"as": "requests"}}), "shop/pods/*/reqests", "the metric name requests"),
        (json!({"seriesFilters": [{"isNot": "^h"}]}), "shop/pods/*/hits", "seriesFilters leave it out"),
        (json!({}), "shop/hits", "needs one of externalRules"),
        (json!({}), "shop/nodes/a/hits", "only outside a namespace"),
        (json!({}), "shop/things/a/hits", "no resource things"),
        (json!({}), "shop/pods/*/orders", "unknown"),
    ];
    for (changes, path, expected) in rows {
        let catalog = listed(&json!({"rules": [rule(&changes)]}), &["hits namespace pod"]);
        let why = why_missing(&catalog, path);
        assert!(why.contains(expected), "{changes} {path}: {why}");
    }
}

#[test]
fn of_the_default_rules_the_one_that_renames_a_counter_is_the_nearest() {
    let catalog = listed(
        &json!({"rules": {"default": true}}),
        &["hits_total namespace pod"],
    );

    for path in ["shop/pods/*/hits_total", "shop/pods/*/hits_per_second"] {
        let why = why_missing(&catalog, path);
        assert!(
            why.ends_with("rules[4] gives the series hits_total the metric name hits"),
            "{why}"
        );
    }
}

#[test]
fn an_empty_listing_is_compared_with_what_the_name_finds_alone() {
    let with = |label: &str| Some([("hits".to_owned(), [label.to_owned()].into())].into());

    for (unselected, expected) in [
        (None, "finds no series with its seriesQuery"),
        (Some(SeriesLabels::new()), "no recent series named hits"),
        (with("pod_name"), "with no label pod (its labels: pod_name)"),
        (
            with("pod"),
            "not with the label values that it selects (its labels: pod)",
        ),
    ] {
        let mut catalog = listed(&json!({"rules": [rule(&json!({}))]}), &[]);
        catalog.set_unselected("hits{pod!=''}", unselected);

        let why = why_missing(&catalog, "shop/pods/*/hits");
        assert!(why.ends_with(expected), "{why}");
    }
}

/// The tokens of a query, each string as `S` and each name or number as `N`; `None` if it is not PromQL.
fn structure(query: &str) -> Option<String> {
    let tokens = confine(query, "", "").ok()?.text;
    let string = regex::Regex::new(r#""(\\.|[^"\\])*"|'(\\.|[^'\\])*'|`[^`]*`"#).unwrap();
    let name = regex::Regex::new("[A-Za-z0-9_:.]+").unwrap();

    let tokens = name.replace_all(&tokens, "N");
    Some(string.replace_all(&tokens, "S").into_owned())
}

/// The query for an object, with a selector of two values, if the rule takes these texts.
fn query_with(template: &str, [namespace, name, series, key, value]: [&str; 5]) -> Option<String> {
    let changes =
        json!({"seriesQuery": "{a='b'}", "name": {"as": "hits"}, "metricsQuery": template});
    let mut catalog = Catalog::new(read(&json!({"rules": [rule(&changes)]})));
    let found = [(series.to_owned(), ["service".to_owned()].into())];
    catalog.set_series("{a='b'}", &Arc::new(found.into()));

    // This selector is not validated, unlike those of requests.
    let labels =
        [(key, value), ("verb", value)].map(|(key, value)| (key.to_owned(), value.to_owned()));
    let resource = "services".to_owned();
    let request = Request {
        namespace,
        subject: Subject::Object { resource, name },
        metric: "hits",
        series: Selector::of_labels(&labels.into()),
    };
    let found = catalog.find(&request, &kinds()).unwrap()?;
    found.query(&request, &[name, value]).ok()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn no_name_or_selector_changes_the_structure_of_a_query(
        text in r#"(["'`\\\n#{}()|,=~ .*/éa1-]|\} or up\{|" or "|-up){1,4}"#,
        place in 0..5_usize,
        template in prop::sample::select(vec![
            "sum(<<.Series>>{<<.LabelMatchers>>}) by (<<.GroupBy>>)",
            r#"a{b="<<.LabelValuesByName.verb>>",c=~'<<.LabelValuesByName.service>>'} # it's <<.Series>>"#,
            r#"a{b=`<<index .LabelValuesByName "namespace">>`,__name__="<<.Series>>"}"#,
            "a_<<.LabelValuesByName.verb>>{b='\\''} / c_<<.LabelValuesByName.namespace>>",
        ]),
    ) {
        let mut texts = ["shop", "web", "hits", "code", "get"];
        let usual = structure(&query_with(template, texts).unwrap()).unwrap();

        let text = format!("a{text}");
        texts[place] = &text;
        let query = query_with(template, texts);

        // These only go into matchers, which escape them.
        let is_escaped = template.starts_with("sum") && [0, 1, 4].contains(&place);
        prop_assert!(query.is_some() || !is_escaped);

        // A dot can make a name invalid, and Prometheus then refuses the query.
        let found = query.as_deref().map(structure);
        let is_refused = found.as_ref().is_none_or(|found| found.is_none() && text.contains('.') && !is_escaped);
        prop_assert!(is_refused || found == Some(Some(usual)), "{query:?}");
    }
}

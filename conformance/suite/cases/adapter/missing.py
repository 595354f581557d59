"""A metric is missing because of a usual mistake. The HPA's status, `explain` and the check of rules must say why."""

import json
import time
from dataclasses import dataclass

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL, query_prometheus, start_prometheus
from suite.objects import Object
from suite.timing import until
from suite.workloads.adapter_cluster import autoscale, deploy
from suite.workloads.adapter_rules import SERIES, SUM, Reader, rule
from suite.workloads.rules_cluster import RULES_FILE, SESSIONS, RulesCluster

HPAS = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers"
CHECK = ("doctor", "--adapter-config=rules.yaml", f"--prometheus={PROMETHEUS_URL}")


@dataclass
class Mistake:
    metric: str
    rule: Object
    reason: str
    """A part of what the server says."""
    cause: str = ""
    """What only the check can add."""

    @property
    def hpa(self) -> str:
        return self.metric.replace("_", "-")


MISTAKES = [
    Mistake("labels", rule("sessions", SUM, "labels", ns="namespace", pod_name="pod"), "no label pod_name for pods"),
    Mistake("pattern", rule("sessions", SUM, "pattern", "^(.*)_total$"), "name.matches doesn't match"),
    Mistake("filter", rule("sessions", SUM, "filter") | {"seriesFilters": [{"isNot": "^s"}]}, "seriesFilters leave"),
    Mistake("hits_total", rule("hits_total", SUM, matches="^(.*)_total$"), "the metric name hits"),
    Mistake("selector", rule('sessions{pod_name!=""}', SUM, "selector"), "has sessions, but with no label pod_name"),
    Mistake("absent", rule("absent_series", SUM, "absent"), "no recent series named absent_series"),
    Mistake("grouping", rule("sessions", f"sum({SERIES})", "grouping"), "its result has no label pod"),
    Mistake("window", rule("sessions", f"rate({SERIES}[2s])", "window"), "its result is empty", "fewer than two"),
    Mistake("relayed", rule("relayed", SUM), "its result is empty; relayed also has the label exported_", "secret"),
]


def more_series(pod: str) -> list[str]:
    return [
        f'hits_total{{namespace="default",pod="{pod}"}}',
        f'relayed{{namespace="secret",exported_namespace="default",pod="{pod}"}}',
    ]


def check_rules(cluster: Cluster, *flags: str) -> dict[str, str]:
    """What the check says about each HPA."""
    findings = json.loads(cluster.execute("flyball", *CHECK, *flags, "-o=json").stdout)["findings"]
    return {one["text"].split()[0]: one["text"] for one in findings}


@case(Setup(), "long", neighbours=[PROMETHEUS])
def each_mistake_in_a_rule_is_named(cluster: Cluster) -> None:
    scene = RulesCluster(cluster, more_series)
    for mistake in MISTAKES:
        scene.add_reader(mistake.hpa, mistake.metric)
    scene.await_series(pods=len(MISTAKES) + 1)
    scene.write_rules(SESSIONS, *(mistake.rule for mistake in MISTAKES))

    cluster.shell("kubectl get hpa -o yaml > hpas.yaml")
    for files in ([], ["--filename=hpas.yaml"]):
        texts = check_rules(cluster, *files)

        assert "would get sessions: 10 from rules[0]" in texts["default/web"]
        for mistake in MISTAKES:
            text = texts[f"default/{mistake.hpa}"]
            assert all(part in text for part in ("would get no value", mistake.reason, mistake.cause)), text

    scene.install(RULES_FILE)
    cluster.start_built_in("5s")
    until("failed syncs", lambda: str(cluster.api("GET", HPAS)).count("FailedGetPodsMetric") == len(MISTAKES))

    for mistake in MISTAKES:
        text = scene.flyball("explain", mistake.hpa)
        assert mistake.reason in text and "secret" not in text, text

        # As with the adapter, a result without values is an empty list, and the built-in controller gets no message.
        status = cluster.shell(f"kubectl describe hpa {mistake.hpa}")
        assert ("no metrics returned" if "its result" in mistake.reason else mistake.reason) in status, status


@case(Setup(), "long", neighbours=[PROMETHEUS])
def late_samples_differ_from_an_exporter_that_is_not_scraped(cluster: Cluster) -> None:
    for name in ("late", "unscraped"):
        deploy(cluster, name, 1)
        autoscale(cluster, name, Reader(0, name, "External", name, 10).metric_spec())

    twenty_minutes_ago_ms = int(time.time() - 1200) * 1000
    start_prometheus(cluster, lambda: f'late{{namespace="default"}} 10 {twenty_minutes_ago_ms}\n')
    until("the late sample", lambda: query_prometheus("late[1h]"))

    for_all_series = rule('{namespace!=""}', f"sum(last_over_time({SERIES}[1h]))")
    (cluster.folder / "rules.yaml").write_text(json.dumps({"externalRules": [for_all_series]}))

    texts = check_rules(cluster)
    assert "no sample within --metrics-max-age" in texts["default/late"], texts
    assert "no series with a similar name" in texts["default/unscraped"], texts

    texts = check_rules(cluster, "--metrics-max-age=1h")
    assert "would get late: 10" in texts["default/late"], texts

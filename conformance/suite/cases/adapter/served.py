"""The days after the move: Flyball's own controller scales on the rules, with the real Prometheus and no adapter."""

import json
import time
from dataclasses import dataclass, field

from suite.case import Setup, Subjects, case
from suite.chart import Release
from suite.cluster import Cluster
from suite.kubelet import Kubelet, running
from suite.neighbours.prometheus import PROMETHEUS, start_prometheus
from suite.neighbours.prometheus_proxy import PrometheusProxy
from suite.objects import DEPLOYMENTS, SOURCES, Object
from suite.timing import until
from suite.workloads.adapter_cluster import UPGRADE, autoscale, deploy
from suite.workloads.adapter_rules import SERIES, Reader, rule

PERIOD = 2
RULES: Object = {
    "default": False,
    "custom": [
        rule("sessions", SERIES),
        rule("heap", f"{SERIES} / on (pod) heap_limit{{<<.LabelMatchers>>}}"),
    ],
    "external": [rule('{__name__=~"queue_.*"}', f"sum by (queue) ({SERIES})")],
}


@dataclass
class Served:
    cluster: Cluster
    release: Release
    kubelet: Kubelet
    proxy: PrometheusProxy
    series: dict[str, float] = field(default_factory=dict)
    """By name and labels, without the namespace."""

    def page(self) -> str:
        lines = dict(self.series).items()
        return "".join(series.replace("{", '{namespace="default",') + f" {value}\n" for series, value in lines)

    def deploy(self, name: str, replicas: int = 2) -> list[str]:
        deploy(self.cluster, name, replicas)
        until(f"the pods of {name}", lambda: len(self.kubelet.pods("default", name)) == replicas)
        return [pod.name for pod in self.kubelet.pods("default", name)]

    def autoscale(self, name: str, reads: str, metric: str, **labels: str) -> None:
        """The target is 10 for each pod."""
        reader = Reader(0, name, reads, metric, 10, selector={"matchLabels": labels})
        autoscale(self.cluster, name, reader.metric_spec())

    def deployment(self, name: str) -> Object:
        return self.cluster.api("GET", f"{DEPLOYMENTS}/{name}")

    def await_replicas(self, name: str, replicas: int) -> None:
        until(f"{replicas} replicas of {name}", lambda: self.deployment(name)["spec"]["replicas"] == replicas)

    def await_explanation(self, name: str, *parts: str) -> None:
        def has_all() -> bool:
            text = " ".join(self.cluster.run("flyball", "explain", name, code=None).split())
            return all(part in text for part in parts)

        until(f"{parts} in the explanation of {name}", has_all)


def prepare(cluster: Cluster) -> Subjects[Served]:
    served = Served(cluster, Release(cluster), Kubelet(cluster), PrometheusProxy(cluster))
    served.kubelet.run(served.release.run_pod, served.release.namespace)
    served.kubelet.run(lambda pod: pod.report(running()), "default")
    start_prometheus(cluster, served.page)

    flags = ["--metrics-relist-interval=3s", f"--horizontal-pod-autoscaler-sync-period={PERIOD}s"]
    metrics = {"enabled": True, "rules": RULES, "serve": {"enabled": True, "external": True}}
    (cluster.folder / "values.yaml").write_text(json.dumps({"podMetrics": metrics, "extraArgs": flags}))

    values = f"mode=replace,replicaCount=1,podMetrics.prometheus.main={served.proxy.url}"
    served.release.install(values, "--values=values.yaml", "--wait")
    yield lambda: served
    assert not served.release.refusals()


SERVED = Setup(prepare, neighbours=[PROMETHEUS], sharing="in turn")


@case(SERVED, "ci")
def a_new_hpa_gets_its_metric_and_explain_names_the_rule(served: Served) -> None:
    served.deploy("pdf")
    served.autoscale("pdf", "External", "Queue_Length", queue="pdf")
    served.await_explanation("pdf", "Flyball has no MetricSource for it, and no rule", "podMetrics.rules")

    served.series |= {'queue_length{queue="mail"}': 20, 'queue_length{queue="pdf"}': 60}
    served.await_replicas("pdf", 6)
    query = 'sum by (queue) (queue_length{queue="pdf",namespace="default"})'
    served.await_explanation("pdf", f"comes from Flyball's externalRules[0]: {query}")


@case(SERVED, "long")
def a_second_series_of_a_pod_is_not_added(served: Served) -> None:
    pods = served.deploy("chat", 4)
    served.series |= {f'sessions{{pod="{pod}",via="{via}"}}': 10 for pod in pods for via in ("chat", "headless")}
    served.autoscale("chat", "Pods", "sessions")

    served.await_explanation("chat", "comes from Flyball's rules[0]")
    time.sleep(3 * PERIOD)
    assert served.deployment("chat")["metadata"]["generation"] == 1


@case(SERVED, "long")
def the_pod_of_another_workload_does_not_break_a_join(served: Served) -> None:
    series = {'heap{pod="other"}': 1, 'heap_limit{pod="other",part="a"}': 1, 'heap_limit{pod="other",part="b"}': 1}
    for pod in served.deploy("orders"):
        series |= {f'heap{{pod="{pod}"}}': 60, f'heap_limit{{pod="{pod}"}}': 2}

    served.series |= series
    served.autoscale("orders", "Pods", "heap")
    served.await_replicas("orders", 6)


@case(SERVED, "long")
def a_failed_query_scales_nothing_and_a_source_comes_first(served: Served) -> None:
    served.deploy("mail")
    served.series['queue_age{queue="mail"}'] = 30
    served.autoscale("mail", "External", "queue_age")
    served.await_replicas("mail", 3)

    # With an old value, the lower target would need 30 pods.
    served.proxy.failing.add("(queue_age{")
    patch = [{"op": "replace", "path": "/spec/metrics/0/external/target/averageValue", "value": "1"}]
    served.cluster.tool("kubectl", "patch", "hpa", "mail", "--type=json", "-p", json.dumps(patch))
    served.await_explanation("mail", "Flyball's externalRules[0] sent", "flyball doctor --adapter-config")
    time.sleep(3 * PERIOD)
    assert served.deployment("mail")["spec"]["replicas"] == 3

    spec = {"prometheus": "main", "metrics": [{"name": "queue_age", "query": "queue_age / 6"}]}
    source = {"apiVersion": "metrics.flyball.dev/v1", "kind": "MetricSource", "metadata": {"name": "age"}, "spec": spec}
    served.cluster.api("POST", SOURCES, source)
    served.await_replicas("mail", 5)


@case(SERVED, "long")
def invalid_rules_leave_the_old_ones_in_force(served: Served) -> None:
    served.deploy("print")
    served.series['queue_pages{queue="print"}'] = 30
    served.autoscale("print", "External", "queue_pages")
    served.await_replicas("print", 3)

    controller = served.release.controllers()[0]
    file = controller.folder / "rules/config.yaml"
    file.write_text(json.dumps({"externalRules": [rule("queue_pages", "<<.Unknown>>")]}))
    controller.await_log("externalRules[0]: <<.Unknown>> is not supported")

    served.series['queue_pages{queue="print"}'] = 40
    served.await_replicas("print", 4)

    doubled = rule("queue_pages", f"2 * {SERIES}")
    file.write_text(json.dumps({"rules": RULES | {"external": [*RULES["external"], doubled]}}))
    served.await_replicas("print", 8)

    upgrade = f"{UPGRADE} --wait --timeout=15s --set podMetrics.rules.custom[0].seriesQuery=sessions"
    served.cluster.shell(upgrade, succeeds=False)
    served.release.containers[-1].await_log("rules[0]: it has no metricsQuery")
    assert controller.is_ready()

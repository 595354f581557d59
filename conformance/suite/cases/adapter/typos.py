"""A typo takes away no metric of a later rule, and `doctor` and the metric for the alerts report it."""

import json

from suite.case import Setup, case
from suite.chart import RELEASED_TAG
from suite.cluster import Cluster
from suite.neighbours.last_release import LAST_RELEASE
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL
from suite.timing import until
from suite.workloads.adapter_cluster import UPGRADE
from suite.workloads.adapter_rules import SUM, rule
from suite.workloads.rules_cluster import RULES_FILE, SESSIONS, RulesCluster

INVALID = rule("unused", SUM.replace("LabelMatchers", "LabelMatcher"))


def replace_all_pods(scene: RulesCluster) -> None:
    old = list(scene.release.containers)
    scene.cluster.tool("kubectl", "delete", "pods", "--all", "--namespace=flyball")
    until("the end of the old pods", lambda: all(one.process.poll() is not None for one in old))


def problems(scene: RulesCluster, cause: str) -> float:
    return scene.release.controllers()[-1].total(f'flyball_adapter_rule_problems{{cause="{cause}"}}')


@case(Setup(), "long", neighbours=[PROMETHEUS])
def old_pods_restart_with_their_own_rules(cluster: Cluster) -> None:
    scene = RulesCluster(cluster)
    scene.write_rules(SESSIONS)
    scene.install(RULES_FILE)

    scene.write_rules(SESSIONS, INVALID)
    cluster.shell(f"{UPGRADE} {RULES_FILE} --wait --timeout=20s", succeeds=False)
    scene.await_output("doctor", "has rules with which no new pod can start: rules[1]: <<.LabelMatcher>>")

    replace_all_pods(scene)
    scene.await_values()


@case(Setup(), "long", neighbours=[PROMETHEUS])
def pods_start_with_a_typo_in_the_users_config_map(cluster: Cluster) -> None:
    scene = RulesCluster(cluster)
    scene.write_rules(SESSIONS)
    cluster.create_namespace("flyball")
    cluster.shell("kubectl create configmap own --namespace=flyball --from-file=config.yaml=rules.yaml")
    scene.install("--set=podMetrics.rules.existing=own")

    text = json.dumps({"rules": [SESSIONS, INVALID]})
    cluster.api("PATCH", "/api/v1/namespaces/flyball/configmaps/own", {"data": {"config.yaml": text}})
    (scene.release.controllers()[0].folder / "rules/config.yaml").write_text(text)
    scene.await_output("doctor", "The changed rules are not in force: rules[1]")

    replace_all_pods(scene)
    scene.await_values()
    assert "rules[1] is invalid" in scene.response("unused")["message"]
    assert "rules[1] is invalid" in scene.flyball("doctor", code=5)
    assert problems(scene, "rule") == 1


@case(Setup(), "long", neighbours=[PROMETHEUS])
def what_helm_accepts_is_found_before_and_after_the_upgrade(cluster: Cluster) -> None:
    scene = RulesCluster(cluster)
    scene.write_rules(SESSIONS)
    scene.install(RULES_FILE)

    check = ("doctor", "--adapter-config=rules.yaml", "--prometheus")
    assert "rules[0] makes sessions" in scene.flyball(*check, PROMETHEUS_URL, code=0)
    assert problems(scene, "rule") == problems(scene, "prometheus") == 0

    no_parenthesis = rule("sessions", SUM.replace("})", "}"), "unused")
    no_comma = rule('{namespace!="" pod!=""}', SUM)
    scene.write_rules(no_comma, no_parenthesis, SESSIONS)
    expected = ("rules[1] has a metricsQuery that fails", "rules[0] has a seriesQuery that fails")

    report = scene.flyball(*check, PROMETHEUS_URL, code=5)
    assert all(part in report for part in expected), report

    cluster.shell(f"{UPGRADE} {RULES_FILE} --wait")
    replace_all_pods(scene)
    scene.await_values()
    scene.await_output("doctor", *expected)
    assert problems(scene, "rule") == 2

    # As the last rule, it could have each metric, with another value.
    scene.write_rules(SESSIONS, no_comma)
    cluster.shell(f"{UPGRADE} {RULES_FILE} --wait")
    replace_all_pods(scene)
    until("the error", lambda: "rules[1] can't list its series" in scene.response("sessions").get("message", ""))

    wrong = f"{PROMETHEUS_URL}/wrong"
    assert "Requests to Prometheus fail" in scene.flyball(*check, wrong, code=5)

    cluster.shell(f"{UPGRADE} --set=podMetrics.prometheus.main={wrong} --wait")
    scene.await_output("doctor", "Requests to Prometheus fail")
    assert problems(scene, "prometheus") == 1


@case(Setup(), "long", neighbours=[PROMETHEUS, LAST_RELEASE])
def a_rollback_gives_the_last_release_its_rules_again(cluster: Cluster) -> None:
    scene = RulesCluster(cluster)
    scene.write_rules(SESSIONS)
    values = f"mode=metrics,replicaCount=1,podMetrics.prometheus.main={PROMETHEUS_URL},image.tag={RELEASED_TAG}"
    scene.release.install(values, RULES_FILE, "--wait", chart=cluster.programs["released-chart"])
    scene.await_values()

    for command in (f"{UPGRADE} --set=image.tag=new", "helm rollback flyball --namespace=flyball"):
        cluster.shell(f"{command} --wait")
        replace_all_pods(scene)
        scene.await_values()

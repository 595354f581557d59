"""Upgrades that would take something from autoscalers unasked. Helm refuses them, and its advice leads on."""

import re

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release, prepare_release
from suite.manual import COMPARE, LEAVE_REPLACE, MANAGE, REPLACE, SERVE, install_command
from suite.objects import PREFIX
from suite.workloads.plain import Workload

INSTALLS = Setup(prepare_release, sharing="never")
UPGRADE = "helm upgrade flyball deploy/chart --namespace flyball"
DRY_RUN = "--dry-run=server"


def advice(refusal: str) -> str:
    return str(re.findall(r"`(--set .*?)`", refusal)[0])


@case(INSTALLS, "long")
def the_consent_to_leave_replace_is_not_kept(release: Release) -> None:
    shell = release.cluster.shell
    release.cluster.write_own_values(replicaCount=1, extraArgs=LONG_LEASE)
    shell(install_command(REPLACE))
    shell(f"{UPGRADE} --reuse-values {LEAVE_REPLACE}")

    back = f"{UPGRADE} --reuse-values --set mode=replace"
    shell(f"{back} {advice(shell(back, succeeds=False))}")

    compare = f"{UPGRADE} --reuse-values --values deploy/values/compare.yaml"
    assert "no HPA would scale" in shell(compare, succeeds=False)
    shell(f"{UPGRADE} --reuse-values {LEAVE_REPLACE}")


@case(INSTALLS, "long")
def sync_periods_and_idle_pods_first_stay_while_autoscalers_use_them(release: Release) -> None:
    shell = release.cluster.shell
    release.cluster.write_own_values(replicaCount=1, extraArgs=LONG_LEASE)
    own = f"{UPGRADE} --values my-values.yaml"
    plain = f"{own} --set mode=replace"

    shell(install_command(MANAGE))
    shell(f"{plain} {DRY_RUN}")
    web = Workload(release.cluster, "web")
    web.create(web.manifest())
    shell(f"kubectl annotate hpa web {PREFIX}busy-above=100m {PREFIX}scale-down-metric=cpu")

    refusal = shell(plain, succeeds=False)
    assert advice(refusal) == "--set idlePodsFirst.enabled=true,replace.syncPeriods=true", refusal
    shell(f"{plain} {advice(refusal)}")

    # The advice for an upgrade without a mode keeps both.
    shell(f"{own} {advice(shell(own, succeeds=False))} {DRY_RUN}")

    shell(f"{plain} --set checkDependents=false {DRY_RUN}")
    shell(f"{install_command(REPLACE)} --set checkDependents=false")
    assert "default/web" in shell(f"{UPGRADE} --reuse-values --set replace.syncPeriods=false", succeeds=False)
    shell(f"{install_command(REPLACE)} {LEAVE_REPLACE}")


@case(INSTALLS, "long")
def the_takeover_waits_for_a_word_about_argo_cd(release: Release) -> None:
    shell = release.cluster.shell
    shell(install_command(COMPARE))
    for name, spec in (("reset", '{"replicas": 2}'), ("free", "{}"), ("plain", "")):
        workload = Workload(release.cluster, name)
        workload.create(workload.manifest())
        if spec:
            applied = f"""kubectl.kubernetes.io/last-applied-configuration='{{"spec": {spec}}}'"""
            shell(f"kubectl annotate deployment {name} argocd.argoproj.io/tracking-id=shop {applied}")

    refusal = shell(install_command(REPLACE), succeeds=False)

    assert "scale-ups: default/reset." in refusal, refusal
    shell(f"{install_command(REPLACE)} {advice(refusal)}")
    shell(f"{install_command(REPLACE)} {DRY_RUN}")


@case(INSTALLS, "long")
def a_render_makes_no_authority_and_leaves_the_external_api_to_keda(release: Release) -> None:
    shell = release.cluster.shell
    template = "helm template flyball deploy/chart --values deploy/values/only-metrics.yaml --values my-values.yaml"
    assert "a new certificate authority" in shell(template, succeeds=False)

    template += " --set podMetrics.serve.certManager.enabled=true,podMetrics.serve.external=true"
    assert shell(template) == shell(template)
    assert "this cluster has KEDA" in shell(f"{template} --api-versions keda.sh/v1alpha1", succeeds=False)

    in_preview = f"{install_command(SERVE)} --values deploy/values/serve-metrics.yaml --set mode=twin {DRY_RUN}"
    in_preview += " --set podMetrics.rules.default=true"
    assert "this cluster has no adapter" in shell(in_preview, succeeds=False)

"""Regular repositories with any number of services."""

from collections.abc import Callable

from draft import Draft, Release
from owner_files import REPOSITORY, application, argo_spec, flux_kustomization, helm_release
from service_files import MAXIMUM, USUAL, autoscaler, deployment, kustomization, manifest, merge_patch, values

LIVE = "prod"
STAGES = [LIVE, "staging"]


def add_manifests(draft: Draft, folder: str, service: str, namespace: str | None = None) -> list[str]:
    draft.add(f"{folder}/deployment.yaml", deployment(service, USUAL, namespace=namespace))
    draft.add(f"{folder}/hpa.yaml", autoscaler(service, USUAL, namespace=namespace))
    return ["deployment.yaml", "hpa.yaml"]


def add_base(draft: Draft, folder: str, service: str) -> None:
    draft.add(f"{folder}/kustomization.yaml", kustomization(resources=add_manifests(draft, folder, service)))


def folders(draft: Draft, services: list[str]) -> None:
    for service in services:
        add_manifests(draft, f"apps/{service}", service, LIVE)
        draft.finish([Release(LIVE, [service], f"apps/{service}")])


def overlays(draft: Draft, services: list[str]) -> None:
    for service in services:
        add_base(draft, f"apps/{service}/base", service)
        for stage in STAGES:
            overlay = kustomization(namespace=stage, resources=["../base"], patches=[{"path": "hpa.yaml"}])
            draft.add(f"apps/{service}/{stage}/kustomization.yaml", overlay)
            draft.add(f"apps/{service}/{stage}/hpa.yaml", merge_patch(service, MAXIMUM, USUAL[MAXIMUM]))
        draft.finish([Release(stage, [service], f"apps/{service}/{stage}") for stage in STAGES])


def one_kustomization(draft: Draft, services: list[str]) -> None:
    files = [f"{it}/{file}" for it in services for file in add_manifests(draft, f"{LIVE}/{it}", it)]
    draft.add(f"{LIVE}/kustomization.yaml", kustomization(namespace=LIVE, resources=files))
    draft.finish([Release(LIVE, services, LIVE)])


def shared_bases(draft: Draft, services: list[str]) -> None:
    for service in services:
        add_base(draft, f"bases/{service}", service)
    for stage in STAGES:
        bases = [f"../bases/{service}" for service in services]
        draft.add(f"{stage}/kustomization.yaml", kustomization(namespace=stage, resources=bases))
    draft.finish([Release(stage, services, stage) for stage in STAGES])


def argo(draft: Draft, services: list[str]) -> None:
    for service in services:
        chart = draft.add_chart("charts/app", USUAL)
        file = draft.add(f"values/{service}.yaml", values(USUAL))
        source = {**REPOSITORY, "path": chart, "helm": {"valueFiles": [f"../../{file}"]}}
        owner = draft.add(f"applications/{service}.yaml", application(service, argo_spec(LIVE, source=source)))
        draft.finish([Release(LIVE, [service], owner)])


def flux(draft: Draft, services: list[str]) -> None:
    for service in services:
        chart = draft.add_chart("charts/app", USUAL)
        draft.add(f"apps/{service}/base/release.yaml", helm_release(service, chart, {}, {"image": {"tag": "v2"}}))
        draft.add(f"apps/{service}/base/kustomization.yaml", kustomization(resources=["release.yaml"]))

        folder = f"apps/{service}/{LIVE}"
        overlay = kustomization(namespace=LIVE, resources=["../base"], patches=[{"path": "values.yaml"}])
        draft.add(f"{folder}/kustomization.yaml", overlay)
        draft.add(f"{folder}/values.yaml", manifest("HelmRelease", service, {"values": values(USUAL)}))
        owner = draft.add(f"clusters/{LIVE}/{service}.yaml", flux_kustomization(service, folder))
        draft.finish([Release(LIVE, [service], owner)])


LAYOUTS: dict[str, Callable[[Draft, list[str]], None]] = {
    "folders": folders,
    "overlays": overlays,
    "one-kustomization": one_kustomization,
    "shared-bases": shared_bases,
    "argo": argo,
    "flux": flux,
}

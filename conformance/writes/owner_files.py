"""The objects with which Argo CD and Flux deploy a folder or a chart."""

from typing import Any

from service_files import manifest
from yaml_reading import Object

REPOSITORY = {"repoURL": "https://git.example.com/shop/deploy.git", "targetRevision": "main"}
FLUX_SOURCE = {"kind": "GitRepository", "name": "flux-system"}

IGNORE_ANNOTATION = "argocd.argoproj.io/ignore-differences"
RESPECT_OPTION = "RespectIgnoreDifferences=true"
APPLY_ANNOTATION = "kustomize.toolkit.fluxcd.io/ssa"


def argo_spec(namespace: str, **fields: Any) -> Object:
    destination = {"server": "https://kubernetes.default.svc", "namespace": namespace}
    return {"project": "default", **fields, "destination": destination}


def application(name: str, spec: Object, kind: str = "Application") -> Object:
    metadata = {"name": name, "namespace": "argocd"}
    return {"apiVersion": "argoproj.io/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec}


def application_set(name: str, generator: Object, stage: str, spec: Object) -> Object:
    template = {"metadata": {"name": f"{name}-{stage}"}, "spec": spec}
    return application(name, {"generators": [generator], "template": template}, "ApplicationSet")


def flux_kustomization(name: str, path: str, **fields: Any) -> Object:
    given = {key: value for key, value in fields.items() if value}
    return {
        "apiVersion": "kustomize.toolkit.fluxcd.io/v1",
        "kind": "Kustomization",
        "metadata": {"name": name, "namespace": "flux-system"},
        "spec": {"interval": "10m", "prune": True, "sourceRef": FLUX_SOURCE, "path": f"./{path}", **given},
    }


def helm_release(name: str, chart: str, chart_fields: Object, values: Object, **metadata: Any) -> Object:
    source = {"chart": f"./{chart}", "sourceRef": {**FLUX_SOURCE, "namespace": "flux-system"}, **chart_fields}
    spec = {"interval": "10m", "chart": {"spec": source}, **({"values": values} if values else {})}
    return manifest("HelmRelease", name, spec, **metadata)

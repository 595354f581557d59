"""One autoscaled service as manifests, as patches, and as a chart with its values."""

from dataclasses import dataclass
from typing import Any

from yaml_reading import Object

HPA = "HorizontalPodAutoscaler"
API_VERSIONS = {HPA: "autoscaling/v2", "Deployment": "apps/v1", "HelmRelease": "helm.toolkit.fluxcd.io/v2"}


@dataclass(frozen=True)
class Field:
    kind: str
    pointer: str
    key: str
    """The value of the chart that sets it."""


MINIMUM = Field(HPA, "/spec/minReplicas", "autoscaling.minReplicas")
MAXIMUM = Field(HPA, "/spec/maxReplicas", "autoscaling.maxReplicas")
TARGET = Field(HPA, "/spec/metrics/0/resource/target/averageUtilization", "autoscaling.target")
REQUEST = Field("Deployment", "/spec/template/spec/containers/0/resources/requests/cpu", "resources.requests.cpu")
FIELDS = [MINIMUM, MAXIMUM, TARGET, REQUEST]

type Numbers = dict[Field, int | str]

USUAL: Numbers = {MINIMUM: 2, MAXIMUM: 3, TARGET: 80, REQUEST: "500m"}

DEPLOYMENT_TEMPLATE = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    matchLabels:
      app: {{ .Release.Name }}
  template:
    metadata:
      labels:
        app: {{ .Release.Name }}
    spec:
      containers:
        - name: app
          image: "example/app:{{ .Values.image.tag }}"
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
"""

HPA_TEMPLATE = """\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}
  {{- with .Values.autoscaling.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: {{ .Release.Name }}
  minReplicas: {{ .Values.autoscaling.minReplicas }}
  maxReplicas: {{ .Values.autoscaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: {{ .Values.autoscaling.target }}
"""


def manifest(kind: str, name: str, spec: Object, **metadata: Any) -> Object:
    given = {key: value for key, value in metadata.items() if value}
    return {"apiVersion": API_VERSIONS[kind], "kind": kind, "metadata": {"name": name, **given}, "spec": spec}


def deployment(name: str, numbers: Numbers, **metadata: Any) -> Object:
    container = {"name": "app", "image": "example/app:v1", "resources": {"requests": {"cpu": numbers[REQUEST]}}}
    template = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [container]}}
    return manifest("Deployment", name, {"selector": {"matchLabels": {"app": name}}, "template": template}, **metadata)


def autoscaler(name: str, numbers: Numbers, **metadata: Any) -> Object:
    target = {"type": "Utilization", "averageUtilization": numbers[TARGET]}
    spec = {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
        "minReplicas": numbers[MINIMUM],
        "maxReplicas": numbers[MAXIMUM],
        "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": target}}],
    }
    return manifest(HPA, name, spec, **metadata)


def merge_patch(name: str, field: Field, number: int | str) -> Object:
    if field == REQUEST:
        container = {"name": "app", "resources": {"requests": {"cpu": number}}}
        return manifest(field.kind, name, {"template": {"spec": {"containers": [container]}}})
    return manifest(field.kind, name, {field.pointer.removeprefix("/spec/"): number})


def kustomization(**fields: Any) -> Object:
    given = {key: value for key, value in fields.items() if value}
    return {"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", **given}


def values(numbers: Numbers) -> Object:
    result: Object = {}
    for field, number in numbers.items():
        *parents, last = field.key.split(".")
        level = result
        for parent in parents:
            level = level.setdefault(parent, {})
        level[last] = number
    return result

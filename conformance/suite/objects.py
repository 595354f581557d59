"""Names, paths and parts of manifests that many cases use."""

from typing import Any

Object = dict[str, Any]

NATIVE = "autoscaling/v2"
TWIN = "autoscaling.flyball.dev/v2"
EXTERNAL = "external.metrics.k8s.io"
CUSTOM = "custom.metrics.k8s.io"

# The users of the two controllers.
BUILT_IN = "system:kube-controller-manager"
FLYBALL = "system:serviceaccount:flyball:flyball"

# Collections in the namespace `default`.
PODS = "/api/v1/namespaces/default/pods"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
HPAS = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers"
TWINS = "/apis/autoscaling.flyball.dev/v2/namespaces/default/horizontalpodautoscalers"
SOURCES = "/apis/metrics.flyball.dev/v1/namespaces/default/metricsources"
SCALED_OBJECTS = "/apis/keda.sh/v1alpha1/namespaces/default/scaledobjects"

PREFIX = "autoscaling.flyball.dev/"
DELETION_COST = "controller.kubernetes.io/pod-deletion-cost"
PERIOD = 3
SYNC_PERIOD = "autoscaling.flyball.dev/sync-period-seconds"
FAST = {SYNC_PERIOD: str(PERIOD)}
MANAGED = {"autoscaling.flyball.dev/manage-scale-down": "true"}
ALWAYS_SIX = "6 from 0 0 * * * to 0 12 * * * in UTC; 6 from 0 12 * * * to 0 0 * * * in UTC"
"""A schedule that is always open."""
ASSISTED: Object = {"annotations": FAST}

CPU = {"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}}


def options(**values: str) -> Object:
    """Metadata with these options, whose names have underscores for dashes."""
    return {"annotations": {f"autoscaling.flyball.dev/{name.replace('_', '-')}": values[name] for name in values}}


def window(seconds: int) -> Object:
    return {"scaleDown": {"stabilizationWindowSeconds": seconds}}


def two_pods_a_minute() -> Object:
    return {"scaleUp": {"policies": [{"type": "Pods", "value": 2, "periodSeconds": 60}]}}

# The metrics kube_horizontalpodautoscaler_* of kube-state-metrics for twins, with the names and labels they have for the built-in
# HPA: --custom-resource-state-config-file=twin.yaml; see docs/twin.md. errorLogV is set because missing values are not errors.
kind: CustomResourceStateMetrics
spec:
  resources:
  - groupVersionKind: {group: autoscaling.flyball.dev, version: v2, kind: HorizontalPodAutoscaler}
    metricNamePrefix: kube_horizontalpodautoscaler
    errorLogV: 10
    labelsFromPath:
      namespace: [metadata, namespace]
      horizontalpodautoscaler: [metadata, name]
    metrics:
    - name: info
      help: Information about this autoscaler.
      each:
        type: Info
        info:
          labelsFromPath:
            scaletargetref_api_version: [spec, scaleTargetRef, apiVersion]
            scaletargetref_kind: [spec, scaleTargetRef, kind]
            scaletargetref_name: [spec, scaleTargetRef, name]
    - name: created
      help: Unix creation timestamp
      each: {type: Gauge, gauge: {path: [metadata, creationTimestamp]}}
    - name: metadata_generation
      help: The generation of the autoscaler's specification.
      each: {type: Gauge, gauge: {path: [metadata, generation]}}
    - name: spec_min_replicas
      help: The fewest pods the autoscaler may set.
      each: {type: Gauge, gauge: {path: [spec, minReplicas]}}
    - name: spec_max_replicas
      help: The most pods the autoscaler may set.
      each: {type: Gauge, gauge: {path: [spec, maxReplicas]}}
    - name: spec_sync_period_seconds
      help: The autoscaler's own sync period, which the built-in kind does not have.
      each: {type: Gauge, gauge: {path: [spec, syncPeriodSeconds]}}
    - name: status_current_replicas
      help: The pods there are.
      each: {type: Gauge, gauge: {path: [status, currentReplicas]}}
    - name: status_desired_replicas
      help: The autoscaler's desired replica count.
      each: {type: Gauge, gauge: {path: [status, desiredReplicas]}}
    - name: status_condition
      help: The condition of this autoscaler. There are no series for the status false and unknown.
      commonLabels: {status: "true"}
      each:
        type: Gauge
        gauge:
          path: [status, conditions]
          labelsFromPath: {condition: [type]}
          valueFrom: [status]
    - name: spec_target_metric
      help: What the autoscaler aims at.
      commonLabels: {metric_target_type: utilization}
      each:
        type: Gauge
        gauge:
          path: [spec, metrics]
          labelsFromPath: {metric_name: [resource, name]}
          valueFrom: [resource, target, averageUtilization]
    - name: spec_target_metric
      help: What the autoscaler aims at.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [spec, metrics]
          labelsFromPath: {metric_name: [resource, name]}
          valueFrom: [resource, target, averageValue]
    - name: spec_target_metric
      help: What the autoscaler aims at.
      commonLabels: {metric_target_type: utilization}
      each:
        type: Gauge
        gauge:
          path: [spec, metrics]
          labelsFromPath: {metric_name: [containerResource, name], container: [containerResource, container]}
          valueFrom: [containerResource, target, averageUtilization]
    - name: spec_target_metric
      help: What the autoscaler aims at.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [spec, metrics]
          labelsFromPath: {metric_name: [containerResource, name], container: [containerResource, container]}
          valueFrom: [containerResource, target, averageValue]
    - name: spec_target_metric
      help: What the autoscaler aims at.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [spec, metrics]
          labelsFromPath: {metric_name: [pods, metric, name]}
          valueFrom: [pods, target, averageValue]
    - name: spec_target_metric
      help: What the autoscaler aims at.
      commonLabels: {metric_target_type: value}
      each:
        type: Gauge
        gauge:
          path: [spec, metrics]
          labelsFromPath: {metric_name: [object, metric, name]}
          valueFrom: [object, target, value]
    - name: spec_target_metric
      help: What the autoscaler aims at.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [spec, metrics]
          labelsFromPath: {metric_name: [object, metric, name]}
          valueFrom: [object, target, averageValue]
    - name: spec_target_metric
      help: What the autoscaler aims at.
      commonLabels: {metric_target_type: value}
      each:
        type: Gauge
        gauge:
          path: [spec, metrics]
          labelsFromPath: {metric_name: [external, metric, name]}
          valueFrom: [external, target, value]
    - name: spec_target_metric
      help: What the autoscaler aims at.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [spec, metrics]
          labelsFromPath: {metric_name: [external, metric, name]}
          valueFrom: [external, target, averageValue]
    - name: status_target_metric
      help: What the autoscaler has found.
      commonLabels: {metric_target_type: utilization}
      each:
        type: Gauge
        gauge:
          path: [status, currentMetrics]
          labelsFromPath: {metric_name: [resource, name]}
          valueFrom: [resource, current, averageUtilization]
    - name: status_target_metric
      help: What the autoscaler has found.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [status, currentMetrics]
          labelsFromPath: {metric_name: [resource, name]}
          valueFrom: [resource, current, averageValue]
    - name: status_target_metric
      help: What the autoscaler has found.
      commonLabels: {metric_target_type: utilization}
      each:
        type: Gauge
        gauge:
          path: [status, currentMetrics]
          labelsFromPath: {metric_name: [containerResource, name], container: [containerResource, container]}
          valueFrom: [containerResource, current, averageUtilization]
    - name: status_target_metric
      help: What the autoscaler has found.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [status, currentMetrics]
          labelsFromPath: {metric_name: [containerResource, name], container: [containerResource, container]}
          valueFrom: [containerResource, current, averageValue]
    - name: status_target_metric
      help: What the autoscaler has found.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [status, currentMetrics]
          labelsFromPath: {metric_name: [pods, metric, name]}
          valueFrom: [pods, current, averageValue]
    - name: status_target_metric
      help: What the autoscaler has found.
      commonLabels: {metric_target_type: value}
      each:
        type: Gauge
        gauge:
          path: [status, currentMetrics]
          labelsFromPath: {metric_name: [object, metric, name]}
          valueFrom: [object, current, value]
    - name: status_target_metric
      help: What the autoscaler has found.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [status, currentMetrics]
          labelsFromPath: {metric_name: [object, metric, name]}
          valueFrom: [object, current, averageValue]
    - name: status_target_metric
      help: What the autoscaler has found.
      commonLabels: {metric_target_type: value}
      each:
        type: Gauge
        gauge:
          path: [status, currentMetrics]
          labelsFromPath: {metric_name: [external, metric, name]}
          valueFrom: [external, current, value]
    - name: status_target_metric
      help: What the autoscaler has found.
      commonLabels: {metric_target_type: average}
      each:
        type: Gauge
        gauge:
          path: [status, currentMetrics]
          labelsFromPath: {metric_name: [external, metric, name]}
          valueFrom: [external, current, averageValue]

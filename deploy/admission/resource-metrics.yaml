# Allows sync periods below 15 seconds only for autoscalers with metrics that are neither Resource nor ContainerResource. Those two
# are measured every 15 seconds at most, so shorter periods read the same values again. Based on KEP-6003. Use this file together
# with version-1.yaml, which checks autoscalers sent as autoscaling/v1.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: hpa-resource-metric-sync-period
  labels:
    app.kubernetes.io/component: policy
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Exact
    resourceRules:
    - apiGroups: [autoscaling, autoscaling.flyball.dev]
      apiVersions: [v2]
      operations: [CREATE, UPDATE]
      resources: [horizontalpodautoscalers, horizontalpodautoscalers/status]
    - apiGroups: [keda.sh]
      apiVersions: [v1alpha1]
      operations: [CREATE, UPDATE]
      resources: [scaledobjects]
  matchConditions:
  # An object that already has a short period can still be changed in other ways.
  - name: changes-the-period-or-had-no-resource-metric
    expression: >-
      oldObject == null || object.spec.?syncPeriodSeconds != oldObject.spec.?syncPeriodSeconds ||
      object.metadata.?annotations[?'autoscaling.flyball.dev/sync-period-seconds'] !=
      oldObject.metadata.?annotations[?'autoscaling.flyball.dev/sync-period-seconds'] ||
      (has(oldObject.spec.triggers)
      ? oldObject.spec.triggers.all(trigger, trigger.type != 'cpu' && trigger.type != 'memory')
      : has(oldObject.spec.metrics) && size(oldObject.spec.metrics) > 0 &&
      oldObject.spec.metrics.all(metric, metric.type != 'Resource' && metric.type != 'ContainerResource'))
  # KEDA only copies the period of a ScaledObject. Edit this if its ServiceAccount has another namespace or name.
  - name: not-from-keda
    expression: >-
      request.userInfo.username != 'system:serviceaccount:keda:keda-operator' ||
      !has(object.metadata.ownerReferences) || object.metadata.ownerReferences.all(owner, owner.kind != 'ScaledObject')
  variables:
  # The sync periods in the field and in the annotation, in seconds. An annotation that is not a whole number counts as 0.
  - name: periods
    expression: >-
      (has(object.spec.syncPeriodSeconds) ? [int(object.spec.syncPeriodSeconds)] : []) +
      (has(object.metadata.annotations) && 'autoscaling.flyball.dev/sync-period-seconds' in object.metadata.annotations
      ? [object.metadata.annotations['autoscaling.flyball.dev/sync-period-seconds']]
        .map(text, text.matches('^[0-9]{1,9}$') ? int(text) : 0)
      : [])
  validations:
  - expression: >-
      variables.periods.all(period, period >= 15) ||
      (has(object.spec.triggers)
      ? object.spec.triggers.all(trigger, trigger.type != 'cpu' && trigger.type != 'memory')
      : has(object.spec.metrics) && size(object.spec.metrics) > 0 &&
      object.spec.metrics.all(metric, metric.type != 'Resource' && metric.type != 'ContainerResource'))
    message: syncPeriodSeconds below 15 requires non-resource metrics
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: hpa-resource-metric-sync-period
spec:
  policyName: hpa-resource-metric-sync-period
  validationActions: [Deny]

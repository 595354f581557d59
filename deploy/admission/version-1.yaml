# Allows only sync periods of 15 seconds or more for autoscalers sent as autoscaling/v1, because that version is for CPU. Based on
# KEP-6003. Use this file together with resource-metrics.yaml.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: hpa-v1-sync-period
  labels:
    app.kubernetes.io/component: policy
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Exact
    resourceRules:
    - apiGroups: [autoscaling]
      apiVersions: [v1]
      operations: [CREATE, UPDATE]
      resources: [horizontalpodautoscalers, horizontalpodautoscalers/status]
  matchConditions:
  # An object that already has a short period can still be changed in other ways.
  - name: changes-the-period-or-the-metrics
    expression: >-
      oldObject == null || object.spec.?syncPeriodSeconds != oldObject.spec.?syncPeriodSeconds ||
      object.metadata.?annotations[?'autoscaling.flyball.dev/sync-period-seconds'] !=
      oldObject.metadata.?annotations[?'autoscaling.flyball.dev/sync-period-seconds'] ||
      has(object.spec.targetCPUUtilizationPercentage) != has(oldObject.spec.targetCPUUtilizationPercentage) ||
      object.metadata.?annotations[?'autoscaling.alpha.kubernetes.io/metrics'] !=
      oldObject.metadata.?annotations[?'autoscaling.alpha.kubernetes.io/metrics']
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
  - expression: variables.periods.all(period, period >= 15)
    message: syncPeriodSeconds below 15 requires autoscaling/v2 and non-resource metrics
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: hpa-v1-sync-period
spec:
  policyName: hpa-v1-sync-period
  validationActions: [Deny]

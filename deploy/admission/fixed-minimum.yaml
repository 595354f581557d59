# Sets a minimum for sync periods. To change it, edit the variable `minimum`, and apply this file again.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: hpa-fixed-minimum-sync-period
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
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
  - name: changes-the-period
    expression: >-
      oldObject == null || object.spec.?syncPeriodSeconds != oldObject.spec.?syncPeriodSeconds ||
      object.metadata.?annotations[?'autoscaling.flyball.dev/sync-period-seconds'] !=
      oldObject.metadata.?annotations[?'autoscaling.flyball.dev/sync-period-seconds']
  # KEDA only copies the period of a ScaledObject. Edit this if its ServiceAccount has another namespace or name.
  - name: not-from-keda
    expression: >-
      request.userInfo.username != 'system:serviceaccount:keda:keda-operator' ||
      !has(object.metadata.ownerReferences) || object.metadata.ownerReferences.all(owner, owner.kind != 'ScaledObject')
  variables:
  # In seconds.
  - name: minimum
    expression: "10"
  # The sync periods in the field and in the annotation, in seconds. An annotation that is not a whole number counts as 0.
  - name: periods
    expression: >-
      (has(object.spec.syncPeriodSeconds) ? [int(object.spec.syncPeriodSeconds)] : []) +
      (has(object.metadata.annotations) && 'autoscaling.flyball.dev/sync-period-seconds' in object.metadata.annotations
      ? [object.metadata.annotations['autoscaling.flyball.dev/sync-period-seconds']]
        .map(text, text.matches('^[0-9]{1,9}$') ? int(text) : 0)
      : [])
  validations:
  - expression: variables.periods.all(period, period >= variables.minimum)
    messageExpression: "'the minimum sync period of this cluster is ' + string(variables.minimum) + ' seconds'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: hpa-fixed-minimum-sync-period
spec:
  policyName: hpa-fixed-minimum-sync-period
  validationActions: [Deny]

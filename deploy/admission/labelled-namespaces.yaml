# Allows sync periods below 15 seconds only in namespaces with the label autoscaling.flyball.dev/short-sync-periods=allowed.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: hpa-short-sync-period-namespaces
  labels:
    app.kubernetes.io/component: policy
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
    messageExpression: >-
      'sync periods below 15 seconds are not allowed in namespace ' + object.metadata.namespace
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: hpa-short-sync-period-namespaces
spec:
  policyName: hpa-short-sync-period-namespaces
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
      - key: autoscaling.flyball.dev/short-sync-periods
        operator: NotIn
        values: [allowed]

# Sets a minimum for sync periods, in seconds, in a ConfigMap. Without the ConfigMap there is no minimum. Prefer fixed-minimum.yaml:
# - Applying this file sets the ConfigMap back to 10. To update only the policy, add `--selector app.kubernetes.io/component=policy`.
# - If you delete this policy and apply it again, the API server can ignore the ConfigMap until it restarts (kubernetes#130887).
apiVersion: v1
kind: ConfigMap
metadata:
  name: hpa-minimum-sync-period
  namespace: kube-system
data:
  seconds: "10"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: hpa-minimum-sync-period
  labels:
    app.kubernetes.io/component: policy
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: v1
    kind: ConfigMap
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
  - expression: variables.periods.all(period, period >= int(params.data.seconds))
    messageExpression: "'the minimum sync period of this cluster is ' + params.data.seconds + ' seconds'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: hpa-minimum-sync-period
spec:
  policyName: hpa-minimum-sync-period
  validationActions: [Deny]
  paramRef:
    name: hpa-minimum-sync-period
    namespace: kube-system
    parameterNotFoundAction: Allow

{{- /* After an upgrade with --reuse-values, the values may be missing. */}}
{{- define "flyball.assist.way" -}}
{{- dig "assist" "way" "wake" .Values.AsMap -}}
{{- end -}}

{{- /* Empty unless Flyball wakes the built-in controller. */}}
{{- define "flyball.assist.wakes" -}}
{{- if and (eq (include "flyball.mode" .) "assist") (eq (include "flyball.assist.way" .) "wake") }}true{{ end -}}
{{- end -}}

{{- /* Empty unless Flyball manages scale-down. */}}
{{- define "flyball.assist.managesScaleDown" -}}
{{- if and (eq (include "flyball.mode" .) "assist") (.Values.assist).manageScaleDown }}true{{ end -}}
{{- end -}}

{{- define "flyball.rights.assist" -}}
{{ include "flyball.rights.shadow" . }}
# Reads the replicas of many targets with one request, from 20 assisted autoscalers on.
- apiGroups: [apps]
  resources: [deployments, replicasets, statefulsets]
  verbs: [list, watch]
# Reports as events when it has helped, and why it can't.
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
{{- if include "flyball.assist.managesScaleDown" . }}
# Reads its own recent scale-downs after a restart, so that a scale-up policy does not hold those pods back.
- apiGroups: [""]
  resources: [events]
  verbs: [get]
{{- end }}
{{- if include "flyball.assist.wakes" . }}
# Wakes the built-in controller. The admission policy allows no other change.
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [get, patch]
{{- end }}
{{- end -}}

{{- /* The metrics of an autoscaler as lists of values, in which a mark equals an unset field. */}}
{{- define "flyball.assist.unmarked" -}}
dyn({{ . }}.spec).?metrics.orValue([]).map(metric,
  ['external', 'object', 'pods', 'resource', 'containerResource'].filter(kind, kind in metric).map(kind, [
    dyn(metric.type), dyn(kind), dyn(metric[kind].?name), dyn(metric[kind].?container),
    dyn(metric[kind].?metric), dyn(metric[kind].?describedObject),
    dyn(metric[kind].target.type), dyn(metric[kind].target.?averageValue),
    dyn(metric[kind].target.?value.orValue(kind in ['external', 'object'] ? '' : '6003')),
    dyn(metric[kind].target.?averageUtilization.orValue(kind in ['external', 'object'] ? 6003 : 0))
  ]))
{{- end -}}

{{- /* The same for its behavior. The mark there is a tolerance below 1 that ends in 6003n. */}}
{{- define "flyball.assist.unmarkedBehavior" -}}
['scaleDown', 'scaleUp'].map(side, dyn({{ . }}.spec).?behavior[?side].orValue({})).map(rules, [
  dyn(rules.?selectPolicy), dyn(rules.?policies), dyn(rules.?stabilizationWindowSeconds),
  dyn([rules.?tolerance.orValue('6003n')].filter(value, !string(value).matches('^[0-9]{0,5}6003n$')))
])
{{- end -}}

{{- /* Empty unless Flyball has no way to scale up sooner on this release of Kubernetes. */}}
{{- define "flyball.assist.cannotWake" -}}
{{- $isOlder := semverCompare "<1.37.0-0" .Capabilities.KubeVersion.Version -}}
{{- if and $isOlder (include "flyball.assist.wakes" .) (not (include "flyball.assist.managesScaleDown" .)) }}true{{ end -}}
{{- end -}}

{{- if and (include "flyball.assist.cannotWake" .) (not (.Values.idlePodsFirst).enabled) }}
{{- fail (printf "assist.way=wake needs Kubernetes 1.37 or later, and would do nothing on %s. Add `--values deploy/values/react-sooner-before-1.37.yaml`, and follow docs/assist.md. `--set assist.way=write` works, too, but the built-in controller can then remove the early pods while they are busy. If you run `helm template` for a later release, name it with --kube-version" .Capabilities.KubeVersion.Version) }}
{{- end }}

{{- if and (include "flyball.assist.wakes" .) (dig "assist" "admissionPolicy" true .Values.AsMap) }}
{{- $name := printf "%s-wake-%s" (include "flyball.fullname" .) .Release.Namespace }}
# RBAC can only allow every change of an autoscaler. This allows the account to set and remove the mark, and nothing else.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "flyball.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [autoscaling]
        apiVersions: [v2]
        resources: [horizontalpodautoscalers]
        operations: [UPDATE]
  matchConditions:
    - name: by-flyball
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "flyball.account" . }}'
  variables:
    - name: before
      expression: |- {{- include "flyball.assist.unmarked" "oldObject" | nindent 8 }}
    - name: after
      expression: |- {{- include "flyball.assist.unmarked" "object" | nindent 8 }}
    - name: behaviorBefore
      expression: |- {{- include "flyball.assist.unmarkedBehavior" "oldObject" | nindent 8 }}
    - name: behaviorAfter
      expression: |- {{- include "flyball.assist.unmarkedBehavior" "object" | nindent 8 }}
  validations:
    - expression: |-
        object.metadata.?labels == oldObject.metadata.?labels &&
        object.metadata.?annotations == oldObject.metadata.?annotations &&
        dyn(object.metadata).?ownerReferences == dyn(oldObject.metadata).?ownerReferences &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers
      message: Flyball may not change the labels, annotations, owners or finalizers of an autoscaler
    - expression: |-
        dyn(object.spec).size() == dyn(oldObject.spec).size() &&
        dyn(object.spec).all(field, field in ['metrics', 'behavior'] || dyn(object.spec)[?field] == dyn(oldObject.spec)[?field]) &&
        variables.after == variables.before && variables.behaviorAfter == variables.behaviorBefore
      message: Flyball may only set or remove its mark in the spec of an autoscaler
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "flyball.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}

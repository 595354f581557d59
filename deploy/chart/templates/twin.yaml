{{- if and .Values.crds.install (ne (include "flyball.mode" .) "metrics") }}
{{- $definition := .Files.Get "files/twin.yaml" | fromYaml }}
{{- $metadata := dict "labels" (include "flyball.labels" . | fromYaml) }}
{{- if .Values.crds.keep }}
{{- $_ := set $metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}
{{- end }}
{{ toYaml (merge (dict "metadata" $metadata) $definition) }}
{{- end }}
{{- if and .Values.rbac.create .Values.rbac.aggregateToDefaultRoles (not .Values.watchNamespace) (ne (include "flyball.mode" .) "metrics") }}
---
# Whoever may see the workloads of a namespace may see its twins.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "flyball.fullname" . }}-twin-view
  labels: {{- include "flyball.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers, horizontalpodautoscalers/status]
  verbs: [get, list, watch]
---
# The same for changes.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "flyball.fullname" . }}-twin-edit
  labels: {{- include "flyball.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers]
  verbs: [create, delete, deletecollection, patch, update]
{{- end }}

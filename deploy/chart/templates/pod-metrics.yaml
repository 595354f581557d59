{{- if include "flyball.readsSources" . }}
{{- $name := printf "%s-sources" (include "flyball.fullname" .) }}
{{- $namespaces := include "flyball.namespaces" . | fromJsonArray }}
{{- if .Values.crds.install }}
{{- $metadata := dict "labels" (include "flyball.labels" . | fromYaml) }}
{{- if .Values.crds.keep }}
{{- $_ := set $metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}
{{- end }}
{{ toYaml (merge (dict "metadata" $metadata) (.Files.Get "files/metric-source.yaml" | fromYaml)) }}
{{- end }}
{{- if .Values.rbac.create }}
{{- $kind := ternary "Role" "ClusterRole" (gt (len $namespaces) 0) }}
{{- range $namespace := default (list "") $namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  {{- with $namespace }}
  namespace: {{ . }}
  {{- end }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
rules:
# Finds what to scrape.
- apiGroups: [metrics.flyball.dev]
  resources: [metricsources]
  verbs: [list, watch]
{{- if or (ne (include "flyball.mode" $) "shadow") (include "flyball.servingPort" $) }}
# Reports how many pods answered.
- apiGroups: [metrics.flyball.dev]
  resources: [metricsources/status]
  verbs: [patch]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $name }}
  {{- with $namespace }}
  namespace: {{ . }}
  {{- end }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ $name }}
subjects:
- kind: ServiceAccount
  name: {{ include "flyball.account" $ }}
  namespace: {{ $.Release.Namespace }}
{{- end }}
{{- if and .Values.rbac.aggregateToDefaultRoles (not $namespaces) }}
---
# Whoever may see the workloads of a namespace may see its MetricSources.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-view
  labels: {{- include "flyball.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [metrics.flyball.dev]
  resources: [metricsources, metricsources/status]
  verbs: [get, list, watch]
---
# The same for changes.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-edit
  labels: {{- include "flyball.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [metrics.flyball.dev]
  resources: [metricsources]
  verbs: [create, delete, deletecollection, patch, update]
{{- end }}
{{- end }}
{{- end }}

{{/*
One warning for each value that is set but has no effect, as a list in JSON. Such values must still install, because
`--reuse-values` carries them from one mode to the next. A release of an earlier chart can lack any of them.
*/}}
{{- define "flyball.ignoredValues" -}}
{{- $mode := include "flyball.mode" . -}}
{{- /* The path of each ignored value, and what it needs. */ -}}
{{- $needs := dict -}}

{{- if ne $mode "assist" -}}
  {{- if (.Values.assist).manageScaleDown -}}
    {{- $_ := set $needs "assist.manageScaleDown" "mode=assist" -}}
  {{- end -}}
  {{- if eq (include "flyball.assist.way" .) "write" -}}
    {{- $_ := set $needs "assist.way" "mode=assist" -}}
  {{- end -}}
{{- end -}}

{{- if and (.Values.replace).syncPeriods (ne $mode "replace") -}}
  {{- $_ := set $needs "replace.syncPeriods" "mode=replace" -}}
{{- end -}}

{{- if and (.Values.idlePodsFirst).enabled (not (include "flyball.hasLease" .)) -}}
  {{- $_ := set $needs "idlePodsFirst.enabled" "mode=assist, twin or replace" -}}
{{- end -}}

{{- if and (.Values.history).enabled (not (has $mode (list "twin" "replace"))) -}}
  {{- $_ := set $needs "history.enabled" "mode=twin or replace" -}}
{{- end -}}

{{- if ne (int (include "flyball.replicas" .)) (int .Values.replicaCount) -}}
  {{- $several := "another mode, because a shadow has one replica" -}}
  {{- /* A template can't tell the default of 2 from a user's 2. */ -}}
  {{- if ne (int .Values.replicaCount) 2 -}}
    {{- $_ := set $needs "replicaCount" $several -}}
  {{- end -}}
  {{- range $key := list "minAvailable" "unhealthyPodEvictionPolicy" -}}
    {{- if get ($.Values.podDisruptionBudget | default dict) $key -}}
      {{- $_ := set $needs (print "podDisruptionBudget." $key) $several -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- if eq $mode "metrics" -}}
  {{- $controller := "a mode that runs the controller" -}}
  {{- if .Values.featureGates -}}
    {{- $_ := set $needs "featureGates" $controller -}}
  {{- end -}}
  {{- if (.Values.requestsPerSecond).adapters -}}
    {{- $_ := set $needs "requestsPerSecond.adapters" $controller -}}
  {{- end -}}
  {{- /* --reuse-values can carry over a default with Kubernetes' own kinds. */ -}}
  {{- range .Values.rbac.scaledRefKinds -}}
    {{- if not (has .apiGroup (list "apps" "")) -}}
      {{- $_ := set $needs "rbac.scaledRefKinds" $controller -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- $podMetrics := .Values.podMetrics | default dict -}}
{{- if not (include "flyball.readsSources" .) -}}
  {{- range $key := list "hostNetwork" "prometheus" "namespaceLabels" "unconfined" -}}
    {{- if get $podMetrics $key -}}
      {{- $_ := set $needs (print "podMetrics." $key) "podMetrics.enabled=true" -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- if not (include "flyball.servingPort" .) -}}
  {{- $serve := $podMetrics.serve | default dict -}}
  {{- $serving := "podMetrics.serve.enabled=true" -}}
  {{- range $key := list "external" "preview" "preferred" "v1beta1" "secretName" "caBundle" "annotations" -}}
    {{- if get $serve $key -}}
      {{- $_ := set $needs (print "podMetrics.serve." $key) $serving -}}
    {{- end -}}
  {{- end -}}
  {{- if $podMetrics.rules -}}
    {{- $_ := set $needs "podMetrics.rules" $serving -}}
  {{- end -}}
  {{- if ($serve.certManager).enabled -}}
    {{- $_ := set $needs "podMetrics.serve.certManager.enabled" $serving -}}
  {{- end -}}
{{- else if ($podMetrics.serve).preview -}}
  {{- range $key := list "external" "v1beta1" -}}
    {{- if get $podMetrics.serve $key -}}
      {{- $_ := set $needs (print "podMetrics.serve." $key) "podMetrics.serve.preview=false" -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- $warnings := list -}}
{{- range $path, $need := $needs -}}
  {{- $warnings = append $warnings (printf "WARNING: %s has no effect here (mode=%s). It needs %s." $path $mode $need) -}}
{{- end -}}
{{- toJson $warnings -}}
{{- end -}}

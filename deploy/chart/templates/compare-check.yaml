{{- /* Before a release takes a metrics API from another server, a Job compares their values as `flyball switch` does. Without `lookup`,
only the Job can find out whether there is such a server, so Argo CD runs it before each sync. */}}
{{- define "flyball.rights.compareMetrics" -}}
- apiGroups: [apiregistration.k8s.io]
  resources: [apiservices]
  verbs: [list]
- apiGroups: [autoscaling, autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers]
  verbs: [list]
# The scale has the selector of the pods.
- apiGroups: ["*"]
  resources: ["*/scale"]
  verbs: [get]
- apiGroups: [custom.metrics.k8s.io, external.metrics.k8s.io, custom.metrics.flyball.dev, external.metrics.flyball.dev]
  resources: ["*"]
  verbs: [get, list]
{{- end -}}

{{- if include "flyball.servingPort" . }}
{{- $args := list }}
{{- range include "flyball.apiServices" . | fromJsonArray }}
{{- if hasSuffix ".k8s.io" . }}
{{- $args = append $args (print "--takes-api=" .) }}
{{- end }}
{{- end }}

{{- $takesOver := include "flyball.takesCustomMetrics" . }}
{{- $hasAccount := or .Values.rbac.create (.Values.hooks).serviceAccountName }}
{{- if and $takesOver (not $hasAccount) }}
{{- fail "podMetrics.serve.preferred: with rbac.create=false, no Job can compare Flyball's values with those of the adapter. First run `flyball switch`, or set hooks.serviceAccountName" }}
{{- end }}

{{- /* The Job runs before the new pods do. */}}
{{- if and $takesOver (not (include "flyball.rulesConfigMap" .)) }}
{{- $running := lookup "apps/v1" "Deployment" .Release.Namespace (include "flyball.fullname" .) }}
{{- if ne (include "flyball.rulesFile" .) (dig "spec" "template" "metadata" "annotations" "metrics.flyball.dev/adapter-rules" "" $running) }}
{{- fail "podMetrics.serve.preferred: this upgrade also changes the rules, and Flyball can only compare rules that it serves already. First upgrade without podMetrics.serve.preferred" }}
{{- end }}
{{- end }}

{{- if and $args $hasAccount (or $takesOver (not (include "flyball.canLookUp" .))) }}
{{- $args = concat (list "check-release" .Release.Name (print "--namespace=" .Release.Namespace) (print "--service=" (include "flyball.servingName" .))) $args }}
{{- if ((.Values.podMetrics).serve).preferred }}
{{- $args = append $args "--preferred" }}
{{- end }}
{{- $compare := dict "suffix" "" "rules" "flyball.rights.compareMetrics" }}
{{- $read := dict "suffix" "-read" "namespaces" (list .Release.Namespace) "rules" "flyball.rights.readRelease" }}
{{- include "flyball.hookJob" (dict "root" . "suffix" "compare" "event" "pre-upgrade" "weight" -15 "retries" 0 "deadline" 600 "roles" (list $compare $read) "args" $args) }}
{{- end }}
{{- end }}

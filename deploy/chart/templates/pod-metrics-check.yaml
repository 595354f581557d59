{{- /* Refuses an upgrade that turns MetricSources off while Flyball's own controller needs them. A shadow scales nothing, so it needs none.
It lists MetricSources only where the running controller reads them, and autoscalers only if there are any.
For rollbacks, crates/flyball-cluster/src/dependents.rs has the same rule. */}}
{{- define "flyball.sourceNamespacesOf" -}}
{{- ternary (include "flyball.namespacesOf" .) "[]" (has "--pod-metrics" (first .spec.template.spec.containers).args) -}}
{{- end -}}

{{- $deployment := include (print .Template.BasePath "/deployment.yaml") . | fromYaml }}
{{- $lacksSources := and (ne (include "flyball.mode" .) "shadow") (not (has "--pod-metrics" (first $deployment.spec.template.spec.containers).args)) }}
{{- if and .Release.IsUpgrade $lacksSources (include "flyball.checksDependents" .) (.Capabilities.APIVersions.Has "metrics.flyball.dev/v1") }}

{{- $namespaces := list }}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items }}
{{- if eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name }}
{{- $namespaces = concat $namespaces (include "flyball.sourceNamespacesOf" . | fromJsonArray) }}
{{- end }}
{{- end }}

{{- $kinds := dict "autoscaling/v2" "HorizontalPodAutoscaler" "keda.sh/v1alpha1" "ScaledObject" }}
{{- if eq (include "flyball.mode" .) "twin" }}
{{- $kinds = dict "autoscaling.flyball.dev/v2" "HorizontalPodAutoscaler" }}
{{- end }}

{{- $sourced := dict }}
{{- $autoscalers := list }}
{{- range $namespace := $namespaces }}
  {{- range $source := (lookup "metrics.flyball.dev/v1" "MetricSource" $namespace "").items }}
    {{- range .spec.metrics }}
      {{- $_ := set $sourced (print $source.metadata.namespace "/" .name) true }}
    {{- end }}
  {{- end }}
  {{- range $version, $kind := $kinds }}
    {{- if and $sourced ($.Capabilities.APIVersions.Has (print $version "/" $kind)) }}
      {{- $autoscalers = concat $autoscalers ((lookup $version $kind $namespace "").items | default list) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $names := list }}
{{- range $autoscalers }}
  {{- $metadata := .metadata }}
  {{- $metrics := list (dig "annotations" "autoscaling.flyball.dev/scale-down-metric" "" $metadata | trim) }}
  {{- range .spec.metrics }}
    {{- $metrics = append $metrics (dig (lower .type) "metric" "name" "" .) }}
  {{- end }}
  {{- range $metrics }}
    {{- if hasKey $sourced (print $metadata.namespace "/" .) }}
      {{- $names = append $names (print $metadata.namespace "/" $metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- with uniq $names }}
{{- fail (printf "after this upgrade, Flyball would not read the MetricSources of these autoscalers: %s. Keep your values files, and add `--set podMetrics.enabled=true` at the end, or the file deploy/values/pod-metrics.yaml. To go on anyway, set checkDependents=false, and set it back afterwards" (join ", " .)) }}
{{- end }}
{{- end }}

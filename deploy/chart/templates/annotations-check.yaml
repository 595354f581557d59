{{- /* Refuses an upgrade after which Flyball still scales an autoscaler, but without its idle pods first or its sync period.
It lists autoscalers only where the running controller does. */}}
{{- $mode := include "flyball.mode" . }}
{{- $runningMode := include "flyball.runningMode" . }}
{{- $goesOn := or (eq $runningMode $mode) (and (eq $runningMode "assist") (eq $mode "replace")) }}

{{- if and $goesOn (include "flyball.hasLease" .) }}
{{- $deployment := include (print .Template.BasePath "/deployment.yaml") . | fromYaml }}
{{- $args := join " " (first $deployment.spec.template.spec.containers).args }}
{{- $runningArgs := include "flyball.runningArgs" . }}
{{- $marks := "--idle-pods-first|--manage-scale-down" }}

{{- /* For each value that is dropped, the annotations that need it. */}}
{{- $dropped := dict }}
{{- if and (regexMatch $marks $runningArgs) (not (regexMatch $marks $args)) }}
{{- $_ := set $dropped "idlePodsFirst.enabled" (list "scale-down-order" "busy-above") }}
{{- end }}
{{- $hadPeriods := or (eq $runningMode "assist") (include "flyball.hasPeriodGate" $runningArgs) }}
{{- if and (eq $mode "replace") $hadPeriods (not (include "flyball.hasPeriodGate" $args)) }}
{{- $_ := set $dropped "replace.syncPeriods" (list "sync-period-seconds") }}
{{- end }}

{{- /* checkDependents=false is no consent if the last revision had it, too. */}}
{{- $running := lookup "apps/v1" "Deployment" .Release.Namespace (include "flyball.fullname" .) }}
{{- $wasUnchecked := dig "metadata" "annotations" "flyball.dev/unchecked" "" $running }}
{{- if and $dropped (or (include "flyball.checksDependents" .) $wasUnchecked) }}

{{- $kinds := dict "autoscaling/v2" "HorizontalPodAutoscaler" "keda.sh/v1alpha1" "ScaledObject" }}
{{- if eq $mode "twin" }}
{{- $kinds = dict "autoscaling.flyball.dev/v2" "HorizontalPodAutoscaler" }}
{{- end }}

{{- $autoscalers := list }}
{{- range $namespace := include "flyball.runningNamespaces" . | fromJsonArray }}
  {{- range $version, $kind := $kinds }}
    {{- if $.Capabilities.APIVersions.Has (print $version "/" $kind) }}
      {{- $autoscalers = concat $autoscalers ((lookup $version $kind $namespace "").items | default list) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $names := list }}
{{- $values := list }}
{{- range $autoscaler := $autoscalers }}
  {{- range $value, $annotations := $dropped }}
    {{- $isUsed := and (eq $value "replace.syncPeriods") $autoscaler.spec.syncPeriodSeconds }}
    {{- range $annotations }}
      {{- $isUsed = or $isUsed (dig "metadata" "annotations" (print "autoscaling.flyball.dev/" .) "" $autoscaler) }}
    {{- end }}
    {{- if $isUsed }}
      {{- $names = append $names (print $autoscaler.metadata.namespace "/" $autoscaler.metadata.name) }}
      {{- $values = append $values (print $value "=true") }}
    {{- end }}
  {{- end }}
{{- end }}

{{- with uniq $names }}
{{- $anyway := ternary "first upgrade with checkDependents=true, and then set it to false for one command" "set checkDependents=false for this one command" (not (empty $wasUnchecked)) }}
{{- fail (printf "after this upgrade, these autoscalers would lose their sync period, or their idle pods would not go first: %s. Keep your values files, and add `--set %s` at the end. To go on anyway, %s" (join ", " .) (uniq $values | sortAlpha | join ",") $anyway) }}
{{- end }}
{{- end }}
{{- end }}

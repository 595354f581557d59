{{- /* The arguments of the release's running controller, with a space between them; nothing in an install. */}}
{{- define "flyball.runningArgs" -}}
{{- if .Release.IsUpgrade -}}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items -}}
{{- $isOwn := eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name -}}
{{- $args := join " " (first .spec.template.spec.containers).args -}}
{{- if and $isOwn (hasPrefix "controller " $args) }}{{ print $args " " }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* The mode that this upgrade leaves, if any. The chart gives each mode one of these flags, before those of extraArgs. */}}
{{- define "flyball.endingMode" -}}
{{- $modes := dict "--mode=shadow" "shadow" "--mode=metrics" "metrics" "--kinds" "twin" "--assist" "assist" "--take-over" "replace" -}}
{{- $running := include "flyball.runningArgs" . | regexFind (keys $modes | join "|") | get $modes -}}
{{- if ne $running .Values.mode }}{{ $running }}{{ end -}}
{{- end -}}

{{- /* What to append to `--set mode=...`, so that a command for the mode metrics still serves them. */}}
{{- define "flyball.valuesToServe" -}}
{{- if eq .Values.mode "metrics" }},podMetrics.enabled=true,podMetrics.serve.enabled=true{{ end -}}
{{- end -}}

{{- /* Refuses an upgrade out of the mode replace, except for the way back through shadow. All other modes need the built-in controller,
which is off. A release of an earlier chart lacks allowShadow. */}}
{{- $isWayBack := and (eq .Values.mode "shadow") (dig "allowShadow" true (.Values.replace | default dict)) }}
{{- if and (not $isWayBack) (eq (include "flyball.endingMode" .) "replace") }}
{{- $serve := include "flyball.valuesToServe" . }}
{{- $hasPeriods := include "flyball.runningArgs" . | contains "--feature-gates=HPAConfigurableSyncPeriod=true" }}
{{- $keep := print "mode=replace" (ternary ",replace.syncPeriods=true" "" $hasPeriods) $serve }}
{{- fail (printf "this upgrade would change the mode from replace to %s, so no HPA would scale while the built-in controller is off. To keep the mode, repeat this command with `--set %s` at the end. To leave it, repeat this command with `--set mode=shadow,replace.allowShadow=true%s` at the end, turn the built-in controller on, and then run the command without that flag" .Values.mode $keep $serve) }}
{{- end }}

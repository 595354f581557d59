{{- /* Refuses an upgrade out of the mode replace, except for the way back through shadow. All other modes need the built-in controller,
which is off. */}}
{{- define "flyball.leavesReplace" -}}
{{- if and .Release.IsUpgrade (ne .Values.mode "replace") -}}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items -}}
{{- $isOwn := eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name -}}
{{- /* The chart gives each mode one of these flags, before those of extraArgs. */ -}}
{{- $flag := join " " (first .spec.template.spec.containers).args | regexFind `--(mode|kinds|assist|take-over)` -}}
{{- if and $isOwn (eq $flag "--take-over") }}true{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* A release of an earlier chart lacks the value. */}}
{{- $isWayBack := and (eq .Values.mode "shadow") (dig "allowShadow" true (.Values.replace | default dict)) }}
{{- if and (not $isWayBack) (include "flyball.leavesReplace" .) }}
{{- fail (printf "this upgrade would change the mode from replace to %s, so no HPA would scale while the built-in controller is off. To keep the mode, add `--values deploy/values/replace-controller.yaml` after the other goals. To leave it, first upgrade with `--set mode=shadow,replace.allowShadow=true`, then turn the built-in controller on, and repeat this command" .Values.mode) }}
{{- end }}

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

{{- /* The mode of that controller. The chart gives each mode one of these flags, before those of extraArgs. */}}
{{- define "flyball.runningMode" -}}
{{- $modes := dict "--mode=shadow" "shadow" "--mode=metrics" "metrics" "--kinds" "twin" "--assist" "assist" "--take-over" "replace" -}}
{{- include "flyball.runningArgs" . | regexFind (keys $modes | join "|") | get $modes -}}
{{- end -}}

{{- /* The mode that this upgrade leaves, if any. */}}
{{- define "flyball.endingMode" -}}
{{- $running := include "flyball.runningMode" . -}}
{{- if ne $running (include "flyball.mode" .) }}{{ $running }}{{ end -}}
{{- end -}}

{{- /* What to append to `--set mode=...`, so that a command for the mode metrics still serves them. */}}
{{- define "flyball.valuesToServe" -}}
{{- if eq (include "flyball.mode" .) "metrics" }},podMetrics.enabled=true,podMetrics.serve.enabled=true{{ end -}}
{{- end -}}

{{- /* What to append to `--set mode=...`, so that the running mode keeps its sync periods, and still removes idle pods first. */}}
{{- define "flyball.valuesToKeep" -}}
{{- $args := include "flyball.runningArgs" . -}}
{{- if and (eq (include "flyball.runningMode" .) "replace") (include "flyball.hasPeriodGate" $args) }},replace.syncPeriods=true{{ end -}}
{{- if contains "--idle-pods-first" $args }},idlePodsFirst.enabled=true{{ end -}}
{{- end -}}

{{- /* Nothing unless these arguments, with a space between them, turn sync periods on. The last setting of a gate wins. */}}
{{- define "flyball.hasPeriodGate" -}}
{{- $settings := concat (list "") (regexFindAll `AllAlpha=\w+` . -1) (regexFindAll `HPAConfigurableSyncPeriod=\w+` . -1) -}}
{{- if last $settings | lower | hasSuffix "=true" }}true{{ end -}}
{{- end -}}

{{- /* Refuses an upgrade without a mode. Keeping the running one would not be enough, because the other values of its goal are missing, too.
Helm renders templates in reverse alphabetical order, so this refusal comes before those that would only name a consequence. */}}
{{- if and .Release.IsUpgrade (not .Values.mode) }}
{{- $running := include "flyball.runningMode" . }}
{{- if ne $running "shadow" }}
{{- $now := ternary "Helm can't see the running one" (print "the release has the mode " $running) (empty $running) }}
{{- fail (printf "this upgrade names no mode, and %s. Repeat this command with `--values` for the file of your mode in deploy/values, or with `--set mode=%s%s`. To see the values that the release has now, run `helm get values %s --namespace %s`" $now ($running | default "MODE") (include "flyball.valuesToKeep" .) .Release.Name .Release.Namespace) }}
{{- end }}
{{- end }}

{{- /* Refuses an upgrade out of the mode replace, except for the way back through shadow. All other modes need the built-in controller,
which is off. */}}
{{- $isWayBack := and (eq (include "flyball.mode" .) "shadow") (.Values.replace).allowShadow }}
{{- if and (not $isWayBack) (eq (include "flyball.endingMode" .) "replace") }}
{{- $serve := include "flyball.valuesToServe" . }}
{{- $keep := print "mode=replace" (include "flyball.valuesToKeep" .) $serve }}
{{- fail (printf "this upgrade would change the mode from replace to %s, so no HPA would scale while the built-in controller is off. To keep the mode, repeat this command with `--set %s` at the end. To leave it, repeat this command with `--set mode=shadow,replace.allowShadow=true%s` at the end, turn the built-in controller on, and then run the command without that flag" (include "flyball.mode" .) $keep $serve) }}
{{- end }}

{{- /* A template can't tell a value of this command from one that --reuse-values has kept. So no revision in the mode replace may have it. */}}
{{- if and (eq (include "flyball.mode" .) "replace") (.Values.replace).allowShadow }}
{{- fail "replace.allowShadow is only for the command that leaves the mode replace. If it stayed, a later upgrade could end all scaling unasked. Repeat this command with `--set replace.allowShadow=false` at the end" }}
{{- end }}

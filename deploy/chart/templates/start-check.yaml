{{- /* While an APIService has no server, no namespace of the cluster can be deleted. So before a release begins to serve, a Job shows
that its image runs and that its rules are valid. A second attempt at a failed install is an upgrade, and a rollback can lead to a
failed one. Later, the old pods keep serving. */}}
{{- if and (include "flyball.servingPort" .) (ne (toString (.Values.hooks).checkStart) "false") }}
{{- if not (lookup "v1" "Service" .Release.Namespace (include "flyball.servingName" .)) }}

{{- $job := dict "root" . "suffix" "start" "event" "pre-install,pre-upgrade,pre-rollback" "weight" -20 "retries" 0 "deadline" 600 "offline" true }}
{{- $args := list "version" }}
{{- with include "flyball.rulesFile" . }}
{{- $_ := set $job "files" (dict "rules.yaml" .) }}
{{- $args = list "check-release" $.Release.Name (print "--namespace=" $.Release.Namespace) "--starts-with=/var/run/flyball/rules.yaml" }}
{{- end }}
{{- include "flyball.hookJob" (set $job "args" $args) }}

{{- end }}
{{- end }}

{{- /* Without a controller, twins would stand still. So they go back to the built-in kind before an uninstall or a rollback takes it away.
A rollback runs the hooks of its target, which were rendered before the twins existed. */}}
{{- define "flyball.rights.returnTwins" -}}
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers]
  verbs: [get, list, delete]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [get, create, patch]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers/status]
  verbs: [patch]
{{ include "flyball.scales" (dict "root" . "verbs" "[get]") }}
{{- end -}}

{{- if .Values.returnTwins }}
{{- $namespaces := include "flyball.namespaces" . | fromJsonArray }}
{{- $kept := include "flyball.twinNamespaces" . | fromJsonArray }}
{{- $role := dict "suffix" "" "namespaces" $namespaces "rules" "flyball.rights.returnTwins" }}
{{- $hasRoles := or .Values.rbac.create (.Values.hooks).serviceAccountName }}
{{- $read := dict "suffix" "-read" "namespaces" (list .Release.Namespace) "rules" "flyball.rights.readRelease" }}
{{- $job := dict "root" . "weight" 0 "retries" 2 "roles" (list $role $read) }}

{{- /* The Job needs the image, so other releases have none: they can be uninstalled even if their pods never ran. */}}
{{- $deletesTwins := and .Values.crds.install (not .Values.crds.keep) (ne (include "flyball.mode" .) "metrics") }}
{{- if or $kept (and $hasRoles (or (eq (include "flyball.mode" .) "twin") $deletesTwins)) }}
{{- $scope := ternary "--all-namespaces" (print "--in-namespaces=" (join "," $namespaces)) (empty $namespaces) }}
{{- include "flyball.hookJob" (merge (dict "suffix" "return" "event" "pre-delete" "args" (list "adopt" "--to=native" $scope)) $job) }}
{{- end }}

{{- if and $hasRoles (not (has "" $kept)) }}
{{- $args := list "adopt" "--to=native" (print "--scaled-by=" .Release.Name) (print "--namespace=" .Release.Namespace) }}
{{- range $kept }}
{{- $args = append $args (print "--except=" .) }}
{{- end }}
{{- include "flyball.hookJob" (merge (dict "suffix" "rollback" "event" "pre-rollback" "args" $args) $job) }}
{{- end }}
{{- end }}

{{/* The namespaces that a controller's Deployment watches, as a list in JSON. An empty name stands for all. */}}
{{- define "flyball.namespacesOf" -}}
{{- $names := list -}}
{{- $args := join " " (first .spec.template.spec.containers).args -}}
{{- if and .spec.replicas (hasPrefix "controller " $args) -}}
{{- range regexFindAll `--namespaces[= ]\S+` $args -1 -}}
{{- $names = concat $names (regexSplit "[=, ]" . -1 | rest) -}}
{{- end -}}
{{- $names = default (list "") $names -}}
{{- end -}}
{{- toJson $names -}}
{{- end -}}

{{/* The same for this revision. */}}
{{- define "flyball.watchedNamespaces" -}}
{{- include "flyball.namespacesOf" (include (print .Template.BasePath "/deployment.yaml") . | fromYaml) -}}
{{- end -}}

{{/* The same for the release's running controller; none in an install. */}}
{{- define "flyball.runningNamespaces" -}}
{{- $names := list -}}
{{- if .Release.IsUpgrade -}}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items -}}
{{- if eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name -}}
{{- $names = concat $names (include "flyball.namespacesOf" . | fromJsonArray) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $names -}}
{{- end -}}

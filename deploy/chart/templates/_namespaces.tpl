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

{{/* The namespaces with HPAs that lose their controller in this upgrade of the mode replace, as a list in JSON. That is only a warning,
because it is also the first step of splitting a release. It lists HPAs only where the running controller does. */}}
{{- define "flyball.abandonedNamespaces" -}}
{{- $names := list -}}
{{- $kept := include "flyball.watchedNamespaces" . | fromJsonArray -}}
{{- if and .Release.IsUpgrade (eq (include "flyball.mode" .) "replace") $kept (not (has "" $kept)) -}}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items -}}
{{- $isOwn := eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name -}}
{{- range ternary (include "flyball.namespacesOf" . | fromJsonArray) list $isOwn -}}
{{- if not (has . $kept) -}}
{{- range (lookup "autoscaling/v2" "HorizontalPodAutoscaler" . "").items -}}
{{- if not (or (has .metadata.namespace $kept) (has .metadata.namespace $names)) -}}
{{- $names = append $names .metadata.namespace -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- sortAlpha $names | toJson -}}
{{- end -}}

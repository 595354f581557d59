{{/* The namespaces whose twins a controller's Deployment scales. A rollback renders no template, so crates/flyball-cluster/src/handover/release.rs has the same rule. */}}
{{- define "flyball.twinNamespacesOf" -}}
{{- $args := join " " (first .spec.template.spec.containers).args -}}
{{- $hasTwins := and (regexMatch `--(kinds|mode)[= ]\S*twin` $args) (not (regexMatch `--mode[= ]shadow` $args)) -}}
{{- ternary (include "flyball.namespacesOf" .) "[]" $hasTwins -}}
{{- end -}}

{{/* The same for this revision. */}}
{{- define "flyball.twinNamespaces" -}}
{{- include "flyball.twinNamespacesOf" (include (print .Template.BasePath "/deployment.yaml") . | fromYaml) -}}
{{- end -}}

{{- /* Stops a Helm command after which autoscalers would lose their controller or their metrics, or never scale down again. Templates check
an upgrade: this one for scale-down, serving-check.yaml for metrics, and upgrade-check.yaml for the mode replace.
An uninstall and a rollback render no template, so crates/flyball-cluster/src/dependents.rs checks them in a Job. */}}
{{- define "flyball.scaleDownNamespacesOf" -}}
{{- ternary (include "flyball.namespacesOf" .) "[]" (has "--manage-scale-down" (first .spec.template.spec.containers).args) -}}
{{- end -}}

{{- define "flyball.asksForManagedScaleDown" -}}
{{- if ne (dig "metadata" "annotations" "autoscaling.flyball.dev/manage-scale-down" "false" . | trim | lower) "false" }}true{{ end -}}
{{- end -}}

{{- define "flyball.rights.findDependents" -}}
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list]
{{- /* Without KEDA, a user who only administers namespaces lacks this permission, and can't grant it. */}}
{{- if or (not .Values.watchNamespace) (.Capabilities.APIVersions.Has "keda.sh/v1alpha1") }}
- apiGroups: [keda.sh]
  resources: [scaledobjects]
  verbs: [list]
{{- end }}
{{- /* A rollback to this revision may come from one that serves metrics. */}}
{{- if or (include "flyball.servingPort" .) (not .Values.watchNamespace) }}
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers]
  verbs: [list]
- apiGroups: [metrics.flyball.dev]
  resources: [metricsources]
  verbs: [list]
- apiGroups: [apiregistration.k8s.io]
  resources: [apiservices]
  verbs: [list]
{{- end }}
{{- end -}}

{{- define "flyball.checksDependents" -}}
{{- if ternary .Values.checkDependents .Values.returnTwins (kindIs "bool" .Values.checkDependents) }}true{{ end -}}
{{- end -}}

{{- if include "flyball.checksDependents" . }}
{{- $serves := include "flyball.servingPort" . }}
{{- $replaces := eq (include "flyball.mode" .) "replace" }}
{{- $deployment := include (print .Template.BasePath "/deployment.yaml") . | fromYaml }}
{{- $kept := include "flyball.scaleDownNamespacesOf" $deployment | fromJsonArray }}

{{- if or .Values.rbac.create (.Values.hooks).serviceAccountName }}
{{- /* APIServices belong to no namespace. */}}
{{- $namespaces := ternary (include "flyball.namespaces" . | fromJsonArray) list (empty $serves) }}
{{- $find := dict "suffix" "" "namespaces" $namespaces "rules" "flyball.rights.findDependents" }}
{{- $read := dict "suffix" "-read" "namespaces" (list .Release.Namespace) "rules" "flyball.rights.readRelease" }}
{{- $job := dict "root" . "weight" -10 "retries" 0 "roles" (list $find $read) }}
{{- $args := list "check-release" .Release.Name (print "--namespace=" .Release.Namespace) (print "--service=" (include "flyball.servingName" .)) }}

{{- if or $serves $kept $replaces }}
{{- include "flyball.hookJob" (merge (dict "suffix" "check" "event" "pre-delete" "args" $args) $job) }}
{{- end }}

{{- range $kept }}
{{- $args = append $args (print "--except=" .) }}
{{- end }}
{{- if $serves }}
{{- range include "flyball.apiServices" . | fromJsonArray }}
{{- $args = append $args (print "--keeps-api=" .) }}
{{- end }}
{{- end }}
{{- if include "flyball.readsSources" . }}
{{- range include "flyball.namespacesOf" $deployment | fromJsonArray }}
{{- $args = append $args (print "--keeps-sources=" .) }}
{{- end }}
{{- end }}
{{- if $replaces }}
{{- $args = append $args "--keeps-hpas" }}
{{- end }}
{{- if include "flyball.hasRules" . }}
{{- $args = append $args "--keeps-rules" }}
{{- end }}
{{- if include "flyball.twinNamespacesOf" $deployment | fromJsonArray }}
{{- $args = append $args "--keeps-twins" }}
{{- end }}
{{- include "flyball.hookJob" (merge (dict "suffix" "check-back" "event" "pre-rollback" "args" $args) $job) }}
{{- end }}

{{- if and .Release.IsUpgrade (not (has "" $kept)) }}
{{- $managed := list }}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items }}
{{- if eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name }}
{{- $managed = concat $managed (include "flyball.scaleDownNamespacesOf" . | fromJsonArray) }}
{{- end }}
{{- end }}

{{- $autoscalers := list }}
{{- range $managed }}
{{- $autoscalers = concat $autoscalers ((lookup "autoscaling/v2" "HorizontalPodAutoscaler" . "").items | default list) }}
{{- if $.Capabilities.APIVersions.Has "keda.sh/v1alpha1/ScaledObject" }}
{{- $autoscalers = concat $autoscalers ((lookup "keda.sh/v1alpha1" "ScaledObject" . "").items | default list) }}
{{- end }}
{{- end }}

{{- $names := list }}
{{- range $autoscalers }}
{{- $isKedaHpa := dig "metadata" "ownerReferences" list . | toJson | contains `"kind":"ScaledObject"` }}
{{- $isAnnotated := include "flyball.asksForManagedScaleDown" . }}
{{- $policy := dig "advanced" "horizontalPodAutoscalerConfig" .spec .spec | dig "behavior" "scaleDown" "selectPolicy" "" }}
{{- if and $isAnnotated (eq $policy "Disabled") (not $isKedaHpa) (not (has .metadata.namespace $kept)) }}
{{- $names = append $names (print .metadata.namespace "/" .metadata.name) }}
{{- end }}
{{- end }}

{{- with $names }}
{{- $values := "mode=assist,assist.manageScaleDown=true" }}
{{- if $serves }}
{{- $values = print $values ",podMetrics.enabled=true,podMetrics.serve.enabled=true" }}
{{- end }}
{{- fail (printf "after this upgrade, these autoscalers would never scale down again: %s. To stay in assist mode, keep your values files and namespaces, and add `--set %s`. Otherwise first set `selectPolicy: Max` in their scaleDown. To go on anyway, set checkDependents=false, and set it back afterwards" (join ", " .) $values) }}
{{- end }}
{{- end }}
{{- end }}

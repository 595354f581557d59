{{- /* Refuses a takeover after which Argo CD may reset each scale-up. Its settings are often in another cluster, so a user has to confirm them.
For `flyball adopt` and `doctor`, crates/flyball-explain/src/doctor/scalers/argo_cd.rs has the same rule. */}}
{{- define "flyball.mayBeResetByArgoCd" -}}
{{- $traces := merge dict (.metadata.annotations | default dict) (.metadata.labels | default dict) -}}
{{- $isDeployed := or (hasKey $traces "argocd.argoproj.io/tracking-id") (hasKey $traces "argocd.argoproj.io/instance") -}}
{{- range .metadata.managedFields -}}
  {{- $isDeployed = or $isDeployed (hasPrefix "argocd" (.manager | default "")) -}}
{{- end -}}

{{- /* Server-side apply leaves no copy of the manifest. */ -}}
{{- $applied := get $traces "kubectl.kubernetes.io/last-applied-configuration" -}}
{{- if and $isDeployed (or (not $applied) (hasKey ((fromJson $applied).spec | default dict) "replicas")) }}true{{ end -}}
{{- end -}}

{{- $takesOver := and (eq (include "flyball.mode" .) "replace") (ne (include "flyball.runningMode" .) "replace") }}
{{- if and $takesOver (not (.Values.replace).argoCdIgnoresFlyball) }}
{{- $kinds := dict "Deployment" "apps/v1" "StatefulSet" "apps/v1" "Rollout" "argoproj.io/v1alpha1" }}
{{- $names := list }}

{{- range $namespace := include "flyball.watchedNamespaces" . | fromJsonArray }}
  {{- $targets := dict }}
  {{- range (lookup "autoscaling/v2" "HorizontalPodAutoscaler" $namespace "").items }}
    {{- $_ := set $targets (print .spec.scaleTargetRef.kind " " .metadata.namespace "/" .spec.scaleTargetRef.name) true }}
  {{- end }}

  {{- range $kind, $version := $kinds }}
    {{- if and (keys $targets | join "\n" | contains (print $kind " ")) ($.Capabilities.APIVersions.Has (print $version "/" $kind)) }}
      {{- range (lookup $version $kind $namespace "").items }}
        {{- $name := print .metadata.namespace "/" .metadata.name }}
        {{- if and (hasKey $targets (print $kind " " $name)) (include "flyball.mayBeResetByArgoCd" .) }}
          {{- $names = append $names $name }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- with $names }}
{{- fail (printf "Argo CD deploys these workloads with a replica count, and may reset each of Flyball's scale-ups: %s. If its ignoreDifferences have kube-controller-manager in managedFieldsManagers, add flyball there (docs/argo-cd.md). Then repeat this command with `--set replace.argoCdIgnoresFlyball=true`" (join ", " .)) }}
{{- end }}
{{- end }}

{{- /* Refuses an upgrade that takes the controller away from twins. It is no hook, because Argo CD would run that at every sync.
It lists twins only where the running controller scales them, so it needs no permission beyond those of that controller. */}}
{{- $twin := "autoscaling.flyball.dev/v2" }}
{{- $kept := include "flyball.twinNamespaces" . | fromJsonArray }}
{{- if and .Release.IsUpgrade .Values.returnTwins (.Capabilities.APIVersions.Has $twin) (not (has "" $kept)) }}

{{- $scaled := list }}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items }}
{{- if eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name }}
{{- $scaled = concat $scaled (include "flyball.twinNamespacesOf" . | fromJsonArray) }}
{{- end }}
{{- end }}

{{- $commands := list }}
{{- range $scaled }}
{{- range (lookup $twin "HorizontalPodAutoscaler" . "").items }}
{{- /* `adopt` doesn't return an outdated twin that gives way to an HPA. `scales_nothing` has the same rule. */}}
{{- $conditions := dig "status" "conditions" list . | toJson }}
{{- $scalesNothing := and (contains `"type":"Outdated"` $conditions) (not (contains `"type":"ScalingOverridden"` $conditions)) }}
{{- if not (or $scalesNothing (has .metadata.namespace $kept)) }}
{{- $commands = append $commands (print "flyball adopt --to native --all --namespace " .metadata.namespace) }}
{{- end }}
{{- end }}
{{- end }}

{{- if $commands }}
{{- $why := printf "after this upgrade, no controller would scale some twins. Keep your namespaces, and add `--set mode=twin%s%s` at the end. Or return the twins first:" (include "flyball.valuesToKeep" .) (include "flyball.valuesToServe" .) }}
{{- fail (prepend (uniq $commands) $why | join "\n    ") }}
{{- end }}
{{- end }}

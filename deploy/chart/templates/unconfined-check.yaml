{{- /* Refuses an upgrade that would change the results of existing queries. A sum would add pods for the load of other namespaces,
and an average could remove busy ones. */}}
{{- if and (include "flyball.readsSources" .) .Release.IsUpgrade (.Values.podMetrics).unconfined (.Capabilities.APIVersions.Has "metrics.flyball.dev/v1") }}
{{- $before := list }}
{{- with lookup "apps/v1" "Deployment" .Release.Namespace (include "flyball.fullname" .) }}
{{- range regexFindAll `--pod-metrics-unconfined[= ]\S+` (join " " (first .spec.template.spec.containers).args) -1 }}
{{- $before = concat $before (regexSplit "[=, ]" . -1 | rest) }}
{{- end }}
{{- end }}

{{- $names := list }}
{{- range $namespace := .Values.podMetrics.unconfined }}
{{- range (lookup "metrics.flyball.dev/v1" "MetricSource" $namespace "").items }}
{{- if and .spec.prometheus (not (hasKey .spec "confined")) (not (has $namespace $before)) }}
{{- $names = append $names (print $namespace "/" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}

{{- with $names }}
{{- fail (printf "podMetrics.unconfined: these MetricSources would begin to read the series of all namespaces: %s. First set their spec.confined to true, or to false if that is intended. If they don't have that field yet, upgrade without this value first" (join ", " .)) }}
{{- end }}
{{- end }}

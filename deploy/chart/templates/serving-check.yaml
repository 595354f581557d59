{{- /* Nothing unless an APIService has been unavailable since it was created. `ApiService::has_never_served` has the same rule. */}}
{{- define "flyball.hasNeverServed" -}}
{{- $format := "2006-01-02T15:04:05Z07:00" -}}
{{- $created := toDate $format .metadata.creationTimestamp -}}
{{- range dig "status" "conditions" list . -}}
  {{- if and (eq .type "Available") (ne .status "True") .lastTransitionTime -}}
    {{- if le (sub (toDate $format .lastTransitionTime).Unix $created.Unix) 10 }}true{{ end -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{- /* Nothing unless Flyball's own controller may read the `metric` of this `hpa`. `may_work_without_api` has the same rule. */}}
{{- define "flyball.mayWorkWithoutApi" -}}
{{- range (.hpa.status).currentMetrics -}}
  {{- if eq (dig (.type | default "" | lower) "metric" "name" "" .) $.metric }}true{{ end -}}
{{- end -}}
{{- include "flyball.asksForManagedScaleDown" .hpa -}}
{{- end -}}

{{- /* Refuses an upgrade that takes served metrics away from HPAs. Only a release that serves looks at other namespaces. */}}
{{- $service := include "flyball.servingName" . }}
{{- if and .Release.IsUpgrade (include "flyball.checksDependents" .) (lookup "v1" "Service" .Release.Namespace $service) }}
{{- $serves := include "flyball.servingPort" . }}
{{- $registered := include "flyball.apiServices" . | fromJsonArray }}
{{- $watched := include "flyball.namespaces" . | fromJsonArray }}

{{- /* The API groups that this release has now, those that it has ever served, those that it goes on serving, those that another server has,
and those in which HPAs read this release although another server has them, too. */}}
{{- $before := list }}
{{- $served := list }}
{{- $after := list }}
{{- $others := list }}
{{- $preferred := list }}
{{- range (lookup "apiregistration.k8s.io/v1" "APIService" "" "").items }}
{{- if and (eq (dig "service" "name" "" .spec) $service) (eq (dig "service" "namespace" "" .spec) $.Release.Namespace) }}
{{- $isSwitched := dig "annotations" "metrics.flyball.dev/switch-back" "" .metadata }}
{{- if and $isSwitched (not $serves) }}
{{- fail (printf "after this upgrade, %s would have no server. Set podMetrics.enabled and podMetrics.serve.enabled, or first run `flyball switch --back`" .metadata.name) }}
{{- end }}
{{- $before = append $before .spec.group }}
{{- if not (include "flyball.hasNeverServed" .) }}
{{- $served = append $served .spec.group }}
{{- end }}
{{- if and $serves (or $isSwitched (has .metadata.name $registered)) }}
{{- $after = append $after .spec.group }}
{{- if or $isSwitched (and (gt (int .spec.versionPriority) 1) (($.Values.podMetrics).serve).preferred) }}
{{- $preferred = append $preferred .spec.group }}
{{- end }}
{{- end }}
{{- else }}
{{- $others = append $others .spec.group }}
{{- end }}
{{- end }}

{{- $sourced := dict }}
{{- range (lookup "metrics.flyball.dev/v1" "MetricSource" "" "").items }}
{{- $namespace := .metadata.namespace }}
{{- /* A source without a status is in a namespace that is not watched. */}}
{{- range and .status .spec.metrics }}
{{- $_ := set $sourced (print $namespace "/" .name) true }}
{{- end }}
{{- end }}

{{- $running := lookup "apps/v1" "Deployment" .Release.Namespace (include "flyball.fullname" .) }}
{{- $hadRules := dig "spec" "template" "spec" "containers" list $running | toJson | contains `"--adapter-config` }}
{{- $hasRules := or (include "flyball.hasRules" .) (contains "--adapter-config" (toString .Values.extraArgs)) }}

{{- /* With podMetrics.serve.preferred, HPAs leave the adapter at once. Until a rollout has ended, the old pods serve them. */}}
{{- $custom := "custom.metrics.k8s.io" }}
{{- $takesOver := and $serves (include "flyball.takesCustomMetrics" .) }}

{{- $names := list }}
{{- $unserved := list }}
{{- range $hpa := (lookup "autoscaling/v2" "HorizontalPodAutoscaler" "" "").items }}
{{- $namespace := $hpa.metadata.namespace }}
{{- range $hpa.spec.metrics }}
{{- $group := ternary "external.metrics.k8s.io" "custom.metrics.k8s.io" (eq .type "External") }}
{{- $metric := dig (lower .type) "metric" "name" "" . }}
{{- $hasSource := hasKey $sourced (print $namespace "/" $metric) }}
{{- $needsRule := and $hadRules (not $hasSource) (has .type (list "Pods" "Object" "External")) }}
{{- $isWatched := or (not $watched) (has $namespace $watched) }}
{{- $stays := and (has $group $after) $isWatched (or $hasSource $hasRules) }}
{{- $hasOtherServer := and (has $group $others) (not (has $group $preferred)) }}
{{- $needsNoApi := include "flyball.mayWorkWithoutApi" (dict "hpa" $hpa "metric" $metric) }}
{{- $hasItNow := or (has $group $served) (and (has $group $before) $needsNoApi) }}
{{- if and (or $hasSource $needsRule) $hasItNow (not $hasOtherServer) (not $stays) }}
{{- $names = append $names (print $namespace "/" $hpa.metadata.name) }}
{{- end }}
{{- $isServed := and $isWatched (or $hasSource (and $hadRules $hasRules)) }}
{{- if and $takesOver (has .type (list "Pods" "Object")) (not $isServed) }}
{{- $unserved = append $unserved (print $namespace "/" $hpa.metadata.name) }}
{{- end }}
{{- end }}
{{- end }}

{{- with uniq $unserved }}
{{- fail (printf "podMetrics.serve.preferred: these HPAs would leave their adapter, and Flyball has no metrics for them: %s. First upgrade with podMetrics.rules and without watchNamespace, and compare with `flyball doctor -A`" (join ", " .)) }}
{{- end }}

{{- with uniq $names }}
{{- $values := "podMetrics.enabled=true,podMetrics.serve.enabled=true" }}
{{- $losesCustom := and (has $custom $before) (not (has $custom $after)) }}
{{- $losesExternal := and (has "external.metrics.k8s.io" $before) (not (has "external.metrics.k8s.io" $after)) }}
{{- $serve := ($.Values.podMetrics).serve | default dict }}
{{- if and $serve.preview (or $losesExternal (and $losesCustom (not $serve.preferred))) }}
{{- $values = print $values ",podMetrics.serve.preview=false" }}
{{- end }}
{{- if $losesExternal }}
{{- $values = print $values ",podMetrics.serve.external=true" }}
{{- end }}
{{- fail (printf "after this upgrade, these HPAs would lose the metrics that Flyball serves: %s. Keep your values files, rules and namespaces, and add `--set %s`. To go on anyway, set checkDependents=false, and set it back afterwards" (join ", " .) $values) }}
{{- end }}
{{- end }}

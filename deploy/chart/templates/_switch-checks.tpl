{{/* Refuses changes that would break the metrics of HPAs during the move from an adapter. It takes a dict:
  root         the chart's context
  authority    the caBundle of the release's APIServices; empty if it is injected
  annotations  of those APIServices */}}
{{- define "flyball.checkSwitch" -}}
{{- $root := .root }}
{{- $name := include "flyball.servingName" $root }}
{{- $namespace := $root.Release.Namespace }}
{{- $isInstalled := lookup "v1" "Service" $namespace $name }}

{{- /* The adapter's HPAs would read a server that has no ready pod yet, and whose values were not compared. */}}
{{- if and (($root.Values.podMetrics).serve).preferred (not $isInstalled) }}
{{- with (lookup "apiregistration.k8s.io/v1" "APIService" "" "v1beta1.custom.metrics.k8s.io").spec }}
{{- fail "podMetrics.serve.preferred: HPAs read another adapter. First install Flyball without this value, and compare both with `flyball doctor -A`" }}
{{- end }}
{{- end }}

{{- /* `flyball switch` has copied the authority and the port into the adapter's APIServices, which Helm does not update. */}}
{{- if and $isInstalled (include "flyball.checksDependents" $root) }}
{{- range $api := (lookup "apiregistration.k8s.io/v1" "APIService" "" "").items }}
{{- $annotations := $api.metadata.annotations | default dict }}
{{- $service := $api.spec.service | default dict }}
{{- if and (hasKey $annotations "metrics.flyball.dev/switch-back") (eq (print $service.namespace "/" $service.name) (print $namespace "/" $name)) }}

{{- $changes := not (has (toString $service.port) (list "443" (include "flyball.servingPort" $root))) }}
{{- if and $.authority (ne $.authority (toString $api.spec.caBundle)) }}
{{- $changes = true }}
{{- end }}
{{- range $key, $value := $.annotations }}
{{- if and (contains "/inject-ca" $key) (ne $value (get $annotations $key)) }}
{{- $changes = true }}
{{- end }}
{{- end }}

{{- if $changes }}
{{- fail (printf "after this upgrade, %s would have an old certificate authority or port, and its HPAs no values. First remove the adapter, or run `flyball switch --back`. To go on anyway, set checkDependents=false, and run `flyball switch` again afterwards" $api.metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Nothing with `helm template` and Argo CD. Each cluster has this APIService. */}}
{{- define "flyball.canLookUp" -}}
{{- if lookup "apiregistration.k8s.io/v1" "APIService" "" "v1." }}true{{ end -}}
{{- end -}}

{{/* Nothing unless podMetrics.serve.preferred moves the HPAs of another server to this release, which serves metrics. */}}
{{- define "flyball.takesCustomMetrics" -}}
{{- if ((.Values.podMetrics).serve).preferred -}}
  {{- $own := print .Release.Namespace "/" (include "flyball.servingName" .) -}}
  {{- $isOfOthers := false -}}
  {{- $isRead := false -}}
  {{- range (lookup "apiregistration.k8s.io/v1" "APIService" "" "").items -}}
    {{- if eq (dig "group" "" .spec) "custom.metrics.k8s.io" -}}
      {{- $isOwn := eq (print (dig "service" "namespace" "" .spec) "/" (dig "service" "name" "" .spec)) $own -}}
      {{- $isOfOthers = or $isOfOthers (not $isOwn) -}}
      {{- $isRead = or $isRead (and $isOwn (gt (int .spec.versionPriority) 1)) -}}
    {{- end -}}
  {{- end -}}
  {{- if and $isOfOthers (not $isRead) }}true{{ end -}}
{{- end -}}
{{- end -}}

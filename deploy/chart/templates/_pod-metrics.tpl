{{/* What other templates need for pod metrics. A release of an earlier chart has no such values, so each has its default here, too. */}}

{{- define "flyball.readsSources" -}}
{{- if or (.Values.podMetrics).enabled (eq (include "flyball.mode" .) "metrics") }}true{{ end -}}
{{- end -}}

{{/* The port of the metrics APIs; nothing unless they are served. */}}
{{- define "flyball.servingPort" -}}
{{- $serve := (.Values.podMetrics).serve | default dict -}}
{{- if or $serve.enabled (eq (include "flyball.mode" .) "metrics") }}{{ $serve.port | default 10250 }}{{ end -}}
{{- end -}}

{{/* The names of the APIServices that a serving release has, as a list in JSON. */}}
{{- define "flyball.apiServices" -}}
{{- $serve := (.Values.podMetrics).serve | default dict -}}
{{- $names := list -}}
{{- if or $serve.preferred (not $serve.preview) -}}
  {{- $names = append $names "v1beta2.custom.metrics.k8s.io" -}}
{{- end -}}
{{- if $serve.preview -}}
  {{- $names = concat $names (list "v1beta2.custom.metrics.flyball.dev" "v1beta1.external.metrics.flyball.dev") -}}
{{- else -}}
  {{- if $serve.v1beta1 }}{{ $names = append $names "v1beta1.custom.metrics.k8s.io" }}{{ end -}}
  {{- if $serve.external }}{{ $names = append $names "v1beta1.external.metrics.k8s.io" }}{{ end -}}
{{- end -}}
{{- toJson $names -}}
{{- end -}}

{{/* Nothing unless the release serves rules of prometheus-adapter. */}}
{{- define "flyball.hasRules" -}}
{{- if and (.Values.podMetrics).rules (include "flyball.servingPort" .) }}true{{ end -}}
{{- end -}}

{{/* The ConfigMap with those rules; nothing if they are in the pod template. All annotations of an object must fit into 256 KiB. */}}
{{- define "flyball.rulesConfigMap" -}}
{{- $file := include "flyball.rulesFile" . -}}
{{- if gt (len $file) 131072 -}}
{{- include "flyball.fullname" . }}-rules
{{- else if and (include "flyball.hasRules" .) (not $file) -}}
{{- .Values.podMetrics.rules.existing -}}
{{- end -}}
{{- end -}}

{{/* The text of those rules; nothing if they are in the user's ConfigMap. */}}
{{- define "flyball.rulesFile" -}}
{{- $rules := (.Values.podMetrics).rules -}}
{{- if not (include "flyball.hasRules" .) -}}
{{- else if kindIs "string" $rules -}}
{{- $rules -}}
{{- else if not $rules.existing -}}
{{- dict "rules" $rules | toYaml -}}
{{- end -}}
{{- end -}}

{{- define "flyball.servingName" -}}
{{ include "flyball.fullname" . }}-metrics
{{- end -}}

{{/* Two shadows would each have half of the comparison, but an API needs two servers. */}}
{{- define "flyball.replicas" -}}
{{- if and (eq (include "flyball.mode" .) "shadow") (not (include "flyball.servingPort" .)) }}1{{ else }}{{ .Values.replicaCount }}{{ end -}}
{{- end -}}

{{/* The URLs of Prometheus that have credentials, by their names, in JSON. They go into a Secret, because many users may read pods. */}}
{{- define "flyball.privateUrls" -}}
{{- $urls := dict -}}
{{- range $name, $url := (.Values.podMetrics).prometheus -}}
  {{- if and (contains "@" $url) (include "flyball.readsSources" $) -}}
    {{- if not (regexMatch "^(?i)https?://" $url) -}}
      {{- fail (printf "podMetrics.prometheus.%s has credentials, so begin it with https://, or with http:// if the server has no TLS" $name) -}}
    {{- end -}}
    {{- $_ := set $urls $name $url -}}
  {{- end -}}
{{- end -}}
{{- toJson $urls -}}
{{- end -}}

{{- define "flyball.podMetricsArgs" -}}
- --pod-metrics
{{- if (.Values.podMetrics).hostNetwork }}
- --pod-metrics-host-network
{{- end }}
{{- $private := include "flyball.privateUrls" . | fromJson }}
{{- range $name, $url := (.Values.podMetrics).prometheus }}
{{- if hasKey $private $name }}
- --pod-metrics-prometheus-file={{ $name }}=/var/run/flyball/prometheus/{{ $name }}
{{- else }}
- {{ printf "--pod-metrics-prometheus=%s=%s" $name $url | quote }}
{{- end }}
{{- end }}
{{- with (.Values.podMetrics).namespaceLabels }}
- --pod-metrics-other-namespace-labels={{ join "," . }}
{{- end }}
{{- with (.Values.podMetrics).unconfined }}
- --pod-metrics-unconfined={{ join "," . }}
{{- end }}
{{- if include "flyball.hasRules" . }}
{{- if not (.Values.podMetrics.prometheus).main }}
{{- fail "podMetrics.rules: also set podMetrics.prometheus.main to the address of the adapter's Prometheus" }}
{{- end }}
- --adapter-config=/var/run/flyball/rules/config.yaml
{{- if and (.Values.podMetrics.serve).preview (ne (include "flyball.mode" .) "metrics") }}
- --adapter-preview
{{- end }}
{{- /* Old and new pods share a ConfigMap, so a typo in it must not keep them from starting. */}}
{{- if include "flyball.rulesConfigMap" . }}
- --adapter-skip-invalid-rules
{{- end }}
{{- end }}
{{- with include "flyball.servingPort" . }}
- --serve-custom-metrics={{ $.Values.bindAddress }}:{{ . }}
- --custom-metrics-cert-dir=/var/run/flyball/serving
{{- end }}
{{- end -}}

{{- $name := include "flyball.fullname" . }}
{{- $prometheus := .Values.prometheus }}
{{- if $prometheus.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flyball.labels" . | nindent 4 }}
spec:
  # A replica that waits for its turn has metrics, too.
  publishNotReadyAddresses: true
  ports:
    - name: http-metrics
      port: 8357
      targetPort: http-metrics
  selector: {{- include "flyball.selector" . | nindent 4 }}
{{- end }}
{{- with $prometheus.serviceMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
    {{- with .additionalLabels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "flyball.selector" $ | nindent 6 }}
  endpoints:
    - port: http-metrics
      path: /metrics
      {{- with .interval }}
      interval: {{ . }}
      {{- end }}
      {{- with .scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
      relabelings:
        # Alerts and dashboard look for this job.
        - targetLabel: job
          replacement: flyball
        {{- with .relabelings }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .metricRelabelings }}
      metricRelabelings: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
{{- with $prometheus.prometheusRules }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ default $.Release.Namespace .namespace }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
    {{- with .additionalLabels }}{{ toYaml . | nindent 4 }}{{ end }}
{{- $rules := $.Files.Get "files/rules.yaml" | fromYaml }}
{{- range (first $rules.groups).rules }}
{{- if and (eq (include "flyball.mode" $) "metrics") (eq (toString .alert) "FlyballAbsent") }}
{{- $_ := set . "expr" `absent(flyball_metric_sources_not_ready{job="flyball"})` }}
{{- $_ := set . "annotations" (dict "summary" "No replica of Flyball serves metrics." "description" "Check its pods, and `kubectl get apiservices`.") }}
{{- end }}
{{- end }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
{{- end }}
{{- with $prometheus.dashboard }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
    {{- with .additionalLabels }}{{ toYaml . | nindent 4 }}{{ end }}
data:
  flyball.json: {{ $.Files.Get "files/dashboard.json" | toJson }}
{{- end }}
{{- end }}

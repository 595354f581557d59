{{- with include "flyball.privateUrls" . | fromJson }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "flyball.fullname" $ }}-prometheus
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
data:
  {{- range $name, $url := . }}
  {{ $name | quote }}: {{ b64enc $url | quote }}
  {{- end }}
{{- end }}

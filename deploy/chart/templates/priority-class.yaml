{{- with include "flyball.ownPriorityClass" . }}
# Before all workloads, after the cluster's own pods. Some clusters allow the system classes only in kube-system.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ . }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
value: 1000000000
description: Autoscalers depend on Flyball, so the pods that they add must not preempt it.
{{- end }}

{{/* Written by `cargo xtask gen`. */}}

{{- define "flyball.rights.shadow" -}}
# Finds the autoscalers. Twins need it, too: two autoscalers never act on one target.
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list, watch]
# Reads the options of KEDA HPAs from their ScaledObjects. Without KEDA it is not used.
- apiGroups: [keda.sh]
  resources: [scaledobjects]
  verbs: [list, watch]
# Reads which pods are ready, and their resource requests.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
# Reads metrics of the types Resource and ContainerResource.
- apiGroups: [metrics.k8s.io]
  resources: [pods]
  verbs: [list]
# Reads metrics of the types Pods and Object. Their names are the resources.
- apiGroups: [custom.metrics.k8s.io]
  resources: ["*"]
  verbs: [get]
# Reads metrics of the type External. Their names are the resources.
- apiGroups: [external.metrics.k8s.io]
  resources: ["*"]
  verbs: [list]
{{- end -}}

{{- define "flyball.rights.twin" -}}
# Finds the autoscalers. Twins need it, too: two autoscalers never act on one target.
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list, watch]
# Finds the twins.
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers]
  verbs: [list, watch]
# Writes the result of each sync into the status.
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers/status]
  verbs: [update]
# Reads the options of KEDA HPAs from their ScaledObjects. Without KEDA it is not used.
- apiGroups: [keda.sh]
  resources: [scaledobjects]
  verbs: [list, watch]
# Reads which pods are ready, and their resource requests.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
# Reads the replicas of many targets with one request, from 20 autoscalers on (--shared-reads-from).
- apiGroups: [apps]
  resources: [deployments, replicasets, statefulsets]
  verbs: [list, watch]
# Reads metrics of the types Resource and ContainerResource.
- apiGroups: [metrics.k8s.io]
  resources: [pods]
  verbs: [list]
# Reads metrics of the types Pods and Object. Their names are the resources.
- apiGroups: [custom.metrics.k8s.io]
  resources: ["*"]
  verbs: [get]
# Reads metrics of the type External. Their names are the resources.
- apiGroups: [external.metrics.k8s.io]
  resources: ["*"]
  verbs: [list]
# Reports scaling and failures as events.
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
{{- end -}}

{{- define "flyball.rights.replace" -}}
# Finds the autoscalers. Twins need it, too: two autoscalers never act on one target.
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list, watch]
# Writes the result of each sync into the status.
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers/status]
  verbs: [update]
# Reads the options of KEDA HPAs from their ScaledObjects. Without KEDA it is not used.
- apiGroups: [keda.sh]
  resources: [scaledobjects]
  verbs: [list, watch]
# Reads which pods are ready, and their resource requests.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
# Reads the replicas of many targets with one request, from 20 autoscalers on (--shared-reads-from).
- apiGroups: [apps]
  resources: [deployments, replicasets, statefulsets]
  verbs: [list, watch]
# Reads metrics of the types Resource and ContainerResource.
- apiGroups: [metrics.k8s.io]
  resources: [pods]
  verbs: [list]
# Reads metrics of the types Pods and Object. Their names are the resources.
- apiGroups: [custom.metrics.k8s.io]
  resources: ["*"]
  verbs: [get]
# Reads metrics of the type External. Their names are the resources.
- apiGroups: [external.metrics.k8s.io]
  resources: ["*"]
  verbs: [list]
# Reports scaling and failures as events.
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
{{- end -}}

{{- define "flyball.rights.lease" -}}
# Creates the Lease for the leader election. RBAC cannot restrict this to one name.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
# Reads and renews this Lease and no other. Its name is the value of --leader-elect-resource-name.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [{{ include "flyball.fullname" . }}]
  verbs: [get, update]
{{- end -}}

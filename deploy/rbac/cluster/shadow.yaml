# Written by `cargo xtask gen`; docs/permissions.md says which file is for what.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: flyball-shadow
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: flyball-shadow
rules:
# Finds the autoscalers. Twins need it, too: two autoscalers never act on one target.
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list, watch]
# Finds the twins.
- apiGroups: [autoscaling.flyball.dev]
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
# Reads and sets the replicas of every kind of target, as the built-in controller may.
- apiGroups: ["*"]
  resources: ["*/scale"]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: flyball-shadow
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: flyball-shadow
subjects:
- kind: ServiceAccount
  name: flyball-shadow
  namespace: kube-system

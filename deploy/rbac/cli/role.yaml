# What a user of the CLI needs to read. Bind it in a namespace, or in the whole cluster for -A: docs/permissions.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: flyball-cli
rules:
# The autoscalers.
- apiGroups: [autoscaling, autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers]
  verbs: [get, list, watch]
- apiGroups: [keda.sh]
  resources: [scaledobjects]
  verbs: [get, list, watch]
# Only to say how many ScaledJobs were not checked.
- apiGroups: [keda.sh]
  resources: [scaledjobs]
  verbs: [list]
- apiGroups: [http.keda.sh]
  resources: [interceptorroutes, httpscaledobjects]
  verbs: [get, list, watch]
# What they scale. Add your own kinds here.
- apiGroups: [apps]
  resources: [deployments, deployments/scale, statefulsets, statefulsets/scale, replicasets, replicasets/scale]
  verbs: [get, list, watch]
- apiGroups: [argoproj.io]
  resources: [rollouts, rollouts/scale]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [pods, events, replicationcontrollers, replicationcontrollers/scale]
  verbs: [get, list, watch]
# Their metrics. The last two groups let `doctor` compare Flyball with an adapter.
- apiGroups: [metrics.k8s.io]
  resources: [pods]
  verbs: [get, list]
- apiGroups: [metrics.flyball.dev]
  resources: [metricsources]
  verbs: [get, list, watch]
- apiGroups: [custom.metrics.k8s.io, external.metrics.k8s.io, custom.metrics.flyball.dev, external.metrics.flyball.dev]
  resources: ["*"]
  verbs: [get, list]
# Objects that can keep a workload from scaling.
- apiGroups: [""]
  resources: [limitranges, resourcequotas, persistentvolumeclaims]
  verbs: [get, list, watch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch]
- apiGroups: [autoscaling.k8s.io]
  resources: [verticalpodautoscalers]
  verbs: [get, list, watch]
# Whether a pod with a higher request still fits its node. This only works if the role is bound in the whole cluster.
- apiGroups: [""]
  resources: [nodes]
  verbs: [list]
# To notice a misspelled namespace, to find Prometheus, and to say why a metrics API is down.
- apiGroups: [""]
  resources: [namespaces, services]
  verbs: [get, list]
- apiGroups: [apiregistration.k8s.io]
  resources: [apiservices]
  verbs: [get, list]

# How Flyball works with the autoscaler that is built into Kubernetes:
#   shadow   decides for every HPA and writes nothing; `flyball shadow report` compares
#   assist   makes it scale up sooner, for HPAs and ScaledObjects with a short sync period
#   twin     scales the HPAs that `flyball adopt` hands to it; all other HPAs stay with the built-in autoscaler
#   replace  scales every HPA; the built-in autoscaler must be off
#   metrics  only serves the values of MetricSources and rules to it, and may not scale; implies podMetrics.enabled and podMetrics.serve.enabled
# If empty, an install is a shadow, and an upgrade of any other mode stops.
mode: ""

# Only for a parent chart with `condition: flyball.enabled`.
enabled: true

assist:
  # What happens when a scale-up is due (docs/assist.md):
  #   wake   the built-in autoscaler syncs at once; before Kubernetes 1.37, this needs manageScaleDown
  #   write  Flyball raises the replica count itself
  way: wake
  # Scale down the autoscalers that ask for it, so that busy pods stay (docs/queue-workers.md). They also scale up sooner before
  # Kubernetes 1.37, and more safely than with `write`. Flyball gets the permissions to scale, and those of idlePodsFirst.
  manageScaleDown: false
  # A ValidatingAdmissionPolicy that allows no change of an HPA but a wake. It belongs to no namespace.
  admissionPolicy: true

replace:
  # Let each HPA have its own sync period (docs/sync-period.md). This turns the feature gate HPAConfigurableSyncPeriod on, unless
  # featureGates or extraArgs turns it off. The modes assist and twin need no gate.
  syncPeriods: false
  # Lets an upgrade change a release from this mode to shadow, which is the only way out of it. Nothing scales then, until
  # the built-in controller is on again. Set it with --set for that one command, and not in a file.
  allowShadow: false
  # Namespaces that an upgrade may take out of watchNamespace although they have HPAs, with commas or spaces between. Those HPAs don't scale
  # until another release has them.
  abandonNamespaces: ""
  # Confirms that Argo CD doesn't reset the replicas that Flyball writes (docs/argo-cd.md). The takeover needs this if Argo CD deploys targets.
  argoCdIgnoresFlyball: false

image:
  registry: ""
  # Required: there is no public image. docs/install.md says how to make one.
  repository: ""
  # The version of the chart's Flyball image, if empty.
  tag: ""
  # Such as sha256:...; goes before the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

nameOverride: ""
fullnameOverride: ""

# One replica scales, the other replicas wait. A shadow has one, unless it serves podMetrics.
replicaCount: 2

# Namespaces with commas between, such as shop,office. Flyball then serves only these, and gets a Role in each instead of a ClusterRole.
# Remove a namespace from this list before you delete it: `helm upgrade` fails while it can't create that Role.
watchNamespace: ""

# Rate limits. If extraArgs has --kube-api-qps, that flag replaces `apiServer` and the default of `adapters`.
requestsPerSecond:
  # For each kind of request, such as writes of statuses. That is enough for 10,000 HPAs on CPU and memory.
  # A shadow shares no reads, so it is enough there for 7,500 HPAs with one metric.
  apiServer: 500
  # For each of the custom and external metrics APIs. Priority and Fairness doesn't protect an adapter, or the queues behind KEDA.
  # The default of 20 is enough for 300 metrics with a sync period of 15 seconds, or 60 with 3 seconds. Workloads at zero
  # read none, and `flyball capacity -A` prints what yours need.
  adapters: null

# While a metrics adapter responds more slowly than it can, Flyball delays the reads that Kubernetes alone would not make.
# Set this to false only if you know that your adapters have room. Otherwise Flyball can slow down all other HPAs.
yieldToAdapters: true

# Feature gates, such as HPAScaleToZero=false.
featureGates: ""
# Further flags of `flyball controller`, such as --horizontal-pod-autoscaler-tolerance=0.2.
extraArgs: []
env: []

# Where metrics and probes are served. "[::]" is IPv4 and IPv6, as far as the node has them; 0.0.0.0 is only IPv4.
bindAddress: "[::]"
adminPort: 8357
# Who may read /decisions and /shadow, which have the names, replica counts and loads of all namespaces:
#   loopback  whoever may run `kubectl port-forward` to the pod
#   any       every pod that can connect
decisionReaders: loopback

# Metrics straight from the pods, as MetricSources name them: docs/pod-metrics.md.
podMetrics:
  enabled: false
  # Also scrape pods with hostNetwork, whose ports are those of their node. With networkPolicy, allow the nodes in its `egress`.
  hostNetwork: false
  # Servers that MetricSources may query, such as {main: "http://prometheus.monitoring:9090"}. A password in a URL goes into a Secret.
  prometheus: {}
  # The rules of prometheus-adapter, for metrics that no MetricSource has. They query the server `main`, and need `serve`. Give either
  # the `rules` of its chart, such as {default: true, custom: [...]}, or with --set-file its ConfigMap: docs/prometheus-adapter.md.
  rules:
  # Labels that a MetricSource may name in spec.namespaceLabel, such as [exported_namespace].
  namespaceLabels: []
  # Namespaces whose queries read the series of all namespaces, unless a MetricSource has `confined: true`.
  unconfined: []
  # Serve the values as custom.metrics.k8s.io, for the built-in autoscaler. While all replicas are down, its HPAs have no
  # values, and no namespace of the cluster can finish deleting.
  serve:
    enabled: false
    # Also serve external.metrics.k8s.io. Not with KEDA, which needs that API itself.
    external: false
    # Serve both APIs only under names that no autoscaler reads, to compare Flyball with an adapter: docs/prometheus-adapter.md.
    preview: false
    # HPAs read custom metrics from Flyball, although an adapter still has v1beta1 of that API. This also works with `preview`.
    # A Job first compares the values of both.
    preferred: false
    # Also register v1beta1 of the custom metrics API, which `kubectl get --raw` commands often name. Only without another adapter.
    v1beta1: false
    # The control plane of a private GKE cluster reaches only 443 and 10250. On Fargate and with hostNetwork, the kubelet has 10250.
    port: 10250
    # cert-manager makes the certificate. Argo CD and `helm template` need this or secretName, because they would make a new one each time:
    # docs/argo-cd.md.
    certManager:
      enabled: false
      # Such as {kind: ClusterIssuer, name: internal}. If empty, the chart brings its own authority.
      issuerRef: {}
    # A TLS Secret for FULLNAME-metrics.NAMESPACE.svc. If empty, Helm makes one that lasts ten years.
    secretName: ""
    # That Secret needs its authority as PEM, or annotations of the APIService such as cert-manager.io/inject-ca-from.
    caBundle: ""
    annotations: {}

crds:
  # The CRD of twins, and with podMetrics that of MetricSources.
  install: true
  # It stays when the chart is removed. Without it, all twins would be deleted.
  keep: true

# `helm uninstall` and `helm rollback` first hand the twins that would lose their controller back to the built-in kind, and stop if that
# fails, or if an option holds a twin's replicas. `helm upgrade` refuses such a change.
returnTwins: true
# Helm stops if autoscalers would lose their scale-down (assist.manageScaleDown), their MetricSources, or the metrics that Flyball serves.
# It also stops an uninstall or a rollback that would leave the mode replace. If null, it is the same as returnTwins.
checkDependents: null

# The chart's Jobs.
hooks:
  # Before a release begins to serve metrics, a Job checks its image and its rules. Turn that off if the Job's pod needs an object of
  # the same release, such as a pull secret in extraObjects.
  checkStart: true
  # An account that has their permissions, for rbac.create=false (docs/reference/chart.md).
  serviceAccountName: ""
  # Their pods have the controller's labels and annotations, and these take precedence. A mesh's sidecar must not keep them running.
  podLabels: {}
  podAnnotations: {}
  env: []

rbac:
  create: true
  # Who may see or change the workloads of a namespace may do so with its twins.
  aggregateToDefaultRoles: true
  # The kinds that may be scaled, such as {apiGroup: argoproj.io, kind: rollouts}. If empty, these are all kinds, as for the built-in
  # controller. A release with watchNamespace and without crds.install gets only Kubernetes' own kinds, except in the mode replace.
  scaledRefKinds: []

# For autoscalers with the annotation autoscaling.flyball.dev/scale-down-order: a scale-down removes the pods with the least load.
# Without this, a scale-down with busy-above waits until no pod is busy. Flyball gets the permission to patch pods. Only for the modes assist, twin and replace.
idlePodsFirst:
  enabled: false
  # A ValidatingAdmissionPolicy lets Flyball change two annotations of a pod, and nothing else. It belongs to no namespace.
  admissionPolicy: true

# Windows and rate policies go on after a restart or a change of leader. Their history is stored in 16 ConfigMaps.
# Only for the modes twin and replace.
history:
  enabled: false

# A busy API server handles the requests for the Lease before those of workloads, as it does for kube-controller-manager. The FlowSchema
# belongs to no namespace, so there is none with watchNamespace, or without rbac.create.
flowSchema:
  enabled: true

serviceAccount:
  create: true
  # The name of the release, if empty.
  name: ""
  annotations: {}
  automountServiceAccountToken: true

# 10,000 HPAs with 100,000 pods take about 260 MiB and 0.3 cores; the limit is enough for 150,000 pods (docs/operations.md).
resources:
  requests:
    cpu: 100m
    memory: 160Mi
  limits:
    memory: 512Mi

podDisruptionBudget:
  enabled: true
  # One of these two.
  minAvailable: ""
  maxUnavailable: 1
  # AlwaysAllow lets a node be drained while no replica is ready.
  unhealthyPodEvictionPolicy: ""

# For clusters whose control plane can't reach pods, such as EKS with an overlay network. adminPort and podMetrics.serve.port must be
# free on the nodes, and all processes there count as `loopback` for decisionReaders.
hostNetwork: false
# With hostNetwork, the default is ClusterFirstWithHostNet.
dnsPolicy: ""
dnsConfig: {}
# That of the Deployment. With hostNetwork and no spare node: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}.
strategy: {}
# Times and thresholds, such as {timeoutSeconds: 5}.
livenessProbe: {}
readinessProbe: {}
# Sidecars, such as a proxy that signs the requests to Prometheus.
extraContainers: []

nodeSelector:
  kubernetes.io/os: linux
tolerations: []
affinity: {}
# Replicas are spread over zones and nodes, if empty.
topologySpreadConstraints: []
# An existing class, such as system-cluster-critical where the namespace may use it.
priorityClassName: ""
priorityClass:
  # Without priorityClassName, Flyball gets its own class if autoscalers depend on it, so that workloads can't preempt it.
  # The class belongs to no namespace.
  create: true
revisionHistoryLimit: 10

additionalLabels: {}
deploymentAnnotations: {}
podAnnotations: {}
podLabels: {}
# If false, pods leave out the user and group 65532, so that the platform can assign them. If null, it is false only where the
# cluster serves security.openshift.io/v1.
fixedUser: null
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
# Files such as the CA of a proxy.
volumes: []
volumeMounts: []

networkPolicy:
  enabled: false
  # Who may read the metrics, as `from` in a NetworkPolicy; everybody, if empty.
  from: []
  # Ports of the API server. Nothing else is connected to, except pods with podMetrics.
  apiServerPorts: [443, 6443]
  # More rules for `egress`. Pods with hostNetwork, and a Prometheus outside the cluster, need one such as
  # {to: [{ipBlock: {cidr: 10.0.0.0/16}}], ports: [{port: 9100}]}.
  egress: []

prometheus:
  # A Service for the metrics.
  enabled: true
  serviceMonitor:
    enabled: false
    interval: ""
    scrapeTimeout: ""
    additionalLabels: {}
    relabelings: []
    metricRelabelings: []
  prometheusRules:
    enabled: false
    # That of the release, if empty.
    namespace: ""
    additionalLabels: {}
  # A ConfigMap that Grafana's sidecar finds by its label.
  dashboard:
    enabled: false
    additionalLabels:
      grafana_dashboard: "1"

# Further objects; templates in them are rendered.
extraObjects: []

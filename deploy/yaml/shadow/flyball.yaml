# Written by `cargo xtask chart`; docs/install.md says how to use it.
---
apiVersion: v1
kind: Namespace
metadata:
  labels:
    pod-security.kubernetes.io/enforce: restricted
  name: flyball
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: flyball
  namespace: flyball
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: flyball
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
rules:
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
# What may be scaled: rbac.scaledRefKinds.
- apiGroups: ["*"]
  resources: ["*/scale"]
  verbs: [get]
# Reports twins that no controller scales.
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers]
  verbs: [list]
---
# Whoever may see the workloads of a namespace may see its twins.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: flyball-twin-view
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers, horizontalpodautoscalers/status]
  verbs: [get, list, watch]
---
# The same for changes.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: flyball-twin-edit
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers]
  verbs: [create, delete, deletecollection, patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: flyball
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: flyball
subjects:
- kind: ServiceAccount
  name: flyball
  namespace: flyball
---
apiVersion: v1
kind: Service
metadata:
  name: flyball
  namespace: flyball
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
spec:
  # A replica that waits for its turn has metrics, too.
  publishNotReadyAddresses: true
  ports:
    - name: http-metrics
      port: 8357
      targetPort: http-metrics
  selector:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: flyball
  namespace: flyball
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
spec:
  replicas: 1
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: flyball
      app.kubernetes.io/instance: flyball
      app.kubernetes.io/component: controller
  template:
    metadata:
      labels:
        app.kubernetes.io/name: flyball
        app.kubernetes.io/instance: flyball
        app.kubernetes.io/component: controller
        app.kubernetes.io/version: "0.9.0"
        app.kubernetes.io/part-of: flyball
    spec:
      serviceAccountName: flyball
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: controller
          image: "flyball:0.9.0"
          imagePullPolicy: IfNotPresent
          args:
            - controller
            - --admin-address=[::]:8357
            - --decision-readers=loopback
            - --mode=shadow
            - --kube-api-qps=500
            - --kube-api-burst=100
            - --adapter-qps=20
            - --concurrent-horizontal-pod-autoscaler-syncs=20
          ports:
            - name: http-metrics
              containerPort: 8357
          # The numbers that kubeadm gives to kube-controller-manager.
          livenessProbe:
            httpGet: {path: /livez, port: http-metrics}
            failureThreshold: 8
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 15
          readinessProbe:
            httpGet: {path: /readyz, port: http-metrics}
            periodSeconds: 5
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 160Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
      nodeSelector:
        kubernetes.io/os: linux
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: flyball
              app.kubernetes.io/instance: flyball
              app.kubernetes.io/component: controller
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: flyball
              app.kubernetes.io/instance: flyball
              app.kubernetes.io/component: controller

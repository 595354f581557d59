# Written by `cargo xtask chart`; docs/install.md says how to use it.
---
apiVersion: v1
kind: Namespace
metadata:
  labels:
    pod-security.kubernetes.io/enforce: restricted
  name: flyball
---
apiVersion: policy/v1
kind: PodDisruptionBudget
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
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: flyball
      app.kubernetes.io/instance: flyball
      app.kubernetes.io/component: controller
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
# Reads the replicas of many targets with one request, from 20 assisted autoscalers on.
- apiGroups: [apps]
  resources: [deployments, replicasets, statefulsets]
  verbs: [list, watch]
# Reports as events when it has helped, and why it can't.
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
# Wakes the built-in controller. The admission policy allows no other change.
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [get, patch]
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
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: flyball-lease
  namespace: flyball
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
rules:
# Creates the Lease for the leader election. RBAC cannot restrict this to one name.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
# Reads and renews this Lease and no other. Its name is the value of --leader-elect-resource-name.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [flyball]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: flyball-lease
  namespace: flyball
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: flyball-lease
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
  replicas: 2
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
            - --leader-elect-resource-namespace=flyball
            - --leader-elect-resource-name=flyball
            - --leader-elect-lease-duration=30s
            - --leader-elect-renew-deadline=25s
            - --assist=wake
            - --kube-api-qps=500
            - --kube-api-burst=100
            - --adapter-qps=20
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
---
# Kubernetes gives this priority only to accounts in kube-system.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: flyball-lease
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
spec:
  priorityLevelConfiguration:
    name: leader-election
  # After workload-leader-election (200), and before service-accounts (9000).
  matchingPrecedence: 250
  distinguisherMethod:
    type: ByUser
  rules:
    - subjects:
        - kind: ServiceAccount
          serviceAccount:
            name: flyball
            namespace: flyball
      resourceRules:
        - apiGroups: [coordination.k8s.io]
          resources: [leases]
          verbs: [get, create, update]
          namespaces: ["flyball"]
---
# RBAC can only allow every change of an autoscaler. This allows the account to set and remove the mark, and nothing else.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: flyball-wake-flyball
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [autoscaling]
        apiVersions: [v2]
        resources: [horizontalpodautoscalers]
        operations: [UPDATE]
  matchConditions:
    - name: by-flyball
      expression: request.userInfo.username == 'system:serviceaccount:flyball:flyball'
  variables:
    - name: before
      expression: |-
        dyn(oldObject.spec).?metrics.orValue([]).map(metric,
          ['external', 'object', 'pods', 'resource', 'containerResource'].filter(kind, kind in metric).map(kind, [
            dyn(metric.type), dyn(kind), dyn(metric[kind].?name), dyn(metric[kind].?container),
            dyn(metric[kind].?metric), dyn(metric[kind].?describedObject),
            dyn(metric[kind].target.type), dyn(metric[kind].target.?averageValue),
            dyn(metric[kind].target.?value.orValue(kind in ['external', 'object'] ? '' : '6003')),
            dyn(metric[kind].target.?averageUtilization.orValue(kind in ['external', 'object'] ? 6003 : 0))
          ]))
    - name: after
      expression: |-
        dyn(object.spec).?metrics.orValue([]).map(metric,
          ['external', 'object', 'pods', 'resource', 'containerResource'].filter(kind, kind in metric).map(kind, [
            dyn(metric.type), dyn(kind), dyn(metric[kind].?name), dyn(metric[kind].?container),
            dyn(metric[kind].?metric), dyn(metric[kind].?describedObject),
            dyn(metric[kind].target.type), dyn(metric[kind].target.?averageValue),
            dyn(metric[kind].target.?value.orValue(kind in ['external', 'object'] ? '' : '6003')),
            dyn(metric[kind].target.?averageUtilization.orValue(kind in ['external', 'object'] ? 6003 : 0))
          ]))
    - name: behaviorBefore
      expression: |-
        ['scaleDown', 'scaleUp'].map(side, dyn(oldObject.spec).?behavior[?side].orValue({})).map(rules, [
          dyn(rules.?selectPolicy), dyn(rules.?policies), dyn(rules.?stabilizationWindowSeconds),
          dyn([rules.?tolerance.orValue('6003n')].filter(value, !string(value).matches('^[0-9]{0,5}6003n$')))
        ])
    - name: behaviorAfter
      expression: |-
        ['scaleDown', 'scaleUp'].map(side, dyn(object.spec).?behavior[?side].orValue({})).map(rules, [
          dyn(rules.?selectPolicy), dyn(rules.?policies), dyn(rules.?stabilizationWindowSeconds),
          dyn([rules.?tolerance.orValue('6003n')].filter(value, !string(value).matches('^[0-9]{0,5}6003n$')))
        ])
  validations:
    - expression: |-
        object.metadata.?labels == oldObject.metadata.?labels &&
        object.metadata.?annotations == oldObject.metadata.?annotations &&
        dyn(object.metadata).?ownerReferences == dyn(oldObject.metadata).?ownerReferences &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers
      message: Flyball may not change the labels, annotations, owners or finalizers of an autoscaler
    - expression: |-
        dyn(object.spec).size() == dyn(oldObject.spec).size() &&
        dyn(object.spec).all(field, field in ['metrics', 'behavior'] || dyn(object.spec)[?field] == dyn(oldObject.spec)[?field]) &&
        variables.after == variables.before && variables.behaviorAfter == variables.behaviorBefore
      message: Flyball may only set or remove its mark in the spec of an autoscaler
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: flyball-wake-flyball
  labels:
    app.kubernetes.io/name: flyball
    app.kubernetes.io/instance: flyball
    app.kubernetes.io/component: controller
    app.kubernetes.io/version: "0.9.0"
    app.kubernetes.io/part-of: flyball
spec:
  policyName: flyball-wake-flyball
  validationActions: [Deny]

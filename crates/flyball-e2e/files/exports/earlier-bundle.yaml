apiVersion: v1
items:
- apiVersion: flyball.dev/v1
  kind: CollectedAutoscaler
  metadata:
    creationTimestamp: "2026-12-26T01:28:45Z"
    name: web
    namespace: default
- apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  metadata:
    creationTimestamp: "2026-12-26T01:28:05Z"
    generation: 1
    name: web
    namespace: default
    uid: 41e9d59e-54e2-4553-971e-d092a0896548
  spec:
    maxReplicas: 100
    metrics:
    - resource:
        name: cpu
        target:
          averageUtilization: 80
          type: Utilization
      type: Resource
    minReplicas: 2
    scaleTargetRef:
      apiVersion: apps/v1
      kind: Deployment
      name: web
  status:
    desiredReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    creationTimestamp: "2026-12-26T01:28:05Z"
    generation: 3
    name: web
    namespace: default
    uid: 91f6f48c-36c6-477b-8470-84fd6f5dbb81
  spec:
    progressDeadlineSeconds: 600
    replicas: 2
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: web
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 25%
      type: RollingUpdate
    template:
      metadata:
        labels:
          app: web
      spec:
        containers:
        - name: app
          readinessProbe:
            failureThreshold: 3
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: "1"
  status:
    availableReplicas: 2
    conditions:
    - lastTransitionTime: "2026-12-26T01:28:07Z"
      lastUpdateTime: "2026-12-26T01:28:07Z"
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: "True"
      type: Available
    - lastTransitionTime: "2026-12-26T01:28:05Z"
      lastUpdateTime: "2026-12-26T01:28:07Z"
      message: ReplicaSet "web-54478b4f4f" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: "True"
      type: Progressing
    observedGeneration: 3
    readyReplicas: 2
    replicas: 2
    terminatingReplicas: 0
    updatedReplicas: 2
- apiVersion: autoscaling/v1
  kind: Scale
  metadata:
    creationTimestamp: "2026-12-26T01:28:05Z"
    name: web
    namespace: default
    uid: 91f6f48c-36c6-477b-8470-84fd6f5dbb81
  spec:
    replicas: 2
  status:
    replicas: 2
    selector: app=web
- apiVersion: v1
  items:
  - metadata:
      creationTimestamp: "2026-12-26T01:28:05Z"
      generation: 2
      labels:
        app: web
        pod-template-hash: 54478b4f4f
      name: web-54478b4f4f-g8w98
      namespace: default
      ownerReferences:
      - apiVersion: apps/v1
        blockOwnerDeletion: true
        controller: true
        kind: ReplicaSet
        name: web-54478b4f4f
        uid: 320a923c-0b7c-43c3-a98d-13135e940010
      uid: 314a8fd0-28f5-4807-9274-83269aca89a3
    spec:
      containers:
      - name: app
        readinessProbe:
          failureThreshold: 3
          periodSeconds: 10
          successThreshold: 1
          timeoutSeconds: 1
        resources:
          requests:
            cpu: "1"
    status:
      conditions:
      - lastTransitionTime: "2026-12-26T01:28:06Z"
        status: "True"
        type: PodReadyToStartContainers
      - lastTransitionTime: "2026-12-26T01:28:05Z"
        status: "True"
        type: Initialized
      - lastTransitionTime: "2026-12-26T01:28:07Z"
        status: "True"
        type: Ready
      - lastTransitionTime: "2026-12-26T01:28:07Z"
        status: "True"
        type: ContainersReady
      - lastTransitionTime: "2026-12-26T01:28:05Z"
        status: "True"
        type: PodScheduled
      containerStatuses:
      - name: app
        restartCount: 0
        state:
          running:
            startedAt: "2026-12-26T01:28:06Z"
      phase: Running
      startTime: "2026-12-26T01:28:05Z"
  - metadata:
      creationTimestamp: "2026-12-26T01:28:05Z"
      generation: 2
      labels:
        app: web
        pod-template-hash: 54478b4f4f
      name: web-54478b4f4f-nnd5j
      namespace: default
      ownerReferences:
      - apiVersion: apps/v1
        blockOwnerDeletion: true
        controller: true
        kind: ReplicaSet
        name: web-54478b4f4f
        uid: 320a923c-0b7c-43c3-a98d-13135e940010
      uid: 3a12d6b4-069f-44f8-8898-2f29d12e178d
    spec:
      containers:
      - name: app
        readinessProbe:
          failureThreshold: 3
          periodSeconds: 10
          successThreshold: 1
          timeoutSeconds: 1
        resources:
          requests:
            cpu: "1"
    status:
      conditions:
      - lastTransitionTime: "2026-12-26T01:28:06Z"
        status: "True"
        type: PodReadyToStartContainers
      - lastTransitionTime: "2026-12-26T01:28:05Z"
        status: "True"
        type: Initialized
      - lastTransitionTime: "2026-12-26T01:28:07Z"
        status: "True"
        type: Ready
      - lastTransitionTime: "2026-12-26T01:28:07Z"
        status: "True"
        type: ContainersReady
      - lastTransitionTime: "2026-12-26T01:28:05Z"
        status: "True"
        type: PodScheduled
      containerStatuses:
      - name: app
        restartCount: 0
        state:
          running:
            startedAt: "2026-12-26T01:28:06Z"
      phase: Running
      startTime: "2026-12-26T01:28:05Z"
  kind: PodList
  metadata: {}
- apiVersion: apps/v1
  items:
  - metadata:
      creationTimestamp: "2026-12-26T01:28:05Z"
      generation: 2
      labels:
        app: web
        pod-template-hash: 54478b4f4f
      name: web-54478b4f4f
      namespace: default
      ownerReferences:
      - apiVersion: apps/v1
        blockOwnerDeletion: true
        controller: true
        kind: Deployment
        name: web
        uid: 91f6f48c-36c6-477b-8470-84fd6f5dbb81
      uid: 320a923c-0b7c-43c3-a98d-13135e940010
    spec:
      replicas: 2
      selector:
        matchLabels:
          app: web
          pod-template-hash: 54478b4f4f
      template:
        metadata:
          labels:
            app: web
            pod-template-hash: 54478b4f4f
        spec:
          containers:
          - name: app
            readinessProbe:
              failureThreshold: 3
              periodSeconds: 10
              successThreshold: 1
              timeoutSeconds: 1
            resources:
              requests:
                cpu: "1"
    status:
      availableReplicas: 2
      fullyLabeledReplicas: 2
      observedGeneration: 2
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
  kind: ReplicaSetList
  metadata: {}
- apiVersion: metrics.k8s.io/v1beta1
  items:
  - containers:
    - name: app
      usage:
        cpu: 1500m
        memory: 16Mi
    metadata:
      creationTimestamp: "2026-12-26T01:28:45Z"
      labels:
        app: web
        pod-template-hash: 54478b4f4f
      name: web-54478b4f4f-g8w98
      namespace: default
    timestamp: "2026-12-26T01:28:45Z"
    window: 0s
  - containers:
    - name: app
      usage:
        cpu: 1500m
        memory: 16Mi
    metadata:
      creationTimestamp: "2026-12-26T01:28:45Z"
      labels:
        app: web
        pod-template-hash: 54478b4f4f
      name: web-54478b4f4f-nnd5j
      namespace: default
    timestamp: "2026-12-26T01:28:45Z"
    window: 0s
  kind: PodMetricsList
  metadata:
    selfLink: /apis/metrics.k8s.io/v1beta1/namespaces/default/pods
  selector: {}
kind: List

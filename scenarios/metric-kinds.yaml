description: >-
  Every type of metric with every type of target, each with its own workload. After 22 s each metric rises by half, and 2
  pods become 3. See docs/metrics.md.
duration: 2m
workloads:
- load: {cpu: {steps: [[0, 800m], [22, 1200m]]}}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: resource-utilization}
    spec:
      replicas: 2
      selector: {matchLabels: {app: resource-utilization}}
      template:
        metadata: {labels: {app: resource-utilization}}
        spec:
          containers:
          - {name: app, image: example/web:1, resources: {requests: {cpu: 500m}}}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: resource-utilization}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: resource-utilization}
      minReplicas: 2
      maxReplicas: 9
      metrics:
      - type: Resource
        resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}
- load: {memory: {steps: [[0, 400Mi], [22, 600Mi]]}}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: resource-average}
    spec:
      replicas: 2
      selector: {matchLabels: {app: resource-average}}
      template:
        metadata: {labels: {app: resource-average}}
        spec:
          containers:
          - {name: app, image: example/web:1}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: resource-average}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: resource-average}
      minReplicas: 2
      maxReplicas: 9
      metrics:
      - type: Resource
        resource: {name: memory, target: {type: AverageValue, averageValue: 200Mi}}
- load: {cpu: {steps: [[0, 1], [22, 1500m]]}, shares: {app: 4, proxy: 1}}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: container-utilization}
    spec:
      replicas: 2
      selector: {matchLabels: {app: container-utilization}}
      template:
        metadata: {labels: {app: container-utilization}}
        spec:
          containers:
          - {name: app, image: example/web:1, resources: {requests: {cpu: 500m}}}
          - {name: proxy, image: example/proxy:1, resources: {requests: {cpu: 500m}}}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: container-utilization}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: container-utilization}
      minReplicas: 2
      maxReplicas: 9
      metrics:
      - type: ContainerResource
        containerResource: {name: cpu, container: app, target: {type: Utilization, averageUtilization: 80}}
- load: {cpu: {steps: [[0, 1], [22, 1500m]]}, shares: {app: 4, proxy: 1}}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: container-average}
    spec:
      replicas: 2
      selector: {matchLabels: {app: container-average}}
      template:
        metadata: {labels: {app: container-average}}
        spec:
          containers:
          - {name: app, image: example/web:1, resources: {requests: {cpu: 500m}}}
          - {name: proxy, image: example/proxy:1, resources: {requests: {cpu: 500m}}}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: container-average}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: container-average}
      minReplicas: 2
      maxReplicas: 9
      metrics:
      - type: ContainerResource
        containerResource: {name: cpu, container: app, target: {type: AverageValue, averageValue: 400m}}
- load: {pods: {requests_per_second: {steps: [[0, 200], [22, 300]]}}}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: pods-average}
    spec:
      replicas: 2
      selector: {matchLabels: {app: pods-average}}
      template:
        metadata: {labels: {app: pods-average}}
        spec:
          containers:
          - {name: app, image: example/web:1}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: pods-average}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: pods-average}
      minReplicas: 2
      maxReplicas: 9
      metrics:
      - type: Pods
        pods:
          metric: {name: requests_per_second}
          target: {type: AverageValue, averageValue: "100"}
- load: {objects: {Ingress.networking.k8s.io/shop: {latency_seconds: {steps: [[0, 200m], [22, 300m], [37, 200m]]}}}}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: object-value}
    spec:
      replicas: 2
      selector: {matchLabels: {app: object-value}}
      template:
        metadata: {labels: {app: object-value}}
        spec:
          containers:
          - {name: app, image: example/web:1}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: object-value}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: object-value}
      minReplicas: 2
      maxReplicas: 9
      metrics:
      - type: Object
        object:
          describedObject: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: shop}
          metric: {name: latency_seconds}
          target: {type: Value, value: 200m}
- load: {objects: {Ingress.networking.k8s.io/shop: {requests_per_second: {steps: [[0, 200], [22, 300]]}}}}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: object-average}
    spec:
      replicas: 2
      selector: {matchLabels: {app: object-average}}
      template:
        metadata: {labels: {app: object-average}}
        spec:
          containers:
          - {name: app, image: example/web:1}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: object-average}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: object-average}
      minReplicas: 2
      maxReplicas: 9
      metrics:
      - type: Object
        object:
          describedObject: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: shop}
          metric: {name: requests_per_second}
          target: {type: AverageValue, averageValue: "100"}
- load: {external: {oldest_message_seconds: {steps: [[0, 60], [22, 90], [37, 60]]}}}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: external-value}
    spec:
      replicas: 2
      selector: {matchLabels: {app: external-value}}
      template:
        metadata: {labels: {app: external-value}}
        spec:
          containers:
          - {name: app, image: example/worker:1}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: external-value}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: external-value}
      minReplicas: 2
      maxReplicas: 9
      metrics:
      - type: External
        external:
          metric: {name: oldest_message_seconds}
          target: {type: Value, value: "60"}
- load: {external: {messages: [{labels: {queue: orders}, value: {steps: [[0, 60], [22, 90]]}}]}}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: external-average}
    spec:
      replicas: 2
      selector: {matchLabels: {app: external-average}}
      template:
        metadata: {labels: {app: external-average}}
        spec:
          containers:
          - {name: app, image: example/worker:1}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: external-average}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: external-average}
      minReplicas: 2
      maxReplicas: 9
      metrics:
      - type: External
        external:
          metric: {name: messages, selector: {matchLabels: {queue: orders}}}
          target: {type: AverageValue, averageValue: "30"}

# Kinds for random sequences of server-side applies. A configuration is the object with some of the parts or, unless `whole` is
# set, only a part. All objects are valid, because the embedded API server does not check everything, for example the volumes of pods.
- path: /api/v1/namespaces/{ns}/configmaps
  object: {apiVersion: v1, kind: ConfigMap}
  parts:
  - {data: {a: "1"}}
  - {data: {a: "2", b: "1"}}
  - {data: {c: "1"}}
  - {data: {}}
  - {binaryData: {d: AA==}}
  - {metadata: {labels: {x: red}}}
  - {metadata: {labels: {x: blue, y: red}}}
  - {metadata: {annotations: {x: red}}}
  - {metadata: {finalizers: [example.com/a]}}
  - {metadata: {finalizers: [example.com/b, example.com/a]}}
  - {metadata: {ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: u1}]}}
- path: /apis/apps/v1/namespaces/{ns}/deployments
  object: {apiVersion: apps/v1, kind: Deployment, spec: {selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: "i:1"}]}}}}
  scale: true
  status: {status: {conditions: [{type: Seen, status: "True"}]}}
  parts:
  - {spec: {replicas: 2}}
  - {spec: {replicas: 3, paused: true}}
  - {spec: {minReadySeconds: 5, strategy: {type: Recreate}}}
  - {spec: {strategy: {rollingUpdate: {maxSurge: 1}}}}
  - {spec: {template: {metadata: {labels: {tier: web}}}}}
  - {spec: {template: {metadata: {annotations: {n: "1"}}}}}
  - {spec: {template: {spec: {nodeSelector: {disk: ssd}}}}}
  - {spec: {template: {spec: {containers: [{name: c, image: "i:2"}]}}}}
  - {spec: {template: {spec: {containers: [{name: c, image: "i:1", ports: [{containerPort: 80}, {containerPort: 81, name: m}]}]}}}}
  - {spec: {template: {spec: {containers: [{name: c, image: "i:1", ports: [{containerPort: 81, protocol: UDP}]}, {name: d, image: "j:1"}]}}}}
  - {spec: {template: {spec: {containers: [{name: d, image: "j:1", env: [{name: A, value: "1"}, {name: B, value: "2"}]}, {name: c, image: "i:1", args: [x]}]}}}}
  - {spec: {template: {spec: {containers: [{name: c, image: "i:1", resources: {requests: {cpu: 100m}}, env: [{name: B, value: "3"}]}]}}}}
  - {spec: {template: {spec: {volumes: [{name: v, emptyDir: {}}], tolerations: [{key: a, operator: Exists}]}}}}
  - {spec: {template: {spec: {volumes: [{name: v, emptyDir: {medium: Memory}}]}}}}
  - {metadata: {labels: {x: red}}}
  - {metadata: {labels: {x: blue, y: red}}}
- path: /api/v1/namespaces/{ns}/services
  object: {apiVersion: v1, kind: Service, spec: {clusterIP: None, selector: {app: a}, ports: [{name: a, port: 80}]}}
  whole: true
  parts:
  - {spec: {selector: {app: b, tier: web}}}
  - {spec: {publishNotReadyAddresses: true}}
  - {spec: {ports: [{name: a, port: 80}, {name: b, port: 81}]}}
  - {spec: {ports: [{name: b, port: 81, targetPort: 8081}, {name: d, port: 53, protocol: UDP}]}}
  - {metadata: {labels: {x: red}}}
- path: /apis/autoscaling/v2/namespaces/{ns}/horizontalpodautoscalers
  object: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, spec: {maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}
  status: {status: {currentReplicas: 1, desiredReplicas: 2, conditions: [{type: AbleToScale, status: "True"}]}}
  parts:
  - {spec: {minReplicas: 2}}
  - {spec: {minReplicas: 3, maxReplicas: 9}}
  - {spec: {behavior: {scaleDown: {stabilizationWindowSeconds: 60}}}}
  - {spec: {behavior: {scaleUp: {policies: [{type: Pods, value: 4, periodSeconds: 60}]}}}}
  - {spec: {metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}]}}
  - {spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: api}}}
  - {metadata: {labels: {x: red}}}
  other:
    path: /apis/autoscaling/v1/namespaces/{ns}/horizontalpodautoscalers
    object: {apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, spec: {maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}
    parts:
    - {spec: {minReplicas: 2}}
    - {spec: {targetCPUUtilizationPercentage: 60}}
    - {spec: {targetCPUUtilizationPercentage: 70, maxReplicas: 9}}
    - {metadata: {labels: {x: red}}}
- path: /apis/{run}.example.com/v1/namespaces/{ns}/gears
  first:
  - do: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions
    body: {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: "gears.{run}.example.com"}, spec: {group: "{run}.example.com", scope: Namespaced, names: {plural: gears, kind: Gear}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {text: {type: string}, replicas: {type: integer}, filled: {type: string, default: z}, tags: {type: array, items: {type: string}, x-kubernetes-list-type: set}, plain: {type: array, items: {type: string}}, parts: {type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [k, l], items: {type: object, required: [k], properties: {k: {type: string}, l: {type: string, default: m}, v: {type: integer}}}}, whole: {type: object, x-kubernetes-map-type: atomic, additionalProperties: {type: string}}, labels: {type: object, additionalProperties: {type: string}}, free: {type: object, x-kubernetes-preserve-unknown-fields: true}}}, status: {type: object, properties: {replicas: {type: integer}, text: {type: string}}}}}}, subresources: {status: {}, scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}}}]}}
    want: 201
  - do: GET /apis/{run}.example.com/v1/namespaces/{ns}/gears
    want: 200
    wait: true
  object: {apiVersion: "{run}.example.com/v1", kind: Gear}
  scale: true
  status: {status: {text: seen}}
  parts:
  - {spec: {text: a}}
  - {spec: {text: b, replicas: 2}}
  - {spec: {tags: [a, b]}}
  - {spec: {tags: [c, a]}}
  - {spec: {plain: [a, b]}}
  - {spec: {parts: [{k: a, v: 1}, {k: b, l: p}]}}
  - {spec: {parts: [{k: b, l: p, v: 2}, {k: a, l: o}]}}
  - {spec: {whole: {a: "1"}}}
  - {spec: {whole: {b: "1"}}}
  - {spec: {labels: {a: "1", b: "2"}}}
  - {spec: {labels: {b: "3"}}}
  - {spec: {free: {a: {b: 1}}}}
  - {spec: {free: {a: {c: [1, 2]}}}}

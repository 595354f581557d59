about: Pods, as clients and the default admission plugins make them.
scripts:
- name: a pod is replaced when nothing but what may change does
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {automountServiceAccountToken: false, containers: [{name: c, image: "i:1"}]}}
    keep: {rv: /metadata/resourceVersion}
    want: 201
  - do: PUT /api/v1/namespaces/{ns}/pods/a
    body:
      apiVersion: v1
      kind: Pod
      metadata: {name: a, resourceVersion: "{rv}", labels: {app: b}}
      spec: &spec
        automountServiceAccountToken: false
        serviceAccountName: default
        priority: 0
        preemptionPolicy: PreemptLowerPriority
        enableServiceLinks: true
        containers: [{name: c, image: "i:2"}]
        tolerations:
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 300}
    want: 200
  - do: PUT /api/v1/namespaces/{ns}/pods/a
    body: {apiVersion: v1, kind: Pod, metadata: {name: a, resourceVersion: "{rv}"}, spec: *spec}
    want: 409
- name: a token is mounted unless it is declined
  steps:
  - do: POST /api/v1/namespaces/{ns}/serviceaccounts
    body: {apiVersion: v1, kind: ServiceAccount, metadata: {name: quiet}, automountServiceAccountToken: false, imagePullSecrets: [{name: s}]}
    want: 201
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: quiet}, spec: {serviceAccountName: quiet, containers: [{name: c, image: "i:1"}]}}
    want: 201
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {initContainers: [{name: i, image: i}], containers: [{name: c, image: "i:1", volumeMounts: [{name: v, mountPath: /v}]}], volumes: [{name: v}]}}
    want: 201
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {serviceAccountName: absent, containers: [{name: c, image: "i:1"}]}}
    want: 403
- name: priorities and tolerations
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {automountServiceAccountToken: false, priorityClassName: system-cluster-critical, containers: [{name: c, image: "i:1"}]}}
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: d}, spec: {automountServiceAccountToken: false, tolerations: [{operator: Exists}], containers: [{name: c, image: "i:1"}]}}
    want: 201
- name: requests follow limits, and the class follows both
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {automountServiceAccountToken: false, containers: [{name: c, image: i, resources: {limits: {cpu: 1, memory: 1Gi}}}]}}
    want: 201
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {automountServiceAccountToken: false, containers: [{name: c, image: i, resources: {limits: {cpu: 1}, requests: {memory: 1Mi}}}]}}
    want: 201
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: c}, spec: {automountServiceAccountToken: false, containers: [{name: c, image: i, ports: [{containerPort: 80, name: web}], env: [{name: A, valueFrom: {fieldRef: {fieldPath: status.podIP}}}], livenessProbe: {httpGet: {port: web}}, readinessProbe: {tcpSocket: {port: 80}}}]}}
    want: 201
- name: a pod in a namespace that is going or is not there
  steps:
  - do: POST /api/v1/namespaces/{ns}-absent/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: c, image: i}]}}
    want: 404
  - do: DELETE /api/v1/namespaces/{ns}
    want: 200
  - do: POST /api/v1/namespaces/{ns}/configmaps
    body: {apiVersion: v1, kind: ConfigMap, metadata: {name: a}}
    want: 403
  - do: DELETE /api/v1/namespaces/default
    want: 403
- name: a strategic patch whose merge key is a map
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {automountServiceAccountToken: false, containers: [{name: c, image: "i:1"}]}}
    want: 201
  - do: PATCH /api/v1/namespaces/{ns}/pods/a
    as: application/strategic-merge-patch+json
    body: {spec: {containers: [{name: {}, image: "i:1"}]}}
- name: what may not change of a pod
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {automountServiceAccountToken: false, activeDeadlineSeconds: 100, containers: [{name: c, image: "i:1"}]}}
    want: 201
  - do: PATCH /api/v1/namespaces/{ns}/pods/a
    as: application/strategic-merge-patch+json
    body: {spec: {containers: [{name: d, image: "i:1"}]}}
    want: 422
  - do: PATCH /api/v1/namespaces/{ns}/pods/a
    as: application/strategic-merge-patch+json
    body: {spec: {activeDeadlineSeconds: {a: b}}}
    want: 422
  - do: PATCH /api/v1/namespaces/{ns}/pods/a
    body: {metadata: {name: b}}
    want: 400
- name: a status has no part in the owners and the end of a pod
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {automountServiceAccountToken: false, containers: [{name: c, image: i}]}}
    want: 201
  - do: PATCH /api/v1/namespaces/{ns}/pods/a/status
    body: {metadata: {ownerReferences: [{apiVersion: v1, kind: Pod, name: b, uid: u}], deletionTimestamp: "2020-01-01T00:00:00Z"}, status: {phase: Running}}
    want: 200
- name: a wrong type inside an embedded struct is reported with its name
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: c, image: i, livenessProbe: {tcpSocket: {host: 5}}}]}}
    want: 400
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: c, image: i, env: [{name: e, valueFrom: {configMapKeyRef: {name: 5}}}]}]}}
    want: 400
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: c, image: i}], volumes: [{name: v, emptyDir: 5}]}}
    want: 400

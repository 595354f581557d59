about: ReplicaSets and ReplicationControllers.
bodies:
  web:
    apiVersion: apps/v1
    kind: ReplicaSet
    metadata: {name: web}
    spec:
      replicas: 3
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web, tier: front}}
        spec: {nodeName: n1, containers: [{name: app, image: "app:1"}]}
  rc:
    apiVersion: v1
    kind: ReplicationController
    metadata: {name: web}
    spec:
      replicas: 3
      selector: {app: web}
      template:
        metadata: {labels: {app: web}}
        spec: {nodeName: n1, containers: [{name: app, image: "app:1"}]}
  pod:
    apiVersion: v1
    kind: Pod
    metadata: {name: lone, labels: {app: web}}
    spec: {nodeName: n1, containers: [{name: app, image: "app:1"}]}
scripts:
- name: a ReplicaSet makes and replaces pods
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web}
  - settle: still
  - settle: plays
  - pods: {count: 1, be: deleted}
  - settle: still
  - pods: {where: {status: {phase: Running}}, count: 1, be: gone}
  - settle: still
  - settle: plays
- name: a ReplicationController makes and replaces pods
  steps:
  - do: POST /api/v1/namespaces/{ns}/replicationcontrollers
    body: {use: rc}
  - settle: still
  - settle: plays
  - pods: {count: 1, be: deleted}
  - settle: still
  - settle: plays
  - do: PATCH /api/v1/namespaces/{ns}/replicationcontrollers/web/scale
    body: {spec: {replicas: 1}}
  - settle: plays
- name: pods that have ended are replaced and stay
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web}
  - settle: plays
  - pods: {count: 1, be: failed}
  - settle: still
  - pods: {where: {status: {phase: Pending}}, count: 1, be: succeeded}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/web
    body: {spec: {replicas: 0}}
  - settle: plays
- name: a ReplicaSet with no replicas, and one that is scaled to none
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 0}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/web
    body: {spec: {template: {metadata: {annotations: {v: "2"}}}}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/web
    body: {spec: {replicas: 2}}
  - settle: plays
- name: a new template applies only to new pods
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 1}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/web
    body: {spec: {replicas: 2, template: {metadata: {labels: {tier: back}, annotations: {v: "2"}, finalizers: [example.com/hold]}}}}
  - settle: still
  - pods: {where: {metadata: {labels: {tier: back}}}, patch: {metadata: {finalizers: ~}}}
  - settle: still
- name: a pod without a controller is adopted, and a surplus one is deleted
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {use: pod}
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 2}}
  - settle: still
  - settle: plays
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {use: pod, metadata: {name: late}}
  - settle: still
  - settle: plays
- name: a pod that loses its label is released and replaced, and deleted when it gets the label back
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 2}}
  - settle: plays
  - pods: {count: 1, patch: {metadata: {labels: {app: other}, annotations: {mark: m}}}}
  - settle: still
  - settle: plays
  # Do this before it is adopted. Otherwise the controller may choose while it is still ready.
  - pods: {where: {metadata: {annotations: {mark: m}}}, be: running}
  - pods: {where: {metadata: {annotations: {mark: m}}}, patch: {metadata: {labels: {app: web}}}}
  - settle: still
  - settle: plays
- name: a pod that loses its label while it is being deleted has no controller
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 2}}
  - settle: plays
  - pods: {count: 1, be: deleted}
  - settle: still
  - pods: {where: {metadata: {deletionGracePeriodSeconds: 30}}, patch: {metadata: {labels: {app: other}}}}
  - settle: still
- name: a label beside the selector is counted
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 2}}
  - settle: plays
  - pods: {count: 1, patch: {metadata: {labels: {tier: ~}}}}
  - settle: still
- name: pods of others, pods that end and pods that have ended are not adopted
  steps:
  - do: POST /api/v1/namespaces/{ns}/configmaps
    body: {apiVersion: v1, kind: ConfigMap, metadata: {name: boss}}
    keep: {uid: /metadata/uid}
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {use: pod, metadata: {name: a, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: boss, uid: "{uid}", controller: true}]}}
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {use: pod, metadata: {name: b, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: boss, uid: "{uid}"}]}}
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {use: pod, metadata: {name: c}}
  - do: DELETE /api/v1/namespaces/{ns}/pods/c
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {use: pod, metadata: {name: d}}
  - do: PATCH /api/v1/namespaces/{ns}/pods/d/status
    body: {status: {phase: Failed}}
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 2}}
  - settle: still
  - settle: plays
- name: two ReplicaSets with the same selector each keep their own
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 2}}
  - settle: plays
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    # Without a cost, it could delete its own pod or the adopted ones, as it likes.
    body: {use: web, metadata: {name: rival}, spec: {replicas: 1, template: {metadata: {annotations: {controller.kubernetes.io/pod-deletion-cost: "1"}}}}}
  - settle: plays
  - do: DELETE /apis/apps/v1/namespaces/{ns}/replicasets/web
    body: {propagationPolicy: Orphan}
  - settle: still
  - settle: plays
- name: pods are available only after their minimum of ready seconds
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 2, minReadySeconds: 2}}
  - settle: still
  - pods: {be: ready}
  - settle: still
    until: {object: ReplicaSet/web, has: {status: {availableReplicas: 2}}}
- name: pods that cannot be created are reported in a condition and in events
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, spec: {replicas: 2, template: {spec: {serviceAccountName: nobody}}}}
  - settle: still
  - do: POST /api/v1/namespaces/{ns}/serviceaccounts
    body: {apiVersion: v1, kind: ServiceAccount, metadata: {name: nobody}}
  - settle: still
    until: {object: ReplicaSet/web, has: {status: {replicas: 2}}}
    within: 60
- name: a ReplicaSet with a finalizer that is being deleted keeps counting
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: web, metadata: {finalizers: [example.com/hold]}, spec: {replicas: 2}}
  - settle: plays
  - do: DELETE /apis/apps/v1/namespaces/{ns}/replicasets/web
  - settle: still
  - pods: {count: 1, be: gone}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/web
    body: {metadata: {finalizers: ~}}
  - settle: still
  - settle: plays
- name: selectors with expressions
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {use: pod, metadata: {name: a, labels: {app: ~, tier: front}}}
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {use: pod, metadata: {name: b, labels: {app: ~, tier: front, canary: "1"}}}
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body:
      use: web
      spec:
        selector: {matchLabels: ~, matchExpressions: [{key: tier, operator: In, values: [front, back]}, {key: canary, operator: DoesNotExist}]}
  - settle: still
  - settle: plays
- name: a ReplicationController adopts and releases pods, and reports those it cannot create
  steps:
  - do: POST /api/v1/namespaces/{ns}/pods
    body: {use: pod}
  - do: POST /api/v1/namespaces/{ns}/replicationcontrollers
    body: {use: rc, spec: {replicas: 2, template: {spec: {serviceAccountName: nobody}}}}
  - settle: still
  - do: POST /api/v1/namespaces/{ns}/serviceaccounts
    body: {apiVersion: v1, kind: ServiceAccount, metadata: {name: nobody}}
  - settle: still
    until: {object: ReplicationController/web, has: {status: {replicas: 2}}}
    within: 60
  - settle: plays
  - do: PATCH /api/v1/namespaces/{ns}/pods/lone
    body: {metadata: {labels: {app: other}}}
  - settle: plays
  - do: DELETE /api/v1/namespaces/{ns}/replicationcontrollers/web
    body: {propagationPolicy: Orphan}
  - settle: still
- name: a ReplicationController is deleted in the foreground, and with its default propagation policy
  steps:
  - do: POST /api/v1/namespaces/{ns}/replicationcontrollers
    body: {use: rc, spec: {minReadySeconds: 1}}
  - settle: plays
    until: {object: ReplicationController/web, has: {status: {replicas: 3}}}
  - do: DELETE /api/v1/namespaces/{ns}/replicationcontrollers/web
    body: {propagationPolicy: Foreground}
  - settle: still
  - settle: plays
  - do: POST /api/v1/namespaces/{ns}/replicationcontrollers
    body: {use: rc}
  - settle: plays
  - do: DELETE /api/v1/namespaces/{ns}/replicationcontrollers/web
  - settle: still
  - settle: plays

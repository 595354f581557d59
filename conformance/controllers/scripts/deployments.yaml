about: Deployments that are paused, scaled, late or annotated, or that adopt ReplicaSets.
bodies:
  web:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 3
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}}
        spec: {nodeName: n1, containers: [{name: app, image: "app:1"}]}
  v2: {spec: {template: {metadata: {annotations: {v: "2"}}}}}
  v1: {spec: {template: {metadata: {annotations: ~}}}}
  set:
    apiVersion: apps/v1
    kind: ReplicaSet
    metadata: {name: mine, labels: {app: web, pod-template-hash: abc}}
    spec:
      replicas: 1
      selector: {matchLabels: {app: web, pod-template-hash: abc}}
      template:
        metadata: {labels: {app: web, pod-template-hash: abc}}
        spec: {nodeName: n1, containers: [{name: app, image: "app:1"}]}
scripts:
- name: a paused Deployment does not roll out until it is resumed
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {paused: true}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {replicas: 5}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {paused: ~}}
  - settle: plays
- name: a Deployment that is paused from the beginning has no pods
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {paused: true}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {paused: false}}
  - settle: plays
- name: a paused rollout keeps its proportions when it is scaled
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 4, strategy: {rollingUpdate: {maxSurge: 2, maxUnavailable: 1}}}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2}
  - pods: {where: {status: {phase: Pending}}, count: 1, be: ready}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {paused: true}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {replicas: 9}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {replicas: 3}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {replicas: 0}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {paused: false, replicas: 2}}
  - settle: plays
- name: scaling up during a rollout keeps the proportions
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 6, strategy: {rollingUpdate: {maxSurge: 3, maxUnavailable: 2}}}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {replicas: 10}}
  - settle: still
  - settle: plays
- name: scaling down during a rollout keeps the proportions
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 8, strategy: {rollingUpdate: {maxSurge: 3, maxUnavailable: 2}}}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {replicas: 5}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {replicas: 1}}
  - settle: still
  - settle: plays
- name: new replicas are divided among three templates
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 5, strategy: {rollingUpdate: {maxSurge: 2, maxUnavailable: 1}}}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2}
  - pods: {where: {status: {phase: Pending}}, count: 1, be: ready}
  - pods: {where: {status: {phase: Pending}}, count: 1, be: ready}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {template: {metadata: {annotations: {v: "3"}}}}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {replicas: 11}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {replicas: 4}}
  - settle: still
- name: a Deployment is scaled to zero and back
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web/scale
    body: {spec: {replicas: 0}}
  - settle: still
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web/scale
    body: {spec: {replicas: 4}}
  - settle: still
  - settle: plays
- name: scaling and a new template at the same time
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2, spec: {replicas: 6}}
  - settle: still
  - settle: plays
- name: a rollout without progress exceeds its deadline, and recovers when it continues
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 2, progressDeadlineSeconds: 2}}
  - settle: still
    until: {object: Deployment/web, has: {status: {conditions: [{reason: ProgressDeadlineExceeded}]}}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2}
  - settle: still
    until: {object: Deployment/web, has: {status: {conditions: [{reason: ProgressDeadlineExceeded}]}}}
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {paused: true}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {paused: false}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v1}
  - settle: plays
- name: without a deadline there is no condition about progress
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 1, progressDeadlineSeconds: 2147483647}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2, spec: {paused: true}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {paused: false, progressDeadlineSeconds: 60}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {progressDeadlineSeconds: 2147483647}}
  - settle: still
- name: the newest ReplicaSet gets most annotations of its Deployment
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body:
      use: web
      metadata: {annotations: {a: "1", kubernetes.io/change-cause: first, deployment.kubernetes.io/revision: "7", deployment.kubernetes.io/desired-replicas: "9"}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {metadata: {annotations: {a: ~, b: "2", kubernetes.io/change-cause: second}}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {metadata: {labels: {x: "y1"}, annotations: {deployment.kubernetes.io/revision: "40"}}}
  - settle: still
- name: revisions continue after the highest one
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 1}}
  - settle: plays
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: set, metadata: {annotations: {deployment.kubernetes.io/revision: "12"}}, spec: {replicas: 0, template: {metadata: {annotations: {v: other}}}}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {spec: {template: {metadata: {annotations: {v: other}}}}}
  - settle: plays
- name: a ReplicaSet with the template is adopted as the newest
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: set}
  - settle: plays
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web}
  - settle: still
  - settle: plays
- name: a ReplicaSet that another template has is adopted and rolled over
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: set, spec: {replicas: 2, template: {metadata: {annotations: {v: "0"}}}}}
  - settle: plays
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web}
  - settle: still
  - settle: plays
- name: a ReplicaSet that loses its label is released, and taken back with it
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: set, spec: {replicas: 2, template: {metadata: {annotations: {v: "2"}}}}}
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 2}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/mine
    body: {metadata: {labels: {app: other}}}
  - settle: still
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/mine
    body: {metadata: {labels: {app: web}}}
  - settle: still
  - settle: plays
- name: the newest ReplicaSet comes back when it is deleted
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: set}
  - settle: plays
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 2}}
  - settle: plays
  - do: DELETE /apis/apps/v1/namespaces/{ns}/replicasets/mine
  - settle: still
  - settle: plays
- name: replicas of a ReplicaSet that somebody else has changed are corrected
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: set}
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 2}}
  - settle: plays
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/mine
    body: {spec: {replicas: 5}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/mine
    body: {metadata: {annotations: {deployment.kubernetes.io/desired-replicas: "1"}}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/replicasets/mine
    body: {metadata: {annotations: {deployment.kubernetes.io/revision: x}}}
  - settle: still
- name: pods that cannot be created are reported by the ReplicaSet and the Deployment
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {template: {spec: {serviceAccountName: nobody}}}}
  - settle: still
  - do: POST /api/v1/namespaces/{ns}/serviceaccounts
    body: {apiVersion: v1, kind: ServiceAccount, metadata: {name: nobody}}
  - settle: still
    until: {object: Deployment/web, has: {status: {replicas: 3}}}
    within: 60
  - settle: plays
- name: two Deployments with the same selector leave each other's ReplicaSets
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 1}}
  - settle: plays
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    # Of two ReplicaSets with its template it keeps the older, and within one second the first by name. Both must be that of web.
    # The largest deadline means none, and so there is no Progressing condition. Its message would differ from run to run,
    # because upstream changes it only if it happens to write a status before the rollout ends.
    body: {use: web, metadata: {name: younger}, spec: {replicas: 1, progressDeadlineSeconds: 2147483647}}
  - settle: plays
  - do: DELETE /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {propagationPolicy: Orphan}
  - settle: still
  - settle: plays
- name: a Deployment deleted in the background is deleted with all its dependents
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web}
  - settle: plays
  - do: DELETE /apis/apps/v1/namespaces/{ns}/deployments/web
  - settle: still
  - settle: plays
- name: a Deployment deleted in the foreground is deleted last
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web}
  - settle: plays
  - do: DELETE /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {propagationPolicy: Foreground}
  - settle: still
  - settle: plays
- name: a Deployment that orphans leaves its ReplicaSets, and a new one adopts them
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web}
  - settle: plays
  - do: DELETE /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {propagationPolicy: Orphan}
  - settle: still
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 2}}
  - settle: still
  - settle: plays
- name: a Deployment that is being deleted and has a finalizer does not act
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, metadata: {finalizers: [example.com/hold]}}
  - settle: plays
  - do: DELETE /apis/apps/v1/namespaces/{ns}/deployments/web
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {use: v2, spec: {replicas: 1}}
  - settle: still
  - do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/web
    body: {metadata: {finalizers: ~}}
  - settle: still
  - settle: plays
- name: a name that another ReplicaSet has is skipped
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 0}}
  - settle: still
  - do: GET /apis/apps/v1/namespaces/{ns}/replicasets
    keep: {name: /items/0/metadata/name}
  - do: DELETE /apis/apps/v1/namespaces/{ns}/deployments/web
  - settle: still
  - do: POST /apis/apps/v1/namespaces/{ns}/replicasets
    body: {use: set, metadata: {name: "{name}", labels: {app: other}}, spec: {replicas: 0}}
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, spec: {replicas: 1}}
  - settle: plays
- name: a ReplicaSet that cannot be created is reported by the Deployment
  steps:
  - do: POST /apis/apps/v1/namespaces/{ns}/deployments
    body: {use: web, metadata: {name: web}, spec: {template: {metadata: {labels: {pod-template-hash: other}}}}}
  - settle: plays

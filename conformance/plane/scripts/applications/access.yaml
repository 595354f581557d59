about: The roles and network policies that charts bring along, and what the server stores of them.
scripts:
- name: roles and their bindings
  steps:
  - do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles
    want: 201
    body:
      apiVersion: rbac.authorization.k8s.io/v1
      kind: Role
      metadata: {name: "web:reader"}
      rules: [{apiGroups: [""], resources: [pods], verbs: [get, list]}]
  - do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
    want: 201
    body:
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: web}
      roleRef: {kind: Role, name: "web:reader"}
      subjects: [{kind: ServiceAccount, name: web}, {kind: Group, name: team}]
  - do: POST /apis/rbac.authorization.k8s.io/v1/clusterroles
    want: 201
    body:
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: "{ns}-metrics"}
      rules: [{nonResourceURLs: [/metrics], verbs: [get]}]
  - do: POST /apis/rbac.authorization.k8s.io/v1/clusterrolebindings
    want: 201
    body:
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata: {name: "{ns}-metrics"}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "{ns}-metrics"}
      subjects: [{kind: ServiceAccount, name: web, namespace: "{ns}"}]
  - do: DELETE /apis/rbac.authorization.k8s.io/v1/clusterrolebindings/{ns}-metrics
    want: 200
- name: network policies get their defaults
  steps:
  - do: POST /apis/networking.k8s.io/v1/namespaces/{ns}/networkpolicies
    want: 201
    body:
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: web}
      spec:
        podSelector: {matchLabels: {app: web}}
        ingress: [{ports: [{port: http}], from: [{namespaceSelector: {}}]}]
        egress: [{}]
  - do: POST /apis/networking.k8s.io/v1/namespaces/{ns}/networkpolicies
    want: 201
    body:
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: nobody}
      spec: {podSelector: {}}

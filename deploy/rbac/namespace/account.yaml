# Written by `cargo xtask gen`; docs/permissions.md says which file is for what.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: flyball-controller
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: flyball-controller-lease
  namespace: kube-system
rules:
# Creates the Lease for the leader election. RBAC cannot restrict this to one name.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
# Reads and renews this Lease and no other. Its name is the value of --leader-elect-resource-name.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [flyball-controller]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: flyball-controller-lease
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: flyball-controller-lease
subjects:
- kind: ServiceAccount
  name: flyball-controller
  namespace: kube-system

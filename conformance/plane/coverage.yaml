# Why some combinations of verb, kind and outcome have no request.
- outcomes: ["410"]
  reason: A resourceVersion expires by its age or by the number of later changes. A script can cause neither; the embedded API server's own tests do.
- outcomes: ["405"]
  reason: Whether a method is allowed depends on the path and not on the verb; a method that is not allowed is counted as the most similar verb.
- outcomes: ["409"]
  verbs: [get, list, watch, deletecollection]
  reason: Reads cannot conflict, and deleting a collection continues if somebody else has already deleted an object.
- outcomes: ["415"]
  verbs: [get, list, watch]
  reason: There is no body.
- outcomes: ["400", "422"]
  verbs: [get]
  reason: Reading one object has no options that are validated; an invalid resourceVersion gives 500, which has a request.
- outcomes: ["404"]
  verbs: [list, watch, deletecollection]
  reason: If a collection is empty, or its namespace does not exist, the result is an empty list.
- outcomes: ["401", "404", "406", "415", "422", "400", "2xx"]
  verbs: [deletecollection]
  resources: [namespaces]
  reason: Namespaces are deleted one by one; the collection does not allow DELETE.
- outcomes: ["404"]
  verbs: [create]
  resources: [namespaces]
  reason: A namespace has no parent that could be missing.
- outcomes: ["404"]
  verbs: [update]
  resources: [events, leases.coordination.k8s.io]
  reason: A PUT creates the object if it does not exist.
- outcomes: ["2xx", "400", "401", "404", "405", "406", "409", "415", "422"]
  resources: [customresourcedefinitions.apiextensions.k8s.io, customresourcedefinitions.apiextensions.k8s.io/status, .example.com, .example.com/status, .example.com/scale]
  reason: Definitions and their objects have their own scripts, which create the definition first; the templates need kinds that always exist.
- outcomes: ["2xx", "400", "401", "404", "405", "406", "409", "415", "422"]
  resources:
  - services
  - services/status
  - resourcequotas
  - resourcequotas/status
  - events.events.k8s.io
  - nodes
  - nodes/status
  - daemonsets.apps
  - jobs.batch
  - ingresses.networking.k8s.io
  - networkpolicies.networking.k8s.io
  - clusterrolebindings.rbac.authorization.k8s.io
  - clusterroles.rbac.authorization.k8s.io
  - rolebindings.rbac.authorization.k8s.io
  - roles.rbac.authorization.k8s.io
  - poddisruptionbudgets.policy
  - validatingadmissionpolicies.admissionregistration.k8s.io
  - validatingadmissionpolicybindings.admissionregistration.k8s.io
  - apiservices.apiregistration.k8s.io
  reason: No autoscaler reads them, so the embedded API server checks only the published schema; scripts compare the stored objects.

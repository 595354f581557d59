# Intended differences from the real kube-apiserver. `cargo xtask conform plane` prints them, refuses more than 20
# entries, and fails if one is no longer needed.
- id: pod-update-diff
  reason: When upstream refuses an update of a pod, it appends a diff of its Go structs; the text before it, which says what may change, is compared.
  requests: [/pods/]
  after: (allow it to be set to 1 if it was previously negative)
- id: upstream-panics
  reason: Upstream panics on a strategic patch whose merge key is a map or a list, and closes the connection; the embedded API server returns an error.
  requests: [PATCH]
  having: '"status":0'
  answer: true
- id: patched-object-quoted
  reason: Upstream quotes the patched object with its fields in the order in which the patch has changed them, and names the
    first wrong value in that order.
  requests: [PATCH]
  having: '"field":"patch"'
  after: 'Invalid value: '

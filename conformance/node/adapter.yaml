# Registers the queue of mail.py as the server of external metrics.
apiVersion: v1
kind: Service
metadata: {name: adapter, namespace: kube-system}
spec:
  ports: [{name: https, port: 443}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: adapter
  namespace: kube-system
  labels: {kubernetes.io/service-name: adapter}
addressType: IPv4
ports: [{name: https, port: 4444}]
endpoints: [{addresses: [10.77.0.1], conditions: {ready: true}}]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1beta1.external.metrics.k8s.io}
spec:
  group: external.metrics.k8s.io
  version: v1beta1
  groupPriorityMinimum: 100
  versionPriority: 100
  insecureSkipTLSVerify: true
  service: {namespace: kube-system, name: adapter}

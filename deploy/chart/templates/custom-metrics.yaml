{{- with $port := include "flyball.servingPort" . }}
{{- $serve := ($.Values.podMetrics).serve | default dict }}
{{- $name := include "flyball.servingName" $ }}
{{- $namespace := $.Release.Namespace }}
{{- if not (include "flyball.readsSources" $) }}
{{- fail "podMetrics.serve.enabled: there is nothing to serve without podMetrics.enabled" }}
{{- end }}
{{- if and $.Values.hostNetwork (eq $port "10250") }}
{{- fail "podMetrics.serve.port: with hostNetwork, 10250 is the kubelet's port; choose another one" }}
{{- end }}

{{- $authority := $serve.caBundle | default "" | b64enc }}
{{- $annotations := deepCopy ($serve.annotations | default dict) }}
{{- if ($serve.certManager).enabled }}
{{- $_ := set $annotations "cert-manager.io/inject-ca-from" (printf "%s/%s" $namespace $name) }}
{{- else if $serve.secretName }}
{{- if not (or $authority $annotations) }}
{{- fail "podMetrics.serve.secretName: the API server could not verify this certificate; also set caBundle, or annotations that inject it" }}
{{- end }}
{{- else }}
{{- /* An upgrade keeps the certificate: pods see a new Secret a minute later than the aggregator sees its authority. */}}
{{- $data := (lookup "v1" "Secret" $namespace $name).data }}
{{- if not $data }}
{{- if not (include "flyball.canLookUp" $) }}
{{- fail "podMetrics.serve: without access to the cluster, each render would make a new certificate authority, and interrupt the metrics. With Argo CD or `helm template`, set podMetrics.serve.certManager.enabled, or podMetrics.serve.secretName and caBundle (docs/argo-cd.md). For a trial, use --dry-run=server" }}
{{- end }}
{{- $ca := genCA (printf "%s-ca" $name) 3650 }}
{{- $own := genSignedCert $name nil (list (printf "%s.%s.svc" $name $namespace)) 3650 $ca }}
{{- $data = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $own.Cert) "tls.key" (b64enc $own.Key) }}
{{- end }}
{{- $authority = get $data "ca.crt" }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
type: kubernetes.io/tls
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- include "flyball.checkSwitch" (dict "root" $ "authority" $authority "annotations" $annotations) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
spec:
  ports:
    - name: https
      port: {{ $port }}
      targetPort: custom-metrics
    {{- if ne $port "443" }}
    # With this port, `flyball switch` leaves that of an adapter's APIService as it is.
    - name: adapter
      port: 443
      targetPort: custom-metrics
    {{- end }}
  selector: {{- include "flyball.selector" $ | nindent 4 }}

{{- range $api := include "flyball.apiServices" $ | fromJsonArray }}
{{- $present := (lookup "apiregistration.k8s.io/v1" "APIService" "" $api).spec }}
{{- if and (eq $api "v1beta1.external.metrics.k8s.io") (not $present) ($.Capabilities.APIVersions.Has "keda.sh/v1alpha1") }}
{{- fail "podMetrics.serve.external: this cluster has KEDA, whose HPAs need the external metrics API. Leave this value off. If you have removed KEDA, also delete its CustomResourceDefinitions" }}
{{- end }}
{{- with $present }}
{{- $service := .service | default dict }}
{{- if or (ne (toString $service.namespace) $namespace) (ne (toString $service.name) $name) }}
{{- fail (printf "podMetrics.serve: the Service %v/%v serves %s already, and an API has only one server. To replace prometheus-adapter, set podMetrics.serve.preview first, and use `flyball switch` for this API (docs/prometheus-adapter.md). With KEDA, leave podMetrics.serve.external off" $service.namespace $service.name $api) }}
{{- end }}
{{- end }}
{{- /* Helm owns the APIService, so that it goes with the release. One that is left behind keeps every namespace from being deleted. */}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: {{ $api }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
  {{- with $annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  group: {{ splitList "." $api | rest | join "." }}
  version: {{ splitList "." $api | first }}
  groupPriorityMinimum: 100
  # Controllers read the version with the highest priority. With the lowest, another adapter keeps them.
  versionPriority: {{ if and $serve.preferred (eq $api "v1beta2.custom.metrics.k8s.io") }}1000{{ else }}1{{ end }}
  service:
    namespace: {{ $namespace }}
    name: {{ $name }}
    port: {{ $port }}
  {{- with $authority }}
  caBundle: {{ . }}
  {{- end }}
{{- end }}

{{- /* During a preview, Flyball's own controller reads the metrics APIs, too. */}}
{{- $scales := has (include "flyball.mode" $) (list "twin" "replace") }}
{{- if and $scales $serve.preview (not $serve.preferred) (include "flyball.hasRules" $) (include "flyball.canLookUp" $) }}
{{- $hasAdapter := false }}
{{- range (lookup "apiregistration.k8s.io/v1" "APIService" "" "").items }}
{{- $isOfKeda := contains "keda" (dig "service" "name" "" .spec) }}
{{- $hasAdapter = or $hasAdapter (and (not $isOfKeda) (regexMatch `\.(custom|external)\.metrics\.k8s\.io$` .metadata.name)) }}
{{- end }}
{{- if not $hasAdapter }}
{{- fail "podMetrics.serve.preview: this cluster has no adapter, and no autoscaler reads the rules during a preview. Set this value to false" }}
{{- end }}
{{- end }}
{{- if $.Values.rbac.create }}
---
# Asks whether a caller may read a metric.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "flyball.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
- kind: ServiceAccount
  name: {{ include "flyball.account" $ }}
  namespace: {{ $namespace }}
---
# Reads by which certificate the aggregator is known.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: kube-system
  labels: {{- include "flyball.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: extension-apiserver-authentication-reader
subjects:
- kind: ServiceAccount
  name: {{ include "flyball.account" $ }}
  namespace: {{ $namespace }}
{{- end }}
{{- end }}

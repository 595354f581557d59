{{- define "flyball.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/* 52 characters leave room for what is added to the names of objects. */}}
{{- define "flyball.fullname" -}}
{{- $name := include "flyball.name" . -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 52 | trimSuffix "-" -}}
{{- else if contains $name .Release.Name -}}
{{- .Release.Name | trunc 52 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 52 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{/* A version in a selector would break upgrades. */}}
{{- define "flyball.selector" -}}
app.kubernetes.io/name: {{ include "flyball.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: controller
{{- end -}}

{{- define "flyball.labels" -}}
{{ include "flyball.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/part-of: {{ include "flyball.name" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- with .Values.additionalLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "flyball.account" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "flyball.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- required "serviceAccount.name: name the account that is there, or set serviceAccount.create" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- define "flyball.image" -}}
{{- $image := .Values.image -}}
{{- $repository := required "image.repository: there is no public image; docs/install.md says how to make one" $image.repository -}}
{{- with $image.registry }}{{ . }}/{{ end -}}
{{- $repository -}}
{{- if $image.digest }}@{{ $image.digest }}{{ else }}:{{ default .Chart.AppVersion $image.tag }}{{ end -}}
{{- end -}}

{{/* The namespaces that it serves, as a list in JSON; empty for all. */}}
{{- define "flyball.namespaces" -}}
{{- $names := list -}}
{{- range splitList "," .Values.watchNamespace -}}
{{- with trim . }}{{ $names = append $names . }}{{ end -}}
{{- end -}}
{{- toJson $names -}}
{{- end -}}

{{/* upgrade-check.yaml refuses an upgrade in which this default would change the mode. */}}
{{- define "flyball.mode" -}}
{{- .Values.mode | default "shadow" -}}
{{- end -}}

{{/* Empty unless the values are those for a user who only administers namespaces. That user can't grant a permission that they lack. */}}
{{- define "flyball.isOfNamespaceAdmin" -}}
{{- if and .Values.watchNamespace (not .Values.crds.install) }}true{{ end -}}
{{- end -}}

{{/* Rules for the kinds that may be scaled. It takes a dict with `root` and `verbs`.
`kind` is a resource, as in KEDA's chart; the name of a kind works, too. */}}
{{- define "flyball.scales" -}}
{{- $root := .root -}}
{{- $builtIn := list (dict "apiGroup" "apps" "kind" "deployments") (dict "apiGroup" "apps" "kind" "replicasets")
  (dict "apiGroup" "apps" "kind" "statefulsets") (dict "apiGroup" "" "kind" "replicationcontrollers") -}}
{{- $kinds := $root.Values.rbac.scaledRefKinds -}}

{{- /* --reuse-values carries over the defaults of an earlier chart, which had this list, and no `priorityClass`. */ -}}
{{- $isEarlierDefault := and (deepEqual $kinds $builtIn) (not (hasKey $root.Values "priorityClass")) -}}
{{- if or (not $kinds) $isEarlierDefault -}}
  {{- $isLimited := and (include "flyball.isOfNamespaceAdmin" $root) (ne (include "flyball.mode" $root) "replace") -}}
  {{- $kinds = ternary $builtIn (list (dict "apiGroup" "*" "kind" "*")) (not (empty $isLimited)) -}}
{{- end -}}

# What may be scaled: rbac.scaledRefKinds.
{{- range $kinds }}
{{- $resource := lower .kind }}
{{- if not (or (hasSuffix "s" $resource) (eq $resource "*")) }}{{ $resource = printf "%ss" $resource }}{{ end }}
- apiGroups: [{{ .apiGroup | quote }}]
  resources: [{{ printf "%s/scale" $resource | quote }}]
  verbs: {{ $.verbs }}
{{- end }}
{{- end -}}

{{/* The name of the release's own PriorityClass; nothing unless autoscalers depend on Flyball. Releases in several namespaces can have one name. */}}
{{- define "flyball.ownPriorityClass" -}}
{{- $scales := or (has (include "flyball.mode" .) (list "twin" "replace")) (include "flyball.assist.managesScaleDown" .) -}}
{{- $isWanted := and (dig "priorityClass" "create" true .Values.AsMap) (not .Values.priorityClassName) -}}
{{- if and $isWanted (or $scales (include "flyball.servingPort" .)) (.Capabilities.APIVersions.Has "scheduling.k8s.io/v1") -}}
{{- include "flyball.fullname" . }}-{{ .Release.Namespace }}
{{- end -}}
{{- end -}}

{{/* Empty in the modes that scale nothing. */}}
{{- define "flyball.hasLease" -}}
{{- if not (has (include "flyball.mode" .) (list "shadow" "metrics")) }}true{{ end -}}
{{- end -}}

{{- define "flyball.adminPort" -}}
{{- .Values.adminPort | default 8357 -}}
{{- end -}}

{{- define "flyball.rules" -}}
{{- if eq (include "flyball.mode" .) "metrics" -}}
# Finds the pods of a workload, and their addresses.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
{{- else -}}
{{ include "flyball.controllerRules" . }}
{{- end -}}
{{- end -}}

{{- define "flyball.controllerRules" -}}
{{- $onlyWakes := and (include "flyball.assist.wakes" .) (not (include "flyball.assist.managesScaleDown" .)) -}}
{{- $onlyReads := or (eq (include "flyball.mode" .) "shadow") (not (empty $onlyWakes)) -}}
{{ include (printf "flyball.rights.%s" (include "flyball.mode" .)) . }}
{{ include "flyball.scales" (dict "root" . "verbs" (ternary "[get]" "[get, update]" $onlyReads)) }}
{{- if and (ne (include "flyball.mode" .) "twin") (not (include "flyball.isOfNamespaceAdmin" .)) }}
# Reports twins that no controller scales.
- apiGroups: [autoscaling.flyball.dev]
  resources: [horizontalpodautoscalers]
  verbs: [list]
{{- end }}
{{- end -}}

{{/* An API server refuses a request above the limit, so a lower limit of the user also lowers the default request. */}}
{{- define "flyball.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- $limit := toString ($resources.limits).memory -}}
{{- $isLow := and (regexMatch "^[0-9]+Mi?$" $limit) (lt (int (regexFind "^[0-9]+" $limit)) 168) -}}
{{- if and $isLow (eq (toString ($resources.requests).memory) "160Mi") -}}
{{- $_ := set $resources.requests "memory" $limit -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}

{{/* OpenShift refuses a pod that names a user outside the range of its namespace. A user other than the default always stays. */}}
{{- define "flyball.podSecurityContext" -}}
{{- $context := deepCopy (.Values.podSecurityContext | default dict) -}}
{{- $assignsUsers := .Capabilities.APIVersions.Has "security.openshift.io/v1" -}}
{{- if not (ternary .Values.fixedUser (not $assignsUsers) (kindIs "bool" .Values.fixedUser)) -}}
  {{- range list "runAsUser" "runAsGroup" -}}
    {{- if eq (int (get $context .)) 65532 }}{{ $_ := unset $context . }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- toYaml $context -}}
{{- end -}}

{{/* A Job that runs Flyball before a Helm command, with permissions that exist only meanwhile. It takes a dict:
  root        the chart's context
  suffix      of the names of its objects
  event       such as pre-delete
  weight      Jobs with a lower weight run first
  retries     how often a failed pod is replaced
  roles       a list of dicts with `suffix`, `namespaces` (none for the whole cluster) and `rules`, which names a template
  args        of its container. Unless it is offline, it also gets --job, to find out whether Helm has created it
  files       optional: texts by their names, which the container finds in /var/run/flyball
  offline     optional: it sends no request, so it opts out of the mesh of its namespace
  deadline    optional: the seconds after which it fails. Helm leaves a failed Job behind, so it is deleted an hour later */}}
{{- define "flyball.hookJob" -}}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $own := $values.hooks | default dict }}
{{- $name := printf "%s-%s" (include "flyball.fullname" $root) .suffix }}
{{- $home := $root.Release.Namespace }}

{{- $makesAccount := and $values.rbac.create (not $own.serviceAccountName) }}
{{- $account := $own.serviceAccountName | default (include "flyball.account" $root) }}
{{- /* Before an install, the release's accounts don't exist yet. The user's own may have the pull secrets. */}}
{{- if contains "pre-install" .event }}
{{- $makesAccount = $values.serviceAccount.create }}
{{- $account = include "flyball.account" $root }}
{{- end }}

{{- if $makesAccount }}
{{- $account = $name }}
---
apiVersion: v1
kind: ServiceAccount
{{ include "flyball.hookMetadata" (dict "job" $ "name" $name "namespace" $home "order" -2) }}
{{- range $role := .roles }}
{{- range $namespace := $role.namespaces | default (list "") }}
{{- $kind := ternary "ClusterRole" "Role" (empty $namespace) }}
{{- $roleName := print $name $role.suffix }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
{{ include "flyball.hookMetadata" (dict "job" $ "name" $roleName "namespace" $namespace "order" -2) }}
rules:
{{ include $role.rules $root }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
{{ include "flyball.hookMetadata" (dict "job" $ "name" $roleName "namespace" $namespace "order" -1) }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ $roleName }}
subjects:
- kind: ServiceAccount
  name: {{ $name }}
  namespace: {{ $home }}
{{- end }}
{{- end }}
{{- end }}
{{- with .files }}
---
apiVersion: v1
kind: ConfigMap
{{ include "flyball.hookMetadata" (dict "job" $ "name" $name "namespace" $home "order" -1) }}
data: {{ toJson . }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
{{ include "flyball.hookMetadata" (dict "job" $ "name" $name "namespace" $home "order" 0) }}
spec:
  backoffLimit: {{ .retries }}
  {{- with .deadline }}
  activeDeadlineSeconds: {{ . }}
  ttlSecondsAfterFinished: 3600
  {{- end }}
  template:
    metadata:
      {{- $labels := include "flyball.hookPodLabels" $root | fromYaml }}
      {{- $annotations := include "flyball.inheritedByJobs" $values.podAnnotations | fromYaml }}
      {{- if .offline }}
      {{- $_ := set $labels "sidecar.istio.io/inject" "false" }}
      {{- $_ := set $annotations "linkerd.io/inject" "disabled" }}
      {{- end }}
      labels: {{- mergeOverwrite $labels ($own.podLabels | default dict) | toYaml | nindent 8 }}
      annotations: {{- mergeOverwrite $annotations ($own.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $account }}
      enableServiceLinks: false
      {{- with $values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "flyball.podSecurityContext" $root | nindent 8 }}
      {{- with $values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with ($values.affinity).nodeAffinity }}
      affinity: {{- dict "nodeAffinity" . | toYaml | nindent 8 }}
      {{- end }}
      {{- with $values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: {{ .suffix }}
          image: {{ include "flyball.image" $root | quote }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          {{- if .offline }}
          args: {{ toJson .args }}
          {{- else }}
          args: {{ append .args (printf "--job=%s/%s" $home $name) | toJson }}
          {{- end }}
          {{- with $own.env }}
          env: {{- toYaml . | nindent 12 }}
          {{- end }}
          resources: {{- include "flyball.resources" $root | nindent 12 }}
          securityContext: {{- toYaml $values.securityContext | nindent 12 }}
          {{- if .files }}
          volumeMounts: [{name: files, mountPath: /var/run/flyball, readOnly: true}]
          {{- end }}
      {{- if .files }}
      volumes: [{name: files, configMap: {name: {{ $name }}}}]
      {{- end }}
{{- end -}}

{{/* With another name and component, no Service, disruption budget or anti-affinity takes such a pod for a controller. */}}
{{- define "flyball.hookName" -}}
{{ include "flyball.name" . | trunc 58 }}-hook
{{- end -}}

{{/* Labels or annotations without those that ask for a sidecar, which can keep a Job from ending. An opt-out stays.
A key that names a container, as that of AppArmor does, would make the Job invalid. */}}
{{- define "flyball.inheritedByJobs" -}}
{{- $injectors := list "sidecar.istio.io/inject" "istio.io/rev" "linkerd.io/inject" "kuma.io/sidecar-injection"
  "consul.hashicorp.com/connect-inject" "vault.hashicorp.com/agent-inject" "dapr.io/enabled" "sidecar.opentelemetry.io/inject" -}}
{{- $kept := dict -}}
{{- range $key, $value := . -}}
  {{- $injects := and (has $key $injectors) (not (has (toString $value) (list "false" "disabled"))) -}}
  {{- if not (or $injects (regexMatch `^container\.(apparmor|seccomp)\.` $key)) -}}
    {{- $_ := set $kept $key $value -}}
  {{- end -}}
{{- end -}}
{{- toYaml $kept -}}
{{- end -}}

{{- define "flyball.hookPodLabels" -}}
{{- $inherited := mergeOverwrite (include "flyball.labels" . | fromYaml) (.Values.podLabels | default dict) -}}
{{- $identity := dict "app.kubernetes.io/name" (include "flyball.hookName" .) "app.kubernetes.io/component" "hook" -}}
{{- mergeOverwrite (include "flyball.inheritedByJobs" $inherited | fromYaml) $identity | toYaml -}}
{{- end -}}

{{- define "flyball.hookMetadata" -}}
metadata:
  name: {{ .name }}
  {{- with .namespace }}
  namespace: {{ . }}
  {{- end }}
  labels: {{- include "flyball.labels" .job.root | nindent 4 }}
  annotations:
    helm.sh/hook: {{ .job.event }}
    helm.sh/hook-weight: {{ add .job.weight .order | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
{{- end -}}

{{- define "flyball.rights.readRelease" -}}
# The arguments of the running controller show what it does.
- apiGroups: [apps]
  resources: [deployments]
  verbs: [list]
# The Job's field manager shows who has created it.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get]
{{- end -}}

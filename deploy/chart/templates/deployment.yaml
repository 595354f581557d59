{{- $namespaces := include "flyball.namespaces" . | fromJsonArray }}
{{- $servingPort := include "flyball.servingPort" . }}
{{- $privateUrls := include "flyball.privateUrls" . | fromJson }}
{{- $rulesKey := "metrics.flyball.dev/adapter-rules" }}
{{- /* `helm template` prints no notes, but it keeps comments. */}}
{{- range include "flyball.ignoredValues" . | fromJsonArray }}
# {{ . }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "flyball.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flyball.labels" . | nindent 4 }}
  {{- $own := deepCopy (.Values.deploymentAnnotations | default dict) }}
  {{- if not (include "flyball.checksDependents" .) }}
  {{- $_ := set $own "flyball.dev/unchecked" "true" }}
  {{- end }}
  {{- with $own }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.strategy }}
  strategy: {{- toYaml . | nindent 4 }}
  {{- end }}
  replicas: {{ include "flyball.replicas" . }}
  revisionHistoryLimit: {{ .Values.revisionHistoryLimit }}
  selector:
    matchLabels: {{- include "flyball.selector" . | nindent 6 }}
  template:
    metadata:
      {{- $annotations := deepCopy (.Values.podAnnotations | default dict) }}
      {{- /* Each pod has its own rules. With an invalid one, the rollout stops, and the old pods can still restart. */}}
      {{- if and (include "flyball.hasRules" .) (not (include "flyball.rulesConfigMap" .)) }}
      {{- $_ := set $annotations $rulesKey (include "flyball.rulesFile" .) }}
      {{- end }}
      {{- /* Pods read the Secret only at their start. A whole checksum would let readers of pods test guesses of a password. */}}
      {{- with $privateUrls }}
      {{- $_ := set $annotations "metrics.flyball.dev/prometheus-checksum" (toJson . | sha256sum | trunc 4) }}
      {{- end }}
      {{- with $annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
      labels: {{- include "flyball.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ include "flyball.account" . }}
      automountServiceAccountToken: {{ .Values.serviceAccount.automountServiceAccountToken }}
      enableServiceLinks: false
      {{- if .Values.hostNetwork }}
      hostNetwork: true
      {{- end }}
      {{- with .Values.dnsPolicy | default (and .Values.hostNetwork "ClusterFirstWithHostNet") }}
      dnsPolicy: {{ . }}
      {{- end }}
      {{- with .Values.dnsConfig }}
      dnsConfig: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName | default (include "flyball.ownPriorityClass" .) }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext: {{- include "flyball.podSecurityContext" . | nindent 8 }}
      containers:
        - name: controller
          image: {{ include "flyball.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - controller
            - --admin-address={{ .Values.bindAddress }}:{{ include "flyball.adminPort" . }}
            - --decision-readers={{ .Values.decisionReaders | default "loopback" }}
            {{- if not (include "flyball.hasLease" .) }}
            - --mode={{ include "flyball.mode" . }}
            {{- else }}
            - --leader-elect-resource-namespace={{ .Release.Namespace }}
            - --leader-elect-resource-name={{ include "flyball.fullname" . }}
            {{- /* Outside kube-system, a webhook that hangs delays each renewal by ten seconds. A request gets half of the deadline. */}}
            {{- if not (regexMatch "--leader-elect-(lease|renew|retry)" (toString .Values.extraArgs)) }}
            - --leader-elect-lease-duration=30s
            - --leader-elect-renew-deadline=25s
            {{- end }}
            {{- if (.Values.idlePodsFirst).enabled }}
            - --idle-pods-first
            {{- end }}
            {{- if (.Values.history).enabled }}
            - --keep-history
            {{- end }}
            {{- end }}
            {{- if eq (include "flyball.mode" .) "twin" }}
            - --kinds=twin
            {{- else if eq (include "flyball.mode" .) "assist" }}
            - --assist={{ include "flyball.assist.way" . }}
            {{- if include "flyball.assist.managesScaleDown" . }}
            - --manage-scale-down
            {{- end }}
            {{- else if eq (include "flyball.mode" .) "replace" }}
            - --take-over
            {{- end }}
            {{- /* After an upgrade with --reuse-values, the values may be missing. */}}
            {{- if not (contains "--kube-api-qps" (toString .Values.extraArgs)) }}
            - --kube-api-qps={{ (.Values.requestsPerSecond).apiServer | default 500 | int }}
            - --kube-api-burst=100
            - --adapter-qps={{ (.Values.requestsPerSecond).adapters | default 20 | int }}
            {{- else if (.Values.requestsPerSecond).adapters }}
            - --adapter-qps={{ int .Values.requestsPerSecond.adapters }}
            {{- end }}
            {{- if eq (toString .Values.yieldToAdapters) "false" }}
            - --yield-to-adapters=false
            {{- end }}
            {{- if ne (include "flyball.mode" .) "assist" }}
            - --concurrent-horizontal-pod-autoscaler-syncs=20
            {{- end }}
            {{- if has (include "flyball.mode" .) (list "twin" "replace") }}
            - --spread=100
            {{- end }}
            {{- with $namespaces }}
            - --namespaces={{ join "," . }}
            {{- end }}
            {{- /* The flag can be repeated, and the last setting of a gate wins. */}}
            {{- if and (eq (include "flyball.mode" .) "replace") (.Values.replace).syncPeriods }}
            - --feature-gates=HPAConfigurableSyncPeriod=true
            {{- end }}
            {{- with .Values.featureGates }}
            - --feature-gates={{ . }}
            {{- end }}
            {{- if include "flyball.readsSources" . }}
            {{- include "flyball.podMetricsArgs" . | nindent 12 }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          {{- with .Values.env }}
          env: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - name: http-metrics
              containerPort: {{ include "flyball.adminPort" . }}
            {{- with $servingPort }}
            - name: custom-metrics
              containerPort: {{ . }}
            {{- end }}
          # The numbers that kubeadm gives to kube-controller-manager.
          livenessProbe:
            httpGet: {path: /livez, port: http-metrics}
            {{- $usual := dict "initialDelaySeconds" 10 "periodSeconds" 10 "timeoutSeconds" 15 "failureThreshold" 8 }}
            {{- mergeOverwrite $usual (.Values.livenessProbe | default dict) | toYaml | nindent 12 }}
          readinessProbe:
            {{- if $servingPort }}
            # Serving doesn't depend on the Lease.
            httpGet: {path: /readyz, port: custom-metrics, scheme: HTTPS}
            {{- else }}
            httpGet: {path: /readyz, port: http-metrics}
            {{- end }}
            {{- mergeOverwrite (dict "periodSeconds" 5) (.Values.readinessProbe | default dict) | toYaml | nindent 12 }}
          {{- if $servingPort }}
          # The API server needs a moment to stop sending requests to a pod that ends.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          {{- end }}
          resources: {{- include "flyball.resources" . | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          {{- $mounts := .Values.volumeMounts | default list }}
          {{- $volumes := .Values.volumes | default list }}
          {{- if $servingPort }}
          {{- $secret := ((.Values.podMetrics).serve).secretName | default (include "flyball.servingName" .) }}
          {{- $mounts = append $mounts (dict "name" "serving" "mountPath" "/var/run/flyball/serving" "readOnly" true) }}
          {{- $volumes = append $volumes (dict "name" "serving" "secret" (dict "secretName" $secret)) }}
          {{- end }}
          {{- if $privateUrls }}
          {{- $secret := print (include "flyball.fullname" .) "-prometheus" }}
          {{- $mounts = append $mounts (dict "name" "prometheus-urls" "mountPath" "/var/run/flyball/prometheus" "readOnly" true) }}
          {{- $volumes = append $volumes (dict "name" "prometheus-urls" "secret" (dict "secretName" $secret)) }}
          {{- end }}
          {{- if include "flyball.hasRules" . }}
          {{- $mounts = append $mounts (dict "name" "rules" "mountPath" "/var/run/flyball/rules" "readOnly" true) }}
          {{- with include "flyball.rulesConfigMap" . }}
          {{- $volumes = append $volumes (dict "name" "rules" "configMap" (dict "name" .)) }}
          {{- else }}
          {{- $field := dict "apiVersion" "v1" "fieldPath" (printf "metadata.annotations['%s']" $rulesKey) }}
          {{- $items := list (dict "path" "config.yaml" "fieldRef" $field) }}
          {{- $volumes = append $volumes (dict "name" "rules" "downwardAPI" (dict "items" $items)) }}
          {{- end }}
          {{- end }}
          {{- with $mounts }}
          volumeMounts: {{- toYaml . | nindent 12 }}
          {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $volumes }}
      volumes: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- if .Values.topologySpreadConstraints }}
        {{- toYaml .Values.topologySpreadConstraints | nindent 8 }}
        {{- else }}
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "flyball.selector" $ | nindent 14 }}
        {{- end }}
        {{- end }}

# Rules for `flyball controller`, scraped as the job `flyball`. docs/operations.md says what each alert means.
groups:
  - name: flyball
    rules:
      # The time from the end of one sync to the start of the next, divided by the sync period: 1 is on time, 2 is a whole period late.
      - record: flyball:delay_ratio:mean10m
        expr: |
          sum by (job, period_source) (rate(horizontal_pod_autoscaler_controller_reconciliation_delay_ratio_sum{job="flyball"}[10m]))
            / (sum by (job, period_source) (rate(horizontal_pod_autoscaler_controller_reconciliation_delay_ratio_count{job="flyball"}[10m])) > 0)
      # The usual value: the median of a week that ended yesterday, so that current problems do not affect it. Without data, 1.
      - record: flyball:delay_ratio:baseline
        expr: |
          quantile_over_time(0.5, flyball:delay_ratio:mean10m[1w] offset 1d)
            or 0 * flyball:delay_ratio:mean10m + 1
      - record: flyball:queue_seconds:mean10m
        expr: |
          sum by (job) (rate(workqueue_queue_duration_seconds_sum{job="flyball",name="horizontalpodautoscaler"}[10m]))
            / (sum by (job) (rate(workqueue_queue_duration_seconds_count{job="flyball",name="horizontalpodautoscaler"}[10m])) > 0)
      # The time between the ends of two syncs of an HPA, divided by its sync period.
      - record: flyball:interval_ratio:mean10m
        expr: |
          sum by (job) (rate(horizontal_pod_autoscaler_controller_sync_interval_ratio_sum{job="flyball"}[10m]))
            / (sum by (job) (rate(horizontal_pod_autoscaler_controller_sync_interval_ratio_count{job="flyball"}[10m])) > 0)
      - record: flyball:metric_errors:share10m
        expr: |
          sum by (job, metric_type) (rate(horizontal_pod_autoscaler_controller_metric_computation_total{job="flyball",error!="none"}[10m]))
            / (sum by (job, metric_type) (rate(horizontal_pod_autoscaler_controller_metric_computation_total{job="flyball"}[10m])) > 0)
      # Requests without a response, or with status 429 or 5xx. Conflicts (409) and 404 are normal.
      - record: flyball:api_errors:share10m
        expr: |
          sum by (job) (rate(rest_client_requests_total{job="flyball",code=~"<error>|429|5.."}[10m]))
            / (sum by (job) (rate(rest_client_requests_total{job="flyball"}[10m])) > 0)

      - alert: FlyballAbsent
        expr: absent(horizontal_pod_autoscaler_controller_num_horizontal_pod_autoscalers{job="flyball"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No replica of the controller is active, so no HPA is handled.
          description: >-
            Check in Prometheus whether the targets of the job flyball are up. If they are, none of them is the leader: find the reason
            with `kubectl get leases -A | grep flyball` and in the logs.

      # 10% late is the first bucket of the histogram above "on time". KEP-6003 has no threshold.
      - alert: FlyballLate
        expr: flyball:delay_ratio:mean10m > flyball:delay_ratio:baseline + 0.1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Syncs of HPAs with period_source={{ $labels.period_source }} are later than usual.
          description: >-
            The time between two syncs is {{ printf "%.2f" $value }} times the sync period. Find the cause with "Late syncs" in
            docs/operations.md.

      # The controller sets this metric if more than half of the recent requests to a backend were slow or failed. One such request
      # sets it for two minutes at most. The range bridges the good moments of an overloaded backend.
      - alert: FlyballBackend
        expr: max by (job, backend, namespace, trouble) (max_over_time(horizontal_pod_autoscaler_controller_backend_trouble{job="flyball"}[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.backend }} is {{ $labels.trouble }}{{ with $labels.namespace }} for namespace {{ . }}{{ end }}."
          description: >-
            HPAs that need it are synced late or not at all; other HPAs are not affected. For a metrics API, check `kubectl get apiservices`,
            then its adapter. For `update ...`, check admission webhooks, which delay writes: `kubectl get
            validatingwebhookconfigurations,mutatingwebhookconfigurations`. For `get .../scale`, check the API server of this kind.

      # Unlike FlyballLate, this also fires if syncs have always been late.
      - alert: FlyballRateLimited
        expr: sum by (job, cause) (rate(horizontal_pod_autoscaler_controller_late_syncs_total{job="flyball",cause!="other"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Syncs are late, because they wait for Flyball's own limit --{{ $labels.cause }}.
          description: >-
            {{ if eq $labels.cause "adapter-qps" }}If the metrics adapters and the systems behind them can handle more requests, raise
            requestsPerSecond.adapters{{ else }}Raise requestsPerSecond.apiServer{{ end }} in the Helm chart, or else the flag.
            `flyball capacity -A` prints the requests per second that your HPAs need.

      # This one, too. A shadow doesn't count the syncs that it holds back, because they delay no workload.
      - alert: FlyballHoldsBack
        expr: sum by (job, cause) (rate(horizontal_pod_autoscaler_controller_held_back_syncs_total{job="flyball"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Short sync periods are not kept, because {{ if eq $labels.cause "failed-reads" }}reads of metrics have failed again and
            again{{ else }}a metrics adapter responds more slowly than it can{{ end }}.
          description: >-
            These HPAs scale as late as with Kubernetes alone. `flyball doctor -A` names them, with what Flyball has seen and what to do.

      # One third of the shortest sync period. The syncs of a large round wait for each other, but each HPA keeps its period.
      - alert: FlyballSaturated
        expr: flyball:queue_seconds:mean10m > 1 unless flyball:interval_ratio:mean10m < 1.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Syncs start {{ $value | humanizeDuration }} after they are due.
          description: >-
            If FlyballBackend or FlyballRateLimited fires too, begin there. Otherwise check on the dashboard what has become
            slower. If API requests are slower, check the API server. If neither requests nor syncs are, there are too many syncs: increase or
            remove short spec.syncPeriodSeconds, or raise --concurrent-horizontal-pod-autoscaler-syncs if the API servers can handle it.

      # Several sync periods, and the time limit of the API server for requests.
      - alert: FlyballStuck
        expr: max by (job) (workqueue_longest_running_processor_seconds{job="flyball",name="horizontalpodautoscaler"}) > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: One sync has been running for {{ $value | humanizeDuration }}.
          description: >-
            It waits for a backend that is too slow for its number of HPAs, or for a rate limit. The alert FlyballBackend names
            slow backends, and FlyballRateLimited names the limit.

      # The controller has already waited for five minutes and two sync periods.
      - alert: FlyballNotSynced
        expr: max by (job, cause) (horizontal_pod_autoscaler_controller_unsynced_autoscalers{job="flyball"}) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} autoscalers have not finished a sync for more than five minutes."
          description: >-
            Their status is out of date, even if it looks healthy. The controller's log names them.
            {{ if eq $labels.cause "no-controller" }}They are twins: set mode=twin, or return them with `flyball adopt --to native`.{{ else }}The
            alerts FlyballBackend and FlyballRateLimited show what their syncs wait for.{{ end }}

      # A request that is not sent again counts for six more minutes, so `for` must be longer.
      - alert: FlyballSyncsFail
        expr: max by (job, operation) (horizontal_pod_autoscaler_controller_failing_requests{job="flyball"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Flyball keeps failing to {{ if eq $labels.operation "write" }}write{{ else }}read the scale of{{ end }} {{ $value }} objects.
          description: >-
            Their workloads may not scale. The log names each object with "Request keeps failing", and `flyball explain -A` shows the
            errors. Check admission policies and webhooks, and Flyball's permissions: if you set rbac.scaledRefKinds, it must have each target's kind.

      # If no controller runs at all, FlyballAbsent fires.
      - alert: FlyballScaleDownNotManaged
        expr: max by (job, hpa_namespace, hpa_name) (horizontal_pod_autoscaler_controller_scale_down_managed{job="flyball"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Nothing scales down the HPA {{ $labels.hpa_namespace }}/{{ $labels.hpa_name }}, so it stays at its peak cost.
          description: >-
            It leaves scale-down to Flyball. Set mode=assist and assist.manageScaleDown=true, or follow its event ScaleDownNotManaged. To
            give scale-down back to the built-in controller, set behavior.scaleDown.selectPolicy to Max.

      - alert: FlyballScaleDownHeld
        expr: max by (job, hpa_namespace, hpa_name) (horizontal_pod_autoscaler_controller_scale_down_held{job="flyball"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Flyball holds the scale-downs of {{ $labels.hpa_namespace }}/{{ $labels.hpa_name }}, so it can stay at its peak cost.
          description: >-
            Its pause, busy-above or schedule is invalid, or it is an outdated twin. `flyball explain {{ $labels.hpa_name }} -n
            {{ $labels.hpa_namespace }}` says what to correct.

      # With 10%, a failing metrics API causes an alert, but a single misconfigured HPA in a large cluster does not.
      - alert: FlyballMetricsFail
        expr: flyball:metric_errors:share10m > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the metrics of type {{ $labels.metric_type }} cannot be computed."
          description: >-
            HPAs with such metrics do not scale down, and those without other metrics do not scale at all. `kubectl get events -A
            --field-selector type=Warning,involvedObject.kind=HorizontalPodAutoscaler` lists them with the reasons;
            `kubectl get apiservices` shows whether the metrics API is available.

      - alert: FlyballSourcesNotReady
        expr: max by (job) (flyball_metric_sources_not_ready{job="flyball"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} MetricSources have a metric without a value."
          description: >-
            HPAs with such a metric do not scale down, and those without other metrics do not scale at all. `kubectl get metricsources -A`
            shows the reasons, and so does the log of each replica.

      - alert: FlyballServingFails
        expr: sum by (job, code) (rate(flyball_served_requests_total{job="flyball",code=~"404|429|5.."}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Requests for the metrics that Flyball serves keep failing with status {{ $labels.code }}.
          description: >-
            With 404, no MetricSource or rule serves the metric of an HPA, or the rule's query has no value. With 500, a source has no value,
            its namespace can't be read, or the query of a rule fails. `flyball doctor -A` names the HPAs.

      - alert: FlyballRuleBroken
        expr: max by (job) (flyball_adapter_rule_problems{job="flyball",cause="rule"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A rule for custom or external metrics is broken, or changed rules were refused.
          description: "`flyball doctor` names the rule. Try the correction with `flyball doctor --adapter-config FILE`."

      - alert: FlyballPrometheusFails
        expr: max by (job) (flyball_adapter_rule_problems{job="flyball",cause="prometheus"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Flyball's requests to the Prometheus of its rules fail.
          description: HPAs may get no values from these rules. `flyball doctor` shows the error.

      # A new pod with an invalid rule exits, so it can't report that itself.
      - alert: FlyballPodDown
        expr: sum by (job) (1 - up{job="flyball"}) > 0 and sum by (job) (up{job="flyball"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Some of Flyball's pods can't be scraped, while others run.
          description: A rollout may be stuck. Look at the log of these pods. If the cause is an invalid rule, `flyball doctor` names it.

      # 1%, as in common alerts for other clients of the API server.
      - alert: FlyballApiErrors
        expr: flyball:api_errors:share10m > 0.01
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the controller's API requests fail."
          description: >-
            The dashboard shows the status codes. 429: the API server limits requests; configure a FlowSchema for the controller, or reduce
            the number of syncs. 503: an aggregated API is not available; check `kubectl get apiservices`. Other codes, and `<error>` for no
            response: check the API server.

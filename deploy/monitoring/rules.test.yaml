# `promtool test rules rules.test.yaml`: checks which alerts fire just below and above their limits. Annotations are not checked.
rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: just inside every limit nothing fires
    interval: 1m
    input_series:
      - series: horizontal_pod_autoscaler_controller_unsynced_autoscalers{job="flyball",cause="late"}
        values: 0+0x60
      - series: horizontal_pod_autoscaler_controller_num_horizontal_pod_autoscalers{job="flyball"}
        values: 0+0x60
      - series: horizontal_pod_autoscaler_controller_reconciliation_delay_ratio_sum{job="flyball",period_source="spec"}
        values: 0+109x60
      - series: horizontal_pod_autoscaler_controller_reconciliation_delay_ratio_count{job="flyball",period_source="spec"}
        values: 0+100x60
      - series: horizontal_pod_autoscaler_controller_backend_trouble{job="flyball",backend="external.metrics.k8s.io",namespace="",trouble="slow"}
        values: 0+0x60
      - series: workqueue_queue_duration_seconds_sum{job="flyball",name="horizontalpodautoscaler"}
        values: 0+99x60
      - series: workqueue_queue_duration_seconds_count{job="flyball",name="horizontalpodautoscaler"}
        values: 0+100x60
      - series: workqueue_longest_running_processor_seconds{job="flyball",name="horizontalpodautoscaler"}
        values: 59+0x60
      - series: horizontal_pod_autoscaler_controller_metric_computation_total{job="flyball",action="none",error="none",metric_type="Pods"}
        values: 0+91x60
      - series: horizontal_pod_autoscaler_controller_metric_computation_total{job="flyball",action="none",error="internal",metric_type="Pods"}
        values: 0+9x60
      - series: rest_client_requests_total{job="flyball",code="404",method="GET"}
        values: 0+991x60
      - series: flyball_metric_sources_not_ready{job="flyball"}
        values: 0+0x60
      - series: flyball_served_requests_total{job="flyball",code="200"}
        values: 0+4x60
      - series: rest_client_requests_total{job="flyball",code="503",method="GET"}
        values: 0+9x60
    promql_expr_test:
      - &nothing
        expr: ALERTS{alertstate="firing"}
        eval_time: 1h

  - name: just outside every limit each alert fires, with the labels its text uses
    interval: 1m
    input_series:
      - series: horizontal_pod_autoscaler_controller_unsynced_autoscalers{job="flyball",cause="late"}
        values: 1+0x60
      - series: horizontal_pod_autoscaler_controller_reconciliation_delay_ratio_sum{job="flyball",period_source="spec"}
        values: 0+111x60
      - series: horizontal_pod_autoscaler_controller_reconciliation_delay_ratio_count{job="flyball",period_source="spec"}
        values: 0+100x60
      - series: horizontal_pod_autoscaler_controller_backend_trouble{job="flyball",backend="external.metrics.k8s.io",namespace="",trouble="slow"}
        values: 1+0x60
      - series: workqueue_queue_duration_seconds_sum{job="flyball",name="horizontalpodautoscaler"}
        values: 0+101x60
      - series: horizontal_pod_autoscaler_controller_sync_interval_ratio_sum{job="flyball"}
        values: 0+111x60
      - series: horizontal_pod_autoscaler_controller_sync_interval_ratio_count{job="flyball"}
        values: 0+100x60
      - series: workqueue_queue_duration_seconds_count{job="flyball",name="horizontalpodautoscaler"}
        values: 0+100x60
      - series: workqueue_longest_running_processor_seconds{job="flyball",name="horizontalpodautoscaler"}
        values: 61+0x60
      - series: horizontal_pod_autoscaler_controller_metric_computation_total{job="flyball",action="none",error="none",metric_type="Pods"}
        values: 0+89x60
      - series: horizontal_pod_autoscaler_controller_metric_computation_total{job="flyball",action="none",error="internal",metric_type="Pods"}
        values: 0+11x60
      - series: rest_client_requests_total{job="flyball",code="404",method="GET"}
        values: 0+989x60
      - series: flyball_metric_sources_not_ready{job="flyball"}
        values: 1+0x60
      - series: flyball_served_requests_total{job="flyball",code="500"}
        values: 0+4x60
      - series: rest_client_requests_total{job="flyball",code="<error>",method="GET"}
        values: 0+11x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1h
        exp_samples:
          - labels: ALERTS{alertname="FlyballAbsent",alertstate="firing",job="flyball",severity="critical"}
            value: 1
          - labels: ALERTS{alertname="FlyballLate",alertstate="firing",job="flyball",period_source="spec",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="FlyballBackend",alertstate="firing",backend="external.metrics.k8s.io",job="flyball",severity="warning",trouble="slow"}
            value: 1
          - labels: ALERTS{alertname="FlyballSaturated",alertstate="firing",job="flyball",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="FlyballNotSynced",alertstate="firing",cause="late",job="flyball",severity="critical"}
            value: 1
          - labels: ALERTS{alertname="FlyballStuck",alertstate="firing",job="flyball",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="FlyballMetricsFail",alertstate="firing",job="flyball",metric_type="Pods",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="FlyballSourcesNotReady",alertstate="firing",job="flyball",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="FlyballServingFails",alertstate="firing",code="500",job="flyball",severity="warning"}
            value: 1
          - labels: ALERTS{alertname="FlyballApiErrors",alertstate="firing",job="flyball",severity="warning"}
            value: 1

  - name: late is what is later than usual
    interval: 1m
    input_series:
      - series: horizontal_pod_autoscaler_controller_num_horizontal_pod_autoscalers{job="flyball"}
        values: 0+0x2940
      # Two days at 1.3, then an hour at 1.5.
      - series: horizontal_pod_autoscaler_controller_reconciliation_delay_ratio_sum{job="flyball",period_source="global"}
        values: 0+130x2880 374550+150x60
      - series: horizontal_pod_autoscaler_controller_reconciliation_delay_ratio_count{job="flyball",period_source="global"}
        values: 0+100x2940
    promql_expr_test:
      - <<: *nothing
        eval_time: 2d
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2d1h
        exp_samples:
          - labels: ALERTS{alertname="FlyballLate",alertstate="firing",job="flyball",period_source="global",severity="warning"}
            value: 1

  - name: syncs that wait within their round but keep their period are no alert
    interval: 1m
    input_series:
      - series: horizontal_pod_autoscaler_controller_num_horizontal_pod_autoscalers{job="flyball"}
        values: 0+0x60
      - series: workqueue_queue_duration_seconds_sum{job="flyball",name="horizontalpodautoscaler"}
        values: 0+300x60
      - series: workqueue_queue_duration_seconds_count{job="flyball",name="horizontalpodautoscaler"}
        values: 0+100x60
      - series: horizontal_pod_autoscaler_controller_sync_interval_ratio_sum{job="flyball"}
        values: 0+109x60
      - series: horizontal_pod_autoscaler_controller_sync_interval_ratio_count{job="flyball"}
        values: 0+100x60
    promql_expr_test:
      - *nothing

  - name: a backend is named while its problem lasts, also with a break, but not for one slow write
    interval: 15s
    input_series:
      - series: horizontal_pod_autoscaler_controller_num_horizontal_pod_autoscalers{job="flyball"}
        values: 0+0x60
      - series: horizontal_pod_autoscaler_controller_backend_trouble{job="flyball",backend="update deployments.apps/scale",namespace="shop",trouble="slow"}
        values: 1x8 0x14 1x12 0x3 1x12 stale
    promql_expr_test:
      - <<: *nothing
        eval_time: 5m
      - expr: ALERTS{alertstate="firing"}
        eval_time: 13m
        exp_samples:
          - labels: ALERTS{alertname="FlyballBackend",alertstate="firing",backend="update deployments.apps/scale",job="flyball",namespace="shop",severity="warning",trouble="slow"}
            value: 1
      - <<: *nothing
        eval_time: 16m

  - name: a write that keeps failing is an alert until it works, but one that was soon given up is none
    interval: 1m
    input_series:
      - series: horizontal_pod_autoscaler_controller_num_horizontal_pod_autoscalers{job="flyball"}
        values: 1000+0x30
      - series: horizontal_pod_autoscaler_controller_failing_requests{job="flyball",operation="write"}
        values: 1x7 0 1x11 0x9
    promql_expr_test:
      - <<: *nothing
        eval_time: 7m
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: ALERTS{alertname="FlyballSyncsFail",alertstate="firing",job="flyball",operation="write",severity="warning"}
            value: 1
      - <<: *nothing
        eval_time: 21m

  - name: a rate limit that makes syncs late is named, and late syncs after a start are no alert
    interval: 1m
    input_series:
      - series: horizontal_pod_autoscaler_controller_num_horizontal_pod_autoscalers{job="flyball"}
        values: 0+0x30
      - series: horizontal_pod_autoscaler_controller_late_syncs_total{job="flyball",cause="adapter-qps"}
        values: 0+100x30
      - series: horizontal_pod_autoscaler_controller_late_syncs_total{job="flyball",cause="kube-api-qps"}
        values: 0 500+0x29
    alert_rule_test:
      - eval_time: 12m
        alertname: FlyballRateLimited
        exp_alerts:
          - exp_labels: {job: flyball, cause: adapter-qps, severity: warning}
            exp_annotations:
              summary: Syncs are late, because they wait for Flyball's own limit --adapter-qps.
              description: >-
                If the metrics adapters and the systems behind them can handle more requests, raise requestsPerSecond.adapters in the
                Helm chart, or else the flag. `flyball capacity -A` prints the requests per second that your HPAs need.

  - name: syncs that stay held back are an alert, but not those of one short slowdown
    interval: 1m
    input_series:
      - series: horizontal_pod_autoscaler_controller_held_back_syncs_total{job="flyball",cause="failed-reads"}
        values: 0+20x30
      - series: horizontal_pod_autoscaler_controller_held_back_syncs_total{job="flyball",cause="slow-responses"}
        values: 0 100 200 300+0x27
    alert_rule_test:
      - eval_time: 12m
        alertname: FlyballHoldsBack
        exp_alerts:
          - exp_labels: {job: flyball, cause: failed-reads, severity: warning}
            exp_annotations:
              summary: Short sync periods are not kept, because reads of metrics have failed again and again.
              description: >-
                These HPAs scale as late as with Kubernetes alone. `flyball doctor -A` names them, with what Flyball has seen and what to do.

  - name: one controller that manages a scale-down is enough
    interval: 1m
    input_series:
      - series: horizontal_pod_autoscaler_controller_scale_down_managed{job="flyball",pod="assist",hpa_namespace="shop",hpa_name="mail"}
        values: 1+0x10
      - series: horizontal_pod_autoscaler_controller_scale_down_managed{job="flyball",pod="shadow",hpa_namespace="shop",hpa_name="mail"}
        values: 0+0x10
      - series: horizontal_pod_autoscaler_controller_scale_down_managed{job="flyball",pod="shadow",hpa_namespace="bank",hpa_name="mail"}
        values: 0+0x10
    promql_expr_test:
      - expr: ALERTS{alertname="FlyballScaleDownNotManaged",alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: ALERTS{alertname="FlyballScaleDownNotManaged",alertstate="firing",hpa_name="mail",hpa_namespace="bank",job="flyball",severity="warning"}
            value: 1

  - name: a held scale-down is reported until its option is corrected
    interval: 1m
    input_series:
      - series: horizontal_pod_autoscaler_controller_scale_down_held{job="flyball",hpa_namespace="shop",hpa_name="mail"}
        values: 1x20 stale
    promql_expr_test:
      - expr: ALERTS{alertname="FlyballScaleDownHeld",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: ALERTS{alertname="FlyballScaleDownHeld",alertstate="firing",hpa_name="mail",hpa_namespace="shop",job="flyball",severity="warning"}
            value: 1
      - expr: ALERTS{alertname="FlyballScaleDownHeld"}
        eval_time: 22m
        exp_samples: []

  - name: broken rules, a lost Prometheus and a pod that can't start are reported until they are corrected
    interval: 1m
    input_series:
      - series: flyball_adapter_rule_problems{job="flyball",cause="rule"}
        values: 2x20 0x10
      - series: flyball_adapter_rule_problems{job="flyball",cause="prometheus"}
        values: 1x20 0x10
      - series: up{job="flyball",pod="old"}
        values: 1x30
      - series: up{job="flyball",pod="new"}
        values: 0x20 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"Flyball(RuleBroken|PrometheusFails|PodDown)",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: "{}"
            value: 3
      - expr: ALERTS{alertname=~"Flyball(RuleBroken|PrometheusFails|PodDown)"}
        eval_time: 25m
        exp_samples: []

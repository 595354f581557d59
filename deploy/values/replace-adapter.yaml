# Flyball serves the metrics of prometheus-adapter, and scales nothing: docs/prometheus-adapter.md.
# Also set podMetrics.rules to the adapter's rules, and podMetrics.prometheus.main to the address of your Prometheus.
# With Argo CD or `helm template`, also set podMetrics.serve.certManager.enabled or your own certificate:
# docs/argo-cd.md#if-argo-cd-installs-flyball.
mode: metrics

podMetrics:
  serve:
    # HPAs keep reading the adapter until you switch. Set this to false once you have removed the adapter.
    preview: true

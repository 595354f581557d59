# Makes Argo CD show the health of twins as it does for the built-in HPA; see docs/argo-cd.md.
data:
  resource.customizations.health.autoscaling.flyball.dev_HorizontalPodAutoscaler: |
    local degraded = {
      AbleToScale = {FailedGetScale = true, FailedUpdateScale = true},
      Outdated = {NewerSpec = true},
      ScalingActive = {
        FailedGetResourceMetric = true, FailedGetObjectMetric = true, FailedGetPodsMetric = true,
        FailedGetExternalMetric = true, FailedComputeMetricsReplicas = true, InvalidSelector = true,
      },
    }
    local healthy = {AbleToScale = true, ScalingLimited = true}
    local conditions = obj.status and obj.status.conditions or {}
    for _, condition in ipairs(conditions) do
      if (degraded[condition.type] or {})[condition.reason] then
        return {status = "Degraded", message = condition.message}
      end
    end
    for _, condition in ipairs(conditions) do
      if healthy[condition.type] and condition.status == "True" then
        return {status = "Healthy", message = condition.message}
      end
    end
    return {status = "Progressing", message = "Waiting to Autoscale"}

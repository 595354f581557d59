# On Kubernetes 1.31 to 1.36, HPAs and ScaledObjects with a short sync period scale up sooner if they also leave scale-down to Flyball:
# docs/assist.md. While Flyball is down, they don't scale down.
mode: assist

assist:
  manageScaleDown: true

autoscaling:
  maxReplicas: 6

# Adds `flyball explain` to k9s. Copy this file into the folder `plugins` next to k9s's config.yaml; `k9s info` shows where that is.
plugins:
  flyball-explain:
    shortCut: Shift-E
    description: Explain scaling
    scopes: [horizontalpodautoscalers, scaledobjects, deployments, statefulsets]
    command: sh
    background: false
    args:
      # The names are arguments, so that the shell doesn't interpret them.
      - -c
      - 'env "$@" 2>&1 | less'
      - sh
      - KUBECONFIG=$KUBECONFIG
      - flyball
      - explain
      - $RESOURCE_NAME/$NAME
      - --namespace=$NAMESPACE
      - --context=$CONTEXT

# Searches for better settings with four pods in parallel; docs/reference/advice.md describes how to start it and read the result.
apiVersion: batch/v1
kind: Job
metadata:
  name: flyball-tune
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: tune
        image: example/flyball:0.9.0 # yours, with the flyball binary as its entrypoint
        # The number of parts must be the same as `completions`.
        args: [tune, /scenario/scenario.yaml, --runs=10000000, --part=$(JOB_COMPLETION_INDEX)/4]
        resources:
          requests: {cpu: "2", memory: 64Mi}
        volumeMounts:
        - {name: scenario, mountPath: /scenario, readOnly: true}
      volumes:
      - name: scenario
        configMap: {name: flyball-scenario}

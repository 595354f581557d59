name: Bug report
description: Flyball fails, scales wrongly, or gives a wrong explanation.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Don't report a vulnerability here. SECURITY.md says how to do that privately.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the command and its output, or the controller's mode and log.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: Paste the output of `flyball version`. For a cluster, add that of `kubectl version`.
      render: text
    validations:
      required: true
  - type: textarea
    id: bundle
    attributes:
      label: Redacted bundle
      description: |
        If the bug is about an autoscaler, run this while the problem lasts, and attach the file:

        `flyball bundle hpa/NAME -n NAMESPACE --redact -o json > bundle.json`

        The file has the autoscaler, its target, its pods and their metrics, with names and labels replaced.
        It has no Secrets, environment variables or images. Read it first, because everyone who sees this issue can.

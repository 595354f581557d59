question: "A pipeline installs each service in each cloud, so the last file of values is shared."
run: "tune chart --values clouds/gcp.yaml --values services/web.yaml --load 800m..x3 --write"
right: "Nothing is written. The message names the key and the other cloud."
names: ["services/web.yaml:2", "autoscaling.maxReplicas", "clouds/aws.yaml"]

cloud: gcp

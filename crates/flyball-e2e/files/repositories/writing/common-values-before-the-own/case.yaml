question: "Each environment gets the common values, and then its own."
run: "tune chart --values values/common.yaml --values values/prod.yaml --load 800m..x3 --write"
right: "Only the file of production changes."

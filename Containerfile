# An image of one static program. `cargo xtask dist image amd64` makes it first, so nothing is downloaded here:
#   podman build --tag REGISTRY/flyball:0.2.0 .
FROM scratch
ARG TARGETARCH=amd64
COPY dist/image/${TARGETARCH}/flyball /flyball
USER 65532:65532
ENTRYPOINT ["/flyball"]

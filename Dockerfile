# An image of one static program, and certificate authorities.
# `docker build .` or `podman build .` compiles it, so the host needs no Rust.
# Dockerfile and Containerfile are the same, because each tool prefers its own name.

# Debian with Rust from rustup and a C compiler.
ARG BASE=rust:1.100-bookworm

# For another architecture, this stage cross-compiles, which is much faster than emulation.
FROM --platform=$BUILDPLATFORM ${BASE} AS build
ARG TARGETARCH
WORKDIR /source
COPY . .
RUN cargo xtask dist image ${TARGETARCH} && rm -r target

FROM scratch AS empty
USER 65532:65532
ENTRYPOINT ["/flyball"]

# `--target=prebuilt` takes both from `cargo xtask dist image` on the host, and downloads nothing.
FROM empty AS prebuilt
ARG TARGETARCH
COPY dist/image/${TARGETARCH}/flyball /flyball
COPY dist/image/${TARGETARCH}/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt

FROM empty
ARG TARGETARCH
COPY --from=build /source/dist/image/${TARGETARCH}/flyball /flyball
COPY --from=build /source/dist/image/${TARGETARCH}/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt

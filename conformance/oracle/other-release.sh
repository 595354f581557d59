#!/usr/bin/env bash
# Builds the oracle around the controller of another release of Kubernetes: ./other-release.sh v1.34.4 OUT
set -euo pipefail
release=${1:?a release, such as v1.34.4} out=$(realpath -m "${2:?the program to write}")
minor=$(cut -d. -f2 <<<"$release") here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
export GOTOOLCHAIN=${GOTOOLCHAIN:-go1.27.5} GOFLAGS="-buildvcs=false -mod=mod"
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"
cp "$here"/{cmds,drive,gen,hand,main,schema,sim}.go .

# Kubernetes names its staging modules by path, so each needs a replacement.
module=$(go mod download -json "k8s.io/kubernetes@$release" | sed -n 's/.*"GoMod": "\(.*\)".*/\1/p')
{
  printf 'module hpaoracle\n\ngo 1.26.0\n\nrequire k8s.io/kubernetes %s\n\n' "$release"
  sed -n "s|.*\(k8s.io/[a-z-]*\) => ./staging.*|replace \1 => \1 v0${release#v1}|p" "$module"
} >go.mod

sed -i 's/factory.StartWithContext(ctx)/factory.Start(ctx.Done())/' sim.go
# Before 1.37, this message lists the autoscalers in other words.
((minor >= 37)) || sed -i 's/^var ambiguous = .*/var ambiguous = regexp.MustCompile(`multiple HPAs: \\[[^\\]]*\\]`)/' sim.go
# Before 1.33, the API has no tolerance.
((minor >= 33)) || sed -i 's/r.Tolerance = /_ = /' gen.go hand.go
# It runs once, so it is not worth optimizing.
go build -gcflags="all=-N -l -dwarf=false" -ldflags="-s -w" -o "$out" .

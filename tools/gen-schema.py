#!/usr/bin/env python3
"""Writes crates/flyball-manifest/src/schema/definitions.json: the type definitions of every kind that the plane serves.

The source is the OpenAPI v3 documents that ship inside the Go module k8s.io/kubernetes, fetched with `go mod download`.
They are what a real API server publishes, including defaults, formats and nullability, which the PyPI package
`kubernetes-validate` lacks. Only the values of enumerations are missing, which a server publishes with the feature gate OpenAPIEnums;
they are read from the Go source. Definitions that no kind in KINDS uses are left out. Usage: tools/gen-schema.py [--check]
"""

import json
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from typing import Any

MODULE = "k8s.io/kubernetes@v1.37.2"
OUTPUT = pathlib.Path(__file__).resolve().parent.parent / "crates/flyball-manifest/src/schema/definitions.json"
PREFIX = "#/components/schemas/"

Schemas = dict[str, dict[str, Any]]
"""Definitions by name."""

# Document (as named in api/openapi-spec/v3) -> kinds wanted from it; every kind brings its List where there is one.
KINDS = {
    "api__v1": [
        "ConfigMap",
        "Event",
        "Namespace",
        "Node",
        "Pod",
        "PodTemplate",
        "ReplicationController",
        "ResourceQuota",
        "Secret",
        "Service",
        "ServiceAccount",
        "DeleteOptions",
        "Status",
        "WatchEvent",
    ],
    "apis__admissionregistration.k8s.io__v1": ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"],
    "apis__apiextensions.k8s.io__v1": ["CustomResourceDefinition"],
    "apis__apiregistration.k8s.io__v1": ["APIService"],
    "apis__apps__v1": ["ControllerRevision", "DaemonSet", "Deployment", "ReplicaSet", "StatefulSet"],
    "apis__autoscaling__v1": ["HorizontalPodAutoscaler"],
    "apis__autoscaling__v2": ["HorizontalPodAutoscaler"],
    "apis__batch__v1": ["Job"],
    "apis__coordination.k8s.io__v1": ["Lease"],
    "apis__events.k8s.io__v1": ["Event"],
    "apis__networking.k8s.io__v1": ["Ingress", "NetworkPolicy"],
    "apis__policy__v1": ["PodDisruptionBudget"],
    "apis__rbac.authorization.k8s.io__v1": ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"],
}
# The body of every patch, and the subresource that is published with the workloads alone.
EXTRA = ["io.k8s.apimachinery.pkg.apis.meta.v1.Patch", "io.k8s.api.autoscaling.v1.Scale"]
GROUPS = {
    "",
    "admissionregistration.k8s.io",
    "apiextensions.k8s.io",
    "apiregistration.k8s.io",
    "apps",
    "autoscaling",
    "batch",
    "coordination.k8s.io",
    "events.k8s.io",
    "networking.k8s.io",
    "policy",
    "rbac.authorization.k8s.io",
}


def module_dir() -> pathlib.Path:
    out = subprocess.run(["go", "mod", "download", "-json", MODULE], check=True, capture_output=True, text=True).stdout
    return pathlib.Path(json.loads(out)["Dir"])


def references(node: object) -> Iterator[str]:
    if isinstance(node, dict):
        target = node.get("$ref")
        if isinstance(target, str):
            yield target.removeprefix(PREFIX)
        for value in node.values():
            yield from references(value)
    elif isinstance(node, list):
        for value in node:
            yield from references(value)


def reachable(schemas: Schemas, names: Iterable[str]) -> Schemas:
    kept: Schemas = {}
    todo = list(names)
    while todo:
        name = todo.pop()
        if name not in kept:
            kept[name] = schemas[name]
            todo.extend(references(schemas[name]))
    return kept


def roots(document: str, schemas: Schemas, kinds: list[str]) -> Iterator[str]:
    group, version = document_gv(document)
    wanted = set(kinds) | {kind + "List" for kind in kinds}
    for name, schema in schemas.items():
        for gvk in schema.get("x-kubernetes-group-version-kind", []):
            if gvk["kind"] in wanted and (gvk["group"], gvk["version"]) == (group, version):
                yield name


def document_gv(document: str) -> tuple[str, str]:
    parts = document.split("__")
    return ("", parts[1]) if parts[0] == "api" else (parts[1], parts[2])


def enumerations(source: str) -> Iterator[tuple[str, str, bool, str | None, list[str]]]:
    """Yields (definition, property, whether of its items, description, values) from zz_generated.openapi.go."""
    definition = field = ""
    description = None
    for line in source.splitlines():
        if found := re.match(r"func schema_(\w+)\(ref", line):
            definition = found[1]
        elif found := re.match(r'\t{5}"([^"]+)": \{$', line):
            field, description = found[1], None
        elif found := re.match(r'\t{7}Description: +(".*"),$', line):
            description = json.loads(found[1])
        elif found := re.match(r"(\t{7}|\t{10})Enum: +\[\]interface\{\}\{(.*)\},$", line):
            yield definition, field, len(found[1]) == 10, description, json.loads(f"[{found[2]}]")


def function_name(definition: str) -> str:
    """The name of the Go function of a definition, without `schema_`."""
    return re.sub(
        r"^io_k8s_(apimachinery_)?", lambda found: "" if found[1] else "k8sio_", re.sub(r"[.-]", "_", definition)
    )


def add_enumerations(schemas: Schemas, source: str) -> None:
    names = {function_name(name): name for name in schemas}
    for definition, field, in_items, description, values in enumerations(source):
        schema = schemas.get(names.get(definition, ""), {}).get("properties", {}).get(field)
        if schema is None:
            continue
        if in_items:
            (schema.get("items") or schema["additionalProperties"])["enum"] = values
        else:
            schema["description"], schema["enum"] = description, values


def generate() -> str:
    base = module_dir() / "api/openapi-spec/v3"
    kept: Schemas = {}
    for document, kinds in KINDS.items():
        schemas = json.loads((base / f"{document}_openapi.json").read_text())["components"]["schemas"]
        names = list(roots(document, schemas, kinds)) + [name for name in EXTRA if name in schemas]
        kept.update(reachable(schemas, names))
    add_enumerations(kept, (module_dir() / "pkg/generated/openapi/zz_generated.openapi.go").read_text())
    for schema in kept.values():
        gvks = schema.get("x-kubernetes-group-version-kind")
        if gvks:
            schema["x-kubernetes-group-version-kind"] = [gvk for gvk in gvks if gvk["group"] in GROUPS]

    # One definition a line: a change of version reads as the definitions it changed.
    def line(name: str) -> str:
        return json.dumps(name) + ":" + json.dumps(kept[name], sort_keys=True, separators=(",", ":"))

    return "{\n" + ",\n".join(line(name) for name in sorted(kept)) + "\n}\n"


def main() -> None:
    text = generate()
    if "--check" in sys.argv[1:]:
        if OUTPUT.read_text() != text:
            sys.exit(f"{OUTPUT} differs from what tools/gen-schema.py makes: run it and commit the result")
    else:
        OUTPUT.write_text(text)


if __name__ == "__main__":
    main()

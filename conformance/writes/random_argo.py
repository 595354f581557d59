"""Random settings of Argo CD that apply to overlays and to charts."""

from draft import Draft, Release
from owner_files import IGNORE_ANNOTATION, REPOSITORY, RESPECT_OPTION
from service_files import HPA, MAXIMUM, REQUEST
from yaml_reading import Object

IGNORED_MAXIMUM = {IGNORE_ANNOTATION: f"jsonPointers:\n- {MAXIMUM.pointer}\n"}
SETS = ["set-of-list", "set-of-directories"]


def ignoring(draft: Draft, releases: list[Release], is_annotated: bool) -> Object:
    """The part of a spec that keeps Argo CD from applying a field to these releases."""
    spec: Object = {}
    ignored = {MAXIMUM} if is_annotated else set()
    if draft.sometimes(0.12, "ignoreDifferences"):
        field = draft.random.choice([MAXIMUM, REQUEST])
        group = "autoscaling" if field.kind == HPA else "apps"
        spec["ignoreDifferences"] = [{"group": group, "kind": field.kind, "jsonPointers": [field.pointer]}]
        ignored.add(field)
    elif draft.sometimes(0.1, "ignored-replicas"):
        spec["ignoreDifferences"] = [{"group": "apps", "kind": "Deployment", "jsonPointers": ["/spec/replicas"]}]

    for release in releases:
        release.without_place |= ignored
    return spec | {"syncPolicy": {"syncOptions": [RESPECT_OPTION]}} if spec or ignored else {}


def sources(style: str, namespace: str, source: Object) -> Object:
    source = {**REPOSITORY, **source}
    match style:
        case "hydrator":
            hydrated = {"targetBranch": f"environments/{namespace}", "path": source["path"]}
            return {"sourceHydrator": {"drySource": source, "syncSource": hydrated}}
        case "ref-source":
            return {"sources": [source, {**REPOSITORY, "ref": "values"}]}
        case _:
            return {"source": source}


def generator(style: str, parent: str, elements: list[Object]) -> tuple[Object, str]:
    """A generator for the folders in `parent`, and its parameter for their names."""
    if style == "set-of-list":
        return {"list": {"elements": elements}}, "{{stage}}"
    git = {"repoURL": REPOSITORY["repoURL"], "revision": "main", "directories": [{"path": f"{parent}/*"}]}
    return {"git": git}, "{{path.basename}}"

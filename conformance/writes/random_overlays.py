"""Random layouts in which kustomize builds the manifests of services."""

import os
from dataclasses import dataclass, field

from draft import Draft, Release
from owner_files import APPLY_ANNOTATION, application, application_set, argo_spec, flux_kustomization
from random_argo import IGNORED_MAXIMUM, SETS, generator, ignoring, sources
from service_files import FIELDS, MAXIMUM, Numbers, autoscaler, deployment, kustomization, merge_patch
from yaml_reading import Object
from yaml_writing import dump

OWN_OWNERS = ["application", "hydrator", "flux"]


@dataclass
class Layout:
    draft: Draft
    services: list[str]
    style: str
    root: str
    is_annotated: bool
    patch_files: dict[str, str] = field(default_factory=dict)
    built_on: set[str] = field(default_factory=set)


def add_overlays(draft: Draft, services: list[str], namespaces: list[str]) -> None:
    style = draft.one_of("pipeline", "pipeline", "application", "flux", *OWN_OWNERS, *SETS)
    draft.features.add("overlays" if len(services) == 1 else "overlays-of-several-services")
    is_annotated = style != "pipeline" and draft.sometimes(0.1, "IfNotPresent" if style == "flux" else "annotation")
    layout = Layout(draft, services, style, f"apps/{'-'.join(services)}", is_annotated)

    shared = [add_base(layout)]
    if draft.sometimes(0.4, "middle-layer"):
        shared.append(add_layer(layout, f"{layout.root}/middle", draft.some(), resources=["../base"]))

    # For each environment: its folder, its numbers, and those of them that the folder sets last.
    plans: list[tuple[str, Numbers, Numbers]] = []
    overlays: list[str] = []
    for namespace in namespaces:
        numbers = draft.numbers()
        if style in OWN_OWNERS and draft.sometimes(0.15, "no-own-overlay"):
            plans.append((draft.random.choice(shared), numbers, {}))
            continue
        patched = draft.some(numbers)
        is_stacked = overlays and draft.sometimes(0.15, "overlay-on-overlay")
        overlays.append(
            add_overlay(layout, namespace, draft.random.choice(overlays if is_stacked else shared), patched)
        )
        plans.append((overlays[-1], numbers, patched))

    releases = []
    for namespace, (folder, numbers, patched) in zip(namespaces, plans, strict=True):
        release = Release(namespace, services, folder)
        is_own = folder in overlays and folder not in layout.built_on
        if is_own:
            release.overlay = folder
            release.may_conflict.append(f"{folder}/kustomization.yaml")
        if style in OWN_OWNERS:
            has_patches = draft.sometimes(0.4, "owner-patches")
            overrides = draft.some(numbers, 0.7) if has_patches else {}
            add_owner(layout, release, overrides, is_own)
            # It is open which numbers the advice for a folder starts from, if its owner deploys others.
            if not overrides.keys() <= patched.keys():
                release.overlay = None
        elif not is_own:
            release.without_place |= set(FIELDS)
        releases.append(release)

    if style in SETS:
        add_set(layout, releases)
    draft.finish(releases)


def add_base(layout: Layout) -> str:
    draft = layout.draft
    folder = f"{layout.root}/base"
    annotations = {APPLY_ANNOTATION: "IfNotPresent"} if layout.style == "flux" else IGNORED_MAXIMUM
    files = []
    for service in layout.services:
        numbers = draft.numbers()
        workload = deployment(service, numbers)
        hpa = autoscaler(service, numbers, annotations=layout.is_annotated and annotations)
        if draft.random.random() < 0.5:
            files.append(draft.add(f"{folder}/{service}.yaml", workload, hpa))
        else:
            files.append(draft.add(f"{folder}/{service}-deployment.yaml", workload))
            files.append(draft.add(f"{folder}/{service}-hpa.yaml", hpa))
    return add_layer(layout, folder, {}, resources=[os.path.basename(file) for file in files])


def add_layer(layout: Layout, folder: str, numbers: Numbers, **fields: object) -> str:
    layer = kustomization(**fields, patches=patches(layout, numbers, folder))
    layout.draft.add(f"{folder}/kustomization.yaml", layer)
    return folder


def add_component(layout: Layout, folder: str) -> str:
    if f"{folder}/kustomization.yaml" in layout.draft.files:
        return folder
    numbers = layout.draft.some() or {MAXIMUM: 3}
    return add_layer(layout, folder, numbers, apiVersion="kustomize.config.k8s.io/v1alpha1", kind="Component")


def add_overlay(layout: Layout, namespace: str, parent: str, numbers: Numbers) -> str:
    draft = layout.draft
    folder = f"{layout.root}/overlays/{namespace}"
    layout.built_on.add(parent)
    resource = os.path.relpath(parent, folder)
    if draft.sometimes(0.1, "linked-folder"):
        resource = "upstream"
        draft.link(f"{folder}/{resource}", parent)

    components = []
    if draft.sometimes(0.25, "shared-component"):
        components.append(add_component(layout, f"{layout.root}/components/large"))
    if draft.sometimes(0.1, "own-component"):
        components.append(add_component(layout, f"{layout.root}/components/{namespace}"))
    components = [os.path.relpath(component, folder) for component in components]
    return add_layer(layout, folder, numbers, namespace=namespace, resources=[resource], components=components)


def patches(layout: Layout, numbers: Numbers, folder: str | None = None) -> list[Object]:
    """Without a folder for files, all are inline."""
    draft = layout.draft
    entries: list[Object] = []
    for service in layout.services:
        for changed, number in numbers.items():
            is_json = draft.random.random() < 0.4
            operations = [{"op": "replace", "path": changed.pointer, "value": number}]
            text = dump(draft.random, operations if is_json else merge_patch(service, changed, number))
            target = {"target": {"kind": changed.kind, "name": service}} if is_json else {}
            if folder is None or draft.random.random() < 0.5:
                entries.append({**target, "patch": text})
            else:
                name = f"{service}-{changed.pointer.rpartition('/')[2].lower()}.yaml"
                add_patch_file(layout, f"{folder}/{name}", text, f"{service} {changed.key} {number} {is_json}")
                entries.append({"path": name, **target})
    return entries


def add_patch_file(layout: Layout, path: str, text: str, meaning: str) -> None:
    draft = layout.draft
    # Only Flux lets kustomize follow a link to a file outside the folder.
    if layout.style == "flux" and meaning in layout.patch_files and draft.sometimes(0.7, "shared-linked-patch"):
        draft.link(path, layout.patch_files[meaning])
    elif draft.sometimes(0.1, "linked-patch"):
        folder, name = os.path.split(path)
        draft.link(path, draft.add_text(f"{folder}/patches/{name}", text))
    else:
        layout.patch_files[meaning] = draft.add_text(path, text)


def add_owner(layout: Layout, release: Release, overrides: Numbers, has_own_overlay: bool) -> None:
    draft = layout.draft
    folder = release.entry
    name = os.path.basename(layout.root)
    inline = patches(layout, overrides)

    if layout.style == "flux":
        namespace = None if "/overlays/" in folder else release.namespace
        owner = flux_kustomization(name, folder, targetNamespace=namespace, patches=inline)
        release.entry = draft.add(f"clusters/{release.namespace}/{name}.yaml", owner)
        release.may_conflict.append(release.entry)
        if layout.is_annotated:
            release.without_place |= {it for it in FIELDS if it.kind == MAXIMUM.kind}
        return

    name = f"{name}-{release.namespace}"
    source: Object = {"path": folder, **({"kustomize": {"patches": inline}} if inline else {})}
    fields = sources(layout.style, release.namespace, source) | ignoring(draft, [release], layout.is_annotated)
    release.entry = draft.add(f"argocd/{name}.yaml", application(name, argo_spec(release.namespace, **fields)))
    release.may_conflict.append(release.entry)

    hidden = f"{folder}/.argocd-source-{name}.yaml"
    if draft.sometimes(0.06, "argocd-source-with-image"):
        draft.add(hidden, {"kustomize": {"images": ["example/app:v7"]}})
    elif draft.sometimes(0.06, "argocd-source-with-maximum"):
        draft.add(hidden, {"kustomize": {"patches": patches(layout, {MAXIMUM: 3})}})
        release.without_place |= {MAXIMUM} if has_own_overlay else set(FIELDS)
        release.overlay = None


def add_set(layout: Layout, releases: list[Release]) -> None:
    name = os.path.basename(layout.root)
    parent = f"{layout.root}/overlays"
    stages, stage = generator(layout.style, parent, [{"stage": release.namespace} for release in releases])
    fields = sources(layout.style, stage, {"path": f"{parent}/{stage}"})
    fields |= ignoring(layout.draft, releases, layout.is_annotated)
    entry = layout.draft.add(f"argocd/{name}.yaml", application_set(name, stages, stage, argo_spec(stage, **fields)))
    for release in releases:
        release.entry = entry

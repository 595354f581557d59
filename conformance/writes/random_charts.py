"""Random layouts in which Argo CD or Flux installs a chart for a service."""

import os

from draft import Draft, Release
from owner_files import APPLY_ANNOTATION, application, application_set, argo_spec, flux_kustomization, helm_release
from random_argo import IGNORED_MAXIMUM, SETS, generator, ignoring, sources
from service_files import FIELDS, MAXIMUM, Numbers, kustomization, manifest, values
from yaml_reading import Object
from yaml_writing import dump


def add_chart(draft: Draft, service: str, annotations: Object | None = None) -> tuple[str, list[str]]:
    """A chart, and the shared files of values next to it."""
    is_shared = not annotations and draft.sometimes(0.5, "shared-chart")
    chart = draft.add_chart("charts/app" if is_shared else f"services/{service}/chart", draft.numbers(), annotations)
    common = f"{os.path.dirname(chart)}/common"
    image = draft.add(f"{common}/image.yaml", {"image": {"tag": "v2"}})
    return chart, [image, draft.add(f"{common}/sizes.yaml", values(draft.some() or {MAXIMUM: 3}))]


def add_values(draft: Draft, service: str, namespaces: list[str], may_link_folders: bool) -> dict[str, str]:
    """Gives each environment `values/SERVICE/NAMESPACE/values.yaml`, and returns the file that this really is."""
    real: dict[str, str] = {}
    for namespace in namespaces:
        path = f"values/{service}/{namespace}/values.yaml"
        if real and draft.sometimes(0.12, "linked-values"):
            real[namespace] = draft.random.choice(list(real.values()))
            if may_link_folders and draft.sometimes(0.5, "linked-folder"):
                draft.link(os.path.dirname(path), os.path.dirname(real[namespace]))
            else:
                draft.link(path, real[namespace])
        else:
            real[namespace] = draft.add(path, {"image": {"tag": "v3"}, **values(draft.some(chance=0.6))})
    return real


def is_own(real: dict[str, str], namespace: str) -> bool:
    return list(real.values()).count(real[namespace]) == 1


def parameters(numbers: Numbers) -> list[Object]:
    return [{"name": field.key, "value": str(number)} for field, number in numbers.items()]


def add_argo_charts(draft: Draft, service: str, namespaces: list[str]) -> None:
    style = draft.one_of("application", "application", "ref-source", "hydrator", *SETS)
    draft.features.add("chart")
    is_annotated = draft.sometimes(0.08, "annotation")
    chart, common = add_chart(draft, service, IGNORED_MAXIMUM if is_annotated else None)
    real = add_values(draft, service, namespaces, style != "set-of-directories")
    releases = [Release(namespace, [service], "", has_values_only=True) for namespace in namespaces]

    def reference(file: str) -> str:
        if style == "ref-source":
            return f"$values/{file}"
        return f"/{file}" if draft.random.random() < 0.2 else os.path.relpath(file, chart)

    def shared_files() -> list[str]:
        if draft.sometimes(0.35, "glob"):
            return [reference(f"{os.path.dirname(common[0])}/*.yaml")]
        return [reference(file) for file in common if draft.random.random() < 0.6]

    if style in SETS:
        elements = [{"stage": it, "maximum": str(draft.numbers()[MAXIMUM])} for it in namespaces]
        has_parameter = style == "set-of-list" and draft.sometimes(0.25, "parameter-of-element")
        stages, stage = generator(
            style, f"values/{service}", elements if has_parameter else [{"stage": it} for it in namespaces]
        )
        files = [*shared_files(), reference(f"values/{service}/{stage}/values.yaml")]
        helm: Object = {"releaseName": service, "valueFiles": files}
        if has_parameter:
            helm["parameters"] = parameters({MAXIMUM: "{{maximum}}"})
        fields = sources(style, stage, {"path": chart, "helm": helm}) | ignoring(draft, releases, is_annotated)
        owner = application_set(service, stages, stage, argo_spec(stage, **fields))
        for release in releases:
            release.entry = draft.add(f"argocd/{service}.yaml", owner)
            release.without_place |= {MAXIMUM} if has_parameter else set()
            release.without_place |= set() if is_own(real, release.namespace) else set(FIELDS)
    else:
        for release in releases:
            files = shared_files()
            if draft.random.random() < 0.75:
                place = 0 if draft.sometimes(0.1, "shared-values-last") else len(files)
                files.insert(place, reference(f"values/{service}/{release.namespace}/values.yaml"))
            helm = {"releaseName": service, **({"valueFiles": files} if files else {}), **inline_values(draft)}
            fields = sources(style, release.namespace, {"path": chart, "helm": helm})
            fields |= ignoring(draft, [release], is_annotated)
            name = f"{service}-{release.namespace}"
            release.entry = draft.add(f"argocd/{name}.yaml", application(name, argo_spec(release.namespace, **fields)))
            release.may_conflict.append(release.entry)

    for release in releases:
        hidden = f"{chart}/.argocd-source-{service}-{release.namespace}.yaml"
        if style not in SETS and draft.sometimes(0.06, "argocd-source-with-image"):
            draft.add(hidden, {"helm": {"parameters": [{"name": "image.tag", "value": "v7", "forceString": True}]}})
        elif draft.sometimes(0.05, "argocd-source-with-maximum"):
            draft.add(hidden, {"helm": {"parameters": parameters({MAXIMUM: 3})}})
            release.without_place.add(MAXIMUM)
    draft.finish(releases)


def inline_values(draft: Draft) -> Object:
    helm: Object = {}
    if draft.sometimes(0.3, "valuesObject"):
        helm["valuesObject"] = {"image": {"tag": "v4"}, **values(draft.some())}
    if draft.sometimes(0.25, "parameters"):
        helm["parameters"] = parameters(draft.some() or {MAXIMUM: 3})
    return helm


def add_flux_charts(draft: Draft, service: str, namespaces: list[str]) -> None:
    has_base = draft.one_of("patched-HelmRelease", "patched-HelmRelease", "own-HelmRelease") == "patched-HelmRelease"
    chart, common = add_chart(draft, service)
    strategy = {"reconcileStrategy": "Revision"} if draft.sometimes(0.5, "Revision") else {}
    annotations = {APPLY_ANNOTATION: "IfNotPresent"} if draft.sometimes(0.08, "IfNotPresent") else {}
    real = add_values(draft, service, namespaces, True) if draft.sometimes(0.6, "valuesFiles") else {}
    shared_files = [f"{chart}/values.yaml", *(file for file in common if draft.random.random() < 0.5)]

    in_base = draft.some(chance=0.4) if has_base else {}
    if has_base:
        source = strategy | ({"valuesFiles": shared_files} if real else {})
        base = helm_release(service, chart, source, values(in_base), annotations=annotations)
        draft.add(f"apps/{service}/base/release.yaml", base)
        draft.add(f"apps/{service}/base/kustomization.yaml", kustomization(resources=["release.yaml"]))

    releases = []
    for namespace in namespaces:
        folder = f"apps/{service}/{namespace}"
        files: Object = {"valuesFiles": [*shared_files, f"values/{service}/{namespace}/values.yaml"]} if real else {}
        own = draft.some(chance=0.4)
        if has_base:
            overlay = kustomization(
                namespace=namespace, resources=["../base"], patches=release_patches(draft, service, folder, files, own)
            )
            draft.add(f"{folder}/kustomization.yaml", overlay)
        else:
            whole = helm_release(
                service, chart, strategy | files, values(own), namespace=namespace, annotations=annotations
            )
            draft.add(f"{folder}/release.yaml", whole)
            if not draft.sometimes(0.3, "no-kustomization"):
                draft.add(f"{folder}/kustomization.yaml", kustomization(resources=["release.yaml"]))

        last = draft.some(chance=0.7) if draft.sometimes(0.15, "owner-patches") else {}
        patch = dump(draft.random, manifest("HelmRelease", service, {"values": values(last)}))
        patches = [{"target": {"kind": "HelmRelease", "name": service}, "patch": patch}] if last else []
        entry = draft.add(f"clusters/{namespace}/{service}.yaml", flux_kustomization(service, folder, patches=patches))

        release = Release(namespace, [service], entry, has_values_only=True)
        release.may_conflict = [it for it in [entry, f"{folder}/kustomization.yaml"] if it in draft.files]
        if annotations:
            # The HelmRelease stays as it is, so only a file that it already names can still have an effect.
            has_live_file = strategy and real and is_own(real, namespace)
            release.without_place = set(in_base | own | last) if has_live_file else set(FIELDS)
        releases.append(release)
    draft.finish(releases)


def release_patches(draft: Draft, service: str, folder: str, files: Object, numbers: Numbers) -> list[Object]:
    patches: list[Object] = []
    spec: Object = {"values": values(numbers)} if numbers else {}
    if files and draft.random.random() < 0.4:
        operations = [{"op": "replace", "path": "/spec/chart/spec/valuesFiles", "value": files["valuesFiles"]}]
        patches.append({"target": {"kind": "HelmRelease", "name": service}, "patch": dump(draft.random, operations)})
    elif files:
        spec["chart"] = {"spec": files}

    patch = manifest("HelmRelease", service, spec)
    if spec and draft.random.random() < 0.6:
        draft.add(f"{folder}/release.yaml", patch)
        patches.append({"path": "release.yaml"})
    elif spec:
        patches.append({"patch": dump(draft.random, patch)})
    return patches

"""A twin that acts again, after Argo CD or Flux had put the native HPA back, needs a new stabilization window."""

from cluster import HPAS, NATIVE, TWIN, Cluster, need
from trial import Controller, Verdict, main


def check(binary: str, faulty: bool) -> Verdict:
    """The native HPA has scaled to 8 pods. The load falls just when the twin gets the target, for the second time."""
    with Cluster() as api:
        api.steady("web", 2)
        manifest = {"spec": api.hpa(NATIVE, "web")["spec"]}
        api.put(TWIN, HPAS, "web", manifest)

        def hand_over() -> None:
            need(lambda: api.able(TWIN, "web") == "TargetTaken", "the twin to stand back")
            api.delete(NATIVE, HPAS, "web")
            need(lambda: api.able(TWIN, "web") != "TargetTaken", "the twin to act")

        with Controller(binary, api, "--kinds=twin"):
            if faulty:
                hand_over()
                api.put(NATIVE, HPAS, "web", manifest)
            need(lambda: api.able(TWIN, "web") == "TargetTaken", "the twin to stand back")
            api.resize("web", 8)
            hand_over()
    size = api.replicas("web")
    return size == 8, f"{size} of 8 pods are left after the first sync of the twin; the window is five minutes"


if __name__ == "__main__":
    main(check)

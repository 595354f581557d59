"""A twin keeps scaling while chart and image go from the last release to this one, and back."""

import mail
import release
from admin import BUILT_IN, FLYBALL, RUN, shell
from manual import documented

RELEASED_CHART = RUN.parent / "released-chart"


def run() -> None:
    with mail.workers_with_adapter() as queue:
        install = f"{documented('Install twin mode', 'helm upgrade', 'twin.md')} {release.ONE_REPLICA}"
        release.helm(install.replace("deploy/chart", f"{RELEASED_CHART}/"))
        old = leading_version()
        shell("flyball adopt hpa/mail")
        queue.scale_to(2, FLYBALL)

        release.helm(install)
        new = leading_version()
        assert new == shell("flyball --version") != old, f"from {old} to {new}"
        queue.scale_to(1, FLYBALL)
        release.check_pods()

        release.helm(documented("Upgrade", "helm rollback", "upgrade.md"))
        assert leading_version() == old
        queue.scale_to(2, FLYBALL)

        release.remove()
        queue.scale_to(1, BUILT_IN)


def leading_version() -> str:
    """Asks the program in the leader's pod."""
    release.await_leader()
    return shell(f"kubectl exec --namespace flyball {release.leader()} -- /flyball --version")

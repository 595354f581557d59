"""Flyball adds a pod before the built-in controller has seen the burst, and removes it afterwards."""

import mail
import release
from admin import FLYBALL, get, shell, wait
from manual import documented

GOAL = "Kubernetes 1.31 to 1.36"
EVENTS = "api/v1/namespaces/default/events?fieldSelector=reason=Assisted"


def run() -> None:
    with mail.workers_with_adapter() as queue:
        release.install(GOAL, release.ONE_REPLICA)
        shell(documented(GOAL, "kubectl annotate"))
        disable_scale_down = documented(GOAL, "kubectl patch")
        shell(disable_scale_down)

        # Otherwise chance would decide which controller reads the burst first.
        queue.is_built_in_late = True
        queue.scale_to(2, FLYBALL)
        wait("the event Assisted", lambda: get(EVENTS)["items"])
        queue.is_built_in_late = False

        release.check_uninstall_stops("default/mail")
        queue.scale_to(1, FLYBALL)

        shell(disable_scale_down.replace("Disabled", "Max"))
        release.remove()

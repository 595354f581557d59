"""Flyball adds a pod before the built-in controller has seen the burst, and removes it afterwards."""

import mail
import release
from admin import FLYBALL, get, shell, wait
from manual import documented

PAGE = "assist.md"
PLAIN_HPA = "Sync a plain HPA every 3 seconds"
EVENTS = "api/v1/namespaces/default/events?fieldSelector=reason=Assisted"


def run() -> None:
    with mail.workers_with_adapter() as queue:
        release.install("1. Install assist mode", release.ONE_REPLICA, PAGE)
        shell(documented(PLAIN_HPA, "kubectl annotate", PAGE))
        disable_scale_down = documented(PLAIN_HPA, "kubectl patch", PAGE)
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

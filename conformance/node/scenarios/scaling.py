"""The modes in which Flyball scales alone. On the way, it loses its leader and the API server."""

import release
import shop
from admin import FLYBALL, HERE, get, scaled_only_by, shell, wait


def twin() -> None:
    """The shop is handed over, and the uninstall returns it."""
    release.install("Compare only")
    release.install("Install twin mode", page="twin.md")
    release.await_leader()

    with shop.under_load() as load:
        original = hpa_spec()
        shell("flyball adopt hpa/shop")

        with scaled_only_by(FLYBALL):
            delete_leader()
            shop.rise(load)
            restart_api_server()
            shop.fall(load)

        release.remove()
        assert hpa_spec() == original, hpa_spec()


def replace() -> None:
    """Flyball is the only autoscaler."""
    release.install("Compare only")
    shell(f"{HERE}/node builtin off")
    release.install("Replace the built-in controller")

    with shop.under_load() as load, scaled_only_by(FLYBALL):
        restart_api_server()
        shop.rise(load)
        delete_leader()
        shop.fall(load)

    release.install("Replace the built-in controller", "--set mode=shadow,replace.allowShadow=true")
    shell(f"{HERE}/node builtin on")
    release.remove()


def hpa_spec() -> object:
    return get("apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers/shop")["spec"]


def delete_leader() -> None:
    """The other replica must take over."""
    old = release.leader()
    shell(f"kubectl delete pod --namespace flyball {old} --wait=false")
    wait("a new leader", lambda: release.leader() not in ("", old))


def restart_api_server() -> None:
    """It is down for longer than a leader may go without renewing its Lease."""
    shell(f"{HERE}/node stop apiserver && sleep 15 && {HERE}/node apiserver")

"""A developer has the role `view` in one namespace. It covers neither external metrics nor ScaledObjects."""

from suite.case import case
from suite.objects import EXTERNAL
from suite.timing import until
from suite.workloads.apps import APPS, App

NOT_CHECKED = 7


def grant_view(app: App) -> None:
    # No controller fills `view` here. This role has its rules.
    app.run("kubectl", "create", "rolebinding", "view", "--clusterrole=system:aggregate-to-view", "--user=dev")
    until("the permissions", lambda: "Checked only" in app.run("flyball", "explain", "--as=dev", code=None))


@case(APPS, "ci")
def what_a_viewer_may_not_read_is_named_once_and_is_no_pass(app: App) -> None:
    app.deploy(2).autoscale()
    app.run("kubectl", "wait", "--for=condition=ScalingActive", f"hpa/{app.name}", "--timeout=150s")
    grant_view(app)

    for command, code in (("explain", 0), ("doctor", NOT_CHECKED)):
        output = app.run("flyball", command, "--as=dev", code=code)
        assert "1 autoscaler: 1 not known" in output, output
        assert output.count(EXTERNAL) == output.count("scaledobjects") == 1, output
        assert "permissions are enough" not in output, output

    answer = " ".join(app.run("flyball", "explain", app.name, "--as=dev").split())
    assert "in the last sync" in answer and f"{EXTERNAL}, which you may not read" in answer, answer


@case(APPS, "ci")
def a_viewer_without_an_hpa_learns_that_scaled_objects_were_not_read(app: App) -> None:
    """KEDA deletes the HPA of a paused ScaledObject."""
    grant_view(app)

    for command, code in (("explain", 0), ("doctor", NOT_CHECKED)):
        output = app.run("flyball", command, "--as=dev", code=code)
        assert "0 autoscalers" in output and "scaledobjects" in output, output

    error = app.cluster.execute("flyball", "explain", f"{app.namespace}/paused", "--as=dev").stderr
    assert "scaledobjects and twins, which you may not read" in error, error

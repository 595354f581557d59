"""`explain` and `doctor` as another user."""

import subprocess

from suite.case import case
from suite.timing import until
from suite.workloads.apps import APPS, App


@case(APPS, "ci")
def a_user_who_may_not_read_pods_is_not_reassured(app: App) -> None:
    def as_guest(command: str) -> "subprocess.CompletedProcess[str]":
        return app.cluster.execute("flyball", command, "-n", app.namespace, "--as=guest", "--as-group=guests")

    app.deploy(2).autoscale()
    assert 'User "guest" cannot list' in as_guest("explain").stderr

    app.run("kubectl", "create", "role", "guest", "--verb=get,list", "--resource=hpa,deployments,deployments/scale")
    app.run("kubectl", "create", "rolebinding", "guest", "--role=guest", "--group=guests")
    until("the permissions", lambda: as_guest("explain").returncode == 0)

    for command in ("explain", "doctor"):
        output = as_guest(command).stdout
        assert "1 autoscaler: 1 not known" in output, output

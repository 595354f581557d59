"""`explain`, `doctor` and `lint` as another user."""

import subprocess

from suite.case import case
from suite.cluster import ROOT
from suite.timing import until
from suite.workloads.apps import APPS, App

ROLE = "deploy/rbac/cli/role.yaml"


@case(APPS, "ci")
def a_user_who_may_not_read_pods_is_not_reassured(app: App) -> None:
    def as_guest(command: str) -> subprocess.CompletedProcess[str]:
        return app.cluster.execute("flyball", command, "-n", app.namespace, "--as=guest", "--as-group=guests")

    app.deploy(2).autoscale()
    assert 'User "guest" cannot list' in as_guest("explain").stderr

    app.run("kubectl", "create", "role", "guest", "--verb=get,list", "--resource=hpa,deployments,deployments/scale")
    app.run("kubectl", "create", "rolebinding", "guest", "--role=guest", "--group=guests")
    until("the permissions", lambda: as_guest("explain").returncode == 0)

    for command in ("explain", "doctor"):
        output = as_guest(command).stdout
        assert "1 autoscaler: 1 not known" in output, output
    assert as_guest("doctor").returncode == 7


@case(APPS, "ci")
def a_check_without_permissions_fails_until_the_user_gets_the_role_that_it_names(app: App) -> None:
    def as_job(command: str) -> subprocess.CompletedProcess[str]:
        return app.cluster.execute("flyball", command, "-n", app.namespace, "--as=job")

    # `doctor` lists the usage of all pods, and the stand-in finds an app by the last step of such a path.
    app.stage.apps[app.namespace, "pods"] = app

    app.deploy(2).autoscale()
    app.run("kubectl", "create", "role", "job", "--verb=get,list", "--resource=hpa")
    app.run("kubectl", "create", "rolebinding", "job", "--role=job", "--user=job")
    until("the permissions", lambda: as_job("explain").returncode == 0)

    for command in ("lint", "doctor"):
        done = as_job(command)
        output = " ".join((done.stdout + done.stderr).split())
        assert done.returncode == 7 and ROLE in output and "there is no" not in output, output

    done = app.cluster.execute(
        "flyball", "simulate", f"hpa/{app.name}", "--load", "x2", "-n", app.namespace, "--as=job"
    )
    assert done.returncode == 6 and "you may not read Deployment" in done.stderr and ROLE in done.stderr, done.stderr

    app.run("kubectl", "apply", "-f", str(ROOT / ROLE))
    app.run("kubectl", "create", "rolebinding", "cli", "--clusterrole=flyball-cli", "--user=job")
    app.run("kubectl", "wait", "--for=condition=ScalingActive", f"hpa/{app.name}", "--timeout=150s")
    until("the permissions", lambda: ROLE not in as_job("doctor").stderr)

    for command in ("lint", "doctor"):
        app.run("flyball", command, "--as=job")

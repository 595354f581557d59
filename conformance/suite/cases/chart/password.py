"""A password in `podMetrics.prometheus` reaches that server, but no reader of pods."""

import base64
from functools import partial

from suite.case import Setup, case
from suite.chart import CHART, Release, prepare_release
from suite.cluster import Quiet, Server
from suite.timing import until

INSTALLS = Setup(prepare_release, sharing="in turn")
VALUES = "mode=metrics,replicaCount=1,podMetrics.rules.default=true"


@case(INSTALLS, "long")
def only_a_secret_has_it_and_a_new_one_takes_effect(release: Release) -> None:
    logins: list[str] = []

    class Prometheus(Quiet):
        def do_GET(self) -> None:
            logins.append(self.headers["Authorization"])
            self.send_error(503)

        do_POST = do_GET

    port = release.cluster.serve(Server(("127.0.0.1", 0), Prometheus))

    for password in ("first-password", "second-password"):
        values = f"image.repository=flyball,{VALUES},podMetrics.prometheus.main=http://jane:{password}@127.0.0.1:{port}"
        notes = release.helm("upgrade", CHART, "--install", f"--set={values}")

        login = "Basic " + base64.b64encode(f"jane:{password}".encode()).decode()
        until(f"a request with {password}", partial(logins.count, login))

        objects = release.cluster.shell("kubectl get all,configmaps,events --namespace flyball -o yaml")
        assert password not in objects + notes + "".join(one.log() for one in release.containers)

    release.helm("uninstall")


@case(INSTALLS, "long")
def it_needs_a_scheme(release: Release) -> None:
    values = f"--set=image.repository=flyball,{VALUES},podMetrics.prometheus.main=jane:my-password@prometheus:9090"
    refusal = release.helm("template", CHART, values, code=1)

    assert "begin it with https://" in refusal and "my-password" not in refusal, refusal

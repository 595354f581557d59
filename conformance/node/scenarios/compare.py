"""The built-in controller scales, and the shadow reports how often it agrees."""

import subprocess

import release
import shop
from admin import BUILT_IN, scaled_only_by, shell
from manual import documented

GOAL = "Compare only"


def run() -> None:
    release.install(GOAL)

    with shop.under_load() as load:
        with scaled_only_by(BUILT_IN):
            shop.rise(load)
            shop.fall(load)
        check_report()

    release.remove()


def check_report() -> None:
    forward_port = documented("Read the shadow's report", "kubectl port-forward")
    with subprocess.Popen(forward_port.split(), stdout=subprocess.PIPE) as forward:
        try:
            assert forward.stdout and forward.stdout.readline(), "kubectl port-forward has ended"
            text = shell("flyball shadow report")
            report = shell("flyball shadow report -o json")
        finally:
            forward.terminate()

    print(text)
    assert "decisions of 1 HPA" in text, "the shadow has compared nothing"
    assert '"unexplained"' not in report, f"the shadow can't explain a difference: {report}"

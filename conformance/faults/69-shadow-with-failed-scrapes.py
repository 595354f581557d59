"""A shadow logs failed scrapes. It writes the status of a source only if it serves the values to the built-in controller.

In the control the scrapes succeed.
"""

import tempfile
from pathlib import Path

from certificates import certificate
from cluster import need
from scraped import Scraped, controller
from trial import Verdict, main, wait


def check(binary: str, faulty: bool) -> Verdict:
    """First a shadow that only compares, and then one that serves."""
    with Scraped() as api, tempfile.TemporaryDirectory() as folder:
        api.app("web", 2, lambda _: 503 if faulty else "busy 10\n")
        api.source("web", {"name": "busy", "gauge": "busy"}, periodSeconds=1)
        with controller(binary, api, "--mode=shadow") as shadow:
            need(lambda: len(api.scrapes) >= 8, "four rounds")
            wait(lambda: not faulty or "status 503" in shadow.log())
            lines, before = shadow.log().count("status 503"), api.told("web")
        certificate(Path(folder), "tls")
        with controller(
            binary, api, "--mode=shadow", "--serve-custom-metrics=127.0.0.1:0", f"--custom-metrics-cert-dir={folder}"
        ):
            wait(lambda: api.told("web") != "no status")
        expected = "Ready=False, problems: HTTPError" if faulty else "Ready=True, problems: none"
        is_right = (lines, before, api.told("web")) == (int(faulty), "no status", expected)
        return is_right, f"lines in the log: {lines}; without serving: {before}; with it: {api.told('web')}"


if __name__ == "__main__":
    main(check)

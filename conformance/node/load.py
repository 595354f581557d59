"""Real CPU load for the pods of shop.yaml. There is no kube-proxy, so requests go to the ready pods in turn."""

import contextlib
import itertools
import threading
import time
import urllib.request

import admin

BURN_MS = 50
"""The CPU time of one request."""


class Load:
    """Sends requests until it is closed. Set `millicores` to change the load."""

    def __init__(self, millicores: int) -> None:
        self.millicores = millicores
        self._pods: list[str] = []
        self._is_closed = False
        for work in (self._find_pods, self._send):
            threading.Thread(target=work, daemon=True).start()

    def close(self) -> None:
        self._is_closed = True

    def _find_pods(self) -> None:
        while not self._is_closed:
            # While the API server is down, the load goes on.
            with contextlib.suppress(OSError):
                self._pods = admin.ready("shop")
            time.sleep(1)

    def _send(self) -> None:
        due = time.monotonic()
        turns = itertools.count()
        while not self._is_closed:
            if pods := self._pods:
                threading.Thread(target=_burn, args=[pods[next(turns) % len(pods)]], daemon=True).start()
            due += BURN_MS / self.millicores
            time.sleep(max(0, due - time.monotonic()))


def _burn(address: str) -> None:
    # The pod may just have been deleted.
    with contextlib.suppress(OSError):
        urllib.request.urlopen(f"http://{address}:8080/burn/{BURN_MS}", timeout=10).read()

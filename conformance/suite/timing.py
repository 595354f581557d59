"""Waiting, and work in the background."""

import contextlib
import socket
import threading
import time
import urllib.error
from collections.abc import Callable

PATIENCE = 90


def until(what: str, look: Callable[[], object], patience: int = PATIENCE) -> None:
    """Waits until `look` returns something true. A failed request counts as not yet."""
    end = time.time() + patience
    while time.time() < end:
        with contextlib.suppress(urllib.error.URLError):
            if look():
                return
        time.sleep(0.2)
    raise AssertionError(f"not within {patience} s: {what}")


def await_port(port: int) -> None:
    def is_open() -> bool:
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", port)) == 0

    until(f"a server on port {port}", is_open)


def sleep_until(moment: float) -> None:
    time.sleep(max(0, moment - time.time()))


def timestamp(seconds_ago: int = 0) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - seconds_ago))


def in_background(work: Callable[..., None], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


def repeat(action: Callable[[], object]) -> threading.Event:
    """Acts every two seconds, until the returned event is set."""
    stop = threading.Event()

    def loop() -> None:
        while not stop.wait(2):
            # An object may have been deleted meanwhile.
            with contextlib.suppress(urllib.error.URLError):
                action()

    threading.Thread(target=loop, daemon=True).start()
    return stop

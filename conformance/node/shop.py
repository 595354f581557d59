"""The web server of shop.yaml, which scales on real CPU load."""

import contextlib
from collections.abc import Iterator

from admin import applied, ready, size, wait
from load import Load

LOW = 55
"""The millicores that need two pods."""
HIGH = 140
"""The millicores that need four pods."""


@contextlib.contextmanager
def under_load() -> Iterator[Load]:
    with applied("shop.yaml"), contextlib.closing(Load(LOW)) as load:
        wait("two ready pods", lambda: len(ready("shop")) == 2)
        yield load


def rise(load: Load) -> None:
    # The start of other pods can distort the usage for a while.
    wait("two pods", lambda: size("shop") == 2)

    load.millicores = HIGH
    wait("more than two pods", lambda: size("shop") > 2)
    wait("all of them ready", lambda: len(ready("shop")) == size("shop") > 2)


def fall(load: Load) -> None:
    load.millicores = LOW
    wait("two pods again", lambda: size("shop") == 2)

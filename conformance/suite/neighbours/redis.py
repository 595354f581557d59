"""Redis, for queues and for Argo CD."""

import socket

from suite.cluster import Cluster
from suite.neighbours import Neighbour
from suite.timing import await_port

REDIS_PORT = 6379
REDIS_ADDRESS = f"127.0.0.1:{REDIS_PORT}"


def redis(*commands: str) -> None:
    with socket.create_connection(("127.0.0.1", REDIS_PORT), timeout=5) as connection:
        connection.sendall("".join(f"{line}\r\n" for line in ("MULTI", *commands, "EXEC", "QUIT")).encode())
        while connection.recv(4096):
            pass


def fill(name: str, length: int) -> None:
    redis(f"DEL {name}", f"RPUSH {name}" + " job" * length)


def start_redis(cluster: Cluster) -> None:
    cluster.start(
        "redis", cluster.programs["redis"] / "redis-server", "--bind", "127.0.0.1", "--port", REDIS_PORT, "--save", ""
    )
    await_port(REDIS_PORT)


REDIS = Neighbour("redis", start_redis)

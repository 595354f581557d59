"""Stands in for kube-proxy where the port of a Service is not that of its pod, and for `kubectl port-forward`."""

import contextlib
import socket

from suite.timing import in_background


def forward_port(address: str, port: int, target: int, target_address: str = "") -> None:
    """Passes the connections to one port on to another, by default of the same address, until the run ends."""
    listener = socket.create_server((address, port))

    def copy(source: socket.socket, destination: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                destination.sendall(data)
        with contextlib.suppress(OSError):
            destination.shutdown(socket.SHUT_RDWR)

    def accept() -> None:
        while True:
            client, _ = listener.accept()
            try:
                server = socket.create_connection((target_address or address, target))
            except OSError:
                client.close()
                continue

            in_background(copy, client, server)
            in_background(copy, server, client)

    in_background(accept)

"""A proxy for HTTP's CONNECT and for SOCKS 5. Whatever host a client names, it connects to this machine."""

import select
import socket
import socketserver

from suite.cluster import Cluster, Server

PROXY_PORT = 3128


class Tunnel(socketserver.StreamRequestHandler):
    rbufsize = 0

    def handle(self) -> None:
        port = self.greet_socks() if self.rfile.read(1) == b"\x05" else self.greet_http()

        with socket.create_connection(("127.0.0.1", port)) as server:
            other = {server: self.connection, self.connection: server}
            while True:
                ready = select.select(list(other), [], [])[0][0]
                if not (data := ready.recv(65536)):
                    return
                other[ready].sendall(data)

    def greet_http(self) -> int:
        address = self.rfile.readline().split()[1]
        while self.rfile.readline().strip():
            pass

        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        return int(address.rpartition(b":")[2])

    def greet_socks(self) -> int:
        self.rfile.read(self.rfile.read(1)[0])
        self.wfile.write(b"\x05\x00")

        name_length = self.rfile.read(5)[4]
        port = self.rfile.read(name_length + 2)[-2:]
        self.wfile.write(b"\x05\x00\x00\x01" + bytes(6))
        return int.from_bytes(port, "big")


def start_proxy(cluster: Cluster) -> None:
    cluster.serve(Server(("127.0.0.1", PROXY_PORT), Tunnel))

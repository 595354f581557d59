"""HTTPS_PROXY, NO_PROXY and the proxy-url of a kubeconfig must decide how the API server is reached."""

import socket
import tempfile
import threading
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer

from certificates import server_side
from mock import Api
from trial import Controller, Verdict, kubeconfig, main, wait


class Tunnel(StreamRequestHandler):
    """One connection through the proxy. It always leads to `port`, whatever address was asked for."""

    port = 0
    used = 0

    def handle(self) -> None:
        """Answers CONNECT and copies bytes in both directions."""
        while self.rfile.readline().strip():
            pass
        Tunnel.used += 1
        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        with socket.create_connection(("127.0.0.1", self.port)) as server:
            threading.Thread(target=carry, args=(server, self.connection), daemon=True).start()
            carry(self.connection, server)


def carry(source: socket.socket, sink: socket.socket) -> None:
    """Copies bytes until one side closes."""
    try:
        while data := source.recv(65536):
            sink.sendall(data)
    except OSError:
        pass


def check(binary: str, faulty: bool) -> Verdict:
    """Uses 0.0.0.0, which leads to this machine, too: the proxy variables do not apply to loopback addresses."""
    with tempfile.TemporaryDirectory() as folder, ThreadingTCPServer(("127.0.0.1", 0), Tunnel) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        proxy.daemon_threads = True
        through = f"http://127.0.0.1:{proxy.server_address[1]}"
        tls, trust = server_side(Path(folder)), {"certificate-authority": f"{folder}/server.crt"}
        cases = {
            "HTTPS_PROXY": ("0.0.0.0", {"HTTPS_PROXY": through}, {}, True),
            "HTTPS_PROXY with a loopback server": ("127.0.0.1", {"HTTPS_PROXY": through}, {}, False),
            "NO_PROXY": ("0.0.0.0", {"HTTPS_PROXY": through, "NO_PROXY": "0.0.0.0"}, {}, False),
            "proxy-url": ("127.0.0.1", {}, {"proxy-url": through}, True),
        }
        if not faulty:
            cases = {"no proxy": ("0.0.0.0", {}, {}, False)}
        wrong = []
        for name, (host, env, cluster, by_proxy) in cases.items():
            with Api(tls) as api:
                Tunnel.port, Tunnel.used = api.port, 0
                config = kubeconfig(api.url.replace("127.0.0.1", host), cluster=trust | cluster)
                with Controller(binary, config, env=env) as controller:
                    reached = wait(lambda: api.requests or not controller.runs())
                    if not api.requests:
                        wrong.append(f"{name} ({'no start' if reached else 'no request'})")
                    elif bool(Tunnel.used) != by_proxy:
                        wrong.append(f"{name} ({'ignored' if by_proxy else 'used the proxy'})")
        proxy.shutdown()
    return not wrong, f"{len(wrong)} of {len(cases)} ways wrong: {', '.join(wrong) or 'none'}"


if __name__ == "__main__":
    main(check)

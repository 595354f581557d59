"""A gateway in front of the real API server, like that of Rancher or Teleport."""

import ssl
import urllib.error
import urllib.request
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from suite.cluster import Cluster, Quiet, Server


@dataclass
class Gateway:
    """It passes tokens on. A client with a valid certificate is the administrator."""

    certificate: str = "p256"
    prefix: str = ""
    tls: ssl.TLSVersion = ssl.TLSVersion.TLSv1_3
    redirects: bool = False
    errors: Mapping[str, int] = field(default_factory=dict)
    """Status codes for the paths that begin so."""
    own_token: str | None = None
    """A token that only the gateway knows."""

    def start(self, cluster: Cluster, certificates: Path) -> str:
        """Returns its URL."""
        gateway = self

        class Handler(Quiet):
            def do_GET(self) -> None:
                codes = [code for start, code in gateway.errors.items() if self.path.startswith(start)]

                if codes or not self.path.startswith(f"{gateway.prefix}/"):
                    self.reply(codes[0] if codes else 404, {})
                elif gateway.redirects and not self.path.startswith("/moved"):
                    self.reply(307, {"Location": f"/moved{self.path}"})
                elif "watch=" in self.path:
                    self.reply(403, {})
                else:
                    self.forward(self.path.removeprefix(gateway.prefix).removeprefix("/moved"))

            def forward(self, path: str) -> None:
                headers = {name.lower(): value for name, value in self.headers.items()}
                headers.pop("accept-encoding", None)
                if self.connection.getpeercert() or headers.get("authorization") == f"Bearer {gateway.own_token}":
                    headers["authorization"] = f"Bearer {cluster.state['token']}"

                request = urllib.request.Request(cluster.state["url"] + path, headers=headers)
                try:
                    response = urllib.request.urlopen(request, context=cluster.tls)
                except urllib.error.HTTPError as error:
                    response = error
                self.reply(response.status, {"Content-Type": response.headers["Content-Type"]}, response.read())

            def reply(self, code: int, headers: Mapping[str, str], body: bytes = b"") -> None:
                self.send_response(code)
                for name, value in {**headers, "Content-Length": str(len(body))}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.maximum_version = self.tls
        tls.set_ciphers("DEFAULT@SECLEVEL=1")
        tls.load_cert_chain(certificates / f"{self.certificate}.crt", certificates / f"{self.certificate}.key")
        tls.load_verify_locations(certificates / "ca.crt")
        tls.verify_mode = ssl.CERT_OPTIONAL

        server = Server(("127.0.0.1", 0), Handler)
        server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        return f"https://127.0.0.1:{cluster.serve(server)}{self.prefix}"

"""kubelogin, and a stand-in for its provider of OpenID Connect, which knows only the login with a device code."""

import base64
import json
import subprocess
import time
from pathlib import Path

from suite.cluster import Cluster, Quiet, Server
from suite.neighbours import Neighbour
from suite.objects import Object

KUBELOGIN = Neighbour("kubelogin")
CODE = "QX7-PLM"
CLIENT = "cli"


def encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Provider:
    def __init__(self, cluster: Cluster, rsa_key: Path) -> None:
        provider = self

        class Handler(Quiet):
            def do_GET(self) -> None:
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                answer = provider.answer(self.path)

                self.send_response(400 if "error" in answer else 200)
                self.send_header("Content-Type", "application/json")
                self.end_headers()
                self.wfile.write(json.dumps(answer).encode())

            do_POST = do_GET

        self.key = rsa_key
        self.is_confirmed = False
        """Whether the user has entered the code."""
        self.url = f"http://127.0.0.1:{cluster.serve(Server(('127.0.0.1', 0), Handler))}"
        self.id_token = self.signed({"iss": self.url, "aud": CLIENT, "sub": "me", "exp": int(time.time()) + 3600})

    def arguments(self) -> list[str]:
        """Those of kubelogin."""
        login = ["--grant-type=device-code", "--skip-open-browser"]
        return ["get-token", f"--oidc-issuer-url={self.url}", f"--oidc-client-id={CLIENT}", *login]

    def signed(self, claims: Object) -> str:
        text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", self.key], input=text.encode())
        return f"{text}.{encoded(signature)}"

    def answer(self, path: str) -> Object:
        match path:
            case "/device":
                return {"device_code": "1", "user_code": CODE, "verification_uri": self.url, "interval": 1}
            case "/token" if self.is_confirmed:
                return {"access_token": "unused", "token_type": "Bearer", "id_token": self.id_token}
            case "/token":
                return {"error": "authorization_pending"}
            case "/keys":
                line = subprocess.check_output(["openssl", "rsa", "-in", self.key, "-noout", "-modulus"], text=True)
                return {"keys": [{"kty": "RSA", "e": "AQAB", "n": encoded(bytes.fromhex(line.partition("=")[2]))}]}
            case _:
                return {
                    "issuer": self.url,
                    "device_authorization_endpoint": f"{self.url}/device",
                    "token_endpoint": f"{self.url}/token",
                    "jwks_uri": f"{self.url}/keys",
                }

"""A gateway on loopback that passes a request on to Prometheus only if botocore computes the same signature.

It prints its URL, and logs each verdict. It only uses the credentials on its command line.
"""

import argparse
import re
import sys
import urllib.error
import urllib.request
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from botocore.auth import SigV4Auth  # type: ignore[import-not-found]
from botocore.awsrequest import AWSRequest  # type: ignore[import-not-found]
from botocore.credentials import Credentials  # type: ignore[import-not-found]

WORKSPACE = "/workspaces/ws-1"
AUTHORIZATION = re.compile(r"AWS4-HMAC-SHA256 Credential=(\S+), SignedHeaders=(\S+), Signature=(\S+)")
CLOCK_SKEW_MAX = 300
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))

parser = argparse.ArgumentParser(description=__doc__)
for argument in ("prometheus", "region", "key", "secret", "session"):
    parser.add_argument(argument)
settings = parser.parse_args()


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass

    def do_GET(self) -> None:
        self.respond(None)

    def do_POST(self) -> None:
        self.respond(self.rfile.read(int(self.headers["Content-Length"])))

    def is_signed(self, body: bytes | None) -> bool:
        found = AUTHORIZATION.fullmatch(self.headers.get("Authorization", ""))
        if not found or self.headers.get("X-Amz-Security-Token", "") != settings.session:
            return False

        time = self.headers["X-Amz-Date"]
        age = datetime.now(UTC) - datetime.strptime(time, "%Y%m%dT%H%M%S%z")
        names = found[2].split(";")
        needed = {"host"} | {name.lower() for name in self.headers if name.lower().startswith("x-amz-")}
        if abs(age.total_seconds()) > CLOCK_SKEW_MAX or not needed <= set(names):
            return False

        headers = {name: self.headers[name] for name in names}
        request = AWSRequest(self.command, f"http://{self.headers['Host']}{self.path}", headers, body)
        request.context["timestamp"] = time

        signer = SigV4Auth(Credentials(settings.key, settings.secret), "aps", settings.region)
        signature = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
        return (found[1], found[3]) == (signer.scope(request), signature)

    def respond(self, body: bytes | None) -> None:
        is_signed = self.is_signed(body)
        print(self.command, "accepted" if is_signed else "refused", file=sys.stderr, flush=True)

        if is_signed:
            try:
                response = OPENER.open(f"http://{settings.prometheus}{self.path.removeprefix(WORKSPACE)}", body)
            except urllib.error.HTTPError as error:
                response = error
            self.reply(response.status, response.read())
        else:
            self.reply(403, b'{"message": "The signature does not match."}')

    def reply(self, code: int, body: bytes) -> None:
        self.send_response(code)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
print(f"http://127.0.0.1:{server.server_port}{WORKSPACE}", flush=True)
server.serve_forever()

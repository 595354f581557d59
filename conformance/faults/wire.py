"""HTTP for the mock: it reads requests, sends JSON and watch events, and can break a connection."""

import json
import os
import re
import socket
import ssl
import struct
import time
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import TYPE_CHECKING, Any
from urllib.parse import parse_qsl, unquote, urlsplit

if TYPE_CHECKING:
    from mock import Api

Object = dict[str, Any]
Answer = tuple[int, Object]

PLACE = re.compile(r"/apis?/(v1|[^/]+/[^/]+)(?:/namespaces/([^/]+))?/([^/]+)(?:/([^/]+))?(?:/([^/]+))?")
TCP_REPAIR = 19


@dataclass
class Request:
    """One request with the parts of its path."""

    at: float
    method: str
    path: str
    query: dict[str, str]
    body: Object
    token: str
    client: str
    """Common name of the client's certificate."""
    version: str = ""
    """Group and version, such as apps/v1."""
    namespace: str = ""
    resource: str = ""
    name: str = ""
    sub: str = ""
    accept: str = ""

    def __post_init__(self) -> None:
        if place := PLACE.fullmatch(self.path):
            parts = (unquote(part or "") for part in place.groups())
            self.version, self.namespace, self.resource, self.name, self.sub = parts


class Server(ThreadingHTTPServer):
    """Has a thread for each connection."""

    daemon_threads = True
    block_on_close = False
    request_queue_size = 128

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Prints nothing: clients may close a connection at any time."""


class Conversation(BaseHTTPRequestHandler):
    """One connection."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def __init__(self, api: Api, *args: Any) -> None:
        self.api = api
        super().__init__(*args)

    def log_message(self, *_: object) -> None:
        """Keeps no log: `Api.requests` does."""

    def reply(self) -> None:
        """Answers one request."""
        request = self.read()
        self.api.requests.append(request)
        try:
            wrong = next(filter(None, (fault(request) for fault in list(self.api.faults))), None)
        except ConnectionResetError:
            drop(self.connection)
            return
        if not wrong and request.query.get("watch") in ("true", "1"):
            self.watch(request)
            return
        code, answer = wrong or self.api.answer(request)
        body = json.dumps(answer).encode()
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_PUT = do_POST = do_PATCH = reply

    def read(self) -> Request:
        """Reads the request."""
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        url, token = urlsplit(self.path), self.headers.get("Authorization", "").removeprefix("Bearer ")
        shown: Any = self.connection.getpeercert() if isinstance(self.connection, ssl.SSLSocket) else None
        names = dict(pair for part in (shown or {}).get("subject", ()) for pair in part)
        query, client = dict(parse_qsl(url.query)), names.get("commonName", "")
        request = Request(time.monotonic(), self.command, url.path, query, json.loads(body or "{}"), token, client)
        request.accept = self.headers.get("Accept", "")
        return request

    def watch(self, request: Request) -> None:
        """Sends changes until the time of the watch is over or the connection ends."""
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        self.api.watches[self.connection] = request.resource
        until = time.monotonic() + float(request.query.get("timeoutSeconds", 300))
        try:
            for event in self.api.events(request.resource, int(request.query["resourceVersion"]), until):
                line = json.dumps(event).encode() + b"\n"
                self.wfile.write(b"%x\r\n%s\r\n" % (len(line), line))
            self.wfile.write(b"0\r\n\r\n")
        finally:
            self.api.watches.pop(self.connection, None)


def drop(connection: socket.socket, silently: bool = False) -> None:
    """Ends a connection with a reset. With `silently` it sends no packet, which needs CAP_NET_ADMIN."""
    if silently:
        connection.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    os.close(connection.detach())

"""The process of one pod: `queue_worker.py QUEUE ADDRESS`. It takes one job at a time from Redis, and exports the gauge
`jobs_running`. After SIGTERM it finishes its job, and takes no other. Hundreds run at once, so it imports little."""

import contextlib
import signal
import socket
import sys
import threading
import time

REDIS = ("127.0.0.1", 6379)
METRICS_PORT = 9090


class Redis:
    def __init__(self) -> None:
        self.connection = socket.create_connection(REDIS)
        self.replies = self.connection.makefile()

    def ask(self, command: str) -> str:
        """Returns a number or a string of one line; empty for nil."""
        self.connection.sendall(f"{command}\r\n".encode())
        reply = self.replies.readline().strip()
        if not reply or reply.startswith("-"):
            sys.exit(f"{command}: {reply or 'Redis has closed the connection'}")

        if reply[1:] == "-1":
            return ""
        return self.replies.readline().strip() if reply.startswith("$") else reply[1:]


class Worker:
    def __init__(self, queue: str) -> None:
        self.queue = queue
        self.redis = Redis()
        self.client = self.redis.ask("CLIENT ID")
        self.running = 0
        self.is_stopping = False

    def stop(self, *_: object) -> None:
        self.is_stopping = True
        Redis().ask(f"CLIENT UNBLOCK {self.client}")

    def export(self, server: socket.socket) -> None:
        while True:
            with contextlib.suppress(OSError), server.accept()[0] as connection:
                connection.recv(4096)
                body = f"# TYPE jobs_running gauge\njobs_running {self.running}\n"
                head = f"HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\nContent-Length: {len(body)}\r\n\r\n"
                connection.sendall((head + body).encode())

    def work(self) -> None:
        """A job is `NUMBER:SECONDS`."""
        while not self.is_stopping:
            if job := self.redis.ask(f"BLMOVE {self.queue} {self.queue}-running LEFT RIGHT 5"):
                self.running = 1
                print("started", job, flush=True)
                time.sleep(float(job.split(":")[1]))

                self.redis.ask(f"LREM {self.queue}-running 1 {job}")
                print("finished", job, flush=True)
                self.running = 0


def main() -> None:
    queue, address = sys.argv[1:]
    worker = Worker(queue)
    signal.signal(signal.SIGTERM, worker.stop)

    server = socket.create_server((address, METRICS_PORT))
    threading.Thread(target=worker.export, args=(server,), daemon=True).start()
    print("ready", flush=True)
    worker.work()


if __name__ == "__main__":
    main()

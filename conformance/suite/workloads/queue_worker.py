"""The process of one pod: `queue_worker.py QUEUE ADDRESS SLOTS finish|stop`. Each slot takes one job at a time from
Redis, and the gauge `jobs_running` counts them. After SIGTERM it takes no other job, and finishes or drops those that it
has. Hundreds run at once, so it imports little."""

import contextlib
import os
import signal
import socket
import sys
import threading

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
            print(f"{command}: {reply or 'Redis has closed the connection'}", file=sys.stderr)
            # `sys.exit` would end only this thread.
            os._exit(1)

        if reply[1:] == "-1":
            return ""
        return self.replies.readline().strip() if reply.startswith("$") else reply[1:]


def say(line: str) -> None:
    """Prints with one write, so that the lines of two slots don't mix."""
    os.write(sys.stdout.fileno(), f"{line}\n".encode())


class Slot(threading.Thread):
    def __init__(self, queue: str) -> None:
        super().__init__()
        self.queue = queue
        self.redis = Redis()
        self.client = self.redis.ask("CLIENT ID")
        self.is_busy = False
        self.is_stopping = False
        self.dropped = threading.Event()

    def stop(self, drops_job: bool) -> None:
        self.is_stopping = True
        Redis().ask(f"CLIENT UNBLOCK {self.client}")
        if drops_job:
            self.dropped.set()

    def run(self) -> None:
        while not self.is_stopping:
            if job := self.redis.ask(f"BLMOVE {self.queue} {self.queue}-running LEFT RIGHT 5"):
                self.work(job)

    def work(self, job: str) -> None:
        """A job is `NUMBER:SECONDS`."""
        self.is_busy = True
        say(f"started {job}")
        if self.dropped.wait(float(job.split(":")[1])):
            return

        self.redis.ask(f"LREM {self.queue}-running 1 {job}")
        say(f"finished {job}")
        self.is_busy = False


def export(server: socket.socket, slots: list[Slot]) -> None:
    while True:
        with contextlib.suppress(OSError), server.accept()[0] as connection:
            connection.recv(4096)
            body = f"# TYPE jobs_running gauge\njobs_running {sum(slot.is_busy for slot in slots)}\n"
            head = f"HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\nContent-Length: {len(body)}\r\n\r\n"
            connection.sendall((head + body).encode())


def main() -> None:
    queue, address, count, at_sigterm = sys.argv[1:]
    slots = [Slot(queue) for _ in range(int(count))]
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])

    server = socket.create_server((address, METRICS_PORT))
    threading.Thread(target=export, args=(server, slots), daemon=True).start()
    say("ready")
    for slot in slots:
        slot.start()

    signal.sigwait([signal.SIGTERM])
    for slot in slots:
        slot.stop(drops_job=at_sigterm == "stop")


if __name__ == "__main__":
    main()

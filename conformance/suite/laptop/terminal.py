"""A command in a pseudo-terminal."""

import contextlib
import os
import pty
import subprocess
import threading
from collections.abc import Mapping
from pathlib import Path

from suite.timing import PATIENCE, until

CTRL_C = "\x03"
END = "<the command has ended>"


class Terminal:
    def __init__(self, command: str, folder: Path, environment: Mapping[str, str]) -> None:
        self.output = ""
        """All that was printed, with the commands for the terminal."""
        self.keyboard, self.screen = pty.openpty()

        # With `--ctty`, Ctrl-C reaches the command and its children.
        words = ["setsid", "--ctty", "env", "--default-signal", "sh", "-c", f"stty cols 100 rows 40; exec {command}"]
        self.process = subprocess.Popen(
            words, stdin=self.screen, stdout=self.screen, stderr=self.screen, cwd=folder, env=environment
        )
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        with contextlib.suppress(OSError):
            while END not in self.output:
                self.output += os.read(self.keyboard, 65536).decode(errors="replace")

    def words(self) -> str:
        return " ".join(self.output.split())

    def await_text(self, text: str, times: int = 1) -> None:
        try:
            until(f"{text!r} on the screen", lambda: self.words().count(text) >= times)
        except AssertionError:
            print(self.output)
            raise

    def type(self, keys: str) -> None:
        os.write(self.keyboard, keys.encode())

    def await_end(self) -> int:
        """The exit code. A child of the command may still have the terminal, so a mark shows the end of the output."""
        code = self.process.wait(3 * PATIENCE)
        os.write(self.screen, END.encode())
        self.await_text(END)

        os.close(self.screen)
        os.close(self.keyboard)
        return code

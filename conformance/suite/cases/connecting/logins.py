"""What commands do around a login, and when the connection is lost."""

import time
from pathlib import Path

from suite.case import case
from suite.laptop.gateway import Gateway
from suite.laptop.machine import HPA, LAPTOPS, VERSION, Laptop, credential, plugin
from suite.laptop.terminal import CTRL_C
from suite.neighbours.kubelogin import CODE, KUBELOGIN, Provider
from suite.timing import until

COMMANDS = [
    f"explain hpa/{HPA}",
    "doctor",
    f"bundle hpa/{HPA}",
    "lint --live",
    "capacity",
    "timeline",
    "backtest -A",
    f"simulate hpa/{HPA} --load x2",
    f"tune hpa/{HPA} --load x2",
    "panel -A",
    "adopt --all --dry-run",
]


@case(LAPTOPS, "ci")
def each_command_says_that_the_login_has_failed(laptop: Laptop) -> None:
    laptop.configure(plugin("exit 1"))

    for command in COMMANDS:
        terminal = laptop.run(f"flyball {command}")

        assert terminal.await_end() == 5 and laptop.plugin_runs() == 1, (command, terminal.output)
        assert "context prod (" in terminal.words() and "the login failed" in terminal.words(), terminal.output


@case(LAPTOPS, "ci", command=["explain -A", "panel -A"])
def only_ctrl_c_ends_a_login(laptop: Laptop, command: str) -> None:
    laptop.configure(plugin("echo $$ >pid; echo Open your browser >&2; exec sleep 600"))
    terminal = laptop.run(f"flyball {command} --request-timeout=5")
    terminal.await_text("Open your browser")

    time.sleep(7)
    assert terminal.process.poll() is None, terminal.output

    terminal.type(CTRL_C)
    terminal.await_end()
    program = Path("/proc", (laptop.home / "pid").read_text().strip(), "exe")
    until("the end of the plugin", lambda: not program.exists())


@case(LAPTOPS, "ci")
def the_web_ui_logs_in_once(laptop: Laptop) -> None:
    laptop.configure(plugin(credential()))
    terminal = laptop.run("flyball panel -A")
    terminal.await_text("#live=")

    # Its controller starts within five seconds.
    time.sleep(7)
    terminal.type(CTRL_C)

    assert terminal.await_end() == 0 and laptop.plugin_runs() == 1, terminal.output


@case(LAPTOPS, "ci", subject=[HPA, "-A"])
def a_watch_outlasts_a_lost_connection(laptop: Laptop, subject: str) -> None:
    gateway = Gateway()
    laptop.configure({"token": laptop.token}, gateway)
    terminal = laptop.run(f"flyball explain {subject} -w")
    terminal.await_text(HPA)

    gateway.errors = {"/": 502}
    terminal.await_text("a gateway responds with 502")
    answers = terminal.words().count(HPA)

    gateway.errors = {}
    terminal.await_text(HPA, answers + 1)
    terminal.type(CTRL_C)


@case(LAPTOPS, "long", neighbours=[KUBELOGIN], command=["kubectl get hpa", "flyball explain -o wide"])
def kubelogin_shows_its_device_code(laptop: Laptop, command: str) -> None:
    provider = Provider(laptop.cluster, laptop.files / "rsa.key")
    program = str(laptop.cluster.programs[KUBELOGIN.name])
    user = {"exec": {"apiVersion": VERSION, "command": program, "args": provider.arguments()}}
    laptop.configure(user, Gateway(own_token=provider.id_token))

    terminal = laptop.run(command)
    terminal.await_text(CODE)
    # That is longer than the time limit of a request.
    time.sleep(35)
    provider.is_confirmed = True

    assert terminal.await_end() == 0 and HPA in terminal.output, terminal.output
    print(terminal.output)

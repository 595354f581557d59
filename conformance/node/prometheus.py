"""A real Prometheus with HTTPS, which scrapes the queue of mail.py. Pods know it as prometheus.monitoring."""

import contextlib
import subprocess
from collections.abc import Iterator

import mail
from admin import RUN

SCRAPES = f"""
scrape_configs:
- job_name: queue
  scrape_interval: 5s
  scheme: https
  tls_config: {{ca_file: ca.crt}}
  static_configs: [{{targets: ["10.77.0.1:{mail.PORT}"]}}]
"""
WEB = "tls_server_config: {cert_file: prometheus.crt, key_file: prometheus.key}"


@contextlib.contextmanager
def running() -> Iterator[None]:
    (RUN / "prometheus.yaml").write_text(SCRAPES)
    (RUN / "prometheus-web.yaml").write_text(WEB)
    command = [
        "prometheus",
        "--config.file=prometheus.yaml",
        "--web.config.file=prometheus-web.yaml",
        "--web.listen-address=10.77.0.1:9090",
        "--storage.tsdb.path=prometheus-data",
    ]

    with (RUN / "prometheus.log").open("a") as log, subprocess.Popen(command, cwd=RUN, stderr=log) as server:
        try:
            yield
        finally:
            server.terminate()

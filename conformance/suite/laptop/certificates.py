"""Certificates of many kinds, made by openssl."""

import subprocess
from pathlib import Path

P256 = "ec -pkeyopt ec_paramgen_curve:P-256"
P521 = "ec -pkeyopt ec_paramgen_curve:P-521"
HOST = "cluster.test"
"""A name that only the proxies can resolve."""
NAMES = f"subjectAltName=IP:127.0.0.1,DNS:{HOST}"


def issue(
    folder: Path,
    name: str,
    issuer: str | None = "ca",
    key: str = P256,
    *,
    is_authority: bool = False,
    names: str = NAMES,
    flags: str = "",
) -> None:
    """Writes NAME.crt and NAME.key. Without an issuer, it signs itself. Without names, it has version 1."""

    def openssl(line: str) -> None:
        subprocess.run(["openssl", *line.split()], cwd=folder, check=True, capture_output=True)

    signer = f"-CA {issuer}.crt -CAkey {issuer}.key" if issuer else f"-key {name}.key"
    if names:
        (folder / "extensions").write_text(f"{names}\nbasicConstraints=critical,CA:{str(is_authority).upper()}\n")
        flags += " -extfile extensions"

    openssl(f"req -newkey {key} -nodes -subj /CN={name} -keyout {name}.key -out request")
    openssl(f"x509 -req -in request {signer} -days 2 {flags} -out {name}.crt")


def issue_all(folder: Path) -> None:
    issue(folder, "ca", None, is_authority=True)
    issue(folder, "p521-ca", None, P521, is_authority=True)
    issue(folder, "self-signed", None)
    issue(folder, "intermediate", is_authority=True)

    issue(folder, "p256")
    issue(folder, "p521", key=P521)
    issue(folder, "rsa", key="rsa:2048")
    issue(folder, "rsa-1024", key="rsa:1024")
    issue(folder, "ed25519", key="ed25519")

    issue(folder, "of-p521-ca", "p521-ca")
    issue(folder, "sha512", flags="-sha512")
    issue(folder, "expired", flags="-days -1")
    issue(folder, "version-1", names="")
    issue(folder, "only-a-name", names=f"subjectAltName=DNS:{HOST}")

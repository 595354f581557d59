"""A Lease is valid for the duration that its holder wrote into it, not for the duration this replica would write."""

from mock import Api, now
from trial import Controller, Verdict, main, wait

TIMES = ("--leader-elect-lease-duration=3s", "--leader-elect-renew-deadline=2s", "--leader-elect-retry-period=1s")


def check(binary: str, faulty: bool) -> Verdict:
    """Another replica took the Lease for 12 s and has not renewed it."""
    lasts_s = 12 if faulty else 3
    spec = {"holderIdentity": "other", "leaseDurationSeconds": lasts_s, "renewTime": now().replace("Z", ".000000Z")}
    with Api() as api:
        api.put("coordination.k8s.io/v1", "leases", "flyball-controller", {"spec": spec}, "kube-system")
        with Controller(binary, api, "--leader-elect=true", *TIMES):
            waited = wait(lambda: api.asked("PUT", "/leases/"))
    if waited is None:
        raise RuntimeError("the Lease was never taken")
    return waited > lasts_s - 0.5, f"a lease of {lasts_s} s was taken after {waited:.1f} s"


if __name__ == "__main__":
    main(check)

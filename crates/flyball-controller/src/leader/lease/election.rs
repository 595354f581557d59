//! What one replica knows about the election, and whether it may lead. Time is passed in.
//!
//! Clocks of different machines are never compared. What matters is how long ago this replica saw
//! the Lease change.

use flyball_api::time::{MicroTime, UnixMs};
use serde_json::{Value, json};

use super::LeaseSettings;

/// The duration in a Lease that its leader has released, as client-go writes it.
const RELEASED_SECONDS: i64 = 1;

/// What one replica knows about the election.
#[derive(Clone, Debug)]
pub(super) struct Election {
    settings: LeaseSettings,
    /// The last known Lease, if there was one.
    lease: Option<Value>,
    /// Until when another replica may still lead; `None` if there is none.
    others_until_ms: Option<UnixMs>,
}

impl Election {
    pub(super) fn new(settings: LeaseSettings) -> Self {
        Self {
            settings,
            lease: None,
            others_until_ms: None,
        }
    }

    /// Records the Lease after reading or writing it; `None` if it does not exist.
    pub(super) fn see(&mut self, lease: Option<Value>, now_ms: UnixMs) {
        // Only replicas change the times in a Lease. If a user deletes it or edits it by hand, its
        // holder continues until its next renewal, and then writes the Lease again.
        let heard = lease.is_some() && times(lease.as_ref()) != times(self.lease.as_ref());
        self.lease = lease;
        if heard {
            let until_ms = now_ms.saturating_add(self.lasts_ms());
            self.others_until_ms = match self.holder() {
                Some(_) => (!self.leads()).then_some(until_ms),
                None if self.written_seconds() == Some(RELEASED_SECONDS) => None,
                // It was renewed, and then edited by hand.
                None => self.others_until_ms.map(|_| until_ms),
            };
        }
    }

    /// Whether this replica holds the Lease.
    pub(super) fn leads(&self) -> bool {
        self.holder() == Some(self.settings.identity.as_str())
    }

    /// Who holds the Lease.
    pub(super) fn holder(&self) -> Option<&str> {
        let holder = spec(self.lease.as_ref())["holderIdentity"].as_str();
        holder.filter(|holder| !holder.is_empty())
    }

    /// The last known Lease.
    pub(super) fn lease(&self) -> Option<&Value> {
        self.lease.as_ref()
    }

    /// Whether this replica may take or renew the Lease, which was read at `read_ms` or later.
    pub(super) fn may_write(&self, read_ms: UnixMs) -> bool {
        self.others_until_ms.is_none_or(|until| read_ms >= until)
    }

    /// The Lease with this replica as its holder.
    pub(super) fn claim(&self, now_ms: UnixMs) -> Value {
        let old = spec(self.lease.as_ref());
        let now = json!(MicroTime::from_millis(now_ms).to_string());
        let transitions = old["leaseTransitions"].as_i64().unwrap_or(0);
        let (acquired, transitions) = if self.leads() {
            (old["acquireTime"].clone(), transitions)
        } else if old.is_object() {
            (now.clone(), transitions.saturating_add(1))
        } else {
            (now.clone(), 0)
        };
        self.with_spec(json!({
            "holderIdentity": self.settings.identity,
            "leaseDurationSeconds": self.settings.lease_seconds(),
            "acquireTime": acquired,
            "renewTime": now,
            "leaseTransitions": transitions,
        }))
    }

    /// The Lease without a holder, so that others can take it at once.
    pub(super) fn release(&self, now_ms: UnixMs) -> Value {
        let now = json!(MicroTime::from_millis(now_ms).to_string());
        self.with_spec(json!({
            "holderIdentity": "",
            "leaseDurationSeconds": RELEASED_SECONDS,
            "acquireTime": now,
            "renewTime": now,
            "leaseTransitions": spec(self.lease.as_ref())["leaseTransitions"],
        }))
    }

    fn with_spec(&self, spec: Value) -> Value {
        let LeaseSettings {
            namespace, name, ..
        } = &self.settings;
        let mut lease = self.lease.clone().unwrap_or_else(|| {
            json!({
                "apiVersion": "coordination.k8s.io/v1",
                "kind": "Lease",
                "metadata": { "namespace": namespace, "name": name },
            })
        });
        lease["spec"] = spec;
        lease
    }

    /// How long the Lease is valid after a renewal: the duration that its holder wrote, or this
    /// replica's own setting if that is not a sensible number.
    fn lasts_ms(&self) -> i64 {
        let written = self.written_seconds().filter(|seconds| *seconds > 0);
        let seconds = written.unwrap_or_else(|| self.settings.lease_seconds());
        seconds.saturating_mul(1000)
    }

    fn written_seconds(&self) -> Option<i64> {
        spec(self.lease.as_ref())["leaseDurationSeconds"].as_i64()
    }
}

fn spec(lease: Option<&Value>) -> &Value {
    lease.map_or(&Value::Null, |lease| &lease["spec"])
}

fn times(lease: Option<&Value>) -> Option<[&Value; 2]> {
    lease.map(|lease| ["acquireTime", "renewTime"].map(|time| &lease["spec"][time]))
}

impl LeaseSettings {
    /// The lease duration in whole seconds. Rounded up: a shorter one could end before the leader stops.
    fn lease_seconds(&self) -> i64 {
        let seconds = self.lease_duration.as_millis().div_ceil(1000);
        i64::try_from(seconds).unwrap_or(i64::MAX)
    }
}

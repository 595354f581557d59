//! Checks that the cache of HPAs contains the controller's own last status write (KEP-5647).
//!
//! Source: pkg/controller/util/consistency/consistency.go, v1.37.2. The controller writes only one
//! resource, so a record has a single version.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use thiserror::Error;

use crate::key::ObjectKey;

/// The cache does not contain the controller's own last write yet.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error(
    "read version: {read} is not as new as written version: {written} for group resource horizontalpodautoscalers.{group}"
)]
pub struct StaleCache {
    /// resourceVersion of the cache.
    pub read: String,
    /// resourceVersion of the last status write.
    pub written: String,
    /// API group of the HPA.
    pub group: &'static str,
}

/// The last status write per HPA. **Bound:** one record for each HPA whose last write is not in the cache yet.
#[derive(Debug, Default)]
pub struct ConsistencyStore {
    writes: BTreeMap<ObjectKey, Write>,
}

#[derive(Debug)]
struct Write {
    uid: String,
    version: String,
}

impl ConsistencyStore {
    /// Records a write. An older one does not replace a newer one of the same object.
    pub(crate) fn wrote(&mut self, key: &ObjectKey, uid: &str, version: &str) {
        let newer = self.writes.get(key).is_some_and(|write| {
            write.uid == uid
                && compare_versions(&write.version, version)
                    .is_some_and(|order| order != Ordering::Less)
        });
        if !newer {
            let write = Write {
                uid: uid.to_owned(),
                version: version.to_owned(),
            };
            self.writes.insert(key.clone(), write);
        }
    }

    /// Removes the record of `key` with this UID.
    pub fn clear(&mut self, key: &ObjectKey, uid: &str) {
        if self.writes.get(key).is_some_and(|write| write.uid == uid) {
            self.writes.remove(key);
        }
    }

    /// Removes the record of `key`, whatever its UID.
    pub(crate) fn clear_any(&mut self, key: &ObjectKey) {
        self.writes.remove(key);
    }

    /// Fails if a cache at `read_version` does not contain the last write of `key`. It never fails
    /// if the versions cannot be compared or the cache has none.
    pub fn check(&mut self, key: &ObjectKey, read_version: &str) -> Result<(), StaleCache> {
        let Some(write) = self.writes.get(key) else {
            return Ok(());
        };
        if compare_versions(&write.version, read_version) == Some(Ordering::Greater) {
            return Err(StaleCache {
                read: read_version.to_owned(),
                written: write.version.clone(),
                group: key.kind.group(),
            });
        }
        self.writes.remove(key);
        Ok(())
    }
}

/// Compares two resourceVersions if both are positive decimal numbers
/// (apimachinery/pkg/util/resourceversion, v0.37.2).
pub(crate) fn compare_versions(a: &str, b: &str) -> Option<Ordering> {
    let number = |text: &str| {
        !text.is_empty() && !text.starts_with('0') && text.bytes().all(|byte| byte.is_ascii_digit())
    };
    (number(a) && number(b)).then(|| a.len().cmp(&b.len()).then_with(|| a.cmp(b)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key() -> ObjectKey {
        ObjectKey::new("default", "web")
    }

    /// Whether a cache at version `read` contains a write with version `written`.
    fn ready(written: &str, read: &str) -> bool {
        let mut store = ConsistencyStore::default();
        store.wrote(&key(), "u1", written);
        store.check(&key(), read).is_ok()
    }

    #[test]
    fn a_cache_is_ready_once_it_has_seen_the_write() {
        assert!(!ready("10", "9"));
        assert!(ready("10", "10"));
        assert!(ready("9", "10"));
    }

    #[test]
    fn versions_that_cannot_be_compared_do_not_block() {
        assert!(ready("10", ""));
        assert!(ready("10", "09"));
        assert!(ready("x", "9"));
    }

    #[test]
    fn the_error_names_both_versions() {
        let mut store = ConsistencyStore::default();
        store.wrote(&key(), "u1", "12");
        let error = store.check(&key(), "11").expect_err("stale");
        let text = "read version: 11 is not as new as written version: 12 \
                    for group resource horizontalpodautoscalers.autoscaling";
        assert_eq!(error.to_string(), text);
    }

    #[test]
    fn a_write_with_another_uid_replaces_the_record_and_an_older_one_does_not() {
        let mut store = ConsistencyStore::default();
        store.wrote(&key(), "u1", "12");
        store.wrote(&key(), "u1", "11");
        assert!(store.check(&key(), "11").is_err());
        store.wrote(&key(), "u2", "10");
        store.clear(&key(), "u1");
        assert!(store.check(&key(), "9").is_err());
        store.clear(&key(), "u2");
        assert!(store.check(&key(), "9").is_ok());
    }
}

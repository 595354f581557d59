//! All limits on the reads and wakes that Kubernetes alone would not make. Each one can `observe` a result, and says what it will `admit`.
//!
//! | limit | protects | observes |
//! |---|---|---|
//! | [`spare_capacity`] | an adapter, and the workers of the built-in controller | response times |
//! | [`read_pauses`] | a quota, and KEDA's count of failures | failed reads |
//! | [`wake_backoff`] | the built-in controller | wakes that add no pod, or cause no sync |
//!
//! They stay apart, because each has another scope and another clock: an adapter, an autoscaler or a wake.

pub(crate) mod read_pauses;
pub(crate) mod reads;
pub(crate) mod spare_capacity;
pub(crate) mod wake_backoff;

//! Items that only Flyball's own crates use. They promise nothing, and can change in any release.

pub use crate::confine::{Aggregation, ConfinedQuery, Refusal, confine, name_matchers};
pub use crate::history::events::{ENOUGH_EVENTS, Events, LONGEST_WINDOW_MS, longer_window_ms};
pub use crate::history::pauses::LONGEST_PAUSE_MS;
pub use crate::plan::plan_of_valid_metrics;
pub use crate::source::request::{NAMESPACES, Request, Subject, is_for, plural, precedence};
pub use crate::source::validation::{is_label_name, is_usable, metric_errors, query_errors};

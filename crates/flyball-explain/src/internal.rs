//! Items that only Flyball's own crates use. They promise nothing, and can change in any release.

pub use crate::doctor::diagnosis::{doctor_findings, doctor_options, doctor_release};
pub use crate::doctor::scalers::argo_cd::argo_cd_advice;
pub use crate::input::trigger::trigger_without_secrets;
pub use crate::input::unread::unread_resource;
pub use crate::print::summary::{answer_with_warnings, row_of_report, summary};
pub use crate::replay::compare::{Difference, different_values};
pub use crate::report::group::Group;
pub use crate::report::scaled_object::{report_of_scaled_object, report_without_hpa};
pub use crate::report::trouble::target::meant_kind;

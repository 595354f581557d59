//! The habits of kubectl, in every command that reads a cluster: names of objects, records, and what may reach a terminal.

mod every_name;
mod names;
mod records;
mod terminal;

use std::time::Duration;

use flyball_e2e::project::{HPA, REPORT, fails, printed, project, typed};

const SOON: Duration = Duration::from_mins(1);

//! Repositories that Flyball reads without kubectl and Helm.

mod findings;
mod plain;
mod unchecked;
mod untidy;

use flyball_e2e::repository::{Repository, WEB};

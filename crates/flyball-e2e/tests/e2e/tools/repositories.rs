//! Kustomizations and charts, with kubectl and Helm.

mod applications;
mod charts;
mod confined;
mod findings;
mod overlays;
mod owners;
pub(crate) mod places;
mod readers;
mod unchecked;
mod writes;
mod written_results;

use flyball_e2e::repository::{Repository, WEB};

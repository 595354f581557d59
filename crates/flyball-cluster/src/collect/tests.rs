//! The reader with a fake API server, in virtual time.

mod connecting;
mod cost;
mod outages;
mod own_trouble;
mod same_verdict;
mod server;
mod unchecked;
mod workloads;

use flyball_api::object;
use flyball_api::selector::Selector;
use flyball_explain::doctor::diagnosis::doctor_options;
use flyball_explain::report::Report;
use flyball_explain::report::group::Group;

use super::Reader;
use super::collected::Collected;
use crate::diagnosis::diagnose;
use server::Server;

async fn overview(server: &Server) -> Collected {
    again(&mut Reader::new(&server.cluster())).await
}

async fn again(reader: &mut Reader) -> Collected {
    reader
        .overview(None, &Selector::everything())
        .await
        .unwrap()
}

/// The reports of the autoscalers with this name.
fn reports(collected: &Collected, name: &str) -> Vec<Report> {
    let options = doctor_options(None, None, collected.read_at());
    let named = collected
        .each()
        .filter(|objects| object::name(&objects[0]) == name);

    named
        .map(|objects| diagnose(objects, &options).unwrap())
        .collect()
}

fn groups(collected: &Collected, name: &str) -> Vec<Group> {
    reports(collected, name).iter().map(Group::of).collect()
}

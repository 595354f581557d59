//! The step that connects, and a connection that is lost.

use std::time::Duration;

use flyball_explain::report::group::Group;

use super::server::Fault;
use super::workloads::{NOW, on_cpu};
use super::{Reader, Server, again, groups};
use crate::client::connect::{connect, server_info, server_time, while_connected};

const LIMIT: Duration = Duration::from_secs(10);

#[tokio::test(start_paused = true)]
async fn ages_use_the_time_of_the_server() {
    for own_clock in [NOW + 180_000, NOW - 180_000] {
        let server = Server::new(own_clock, on_cpu("shop", "web"));
        server.state().date = Some("Thu, 01 Jan 2026 00:00:00 GMT");
        let cluster = server.cluster();

        connect(&cluster, LIMIT).await.unwrap();

        assert!((0..=3000).contains(&(server_time(&cluster).0 - NOW)));
        assert_eq!(server_info(&cluster).minor_version, Some(37));
        assert_eq!(
            groups(&again(&mut Reader::new(&cluster)).await, "web"),
            [Group::Healthy]
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_fault_of_all_requests_is_named_and_one_of_the_version_alone_is_ignored() {
    for (fault, words) in [
        (Fault::Status(401), "the login failed"),
        (Fault::Status(302), "redirect"),
        (Fault::Status(502), "a gateway responds with 502"),
        (Fault::Page(403), "(403) is from a gateway"),
        (Fault::Page(404), "(404) is from a gateway"),
        (Fault::LostConnection, "the network request failed"),
    ] {
        let server = Server::new(NOW, Vec::new());

        server.state().fault = Some(("/version".to_owned(), fault));
        connect(&server.cluster(), LIMIT).await.unwrap();

        server.state().fault = Some((String::new(), fault));
        let error = connect(&server.cluster(), LIMIT).await.unwrap_err();
        assert!(error.cause.contains(words), "{error}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_silent_connection_is_noticed_within_15_seconds() {
    let server = Server::new(NOW, Vec::new());
    server.state().delays.push(("", 3600));

    let result = while_connected(&server.cluster(), std::future::pending::<()>()).await;

    assert!(result.is_err());
    assert_eq!(server.clock.elapsed().as_secs(), 15);
}

#[tokio::test(start_paused = true)]
async fn a_reading_that_loses_its_connection_does_not_count_and_keeps_no_watch() {
    let server = Server::new(NOW, on_cpu("shop", "web"));
    let mut reader = Reader::watching(&server.cluster(), true);

    let result = reader.connected(async |reader| {
        again(reader).await;
        assert!(!reader.watches.is_empty());
        server.state().fault = Some((String::new(), Fault::Status(502)));
    });

    assert!(result.await.is_err());
    assert!(reader.watches.is_empty());
}

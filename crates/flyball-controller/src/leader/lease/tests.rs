//! Elections against a scripted server.

use flyball_client::scripted::{Scripted, failure};
use serde_json::json;

use super::*;

const ALL: &str = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";

fn candidate(server: &Scripted, clock: &Clock) -> Candidate {
    let settings = LeaseSettings::new("kube-system", "flyball", "me");
    Candidate::new(server.client(clock), clock.clone(), settings)
}

fn lease(holder: &str, renewed: &str) -> Value {
    json!({"metadata": {"name": "flyball", "resourceVersion": "3"}, "spec": {
        "holderIdentity": holder, "renewTime": renewed, "acquireTime": "then", "leaseTransitions": 4}})
}

/// A server whose Lease has this holder.
fn held(holder: &str) -> (Scripted, Clock) {
    let server = Scripted::default();
    server.serve(&format!("GET {ALL}/flyball"), lease(holder, "t0"));
    server.serve(&format!("PUT {ALL}/flyball"), lease("me", "t1"));
    (server, Clock::starting_at(0))
}

#[tokio::test(start_paused = true)]
async fn a_lease_that_does_not_exist_is_created() {
    let server = Scripted::default();
    let clock = Clock::starting_at(0);
    server.serve(&format!("POST {ALL}"), lease("me", "t1"));
    assert!(
        candidate(&server, &clock)
            .acquire(&CancellationToken::new())
            .await
    );
    let sent = &server.bodies()[0];
    assert_eq!(sent["spec"]["holderIdentity"], "me");
    assert_eq!(sent["spec"]["leaseTransitions"], 0);
    assert_eq!(sent["spec"]["renewTime"], "1970-01-01T00:00:00.000000Z");
}

#[tokio::test(start_paused = true)]
async fn a_free_lease_is_taken_at_once_and_that_of_a_silent_holder_after_its_duration() {
    let (server, clock) = held("");
    assert!(
        candidate(&server, &clock)
            .acquire(&CancellationToken::new())
            .await
    );
    assert_eq!(clock.now_ms(), 0);

    let (server, clock) = held("other");
    assert!(
        candidate(&server, &clock)
            .acquire(&CancellationToken::new())
            .await
    );
    assert_eq!(
        clock.now_ms(),
        16_000,
        "the first attempt after 15 s of silence"
    );
    let sent = &server.bodies()[0];
    assert_eq!(sent["spec"]["leaseTransitions"], 5);
    assert_eq!(sent["metadata"]["resourceVersion"], "3");
}

#[tokio::test(start_paused = true)]
async fn a_holder_that_renews_is_not_replaced() {
    let (server, clock) = held("other");
    let stop = CancellationToken::new();
    let mut candidate = candidate(&server, &clock);
    let waiting = tokio::spawn({
        let stop = stop.clone();
        async move { candidate.acquire(&stop).await }
    });
    for renewal in 1..10 {
        clock.sleep(Duration::from_secs(10)).await;
        server.serve(
            &format!("GET {ALL}/flyball"),
            lease("other", &format!("t{renewal}")),
        );
    }
    stop.cancel();
    assert!(!waiting.await.expect("no panic"));
}

#[tokio::test(start_paused = true)]
async fn a_leader_keeps_its_acquisition_and_releases_on_stop() {
    let (server, clock) = held("me");
    let stop = CancellationToken::new();
    let mut leader = candidate(&server, &clock);
    assert!(leader.acquire(&stop).await);
    let sent = server.bodies();
    assert_eq!(
        (
            &sent[0]["spec"]["acquireTime"],
            &sent[0]["spec"]["leaseTransitions"]
        ),
        (&json!("then"), &json!(4))
    );
    stop.cancel();
    assert_eq!(leader.hold(&stop).await, Ended::Stopped);
    assert_eq!(server.bodies()[0]["spec"]["holderIdentity"], "");
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_cannot_renew_loses_after_the_deadline() {
    let (server, clock) = held("me");
    let stop = CancellationToken::new();
    let mut leader = candidate(&server, &clock);
    assert!(leader.acquire(&stop).await);
    server.answer(&format!("PUT {ALL}/flyball"), 500, json!("down"));
    server.answer(&format!("GET {ALL}/flyball"), 500, json!("down"));
    assert_eq!(leader.hold(&stop).await, Ended::Lost);
    assert_eq!(clock.now_ms(), 10_000);
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_was_replaced_loses_at_once() {
    let (server, clock) = held("me");
    let stop = CancellationToken::new();
    let mut leader = candidate(&server, &clock);
    assert!(leader.acquire(&stop).await);
    server.serve(&format!("GET {ALL}/flyball"), lease("other", "t9"));
    let conflict = failure(409, "Conflict", "modified");
    server.answer(&format!("PUT {ALL}/flyball"), 409, conflict);
    assert!(leader.term().is_open());
    assert_eq!(leader.hold(&stop).await, Ended::Lost);
    assert_eq!(clock.now_ms(), 2_000);
    assert!(!leader.term().is_open());
}

#[tokio::test(start_paused = true)]
async fn a_lease_lasts_as_long_as_its_holder_wrote() {
    for (seconds, taken_ms) in [
        (json!(40), 40_000),
        (json!(3), 4_000),
        // Only people write such values: the 15 s of this replica are used instead.
        (json!(null), 16_000),
        (json!(0), 16_000),
        (json!(-7), 16_000),
    ] {
        let (server, clock) = held("other");
        let mut lease = lease("other", "2999-01-01T00:00:00.000000Z");
        lease["spec"]["leaseDurationSeconds"] = seconds.clone();
        server.serve(&format!("GET {ALL}/flyball"), lease);
        let mut candidate = candidate(&server, &clock);
        assert!(candidate.acquire(&CancellationToken::new()).await);
        assert_eq!(clock.now_ms(), taken_ms, "{seconds}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_lease_of_many_years_is_waited_for() {
    let (server, clock) = held("other");
    let mut lease = lease("other", "t0");
    lease["spec"]["leaseDurationSeconds"] = json!(i64::MAX);
    server.serve(&format!("GET {ALL}/flyball"), lease);
    let mut candidate = candidate(&server, &clock);
    let stop = CancellationToken::new();
    let patience = Duration::from_hours(1);
    let taken = tokio::time::timeout(patience, candidate.acquire(&stop)).await;
    assert!(taken.is_err());
}

#[tokio::test(start_paused = true)]
async fn one_renewal_that_hangs_is_given_up_and_tried_again() {
    let (server, clock) = held("me");
    let stop = CancellationToken::new();
    let mut leader = candidate(&server, &clock);
    assert!(leader.acquire(&stop).await);
    let put = format!("PUT {ALL}/flyball");
    server.hang(&put);
    let term = leader.term();
    let holding = tokio::spawn({
        let stop = stop.clone();
        async move { leader.hold(&stop).await }
    });
    // Sent after 2 s, cancelled after 7 s.
    clock.sleep(Duration::from_millis(6_500)).await;
    server.serve(&put, lease("me", "t2"));
    clock.sleep(Duration::from_secs(30)).await;
    assert!(term.is_open() && !holding.is_finished());
    stop.cancel();
    assert_eq!(holding.await.expect("no panic"), Ended::Stopped);
}

#[tokio::test(start_paused = true)]
async fn a_replica_reports_why_it_cannot_lead() {
    let (server, clock) = held("other");
    let get = format!("GET {ALL}/flyball");
    let forbidden = "leases.coordination.k8s.io \"flyball\" is forbidden";
    server.answer(&get, 403, failure(403, "Forbidden", forbidden));
    let mut waiting = candidate(&server, &clock);
    let obstacle = waiting.obstacle();
    let now = || obstacle.borrow().clone().unwrap_or_default();
    assert_eq!(now(), "the lease kube-system/flyball has not been read yet");
    assert!(waiting.attempt().await.is_err());
    let cannot = "cannot read or write the lease kube-system/flyball";
    let advice = "; this user needs permission to get, create and update leases there";
    assert_eq!(now(), format!("{cannot}: {forbidden}{advice}"));
    server.serve(&get, lease("other", "t0"));
    assert_eq!(waiting.attempt().await.ok(), Some(false));
    assert_eq!(now(), "");
    // Without the namespace, the Lease cannot be created.
    server.answer(&get, 404, failure(404, "NotFound", "not found"));
    clock.sleep(Duration::from_secs(15)).await;
    let missing = failure(404, "NotFound", "namespaces \"kube-system\" not found");
    server.answer(&format!("POST {ALL}"), 404, missing);
    assert!(waiting.attempt().await.is_err());
    let advice =
        "; create the namespace, or name another one with --leader-elect-resource-namespace";
    let missing = "namespaces \"kube-system\" not found";
    assert_eq!(now(), format!("{cannot}: {missing}{advice}"));
}

#[tokio::test(start_paused = true)]
async fn metrics_show_who_leads_and_how_often_the_lease_had_to_be_read() {
    let (server, clock) = held("me");
    let registry = prometheus::Registry::new();
    let metrics = ElectionMetrics::register(&registry).expect("a fresh registry");
    let shown = || {
        let text = prometheus::TextEncoder::new().encode_to_string(&registry.gather());
        let text = text.expect("printable");
        let lines = text.lines().filter(|line| !line.starts_with('#'));
        lines.collect::<Vec<_>>().join("\n")
    };
    let mut leader = candidate(&server, &clock).with_metrics(metrics);
    let status = "leader_election_master_status{name=\"flyball\"}";
    assert_eq!(shown(), format!("{status} 0"));
    let stop = CancellationToken::new();
    assert!(leader.acquire(&stop).await);
    assert_eq!(shown(), format!("{status} 1"));
    server.answer(&format!("PUT {ALL}/flyball"), 500, json!("down"));
    assert_eq!(leader.hold(&stop).await, Ended::Lost);
    let slow = "leader_election_slowpath_total{name=\"flyball\"}";
    assert_eq!(shown(), format!("{status} 0\n{slow} 4"));
}

#[test]
fn settings_with_which_two_replicas_could_lead_are_refused() {
    let check = |lease, renew, retry| {
        let mut settings = LeaseSettings::new("kube-system", "flyball", "me");
        settings.lease_duration = Duration::from_millis(lease);
        settings.renew_deadline = Duration::from_millis(renew);
        settings.retry_period = Duration::from_millis(retry);
        settings.check().map_err(|error| error.to_string())
    };
    assert_eq!(check(15_000, 10_000, 2_000), Ok(()));
    assert_eq!(check(3_001, 3_000, 2_499), Ok(()));
    for (times, named) in [
        (
            (10_000, 10_000, 2_000),
            "--leader-elect-lease-duration (10s)",
        ),
        (
            (15_000, 12_000, 10_000),
            "--leader-elect-renew-deadline (12s)",
        ),
        ((15_000, 10_000, 0), "--leader-elect-retry-period"),
        ((0, 0, 0), "--leader-elect-lease-duration"),
    ] {
        let refusal = check(times.0, times.1, times.2).expect_err("unsafe");
        assert!(refusal.starts_with(named), "{refusal}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_was_paused_reads_the_lease_before_it_writes_anything() {
    for (holder, goes_on) in [("me", true), ("other", false)] {
        let (server, clock) = held("me");
        let stop = CancellationToken::new();
        let mut leader = candidate(&server, &clock);
        assert!(leader.acquire(&stop).await);
        let term = leader.term();
        let holding = tokio::spawn({
            let stop = stop.clone();
            async move { leader.hold(&stop).await }
        });
        clock.sleep(Duration::from_secs(1)).await;
        server.serve(&format!("GET {ALL}/flyball"), lease(holder, "t9"));
        server.requests();
        // Time passes, but no task runs.
        tokio::time::advance(Duration::from_mins(5)).await;
        assert!(!term.is_open());
        clock.sleep(Duration::from_secs(1)).await;
        let sent = server.requests();
        let methods = sent.iter().filter_map(|line| line.split(' ').next());
        let expected: &[_] = if goes_on { &["GET", "PUT"] } else { &["GET"] };
        assert_eq!(methods.collect::<Vec<_>>(), expected);
        assert_eq!((term.is_open(), holding.is_finished()), (goes_on, !goes_on));
        stop.cancel();
    }
}

//! An HPA with options while a user edits it, or while its ScaledObject can't be read. Without a change, it scales from 2 to 4.

use flyball_client::scripted::Answer;

use super::*;

const OWN_HPAS: &str = "/apis/autoscaling/v2/namespaces/shop/horizontalpodautoscalers";
const SCALED_OBJECTS: &str = "GET /apis/keda.sh/v1alpha1/scaledobjects";
const SECOND: Duration = Duration::from_secs(1);
const FALLBACK: (&str, &str) = ("fallback-replicas", "3");
const PAUSE: (&str, &str) = ("paused", "all");

/// As before Kubernetes 1.37, it has no generation.
fn with(options: &[(&str, &str)]) -> Value {
    let mut hpa = hpa(0, 10);
    for (name, value) in options {
        hpa["metadata"]["annotations"][format!("autoscaling.flyball.dev/{name}")] = json!(value);
    }
    hpa
}

fn list(object: &Value) -> Value {
    json!({"metadata": {"resourceVersion": "10"}, "items": [object]})
}

fn conflict() -> Answer {
    Answer::Reply(409, failure(409, "Conflict", "changed").to_string())
}

impl World {
    async fn of(server: Scripted) -> Self {
        Self::with_config(server, Config::default(), 946_684_800_000).await
    }

    /// The replica counts that were sent to the API server.
    fn sent(&self) -> Vec<i64> {
        let bodies = self.server.bodies().into_iter();
        bodies
            .filter_map(|body| body["spec"]["replicas"].as_i64())
            .collect()
    }
}

#[tokio::test(start_paused = true)]
async fn a_change_while_a_write_waits_for_its_next_attempt_leads_to_a_new_decision() {
    let mut lower = with(&[FALLBACK]);
    lower["spec"]["maxReplicas"] = json!(3);
    let mut plain_lower = lower.clone();
    plain_lower["metadata"] = with(&[])["metadata"].take();
    for (before, after, expected) in [
        (with(&[FALLBACK]), with(&[FALLBACK, PAUSE]), &[4][..]),
        (with(&[]), with(&[PAUSE]), &[4]),
        // A new spec is also synced at once. That sync writes the last 3, because the scale here never changes.
        (with(&[FALLBACK]), lower, &[4, 3, 3]),
        // As upstream.
        (with(&[]), plain_lower, &[4, 4, 3]),
    ] {
        let server = World::cluster(vec![before], Vec::new());
        server.first(&format!("PUT {SCALE}"), [Answer::Later(429, "2")]);
        let world = World::of(server).await;
        world.pass(SECOND).await;
        world.server.send(HPAS, "MODIFIED", &after);
        world.pass(2 * SECOND).await;
        assert_eq!(world.sent(), expected, "{after}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_pause_that_the_watch_has_not_shown_yet_prevents_the_write() {
    let server = World::cluster(vec![with(&[FALLBACK])], Vec::new());
    server.serve(&format!("GET {OWN_HPAS}"), list(&with(&[FALLBACK, PAUSE])));
    let world = World::of(server).await;
    let report = world.pass(SECOND).await.remove(0);
    assert_eq!(
        (report.course, world.sent()),
        (Course::Reconciled, Vec::new())
    );
}

#[tokio::test(start_paused = true)]
async fn after_a_conflict_only_an_autoscaler_without_options_replaces_the_replicas_of_a_user() {
    for (options, replicas, expected) in [
        (&[FALLBACK][..], 0, &[4][..]),
        (&[FALLBACK], 2, &[4; 4]),
        (&[], 0, &[4; 4]),
    ] {
        let server = World::cluster(vec![with(options)], Vec::new());
        server.first(
            &format!("GET {SCALE}"),
            [Answer::Reply(200, scale(2).to_string())],
        );
        server.serve(&format!("GET {SCALE}"), scale(replicas));
        server.first(
            &format!("PUT {SCALE}"),
            [conflict(), conflict(), conflict()],
        );
        let world = World::of(server).await;
        world.pass(SECOND).await;
        assert_eq!(world.sent(), expected, "{options:?} {replicas}");
    }
}

fn of_keda() -> Scripted {
    let mut hpa = with(&[]);
    hpa["metadata"]["ownerReferences"] =
        json!([{"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "web"}]);
    World::cluster(vec![hpa], Vec::new())
}

#[tokio::test(start_paused = true)]
async fn an_autoscaler_waits_less_than_a_minute_for_a_scaled_object_that_was_never_read() {
    let server = of_keda();
    server.answer(SCALED_OBJECTS, 500, failure(500, "InternalError", "no"));
    let world = World::of(server).await;
    world.pass(50 * SECOND).await;
    assert_eq!(world.sent(), [0; 0]);
    let report = world.pass(10 * SECOND).await.remove(0);
    assert_eq!(
        reasons(&report),
        ["FailedGetScaledObject", "SuccessfulRescale"]
    );
}

#[tokio::test(start_paused = true)]
async fn the_last_known_pause_applies_while_scaled_objects_cannot_be_read() {
    let server = of_keda();
    server.serve(
        SCALED_OBJECTS,
        list(&json!({"metadata": with(&[PAUSE])["metadata"]})),
    );
    let world = World::of(server).await;
    world
        .server
        .answer(SCALED_OBJECTS, 500, failure(500, "InternalError", "no"));
    world.pass(SECOND).await;
    let expired = failure(410, "Expired", "too old");
    world.server.send(&SCALED_OBJECTS[4..], "ERROR", &expired);
    world.pass(300 * SECOND).await;
    assert_eq!(world.sent(), [0; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_pause_of_a_scaled_object_that_the_watch_has_not_shown_yet_prevents_the_write() {
    let server = of_keda();
    let owner = |options| list(&json!({"metadata": with(options)["metadata"]}));
    server.serve(SCALED_OBJECTS, owner(&[FALLBACK]));
    server.serve(
        "GET /apis/keda.sh/v1alpha1/namespaces/shop/scaledobjects",
        owner(&[FALLBACK, PAUSE]),
    );
    let world = World::of(server).await;
    assert_eq!(world.pass(SECOND).await[0].replicas_before, Some(2));
    assert_eq!(world.sent(), [0; 0]);
}

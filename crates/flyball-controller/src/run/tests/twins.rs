//! Twins, alone and together with native HPAs on the same target.

use super::*;

pub(super) const ALL: &str = "/apis/autoscaling.flyball.dev/v2/horizontalpodautoscalers";
pub(super) const STATUS: &str =
    "PUT /apis/autoscaling.flyball.dev/v2/namespaces/shop/horizontalpodautoscalers/web/status";

/// A twin of the HPA, with the same target and created later.
fn twin() -> Value {
    let mut twin = hpa(1, 10);
    twin["apiVersion"] = "autoscaling.flyball.dev/v2".into();
    twin["metadata"]["creationTimestamp"] = "1999-12-31T00:00:00Z".into();
    twin
}

fn serving(kinds: &[Kind]) -> Config {
    Config {
        kinds: kinds.iter().copied().collect(),
        ..Config::default()
    }
}

/// For each HPA, by key: how often it wrote the scale, and its events.
fn writes_and_events(reports: &[SyncReport]) -> Vec<(String, u32, Vec<&str>)> {
    let reported = reports
        .iter()
        .map(|report| (report.hpa.to_string(), report.scale_puts, reasons(report)));
    reported.collect()
}

#[tokio::test(start_paused = true)]
async fn status_and_events_of_a_twin_are_those_of_its_api() {
    let world = World::with_hpas(serving(&[Kind::Twin]), Vec::new(), vec![twin()]).await;
    let report = world.one().await;
    assert_eq!(report.errors, [] as [&str; 0]);
    assert!(report.status_written.is_some());
    let bodies = world.server.bodies();
    let status = bodies
        .iter()
        .find(|body| body["kind"] == "HorizontalPodAutoscaler")
        .unwrap();
    assert_eq!(status["apiVersion"], "autoscaling.flyball.dev/v2");
    let event = bodies.iter().find(|body| body["kind"] == "Event").unwrap();
    let regarding = &event["involvedObject"]["apiVersion"];
    assert_eq!(regarding, "autoscaling.flyball.dev/v2");
}

#[tokio::test(start_paused = true)]
async fn of_a_native_hpa_and_a_twin_on_one_target_the_older_one_acts_until_it_is_gone() {
    let both = serving(&[Kind::Native, Kind::Twin]);
    let world = World::with_hpas(both, vec![hpa(1, 10)], vec![twin()]).await;
    let reports = world.pass(Duration::ZERO).await;
    let rescaled = ("shop/web".to_owned(), 1, vec!["SuccessfulRescale"]);
    let yielded = ("shop/fhpa/web".to_owned(), 0, vec!["TargetTaken"]);
    assert_eq!(writes_and_events(&reports), [rescaled, yielded]);
    assert_eq!(
        reports[1].events[0].message,
        "hpa/web scales the same target, so this autoscaler does not"
    );

    world.server.send(HPAS, "DELETED", &hpa(1, 11));
    let mut seen = twin();
    seen["metadata"]["resourceVersion"] = "11".into();
    world.server.send(ALL, "MODIFIED", &seen);
    let reports = world.pass(Duration::from_secs(16)).await;
    let twin = reports.iter().find(|report| report.hpa.kind == Kind::Twin);
    assert_eq!(twin.unwrap().scale_puts, 1, "{reports:?}");
}

#[tokio::test(start_paused = true)]
async fn a_twin_gives_way_to_a_native_hpa_that_is_not_served_here_whatever_its_age() {
    let mut native = hpa(1, 10);
    native["metadata"]["creationTimestamp"] = "2000-01-01T00:00:00Z".into();
    let world = World::with_hpas(serving(&[Kind::Twin]), vec![native], vec![twin()]).await;
    let reports = world.pass(Duration::ZERO).await;
    let yielded = ("shop/fhpa/web".to_owned(), 0, vec!["TargetTaken"]);
    assert_eq!(writes_and_events(&reports), [yielded]);
}

#[tokio::test(start_paused = true)]
async fn a_twin_that_acts_again_begins_a_new_stabilization_window() {
    let config = Config {
        gates: Gates::default().with(Gate::StaleCacheCheck, false),
        ..serving(&[Kind::Twin])
    };
    let world = World::with_hpas(config, Vec::new(), vec![twin()]).await;
    assert_eq!(world.one().await.replicas_after, Some(4));
    world.server.send(HPAS, "ADDED", &hpa(1, 11));
    world.pass(Duration::from_secs(15)).await;
    world.server.serve(&format!("GET {SCALE}"), scale(8));
    world.server.send(HPAS, "DELETED", &hpa(1, 12));
    let again = world.pass(Duration::from_secs(15)).await.remove(0);
    assert_eq!(again.proposal().map(|(replicas, _)| replicas), Some(4));
    assert_eq!(again.replicas_after, Some(8));
}

//! HPAs whose status another controller writes.

use super::*;

/// An HPA whose status kube-controller-manager has written at this time. The tests start at the beginning of 2000.
fn written_by_other(generation: i64, time: &str) -> Value {
    let mut object = hpa(generation, 12);
    object["metadata"]["managedFields"] =
        json!([{"manager": "kube-controller-manager", "subresource": "status", "time": time}]);
    object
}

#[tokio::test(start_paused = true)]
async fn an_hpa_of_another_controller_is_left_alone_unless_take_over_is_set() {
    for (ownership, course) in [
        (Ownership::Respect, Course::Foreign),
        (Ownership::TakeOver, Course::Reconciled),
    ] {
        let world = World::start(Config {
            ownership,
            ..Config::default()
        })
        .await;
        let first = world.one().await;
        world.show_status_write(&first, 11);
        let mut object = hpa(2, 12);
        object["metadata"]["managedFields"] = json!([{"manager": "kube-controller-manager", "operation": "Update", "subresource": "status"}]);
        world.server.bodies();
        world.server.send(HPAS, "MODIFIED", &object);
        let report = world.pass(Duration::from_millis(1)).await.remove(0);
        assert_eq!(report.course, course);
        assert_eq!(world.server.bodies().is_empty(), course == Course::Foreign);
    }
}

#[tokio::test(start_paused = true)]
async fn a_take_over_pauses_while_the_other_controller_still_writes() {
    let config = Config {
        ownership: Ownership::TakeOver,
        gates: Gates::default().with(Gate::StaleCacheCheck, false),
        ..Config::default()
    };
    let before = written_by_other(1, "1999-12-31T23:59:59Z");
    let world = World::with_hpas(config, vec![before], Vec::new()).await;
    assert_eq!(world.one().await.replicas_after, Some(4));

    world.pass(Duration::from_secs(10)).await;
    world.server.send(
        HPAS,
        "MODIFIED",
        &written_by_other(1, "2000-01-01T00:00:10Z"),
    );
    world.server.serve(&format!("GET {SCALE}"), scale(7));
    let reports = world.pass(Duration::from_secs(299)).await;
    assert!(
        reports
            .iter()
            .all(|report| report.course == Course::Foreign)
    );
    assert_eq!(reasons(&reports[0]), ["OtherControllerActive"]);
    assert!(reports[0].errors[0].contains("kube-controller-manager"));

    let again = world.pass(Duration::from_secs(15)).await.remove(0);
    assert_eq!(again.replicas_after, Some(7), "a new stabilization window");
}

#[tokio::test(start_paused = true)]
async fn hpas_of_another_controller_start_no_shared_reads() {
    for (ownership, is_shared) in [(Ownership::Respect, false), (Ownership::TakeOver, true)] {
        let config = Config {
            ownership,
            shared_reads_from: 1,
            ..Config::default()
        };
        let foreign = written_by_other(1, "1999-12-31T23:59:59Z");
        let requests = World::with_hpas(config, vec![foreign], Vec::new())
            .await
            .server
            .requests();
        let list = "GET /apis/apps/v1/deployments?limit=500".to_owned();
        assert_eq!(requests.contains(&list), is_shared);
    }
}

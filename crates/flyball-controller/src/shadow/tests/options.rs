//! The other controller is a Flyball that obeys options.

use super::*;

#[tokio::test(start_paused = true)]
async fn a_pause_of_the_other_controller_is_not_blamed_on_its_tolerance() {
    let own = Config::default();
    let mut world = World::new(hpa(&cpu(), &Value::Null), &own, own.settings());
    world.other_syncs();
    let mut status = serde_json::to_value(&world.hpa.status).expect("json");
    let paused = json!({"type": "ScalingOverridden", "status": "True", "reason": "Paused"});
    status["conditions"]
        .as_array_mut()
        .expect("conditions")
        .push(paused);
    // The load alone would double the replicas.
    world.load *= 2;
    for percent in [98, 100, 99, 100] {
        status["currentMetrics"][0]["resource"]["current"]["averageUtilization"] = percent.into();
        world.hpa.status = serde_json::from_value(status.clone()).expect("a status");
        world.shadow.watched(&Change::Applied(world.hpa.clone()));
        world.clock.sleep(LATER).await;
        world.shadow_syncs();
        world.clock.sleep(LATER).await;
    }
    assert_eq!(
        (world.causes(), world.shadow.report().settings),
        (vec![], vec![])
    );
}

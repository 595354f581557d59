//! What can happen to a twin after its handover: it loses its controller, its HPA comes back, or it has to return.

use flyball_controller::config::{Config, Mode};

use super::*;
use crate::doctor::examination::examination;
use crate::handover::release::twins_of_release;

impl Scene {
    /// A controller with heartbeats and the search for twins, as `flyball controller` starts it.
    async fn watchful_controller(&self, mode: Mode, kind: Kind, registry: &Registry) -> Controller {
        let transport = self.cluster.transport();
        let config = Config {
            mode,
            kinds: [kind].into(),
            heartbeats: true,
            ..Config::default()
        };
        let mut surroundings = Surroundings::new(
            transport.clone(),
            self.cluster.clock.clone(),
            registry.clone(),
            Arc::new(Unobserved),
        );
        surroundings.twin_search = Some(transport.clone());
        let controller = Controller::start(config, surroundings);

        self.pass(20).await;
        controller.unwrap()
    }

    async fn doctor(&self) -> String {
        let report = Box::pin(examination(&self.cluster, "default", None, None))
            .await
            .report();
        format!("{report:?}")
    }

    async fn create_with_maximum(&self, kind: Kind, maximum: u32) {
        let mut object = autoscaler(kind, "web");
        object["spec"]["maxReplicas"] = maximum.into();
        self.create(&all(kind), &object).await;
    }

    async fn delete_hpa(&self) {
        let path = format!("{}/web", all(Kind::Native));
        self.cluster.delete(&path, &json!({})).await.unwrap();
    }
}

#[track_caller]
fn assert_unsynced(registry: &Registry, cause: &str, count: u32) {
    let text = prometheus::TextEncoder::new()
        .encode_to_string(&registry.gather())
        .unwrap();
    assert!(
        text.contains(&format!(
            "unsynced_autoscalers{{cause=\"{cause}\"}} {count}\n"
        )),
        "{text}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_twin_is_reported_only_while_no_controller_syncs_it() {
    const REPORT: &str = "no controller has reported a sync of this twin";

    for period in [15, 600] {
        let scene = Scene::new().await;
        let of_shadow = Registry::new();
        let of_twins = Registry::new();
        let _shadow = scene
            .watchful_controller(Mode::Shadow, Kind::Native, &of_shadow)
            .await;
        let controller = scene
            .watchful_controller(Mode::Act, Kind::Twin, &of_twins)
            .await;
        scene.hand_to(Kind::Twin).await.unwrap();
        scene
            .change(Kind::Twin, json!({"spec": {"syncPeriodSeconds": period}}))
            .await;

        for _ in 0..15 {
            scene.pass(60).await;
            assert_unsynced(&of_shadow, "no-controller", 0);
            assert_unsynced(&of_twins, "late", 0);
        }
        assert!(!scene.doctor().await.contains(REPORT));

        controller.stop().await;
        scene.pass(370 + 2 * period).await;
        assert_unsynced(&of_shadow, "no-controller", 1);
        let said = scene.doctor().await;
        assert!(
            said.contains(REPORT) && said.contains("adopt fhpa/web --to native -n default"),
            "{said}"
        );

        // Like an older version, this controller renews no heartbeat.
        scene.size_after(2).await;
        let _older = scene.controller(&[Kind::Twin]).await;
        scene.pass(60).await;
        assert_unsynced(&of_shadow, "no-controller", 0);
    }
}

#[tokio::test(start_paused = true)]
async fn a_twin_that_gave_way_to_a_newer_spec_waits_for_adopt_or_an_edit() {
    for is_edited in [false, true] {
        let scene = Scene::new().await;
        let _built_in = scene.controller(&[Kind::Native]).await;
        let controller = scene.controller(&[Kind::Twin]).await;
        scene.hand_to(Kind::Twin).await.unwrap();
        scene.create_with_maximum(Kind::Native, 20).await;
        assert_eq!(scene.size_after(12).await, 12);

        controller.stop().await;
        scene.delete_hpa().await;
        let _restarted = scene.controller(&[Kind::Twin]).await;
        let skipped = scene.hand_to(Kind::Native).await.unwrap();
        assert!(skipped.line.ends_with("is not handed over"), "{skipped:?}");
        assert_eq!(scene.size_after(12).await, 12);

        if is_edited {
            scene
                .change(Kind::Twin, json!({"spec": {"minReplicas": 2}}))
                .await;
        } else {
            scene.hand_to(Kind::Twin).await.unwrap();
        }
        assert_eq!(scene.size_after(12).await, 9);
        assert_eq!(
            condition(&scene.get(Kind::Twin).await.unwrap(), "Outdated"),
            None
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_outdated_twin_scales_up_once_the_hpa_is_gone() {
    let scene = Scene::new().await;
    let _built_in = scene.controller(&[Kind::Native]).await;
    let _controller = scene.controller(&[Kind::Twin]).await;
    scene.hand_to(Kind::Twin).await.unwrap();
    scene.create_with_maximum(Kind::Native, 20).await;
    assert_eq!(scene.size_after(4).await, 4);

    scene.delete_hpa().await;

    assert_eq!(scene.size_after(8).await, 8);
    scene.pass(600).await;
    assert_eq!(scene.size_after(1).await, 8);
    scene.pass(600).await;
    assert_eq!(scene.size_after(1).await, 8);
}

#[tokio::test(start_paused = true)]
async fn a_twin_that_is_newer_than_the_hpa_takes_over_with_another_spec() {
    let scene = Scene::new().await;
    let _controller = scene.controller(&[Kind::Twin]).await;
    scene.create_with_maximum(Kind::Twin, 3).await;

    scene.delete_hpa().await;

    assert_eq!(scene.size_after(5).await, 3);
}

#[tokio::test(start_paused = true)]
async fn a_twin_returns_with_a_warning_if_the_server_drops_its_tolerance() {
    for is_stored in [true, false] {
        let scene =
            Scene::with_gates(Gates::default().with(Gate::ConfigurableTolerance, is_stored)).await;
        let _controller = scene.controller(BOTH).await;
        scene.hand_to(Kind::Twin).await.unwrap();
        let behavior = json!({"scaleUp": {"tolerance": "0.05"}});
        scene
            .change(Kind::Twin, json!({"spec": {"behavior": behavior}}))
            .await;

        let warning = scene.hand_to(Kind::Native).await.unwrap().warning;

        assert_eq!(
            warning.is_some_and(|text| text.contains("tolerance")),
            !is_stored
        );
        assert_eq!(scene.get(Kind::Twin).await, None);
    }
}

#[tokio::test(start_paused = true)]
async fn adopt_refuses_and_doctor_says_what_argo_cd_must_ignore_if_its_manifest_has_replicas() {
    for (spec, is_advised) in [(json!({"replicas": 2}), true), (json!({}), false)] {
        let scene = Scene::new().await;
        let _controller = scene.controller(BOTH).await;
        let tracked = json!({"metadata": {"annotations": {
            "argocd.argoproj.io/tracking-id": "shop:apps/Deployment:default/web",
            "kubectl.kubernetes.io/last-applied-configuration": json!({"spec": spec}).to_string(),
        }}});
        scene
            .cluster
            .merge(&format!("{DEPLOYMENTS}/web"), &tracked)
            .await
            .unwrap();

        let of_doctor = scene.doctor().await;
        let of_adopt = scene.hand_to(Kind::Twin).await.err().unwrap_or_default();

        for said in [of_doctor, of_adopt] {
            assert_eq!(said.contains("add flyball"), is_advised, "{said}");
        }
        assert_eq!(scene.get(Kind::Twin).await.is_none(), is_advised);

        let kinds = (Kind::Native, Kind::Twin);
        let confirmed = Handover::new(&scene.cluster, "default".into(), "web".into(), kinds);
        confirmed.forced(true).perform().await.unwrap();
        assert_eq!(scene.get(Kind::Native).await, None);
    }
}

#[tokio::test(start_paused = true)]
async fn a_rollback_returns_only_the_twins_that_its_release_stops_scaling() {
    let scene = Scene::new().await;
    scene.create_with_maximum(Kind::Twin, 3).await;

    for (release, flags, kept, count) in [
        ("all", "--kinds=twin", "shop", 1),
        ("kept", "--kinds=twin", "default", 0),
        (
            "both",
            "--kinds native,twin --namespaces=gone,default",
            "shop",
            1,
        ),
        (
            "elsewhere",
            "--kinds=twin --namespaces=kube-system",
            "shop",
            0,
        ),
        ("shadow", "--mode=shadow --kinds=twin", "shop", 0),
        ("replace", "--take-over", "shop", 0),
    ] {
        let labels = json!({"app.kubernetes.io/instance": release});
        let container = json!({"name": "controller", "image": "flyball", "args": flags.split(' ').collect::<Value>()});
        let deployment = json!({"metadata": {"name": release, "labels": labels}, "spec": {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
        }});
        scene.create(DEPLOYMENTS, &deployment).await;

        let twins = twins_of_release(&scene.cluster, "default", release, &[kept.to_owned()]).await;

        assert_eq!(twins.unwrap().len(), count, "{release}");
    }
}

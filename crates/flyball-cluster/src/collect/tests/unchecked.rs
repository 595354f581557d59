//! What an overview could not check, and the findings that stay.

use flyball_api::autoscaling::TWIN;
use flyball_explain::input::unread::{NotRead, not_checked};
use flyball_explain::report::group::Group;
use flyball_explain::state::State;
use serde_json::json;

use super::own_trouble::at_maximum;
use super::server::Fault;
use super::workloads::{HPA, NOW, on_cpu};
use super::{Server, overview, reports};

#[tokio::test(start_paused = true)]
async fn a_forbidden_target_is_named_and_hides_no_finding_of_the_status() {
    let mut without_scale = on_cpu("shop", "web");
    without_scale[HPA]["status"]["conditions"] = json!([{"type": "AbleToScale", "status": "False", "reason": "FailedGetScale", "message": "not found"}]);

    for (objects, expected) in [
        (at_maximum("web"), Group::Problem(State::AtMaximum)),
        (without_scale, Group::Problem(State::Failing)),
        (on_cpu("shop", "web"), Group::Unknown),
    ] {
        let server = Server::new(NOW, objects);
        server.state().forbidden.push("/deployments");

        let [report] = &reports(&overview(&server).await, "web")[..] else {
            panic!("not one report");
        };

        assert_eq!(Group::of(report), expected);
        let missing = &report.explanation.missing;
        assert!(
            missing.contains(&NotRead::forbidden("deployments").to_string()),
            "{missing:?}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_page_of_a_gateway_does_not_show_that_something_is_missing() {
    for end in ["/deployments/web", "app=web&limit=500"] {
        for code in [403, 404] {
            let server = Server::new(NOW, on_cpu("shop", "web"));
            server.state().fault = Some((end.to_owned(), Fault::Page(code)));

            let report = reports(&overview(&server).await, "web").remove(0);

            assert_eq!(Group::of(&report), Group::Unknown, "{end} {code}");
            assert!(
                report
                    .explanation
                    .missing
                    .iter()
                    .any(|it| it.ends_with("which could not be read"))
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn scaled_jobs_are_counted_if_they_are_installed() {
    // The discovery of this server only has the version v1.
    let versions = ["keda.sh/v1alpha1", "keda.sh/v1"];
    let job = |name: &str, version: &str| json!({"apiVersion": version, "kind": "ScaledJob", "metadata": {"namespace": "shop", "name": name}});

    for (names, forbidden, expected) in [
        (
            &["a", "b"][..],
            None,
            "Not checked: 2 ScaledJobs, which Flyball doesn't support.",
        ),
        (
            &["a"],
            Some("/scaledjobs"),
            "Not checked: scaledjobs, which you may not read.",
        ),
        (&[], Some("/scaledjobs"), ""),
        (&[], None, ""),
    ] {
        let in_each_version = |name: &&str| versions.map(|version| job(name, version));
        let server = Server::new(NOW, names.iter().flat_map(in_each_version).collect());
        server.state().forbidden.extend(forbidden);

        let scope = overview(&server).await.scope();

        assert_eq!(not_checked(&scope.unread).unwrap_or_default(), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn forbidden_twins_are_named_if_they_are_installed() {
    let mut twin = on_cpu("shop", "web");
    twin[HPA]["apiVersion"] = TWIN.into();
    // The discovery of this server only has the version v1.
    let mut discovered = twin[HPA].clone();
    discovered["apiVersion"] = "autoscaling.flyball.dev/v1".into();
    twin.push(discovered);

    for (objects, expected) in [
        (twin, "Not checked: twins, which you may not read."),
        (on_cpu("shop", "web"), ""),
    ] {
        let server = Server::new(NOW, objects);
        let twins = "autoscaling.flyball.dev/v2/horizontalpodautoscalers";
        server.state().forbidden.push(twins);

        let scope = overview(&server).await.scope();

        assert_eq!(not_checked(&scope.unread).unwrap_or_default(), expected);
    }
}

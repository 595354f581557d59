//! A verdict doesn't depend on what else was read.

use flyball_api::object;
use flyball_api::selector::Selector;
use flyball_core::time::Instant;
use flyball_explain::doctor::diagnosis::doctor_options;
use flyball_explain::print::summary::row_of_report;
use flyball_explain::report::group::Group;
use flyball_explain::report::only_for_rows;
use flyball_explain::state::State;
use flyball_testkit::cases;
use serde_json::Value;

use super::workloads::{NOW, POD, on_cpu, recorded, restart};
use super::{Reader, Server, again, reports};
use crate::diagnosis::diagnose;

/// Reads the first of these objects by its name, with its namespace and with the cluster, alone and among healthy autoscalers.
/// Each answer must be that for the objects themselves. Returns its group.
async fn assert_same_everywhere(case: &str, now_ms: i64, objects: &[Value]) -> Group {
    let expected = diagnose(
        objects.to_vec(),
        &doctor_options(None, None, Instant(now_ms)),
    )
    .unwrap();
    let namespace = object::namespace(&objects[0]);

    for healthy in [0, cases(200)] {
        let others = (0..healthy).flat_map(|number| {
            on_cpu(
                [namespace, "shop"][number % 2],
                &format!("healthy-{number}"),
            )
        });
        let server = Server::new(now_ms, others.chain(objects.iter().cloned()).collect());
        let mut reader = Reader::new(&server.cluster());

        for (how, collected) in [
            ("NAME", reader.named(&objects[..1]).await),
            (
                "-n",
                reader
                    .overview(Some(namespace), &Selector::everything())
                    .await
                    .unwrap(),
            ),
            ("-A", again(&mut reader).await),
        ] {
            let found = reports(&collected, object::name(&objects[0])).remove(0);
            let [found, expected] = [&found, &expected].map(|report| {
                (
                    Group::of(report),
                    &report.explanation.answer.text,
                    &report.next,
                )
            });
            assert_eq!(found, expected, "{case} with {how} among {healthy}");
        }
    }
    Group::of(&expected)
}

#[tokio::test(start_paused = true)]
async fn each_recorded_cause_gets_the_answer_of_its_bundle() {
    for cause in recorded() {
        Box::pin(assert_same_everywhere(
            &cause.name,
            cause.now_ms,
            &cause.objects,
        ))
        .await;
    }
}

#[test]
fn a_report_that_is_only_for_a_row_gives_the_same_row() {
    let causes = recorded()
        .into_iter()
        .map(|cause| (cause.now_ms, cause.objects));

    for (now_ms, objects) in causes.chain([(NOW, on_cpu("shop", "healthy"))]) {
        let mut options = doctor_options(None, None, Instant(now_ms));
        let whole = diagnose(objects.clone(), &options).unwrap();

        only_for_rows(&mut options);
        let short = diagnose(objects, &options).unwrap();

        assert_eq!(row_of_report(&short), row_of_report(&whole));
    }
}

#[tokio::test(start_paused = true)]
async fn a_restart_that_leaves_the_pod_ready_is_always_found() {
    for (times, group) in [(2, Group::Risk), (16, Group::Problem(State::Failing))] {
        let mut objects = on_cpu("jobs", "worker");
        restart(&mut objects[POD]);
        objects[POD]["status"]["containerStatuses"][0]["restartCount"] = times.into();

        assert_eq!(
            Box::pin(assert_same_everywhere("restart", NOW, &objects)).await,
            group
        );
    }
}

//! Writes `docs/reference` from the program itself. `cargo xtask gen` runs it, and a test fails if
//! the files are out of date.

mod commands;

use std::path::Path;

use flyball_api::gates::{Gate, Gates, KNOWN, Stage};
use flyball_api::options::names::short;
use flyball_api::simulation::annotations::SIMULATION_ANNOTATIONS;
use flyball_client::api_client::ClientMetrics;
use flyball_clock::Clock;
use flyball_controller::assist::AssistMetrics;
use flyball_controller::leader::lease::ElectionMetrics;
use flyball_controller::rights::{MissingRights, Reach, Role};
use flyball_controller::schedule::queue_metrics::QueueMetrics;
use flyball_controller::telemetry::monitor::Monitor;
use flyball_core::message::Reason;
use flyball_core::step::Hold;
use prometheus::Registry;
use prometheus::core::Collector;

/// The reasons that the decision core doesn't know.
const OWN_REASONS: &str = "\
## Events of Flyball's own features

| reason | event | when |
|---|---|---|
| `Assisted` | Normal | [`--assist`](../assist.md) has made a workload scale up earlier |
| `AssistLimited` | Warning | it [gains nothing](../assist.md#where-it-gains-nothing) for this autoscaler, or [pauses](../assist.md#when-flyball-pauses) |
| `FailedAssist` | Warning | one of its requests has failed; the built-in controller goes on alone |
| `SyncPeriodApplied` | Normal | Flyball syncs an HPA with the [period of its field or annotation](../sync-period.md#check-that-it-works) |
| `SyncPeriodIgnored` | Warning | why it doesn't, and what to change |
| `ScaleUndone` | Warning | another client has [undone a change of the replica count](modes.md#when-a-write-is-undone) |
| `BusyPodsRemoved` | Warning | a scale-down removes [busy pods](../options.md#idle-pods-first), because of `busy-timeout` or `maxReplicas` |
| `InvalidOption` | Warning | an [option](../options.md) is misspelled, has a wrong value, or has no effect where it is set |
| `FailedGetScaledObject` | Warning | the [options of a ScaledObject](../options.md#with-keda) are unknown, because it can't be read |
| `FailedGetPodLoad` | Warning | the [load of some pods is unknown](../options.md#idle-pods-first), and why |
| `ScaleDownHeldByBusyPods` | Warning | busy pods [hold a workload far above its recommendation](../options.md#idle-pods-first) |
| `ScaleChangesStored` | Normal | keeps the recent changes of the replicas, so that the scaling policies of a managed scale-down go on after a restart |
| `ScaleDownManaged` | Normal | the last decision about a [managed scale-down](modes.md#managed-scale-down) |
| `ScaleDownNotManaged` | Warning | why Flyball can't make one |
| `FailedMarkIdlePods` | Warning | idle pods could not be marked; without `busy-above`, scaling goes on |
| `FailedRestoreHistory` | Warning | the [stored history](../operations.md#keeping-the-history) can't be used |
| `FailedStoreHistory` | Warning | it can't be written; scaling goes on |
| `OtherControllerActive` | Warning | [another controller](../install.md#replace-the-built-in-controller) still writes the status, so Flyball leaves the autoscaler alone |

Options also [set conditions](../options.md#what-an-option-has-done), and so does the [handover to a twin](../twin.md#how-the-handover-works).
";

#[test]
fn each_page_is_what_the_program_says() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/reference");
    for (name, text) in [
        ("commands.md", page(&commands::text())),
        ("feature-gates.md", page(&gates())),
        ("controller-metrics.md", page(&metrics())),
        ("reasons.md", page(&reasons())),
        ("scenario.schema.json", scenarios()),
    ] {
        expect_test::expect_file![folder.join(name)].assert_eq(&text);
    }
}

#[test]
fn the_page_of_annotations_has_those_of_the_list() {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/reference/annotations.md");
    let page = std::fs::read_to_string(&file).unwrap();
    let (before, rest) = page.split_once("| name | set it on |").unwrap();
    let (_, after) = rest.split_once("\n\n").unwrap();

    let rows = SIMULATION_ANNOTATIONS.iter().filter_map(|annotation| {
        let [link, meaning] = annotation.reference?;
        let object = if annotation.purpose.is_for_autoscaler() {
            "the autoscaler"
        } else {
            "the workload"
        };
        let name = format!("[`{}`]({link})", short(annotation.name));
        Some([name, object.to_owned(), meaning.to_owned()])
    });
    let table = table(["name", "set it on", "value"], rows);
    expect_test::expect_file![file].assert_eq(&format!("{before}{table}\n{after}"));
}

fn page(text: &str) -> String {
    format!("<!-- Written by `cargo xtask gen`. -->\n\n{text}")
}

/// The JSON schema of scenarios, for editors.
fn scenarios() -> String {
    let schema = schemars::schema_for!(flyball_scenario::scenario::Scenario);
    format!("{:#}\n", schema.to_value())
}

/// A table in Markdown. Sentences lose their full stop in a cell.
fn table<const N: usize>(head: [&str; N], rows: impl Iterator<Item = [String; N]>) -> String {
    let line = |cells: &[String]| format!("| {} |\n", cells.join(" | "));
    let lines =
        rows.map(|row| line(&row.map(|cell| cell.trim_end_matches('.').replace('|', "\\|"))));
    let lines: String = lines.collect();
    line(&head.map(str::to_owned)) + &"|---".repeat(N) + "|\n" + &lines
}

fn gates() -> String {
    let rows = KNOWN.iter().map(|known| {
        let stage = match known.stage {
            _ if known.gate == Gate::ConfigurableSyncPeriod => "proposed; in no release up to 1.38",
            Stage::Alpha => "alpha",
            Stage::Beta => "beta",
            Stage::General => "general, locked",
        };
        let on = Gates::default().enabled(known.gate);
        let name = format!("`{}`", known.name);
        [
            name,
            stage.to_owned(),
            on.to_string(),
            known.what.to_owned(),
        ]
    });
    let table = table(["gate", "stage", "default", "what"], rows);
    format!(
        "# Feature gates\n\nThe gates of `--feature-gates`, with their stages in Kubernetes 1.37.\n\n{table}"
    )
}

fn metrics() -> String {
    let registry = Registry::new();
    let mut collectors = Monitor::register(&registry).unwrap().collectors();
    collectors.extend(QueueMetrics::register(&registry).unwrap().collectors());
    collectors.extend(ClientMetrics::register(&registry).unwrap().collectors());
    collectors.extend(ElectionMetrics::register(&registry).unwrap().collectors());
    collectors.extend(AssistMetrics::register(&registry).unwrap().collectors());
    let rights = MissingRights::new(Role::Native, Reach::Cluster, Clock::starting_at(0));
    collectors.push(rights.unwrap().collector());
    collectors.push(Box::new(crate::cmd::controller::tasks_gauge().unwrap()));
    collectors.push(Box::new(crate::cmd::controller::served_counter().unwrap()));
    collectors.push(Box::new(
        crate::cmd::controller::RuleProblemsGauge::new(None).unwrap(),
    ));
    collectors.push(Box::new(
        flyball_controller::metrics::sources::not_ready_gauge().unwrap(),
    ));
    let mut rows: Vec<_> = collectors
        .iter()
        .map(|metric| metric_row(&**metric))
        .collect();
    rows.sort();
    let table = table(["metric", "type", "labels", "help"], rows.into_iter());
    format!(
        "# Metrics\n\nThe metrics that `flyball controller` reports at `/metrics`; those with `assist` in their name only with `--assist`.\n\n{table}"
    )
}

fn metric_row(metric: &dyn Collector) -> [String; 4] {
    let described = metric.desc()[0];
    let families = metric.collect();
    let kind = format!("{:?}", families[0].get_field_type()).to_lowercase();
    let fixed = described.const_label_pairs.iter();
    let fixed = fixed.map(|pair| format!("`{}=\"{}\"`", pair.name(), pair.value()));
    let free = described
        .variable_labels
        .iter()
        .map(|label| format!("`{label}`"));
    let labels: Vec<_> = fixed.chain(free).collect();
    let name = format!("`{}`", described.fq_name);
    [name, kind, labels.join(", "), described.help.clone()]
}

fn reasons() -> String {
    let rows = Reason::ALL.iter().map(|reason| {
        let (places, when) = reason.occasion().split_once(": ").unwrap();
        let places = places.split(", ");
        let (conditions, events): (Vec<_>, Vec<_>) = places.partition(|place| place.contains('='));
        let reason = format!("`{reason}`");
        [
            reason,
            conditions.join(", "),
            events.join(", "),
            when.to_owned(),
        ]
    });
    let conditions = table(["reason", "condition", "event", "when"], rows);
    let holds = Hold::ALL.map(|hold| [format!("`{}`", hold.id()), meaning(hold).to_owned()]);
    let holds = table(["reason", "why the replicas stay"], holds.into_iter());
    format!(
        "# Reasons\n\n## Why it did not scale\n\n\
        The log, `flyball up`, the simulator and decision records name the first of these reasons that a sync meets.\n\n{holds}\n\
        If an [option](../options.md) keeps the replica count, the reason is `option-paused`, `option-schedule`, `option-fallback` or `option-busy-pods`.\n\n\
        ## Conditions and events\n\n`kubectl describe hpa` shows these reasons.\n\n{conditions}\n{OWN_REASONS}"
    )
}

fn meaning(hold: Hold) -> &'static str {
    match hold {
        Hold::SameCount => "the metrics recommend the current replica count",
        Hold::InsideTolerance => "the metric is within the tolerance of its target, by default 10%",
        Hold::InsideToleranceAfterRefill => {
            "the same, after unready pods and pods without metrics are counted, too"
        }
        Hold::DirectionFlip => {
            "with these pods counted, the metric is on the other side of its target"
        }
        Hold::CountGuard => {
            "with these pods counted, the result would be more replicas below the target, or fewer above it"
        }
        Hold::SaferRule => "a [safer rule](../options.md#safer-rules) prevents the change",
        Hold::StabilizationWindow => {
            "an earlier recommendation is still in the stabilization window"
        }
        Hold::RateLimit => {
            "the scaling policies, or the built-in limit, allow no further change yet"
        }
        Hold::Disabled => "`selectPolicy: Disabled` turns this direction off",
        Hold::BoundMin => "the target is at `minReplicas`",
        Hold::BoundMax => "the target is at `maxReplicas`",
        Hold::MetricsFailed => "no metric can be read",
        Hold::PartialFailure => {
            "a metric can't be read, and the other metrics recommend fewer replicas"
        }
        Hold::Selector => {
            "the target's selector is missing or invalid, or another autoscaler selects the same pods"
        }
        Hold::ScaleUnreadable => "the scale of the target can't be read",
        Hold::TargetTaken => {
            "an autoscaler of the [other kind](../twin.md#two-autoscalers-for-one-target) scales the target"
        }
        Hold::Paused => "the target has zero replicas, and the autoscaler did not set them",
    }
}

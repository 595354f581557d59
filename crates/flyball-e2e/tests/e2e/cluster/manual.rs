//! The commands of the README and the documentation, taken from the pages. `cargo xtask conform manual`
//! starts the real servers and runs these tests one after the other, because the pages use fixed ports.

mod reader;
mod terminal;

use std::fs;
use std::os::unix::fs::symlink;

use flyball_e2e::markdown;
use flyball_e2e::process::{run, workspace};

use crate::kubectl::Cluster;
use crate::tools::handover::{CHART, sizes_since};
use reader::{Reader, blocks};

const WEB: &str = "kubectl create deployment web --image=example/web";
const AUTOSCALE: &str = "kubectl autoscale deployment web --cpu=80% --min=4 --max=10";
const SCALED: &str = "kubectl wait deployment/web --for=jsonpath={.spec.replicas}=4";

/// A plane with sync periods, a Deployment `web` and its autoscaler, and no controller.
fn on_a_plane() -> Reader {
    let mut cluster = Cluster::empty();
    cluster.start(&["plane", "--feature-gates=HPAConfigurableSyncPeriod=true"]);
    cluster.process().line();
    let mut reader = Reader::new(cluster);
    reader.enter(&format!("{WEB} && {AUTOSCALE}"), "");
    reader
}

fn on_the_genuine_servers() -> Reader {
    let cluster = Cluster::referee_or_plane();
    let is_genuine = cluster.genuine_namespace().is_some();
    assert!(
        is_genuine,
        "needs the real servers: run `cargo xtask conform manual`"
    );
    Reader::new(cluster)
}

#[test]
fn the_readme_works_without_a_cluster() {
    let mut reader = Reader::new(Cluster::empty());
    // In place of `export KUBECONFIG`: the tests' kubeconfig is that of a `flyball up` without flags.
    let state = reader.cluster.path("home/.local/state/flyball");
    symlink(state, reader.cluster.data()).unwrap();
    reader.follow("README.md");
}

#[test]
fn the_pages_about_the_controller_work_on_a_plane() {
    for page in ["operations", "options", "reference/chart", "twin"] {
        on_a_plane().follow(&format!("docs/{page}.md"));
    }
}

#[test]
fn the_page_about_sync_periods_works_on_a_plane() {
    let mut reader = on_a_plane();
    reader.enter(&format!("{WEB} && {AUTOSCALE}").replace("web", "slow"), "");
    reader.enter(
        "flyball controller --feature-gates=HPAConfigurableSyncPeriod=true",
        "",
    );
    reader.follow("docs/sync-period.md");
}

/// The suite's `operations/policies` runs the last block, which updates an older policy.
#[test]
fn the_page_about_a_minimum_period_refuses_short_periods() {
    let page = blocks("docs/minimum-sync-period.md");
    on_a_plane().enter_all(&page[..page.len() - 1].concat());
}

#[test]
fn the_page_about_timelines_reads_the_controllers_records() {
    let mut reader = on_a_plane();
    reader.enter("kubectl get hpa web -o yaml > hpa.yaml", "");
    reader.follow("docs/timeline.md");
}

#[test]
fn the_page_about_explain_works_on_a_running_autoscaler() {
    let mut reader = Reader::new(Cluster::autoscaled());
    reader.write(
        "web.yaml",
        &first_manifests().replace("Seconds: 30", "Seconds: 0"),
    );
    reader.enter(
        "kubectl apply -f web.yaml && flyball load deploy/web --cpu 800m",
        "",
    );
    reader.enter("kubectl get hpa web | grep 80%/80%", "");

    reader.follow("docs/explain.md");
    reader.follow("docs/common-problems.md");
}

#[test]
fn the_workflow_for_lint_passes_a_valid_chart_and_fails_without_a_request() {
    let page = fs::read_to_string(workspace().join("docs/lint.md")).unwrap();
    let workflow = markdown::blocks(&page, "yaml").last().unwrap();
    let (_, step) = workflow.trim_end().rsplit_once("run: |\n").unwrap();
    let autoscaled = "autoscaling: {enabled: true, minReplicas: 2}";
    let mut reader = Reader::new(Cluster::empty());
    reader.enter("mkdir -p charts && helm create charts/shop", "");

    reader.write("values-prod.yaml", autoscaled);
    let (code, out, error) = run(&mut reader.shell(step));
    assert_eq!(code, Some(1), "{out}{error}");
    assert!(out.contains("title=request-missing"), "{out}");

    let values = format!("{autoscaled}\nresources: {{requests: {{cpu: 500m}}}}");
    reader.write("values-prod.yaml", &values);
    reader.enter(step, "");
}

#[test]
fn a_shadow_without_a_pod_has_a_report() {
    let mut page = blocks("docs/install.md");
    page.retain(|block| block[0].0.contains("shadow"));
    assert_eq!(page.len(), 3, "{page:?}");
    on_a_plane().enter_all(&page.concat());
}

/// The other commands of the page need Helm and a node: the suite's `chart/goals` runs them.
#[test]
fn the_controller_takes_over_without_a_pod() {
    let page = blocks("docs/install.md");
    let block = page.last().unwrap();
    assert!(block[0].0.contains("--mode=replace"), "{block:?}");
    on_a_plane().enter_all(block);
}

/// The file `web.yaml` of the page about tuning.
fn first_manifests() -> String {
    let mut commands = blocks("docs/tuning.md").concat().into_iter();
    commands.find(|(line, _)| line == "cat web.yaml").unwrap().1
}

#[test]
fn the_page_about_tuning_needs_no_export_and_the_patch_changes_only_the_maximum() {
    let mut reader = Reader::new(Cluster::autoscaled());
    reader.write("web.yaml", &first_manifests());
    reader.enter(
        "kubectl apply -f web.yaml && flyball load deploy/web --cpu 800m",
        "",
    );

    reader.follow("docs/tuning.md");

    assert_eq!(reader.cluster.object("hpa/web")["spec"]["maxReplicas"], 6);
    reader.enter(
        "! flyball tune hpa/web --load x9 --write",
        "flyball: nothing was written: this command does not change a cluster: run the kubectl command above",
    );
}

#[test]
fn the_page_about_the_simulator_works_with_plain_manifests() {
    let mut reader = Reader::new(Cluster::empty());
    reader.write("web.yaml", &first_manifests());
    reader.follow("docs/simulator.md");
}

#[test]
fn the_reference_of_tuning_works_in_parts() {
    let mut reader = on_a_plane();
    reader.link("day.yaml", "scenarios/article-spike.yaml");
    reader.write("web.yaml", &first_manifests());
    reader.follow("docs/reference/advice.md");
}

#[test]
fn the_page_about_permissions_allows_what_it_says() {
    let mut reader = on_the_genuine_servers();
    for namespace in ["shop", "office", "monitoring"] {
        reader.cluster.ok(&format!("create namespace {namespace}"));
    }
    reader.cluster.ok("apply -f rollout-definition.yaml");
    reader.follow("docs/permissions.md");
}

#[test]
fn the_page_about_the_metrics_server_serves_all_three_apis() {
    let mut reader = on_the_genuine_servers();
    let namespace = reader.cluster.genuine_namespace().unwrap().to_owned();
    reader.enter(&format!("{WEB} && cp $KUBECONFIG admin.kubeconfig"), "");

    // The first block is Kubernetes' walkthrough, which has its own test.
    let mut all = blocks("docs/test-cluster.md")[1..].concat();
    for (line, _) in &mut all {
        *line = line
            .replace("/default/", &format!("/{namespace}/"))
            .replace("flyball load", &format!("flyball load -n {namespace}"));
    }
    reader.enter_all(&all);
    reader.enter("kubectl delete -f metrics/apiservices.json", "");
}

#[test]
fn each_way_of_the_migration_page_keeps_the_size_on_the_genuine_servers() {
    let page = fs::read_to_string(workspace().join("docs/migrate.md")).unwrap();
    let before = [
        format!("kubectl apply -f sized.yaml && {AUTOSCALE} && {SCALED}"),
        "kubectl apply --server-side -f sized.yaml".to_owned(),
        // That is the minimum of the chart's autoscaler, which therefore never takes the field over.
        "helm install web ./chart --server-side=false --set replicas=4".to_owned(),
    ];
    let ways = blocks("docs/migrate.md");
    assert_eq!(ways.len(), before.len());
    for (before, way) in before.iter().zip(&ways) {
        let mut reader = on_the_genuine_servers();
        reader.link("chart", CHART);
        let manifests =
            "--replicas=3 --dry-run=client -o yaml | tee sized.yaml | grep -v replicas: > web.yaml";
        reader.enter(&format!("{WEB} {manifests} && {before}"), "");
        let web = reader.cluster.object("deploy web");
        let size = web["spec"]["replicas"].as_i64().unwrap();

        let replicas = markdown::blocks(&page, "yaml").next().unwrap();
        let present = replicas.replace("replicas: 3", &format!("replicas: {size}"));
        reader.write("replicas.yaml", &present);
        reader.enter_all(way);

        assert_eq!(sizes_since(&reader.cluster, &web), [size], "{way:?}");
    }
}

//! `cargo xtask input-cost`: checks that commands take time in proportion to their input. It counts instructions, which do
//! not depend on the load of the machine.

use std::fs;
use std::path::Path;
use std::process::ExitCode;

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use crate::{instructions, project, tools};

/// Ten times the input may take this many times the instructions.
const FACTOR_MAX: f64 = 12.0;
/// The number of autoscalers in the smaller input.
const FEW: usize = 5;
/// The pods of each autoscaler.
const PODS: usize = 5;
const METRICS: &str = "metrics.k8s.io/v1beta1";

/// The arguments of each command. `./` is the folder with the input.
const COMMANDS: [&str; 8] = [
    "lint ./all.yaml",
    "lint ./tenants",
    "lint --fix --config ./lint.yaml ./old.yaml",
    "lint --fix --config ./lint.yaml ./old-list.json",
    "explain -f ./all.yaml",
    "explain -f ./all.yaml -f ./pods.json -f ./usage.json",
    "explain -f ./all.yaml -f ./pods.json -f ./usage-list.json",
    "simulate ./all.yaml ./quota.yaml --load x1 --set duration=1m",
];

pub(crate) fn run() -> Result<ExitCode> {
    println!("{}", check()?);
    Ok(ExitCode::SUCCESS)
}

/// Counts each command; returns the factors as text.
pub(crate) fn check() -> Result<String> {
    // Here, so that the threads below don't all install it.
    tools::valgrind()?;
    let program = project::program("flyball")?;
    let folder = tempfile::tempdir()?;
    // What the first autoscaler costs is subtracted, because the start of the program would hide the growth.
    let counts = [1, 1 + FEW, 1 + 10 * FEW];
    let inputs = counts.map(|count| folder.path().join(count.to_string()));
    for (input, count) in inputs.iter().zip(counts) {
        write_input(input, count)?;
    }
    let mut lines = Vec::new();
    let mut are_linear = true;
    for command in COMMANDS {
        let costs = std::thread::scope(|scope| {
            let runs = inputs
                .each_ref()
                .map(|input| scope.spawn(|| cost(&program, command, input)));
            runs.map(|run| run.join().expect("counting does not panic"))
        });
        let [one, few, many] = costs;
        let one = one?;
        let few = few?;
        let many = many?;
        let factor = (many - one) as f64 / (few - one) as f64;
        are_linear &= factor <= FACTOR_MAX;
        let each = (many - one) / (10 * FEW) as u64;
        lines.push(format!(
            "{command}: {factor:.1} times as many, {each} for each autoscaler"
        ));
    }
    let text = lines.join("\n");
    ensure!(
        are_linear,
        "ten times the input takes more than {FACTOR_MAX} times the instructions:\n{text}"
    );
    Ok(text)
}

fn cost(program: &Path, command: &str, input: &Path) -> Result<u64> {
    let words = command
        .split(' ')
        .map(|word| match word.strip_prefix("./") {
            Some(name) => input.join(name),
            None => word.into(),
        });
    instructions::count(program, &words.collect::<Vec<_>>())
}

/// The same number of autoscalers with their Deployments in one file, in a kustomization each, and with a removed version.
fn write_input(folder: &Path, count: usize) -> Result<()> {
    let yaml = |objects: &[Value]| {
        let documents = objects.iter().map(|object| format!("{object:#}\n"));
        documents.collect::<Vec<_>>().join("---\n")
    };
    for index in 0..count {
        let tenant = folder.join(format!("tenants/{index}"));
        fs::create_dir_all(&tenant)?;
        fs::write(tenant.join("web.yaml"), yaml(&workload("web", "v2")))?;
        fs::write(tenant.join("kustomization.yaml"), "resources: [web.yaml]\n")?;
    }
    let all = |version: &str| -> Vec<Value> {
        let all = (0..count).map(|index| workload(&format!("web{index:03}"), version));
        all.flatten().collect()
    };
    let list = json!({"apiVersion": "v1", "kind": "List", "items": all("v2beta2")});
    fs::write(folder.join("all.yaml"), yaml(&all("v2")))?;
    fs::write(folder.join("old.yaml"), yaml(&all("v2beta2")))?;
    fs::write(folder.join("old-list.json"), list.to_string())?;
    for (file, version, kind, item) in [
        ("pods.json", "v1", "PodList", "Pod"),
        ("usage.json", "v1", "List", "PodMetrics"),
        ("usage-list.json", METRICS, "PodMetricsList", "PodMetrics"),
    ] {
        let items: Vec<_> = (0..PODS * count).map(|index| pod(index, item)).collect();
        let list = json!({"apiVersion": version, "kind": kind, "items": items});
        fs::write(folder.join(file), list.to_string())?;
    }
    let quota =
        "{apiVersion: v1, kind: ResourceQuota, metadata: {name: all}, spec: {hard: {pods: 999}}}";
    fs::write(folder.join("quota.yaml"), quota)?;
    // A command must not fail.
    fs::write(
        folder.join("lint.yaml"),
        "rules: {api-version-removed: warning}\n",
    )?;
    Ok(())
}

/// A Pod or its PodMetrics.
fn pod(index: usize, kind: &str) -> Value {
    let app = format!("web{:03}", index / PODS);
    let metadata = json!({"name": format!("{app}-{index}"), "labels": {"app": app}});
    if kind == "Pod" {
        return json!({"apiVersion": "v1", "kind": kind, "metadata": metadata});
    }

    let usage = json!({"name": "app", "usage": {"cpu": "300m"}});
    json!({"apiVersion": METRICS, "kind": kind, "metadata": metadata, "containers": [usage]})
}

fn workload(name: &str, version: &str) -> [Value; 2] {
    let labels = json!({"app": name});
    let container = json!({"name": "app", "image": "web", "resources": {"requests": {"cpu": "1"}}});
    let template = json!({"metadata": {"labels": labels}, "spec": {"containers": [container]}});
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": name});
    [
        json!({
            "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name},
            "spec": {"selector": {"matchLabels": labels}, "template": template},
        }),
        json!({
            "apiVersion": format!("autoscaling/{version}"), "kind": "HorizontalPodAutoscaler", "metadata": {"name": name},
            "spec": {"scaleTargetRef": target, "minReplicas": 2, "maxReplicas": 9},
        }),
    ]
}

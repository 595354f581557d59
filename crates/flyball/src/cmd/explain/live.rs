//! Explains autoscalers of a cluster: one, one again and again, or all of them.

use std::time::Duration;

use flyball_clock::Clock;
use flyball_cluster::{Cluster, collect};
use flyball_core::time::Instant;
use flyball_explain::overview::{Row, overview};
use flyball_explain::startup::DeadTime;
use flyball_explain::{Bundle, Explanation, Memory};
use serde_json::Value;

use super::{Args, explain, name_of, print};
use crate::output::{self, Form};

/// The default sync period of the built-in controller.
const EVERY: Duration = Duration::from_secs(15);

pub(super) async fn run(args: Args) -> anyhow::Result<()> {
    let cluster = args.cluster.config.connect()?;
    let Some(name) = args.autoscaler.as_deref().map(name_of) else {
        let namespace = args.cluster.scope(&cluster, args.all_namespaces);
        return all(&cluster, namespace, &args).await;
    };
    let namespace = args.cluster.namespace(&cluster);
    let clock = Clock::system();
    let mut last = String::new();
    loop {
        let objects = collect::one(&cluster, namespace, name).await?;
        let now = Instant(clock.now_ms());
        let bundle = Bundle::new(objects);
        let mut explanation = explain(&bundle, name, now, &args)?;
        explanation.dead_time = dead_time(&bundle, name, now, &args);
        if explanation.answer.text != last {
            last.clone_from(&explanation.answer.text);
            print(&[explanation], args.output)?;
        }
        if !args.watch {
            return Ok(());
        }
        clock.sleep(EVERY).await;
    }
}

/// Explains every autoscaler of a namespace, or of the cluster. Only the results are kept.
async fn all(cluster: &Cluster, namespace: Option<&str>, args: &Args) -> anyhow::Result<()> {
    // The dead time needs whole pods.
    let found = collect::all(cluster, namespace, args.pods, |name, objects| {
        let explanation = one(name, objects, args)?;
        let row = Row::new(&explanation);
        Some((
            row,
            matches!(args.output, Form::Json).then(|| Box::new(explanation)),
        ))
    });
    let (rows, explanations): (Vec<_>, Vec<_>) = found.await?.into_iter().flatten().unzip();
    match args.output {
        Form::Text => output::text(&overview(rows, output::style()))?,
        Form::Json => {
            let mut explanations: Vec<_> =
                explanations.into_iter().flatten().map(|one| *one).collect();
            explanations.sort_by_cached_key(Row::new);
            print(&explanations, Form::Json)?;
        }
    }
    Ok(())
}

fn one(name: &str, objects: Vec<Value>, args: &Args) -> Option<Explanation> {
    let now = Instant(Clock::system().now_ms());
    let bundle = Bundle::new(objects);
    let explanation = explain(&bundle, name, now, args)
        .inspect_err(|error| output::talk(format_args!("hpa/{name} can't be explained: {error}")))
        .ok()?;
    Some(Explanation {
        dead_time: dead_time(&bundle, name, now, args),
        ..explanation
    })
}

/// How long a new pod takes until it helps, if the pods were asked for.
pub(super) fn dead_time(
    bundle: &Bundle,
    name: &str,
    now: Instant,
    args: &Args,
) -> Option<DeadTime> {
    let measured = || {
        let controller = args.controller.controller();
        let situation = bundle
            .situation(Some(name), now, controller, Memory::Unknown)
            .ok()?;
        DeadTime::new(bundle.objects(), now, situation.sync_period())
    };
    args.pods.then(measured).flatten()
}

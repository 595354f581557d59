//! Explains autoscalers of a cluster: one, one again and again, or all of them.

use std::collections::BTreeMap;
use std::time::Duration;

use flyball_clock::Clock;
use flyball_controller::api_client::ApiClient;
use flyball_core::time::Instant;
use flyball_explain::overview::{Row, overview};
use flyball_explain::startup::DeadTime;
use flyball_explain::{Bundle, Controller, Explanation};
use futures::stream::{self, StreamExt as _};
use serde_json::Value;

use super::{Args, explain, name_of, print};
use crate::cluster;
use crate::collect::{self, Collector, Discovery, Lists};
use crate::output::{self, Form};

/// The default sync period of the built-in controller.
const EVERY: Duration = Duration::from_secs(15);
/// Autoscalers of one namespace whose pods and metrics are read at the same time.
const AT_ONCE: usize = 16;
/// Many clusters have a namespace for each service.
const NAMESPACES_AT_ONCE: usize = 8;

pub(super) async fn run(args: Args) -> anyhow::Result<()> {
    let api = cluster::api_client(args.kubeconfig.as_deref())?;
    let client = api.to_kube();
    let own = args.namespace.as_deref();
    let namespace = own.unwrap_or_else(|| client.default_namespace());
    let Some(name) = args.autoscaler.as_deref().map(name_of) else {
        let namespace = Some(namespace).filter(|_| !args.all_namespaces);
        return all(&api, namespace, &args).await;
    };
    let clock = Clock::system();
    let mut last = String::new();
    loop {
        let autoscaler = collect::autoscaler(&client, namespace, name).await?;
        let collector = Collector::around(&client, namespace, &autoscaler).await;
        let objects = collector.objects(&autoscaler).await;
        let now = Instant(clock.now_ms());
        let bundle = Bundle::new(objects);
        let mut explanation = explain(&bundle, name, now, args.pods)?;
        explanation.dead_time = dead_time(&bundle, now, &args);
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
async fn all(api: &ApiClient, namespace: Option<&str>, args: &Args) -> anyhow::Result<()> {
    let client = &api.to_kube();
    let autoscalers = collect::autoscalers(client, namespace).await?;
    // The dead time needs fields that listed pods don't have.
    let lists = if args.pods {
        None
    } else {
        Some(Lists::read(api, namespace, autoscalers.len()).await)
    };
    let mut namespaces: BTreeMap<String, Vec<Value>> = BTreeMap::new();
    for autoscaler in autoscalers {
        let of = autoscaler["metadata"]["namespace"].as_str();
        let of = of.unwrap_or_default().to_owned();
        namespaces.entry(of).or_default().push(autoscaler);
    }
    let discovery = Discovery::default();
    let (mut rows, mut explanations) = (Vec::new(), Vec::new());
    let found = stream::iter(namespaces).map(async |(namespace, autoscalers)| {
        let collector =
            Collector::new(client, &discovery, &namespace, autoscalers, lists.as_ref()).await;
        let found = stream::iter(collector.autoscalers())
            .map(|autoscaler| one(&collector, autoscaler, args));
        found.buffer_unordered(AT_ONCE).collect::<Vec<_>>().await
    });
    let mut found = found.buffered(NAMESPACES_AT_ONCE);
    while let Some(of_namespace) = found.next().await {
        for explanation in of_namespace.into_iter().flatten() {
            rows.push(Row::new(&explanation));
            if matches!(args.output, Form::Json) {
                explanations.push(explanation);
            }
        }
    }
    match args.output {
        Form::Text => output::text(&overview(rows, output::style()))?,
        Form::Json => {
            explanations.sort_by_cached_key(Row::new);
            print(&explanations, Form::Json)?;
        }
    }
    Ok(())
}

async fn one(collector: &Collector<'_>, autoscaler: &Value, args: &Args) -> Option<Explanation> {
    let name = autoscaler["metadata"]["name"].as_str()?;
    let objects = collector.objects(autoscaler).await;
    let now = Instant(Clock::system().now_ms());
    let bundle = Bundle::new(objects);
    let explanation = explain(&bundle, name, now, args.pods)
        .inspect_err(|error| output::talk(format_args!("hpa/{name} can't be explained: {error}")))
        .ok()?;
    Some(Explanation {
        dead_time: dead_time(&bundle, now, args),
        ..explanation
    })
}

/// How long a new pod takes until it helps, if the pods were asked for.
pub(super) fn dead_time(bundle: &Bundle, now: Instant, args: &Args) -> Option<DeadTime> {
    let sync_period = Controller::default().sync_period;
    let measured = || DeadTime::new(bundle.objects(), now, sync_period);
    args.pods.then(measured).flatten()
}

//! `flyball explain --upgrade-to`: the autoscalers that another release of Kubernetes would scale differently.

use flyball_clock::Clock;
use flyball_cluster::{Cluster, collect};
use flyball_core::release::Release;
use flyball_core::time::Instant;
use flyball_explain::Bundle;
use flyball_explain::upgrade::Upgrade;
use serde_json::Value;

use super::{Args, Unexplained, key};
use crate::exit::UsageError;
use crate::flags::Lookup;
use crate::{output, release};

pub(super) fn of_files(
    bundle: &Bundle,
    wanted: &[String],
    from: Option<Release>,
    to_minor: u8,
    args: &Args,
) -> crate::Result<()> {
    let mut upgrade = begin(from, to_minor)?;
    let options = args.options(from, args.at, false);
    for name in wanted {
        upgrade.add(upgrade.compare(bundle, name, &options)?);
    }
    Ok(args
        .output
        .print(&upgrade, |screen| screen.lines(&upgrade.to_string()))?)
}

pub(super) async fn of_cluster(
    cluster: &Cluster,
    from: Option<Release>,
    to_minor: u8,
    args: &Args,
) -> crate::Result<()> {
    let mut upgrade = begin(from, to_minor)?;
    let compare = |name: &str, objects: Vec<Value>| {
        let options = args.options(from, Some(Instant(Clock::system().now_ms())), false);
        let name = objects.first().map_or_else(|| name.to_owned(), key);
        let compared = upgrade.compare(&Bundle::new(objects), &name, &options);
        (name, compared)
    };

    let mut found = Vec::new();
    if args.autoscaler.names()?.is_empty() {
        let namespace = args.cluster.scope(cluster, args.all_namespaces);
        found = collect::all(cluster, namespace, false, compare).await?;
    } else {
        let lookup = Lookup::new(cluster, &args.cluster, args.all_namespaces);
        for autoscaler in lookup.hpas(&args.autoscaler).await? {
            found.push(compare("", collect::around(cluster, &autoscaler).await));
        }
    }
    found.sort_by(|(one, _), (other, _)| one.cmp(other));

    let mut unreadable = 0;
    for (name, compared) in found {
        match compared {
            Ok(comparison) => upgrade.add(comparison),
            Err(error) => {
                unreadable += 1;
                output::to_stderr(output::harmless(&format!(
                    "{name} can't be compared: {error}"
                )));
            }
        }
    }

    args.output
        .print(&upgrade, |screen| screen.lines(&upgrade.to_string()))?;
    if unreadable > 0 {
        return Err(Unexplained(unreadable).into());
    }
    Ok(())
}

fn begin(from: Option<Release>, to_minor: u8) -> Result<Upgrade, UsageError> {
    let why = "--upgrade-to needs the present release: give it with --kube-version, such as 1.34";
    let from = from.ok_or_else(|| UsageError(why.to_owned()))?;
    Ok(Upgrade::new(from, release::nearest(to_minor)))
}

//! `flyball explain --upgrade-to`: the autoscalers that another release of Kubernetes would scale differently.

use flyball_api::selector::Selector;
use flyball_cluster::client::Cluster;
use flyball_cluster::collect::reader::Reader;
use flyball_core::release::Release;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::report::upgrade::Upgrade;

use super::{Args, Unexplained, key};
use crate::exit::UsageError;
use crate::flags::Lookup;
use crate::progress::while_reading;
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

    let mut reader = Reader::new(cluster);
    let collected = if args.autoscaler.names()?.is_empty() {
        let namespace = args.cluster.scope(cluster, args.all_namespaces);
        while_reading(cluster, reader.overview(namespace, &Selector::everything())).await?
    } else {
        let lookup = Lookup::new(cluster, &args.cluster, args.all_namespaces);
        let named = lookup.hpas(&args.autoscaler).await?;
        while_reading(cluster, reader.named(&named)).await
    };

    let options = args.options(from, Some(collected.read_at()), false);
    let mut found = collected.map(|objects| {
        let name = key(&objects[0]);
        let compared = upgrade.compare(&Bundle::new(objects), &name, &options);
        (name, compared)
    });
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

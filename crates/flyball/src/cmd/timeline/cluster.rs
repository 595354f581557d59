//! The timeline of an autoscaler in a cluster, or an overview of many, if the command line names no records.

use flyball_clock::Clock;
use flyball_explain::report::past::next_step::PastArguments;
use flyball_explain::report::past::timeline::Timeline;

use super::picture::Picture;
use super::{Args, Form, HOUR_MS};
use crate::connection::ClusterArgs;
use crate::exit::UsageError;
use crate::flags::{NameArgs, TwoReadings};
use crate::journal::source::ORIGIN;
use crate::output;
use crate::past::PastRequest;
use crate::release::Choice;

fn request<'a>(autoscaler: &'a NameArgs, args: &'a Args) -> PastRequest<'a> {
    let choice = &args.choice;
    let until_ms = choice
        .until
        .map_or_else(|| Clock::system().now_ms(), |until| until.0);
    let since_ms = choice.since.map_or(until_ms - HOUR_MS, |since| since.0);

    PastRequest {
        autoscaler,
        cluster: ClusterArgs {
            namespace: choice.namespace.clone(),
            config: args.config.clone(),
        },
        all_namespaces: choice.all_namespaces,
        prometheus: &args.prometheus,
        controller: &args.controller,
        release: Choice {
            profile: args.controller.profile,
            kube_version: None,
        },
        time: since_ms..until_ms,
        at_ms: None,
        is_detailed: args.output != Form::Text,
    }
}

pub(super) async fn overview(args: &Args) -> crate::Result<()> {
    if args.output == Form::Svg {
        return Err(UsageError(
            "-o svg needs the name of an autoscaler, such as hpa/web".to_owned(),
        )
        .into());
    }

    // Someone without a cluster has probably forgotten the records.
    let may_mean_records = !args.names_cluster() && !args.choice.all_namespaces;
    let cluster = match args.config.connect().await {
        Err(error) if may_mean_records && !args.config.has_cluster() => {
            let text = format!("{error}\nWithout a cluster, name a folder or an address: {ORIGIN}");
            return Err(UsageError(text).into());
        }
        connected => connected?,
    };

    let all = NameArgs { words: Vec::new() };
    let overview = request(&all, args).overview(&cluster).await?;

    match args.output {
        Form::Json => output::json(&overview)?,
        Form::Yaml => output::yaml(&overview)?,
        form => {
            let flags = [args.config.kubectl_flags(), args.prometheus.flags()].concat();
            let height = output::free_rows();
            output::text(&overview.text(output::screen(), height, form == Form::Wide, &flags))?;
        }
    }
    Ok(())
}

pub(super) async fn run(autoscaler: &NameArgs, args: &Args) -> crate::Result<()> {
    let may_mean_folder = !args.names_cluster() && !autoscaler.has_type();
    let request = request(autoscaler, args);

    let found = match request.find().await {
        Err(as_name) if may_mean_folder => {
            let as_path = match args.choice.open().await {
                Ok(records) => records.nothing().into(),
                Err(error) => error,
            };
            let word = autoscaler.words.join(" ");
            let mut error = TwoReadings::error(&word, as_name, &as_path, as_path.exit);
            error.advice = as_path.advice;
            return Err(error);
        }
        found => found?,
    };
    let mut timeline = request.timeline(&found).await?;

    let (namespace, _) = timeline.autoscaler.split_once('/').unwrap_or_default();
    let namespace = vec!["-n".to_owned(), namespace.to_owned()];
    timeline.add_next_step(&PastArguments {
        autoscaler: [
            autoscaler.words.clone(),
            namespace,
            args.config.kubectl_flags(),
        ]
        .concat(),
        prometheus: args.prometheus.flags(),
    });

    match args.output {
        Form::Text | Form::Wide => {
            output::text(&timeline.text(output::screen(), output::free_rows()))?;
        }
        Form::Json => output::json(&timeline)?,
        Form::Yaml => output::yaml(&timeline)?,
        Form::Svg => output::text(&svg(&timeline)?)?,
    }
    Ok(())
}

fn svg(timeline: &Timeline) -> crate::Result<String> {
    let corners = timeline.replicas();
    if corners.iter().all(|(_, replicas)| replicas.is_none()) {
        let text = "there are no replica counts to draw: without -o svg, the command says why";
        return Err(UsageError(text.to_owned()).into());
    }

    let mut picture = Picture::default();
    for (at_ms, replicas) in corners {
        picture.add_point(&timeline.autoscaler, at_ms, replicas)?;
    }
    picture.svg()
}

//! `flyball explain`: why autoscalers did or did not scale.

mod live;
mod recorded;

use std::path::{Path, PathBuf};

use flyball_core::time::Instant;
use flyball_explain::text::text;
use flyball_explain::{Bundle, BundleError, Explanation, Memory, describe};
use serde_json::Value;

use crate::cmd::controller::flags::DecisionArgs;
use crate::connection::ClusterArgs;
use crate::exit::UsageError;
use crate::output::{self, Form};
use crate::{manifest_files, when};

/// The longest JSON file that is read: some 20,000 pods. Files in YAML may be 16 MiB long.
const DUMP_BYTES_MAX: usize = 256 << 20;

/// Say why an autoscaler did or did not scale, and what would change it.
///
/// Without a name, it lists all autoscalers, those with problems first.
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Which autoscaler, such as hpa/web; all if it isn't given
    #[arg(value_name = "hpa/NAME")]
    autoscaler: Option<String>,

    #[command(flatten)]
    cluster: ClusterArgs,

    /// List the autoscalers of all namespaces
    #[arg(short = 'A', long, conflicts_with_all = ["autoscaler", "namespace", "filename"])]
    all_namespaces: bool,

    /// In place of a cluster what kubectl printed: get -o yaml or -o json, answers of the metrics APIs, describe hpa; or the
    /// output of `flyball bundle`; - for the standard input
    #[arg(short, long, value_name = "FILE", conflicts_with_all = ["namespace", "kubeconfig", "context"])]
    filename: Vec<PathBuf>,

    /// Explain a decision of the past: from the folder of `flyball controller --record DIR`, or from the admin endpoint of a
    /// running controller such as http://127.0.0.1:8357
    #[arg(long, value_name = "DIR", requires = "autoscaler", conflicts_with_all = ["filename", "kubeconfig", "context", "watch"])]
    record: Option<PathBuf>,

    /// When, such as 14:05 (UTC) or 2026-09-14T10:00:00Z: with --record the time of the decision, with --filename the time when
    /// the files were made [default: the newest time there]
    #[arg(long, value_name = "TIME", value_parser = when::instant)]
    at: Option<Instant>,

    /// Explain again every 15 seconds, and print each new answer
    #[arg(short, long, requires = "autoscaler", conflicts_with = "filename")]
    watch: bool,

    /// Also list each pod with its usage
    #[arg(long)]
    pods: bool,

    /// How to print it
    #[arg(short, long, value_enum, default_value_t = Form::Text)]
    output: Form,

    #[command(
        flatten,
        next_help_heading = "Flags of your controller, if they are not the defaults"
    )]
    controller: DecisionArgs,
}

pub(crate) async fn run(args: Args) -> anyhow::Result<()> {
    if let (Some(folder), Some(autoscaler)) = (&args.record, &args.autoscaler) {
        let wanted = (args.cluster.namespace.as_deref(), autoscaler.as_str());
        return recorded::run(folder, wanted, args.at, args.output).await;
    }
    if args.filename.is_empty() {
        if args.at.is_some() {
            let text = "--at needs --record DIR or --filename: a cluster shows only the present";
            return Err(UsageError(text.to_owned()).into());
        }
        return live::run(args).await;
    }
    let mut objects = Vec::new();
    for path in manifest_files::files(&args.filename) {
        objects.extend(read(&path, &args.filename)?);
    }
    let bundle = Bundle::of_files(objects);
    let now = args
        .at
        .or_else(|| bundle.newest_time())
        .unwrap_or(Instant(0));
    let wanted = match args
        .autoscaler
        .as_deref()
        .map(name_of)
        .or_else(|| bundle.subject())
    {
        Some(name) => vec![name.to_owned()],
        None => bundle.autoscalers(),
    };
    if wanted.is_empty() {
        return Err(BundleError::NoAutoscaler.into());
    }
    let explanations = wanted
        .iter()
        .map(|wanted| explain(&bundle, wanted, now, &args));
    let mut explanations = explanations.collect::<Result<Vec<_>, _>>()?;
    if let [explanation] = &mut explanations[..] {
        explanation.dead_time = live::dead_time(&bundle, &wanted[0], now, &args);
    }
    print(&explanations, args.output)
}

/// The name in `hpa/web` or `web`.
pub(crate) fn name_of(argument: &str) -> &str {
    argument.trim_start_matches("hpa/")
}

fn explain(
    bundle: &Bundle,
    wanted: &str,
    now: Instant,
    args: &Args,
) -> Result<Explanation, BundleError> {
    let situation = bundle.situation(
        Some(wanted),
        now,
        args.controller.controller(),
        Memory::Unknown,
    )?;
    Ok(if args.pods {
        Explanation::with_pods(&situation)
    } else {
        Explanation::new(&situation)
    })
}

fn print(explanations: &[Explanation], form: Form) -> anyhow::Result<()> {
    match form {
        Form::Json => output::data(serde_json::to_string_pretty(explanations)?)?,
        Form::Text => {
            let texts: Vec<_> = explanations
                .iter()
                .map(|one| text(one, output::style()))
                .collect();
            output::text(&texts.join("\n"))?;
        }
    }
    Ok(())
}

/// The objects in a file, which is one of the `named` paths or in one of them.
pub(super) fn read(path: &Path, named: &[PathBuf]) -> anyhow::Result<Vec<Value>> {
    let bytes = manifest_files::read_up_to(DUMP_BYTES_MAX, path)
        .map_err(|source| manifest_files::unreadable(path, source))?;
    let described = describe::objects(&String::from_utf8_lossy(&bytes));
    if !described.is_empty() {
        return Ok(described);
    }
    manifest_files::documents(path, &bytes, named)
}

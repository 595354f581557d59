//! `flyball lint`: settings of autoscalers that can't work, work against each other, or surprise.

mod fix;
mod linter;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{fs, io};

use clap::ValueEnum;
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_cluster::client::connect::server_time;
use flyball_cluster::unchecked::{not_listed, scaled_jobs};
use flyball_explain::input::unread::{NotRead, not_checked};
use flyball_lint::config::{Config, FILE as CONFIG_FILE};
use flyball_lint::output::text::findings_on_screen;
use flyball_lint::rules::ALL as RULES;
use flyball_lint::rules::folder_not_checked::{add_scaled_job, is_unchecked_folder};
use flyball_lint::unchecked::unchecked;
use flyball_lint::{CLUSTER, Finding, Report, Severity, output as forms};
use thiserror::Error;

use crate::connection::{CLUSTER_FLAGS, ClusterArgs};
use crate::exit::{Context as _, FileError, NotChecked, UsageError};
use crate::flags::FileArgs;
use crate::manifest_files::RenderArgs;
use crate::{manifest_files, output, text_file};
pub(crate) use linter::Linter;

/// Find mistakes in autoscaler settings. Each autoscaler is checked together with its workload and related objects.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Exit codes: 0 passed; 1 a finding is at least as severe as --fail-on; 2 wrong usage, or an input can't be read; \
7 an autoscaler was not checked.")]
#[command(mut_arg("helm_set", |arg| arg.visible_alias("set")))]
#[command(mut_group("files", |group| group.conflicts_with_all(["namespace", "all_namespaces"]).conflicts_with_all(CLUSTER_FLAGS)))]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct Args {
    #[command(flatten)]
    files: FileArgs,

    /// Check a cluster instead of files; -n, -A, --context and --kubeconfig imply it
    #[arg(long, conflicts_with_all = ["files", "fix"])]
    live: bool,

    #[command(flatten)]
    cluster: ClusterArgs,

    /// Check all namespaces
    #[arg(short = 'A', long, conflicts_with = "namespace")]
    all_namespaces: bool,

    /// How to print the findings
    #[arg(short, long, value_enum, default_value_t = Form::Text)]
    output: Form,

    /// The lowest severity that is printed
    #[arg(long, value_enum, value_name = "SEVERITY", default_value_t = Level::Warning)]
    show: Level,

    /// The lowest severity that makes the command fail
    #[arg(long, value_enum, value_name = "SEVERITY", default_value_t = Level::Error)]
    fail_on: Level,

    /// Print the safe fixes as a diff
    #[arg(long)]
    fix: bool,

    /// With --fix, apply the fixes to the files
    #[arg(long, requires = "fix")]
    write: bool,

    /// Configuration file [default: .flyball-lint.yaml, if it exists]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,

    /// List the rules
    #[arg(long)]
    rules: bool,

    #[command(flatten)]
    render: RenderArgs,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Form {
    /// For people
    #[value(alias = "wide")]
    Text,
    /// For programs
    Json,
    /// The same as YAML
    Yaml,
    /// For GitHub's code scanning, and editors
    Sarif,
    /// Annotations in GitHub's workflows
    Github,
    /// For the test reports of build servers
    Junit,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Level {
    Info,
    Warning,
    Error,
}

impl From<Level> for Severity {
    fn from(level: Level) -> Self {
        match level {
            Level::Info => Self::Info,
            Level::Warning => Self::Warning,
            Level::Error => Self::Error,
        }
    }
}

/// Why the command fails. The details have been printed.
#[derive(Debug, Error)]
pub(crate) enum Failed {
    /// There are findings.
    #[error("findings that fail the check: {0}")]
    Findings(usize),
    /// Files or documents can't be read.
    #[error("could not be read: {0}")]
    Unreadable(usize),
}

impl crate::exit::HasExitCode for Failed {
    fn exit(&self) -> crate::Exit {
        match self {
            Self::Findings(_) => crate::Exit::Unexpected,
            Self::Unreadable(_) => crate::Exit::Usage,
        }
    }
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    if args.rules {
        return list_rules();
    }

    let config = configured(args.config.as_deref())?.at(Clock::system().now_ms());
    let paths = args.files.paths();
    let mut unread = Vec::new();
    let linter = if paths.is_empty() {
        let is_live = args.live || args.all_namespaces || args.cluster.is_given();
        if args.fix || !is_live {
            let or = if args.fix {
                " for --fix"
            } else {
                ", or check a cluster with --live"
            };
            return Err(UsageError(format!("name files or folders{or}")).into());
        }

        let cluster = args.cluster.config.connect().await?;
        let objects = of_cluster(&cluster, &args, &mut unread).await?;
        let release = args.render.choice(None).of_cluster(&cluster)?;
        let config = config.at(server_time(&cluster).0);
        Linter::of_text(CLUSTER, objects, config.in_release(release))
    } else {
        let config = config.in_release(args.render.choice(None).release(None)?);
        Linter::of_paths(paths, args.render.options(), config)?
    };

    let (mut report, files) = linter.run_with_files(&BTreeMap::new());
    // Those of a cluster are counted, and are not among its objects.
    if unread.iter().any(NotRead::is_unsupported) {
        add_scaled_job(&mut report, linter.config(), CLUSTER);
    }
    unread.extend_from_slice(unchecked(&report));
    // It comes first, because a long list of notes is cut.
    report.notes.splice(..0, not_checked(&unread));

    if args.fix {
        fix::carry_out(&fix::plan(&linter, &mut report), &linter, args.write)?;
        print_unreadable(&report);
        fix::say_what_is_left(&report, args.show.into());
        manifest_files::notes(&report.notes);
        return ended(&report, args.fail_on.into());
    }
    if matches!(args.output, Form::Json) {
        // The JSON says which findings have a fix.
        fix::plan(&linter, &mut report);
    }

    // The exit code and the total include the findings that --show hides.
    let all = report.findings.len();
    let folders = report
        .findings
        .iter()
        .filter(|one| is_unchecked_folder(one))
        .count();
    let failed = ended(&report, args.fail_on.into());
    report
        .findings
        .retain(|finding| finding.severity >= args.show.into() || fails_as_unchecked(finding));

    print(&report, &files, args.output)?;
    let is_printed = |note: &String| {
        matches!(args.output, Form::Text) && report.findings.iter().any(|one| one.message == *note)
    };
    manifest_files::notes(report.notes.iter().filter(|note| !is_printed(note)));
    if matches!(args.output, Form::Text) {
        summarize(&report, all, folders);
    }
    failed
}

/// `unread` gets what is not among the objects.
async fn of_cluster(
    cluster: &Cluster,
    args: &Args,
    unread: &mut Vec<NotRead>,
) -> crate::Result<Vec<u8>> {
    let namespace = args.cluster.scope(cluster, args.all_namespaces);
    let objects = flyball_cluster::lint::objects(cluster, namespace, |resource, error| {
        unread.push(not_listed(resource, &error));
    });
    let objects = objects.await?;

    unread.extend(scaled_jobs(cluster, namespace).await);
    Ok(objects)
}

fn list_rules() -> crate::Result<()> {
    for rule in RULES {
        output::line(format_args!(
            "{:8} {}: {}",
            rule.severity, rule.id, rule.summary
        ))?;
    }
    Ok(())
}

fn configured(file: Option<&Path>) -> crate::Result<Config> {
    let path = file.unwrap_or_else(|| Path::new(CONFIG_FILE));
    let text = match fs::read(path) {
        Ok(bytes) => String::from_utf8_lossy(&text_file::plain(bytes)).into_owned(),
        Err(error) if file.is_none() && error.kind() == io::ErrorKind::NotFound => String::new(),
        Err(source) => {
            return Err(FileError {
                file: path.to_owned(),
                cause: source,
                help: "name another configuration file with --config".to_owned(),
            }
            .into());
        }
    };
    Config::parse(&text).with_context(|| format!("{} can't be used", path.display()))
}

/// The result of the command.
fn ended(report: &Report, fail_on: Severity) -> crate::Result<()> {
    let unreadable = report.unreadable.len();
    if unreadable > 0 {
        return Err(Failed::Unreadable(unreadable).into());
    }

    let findings = || report.findings.iter();
    let severe = findings().filter(|one| one.severity >= fail_on && !fails_as_unchecked(one));
    match severe.count() {
        0 if findings().any(fails_as_unchecked) => {
            Err(NotChecked("not every autoscaler was checked".to_owned()).into())
        }
        0 => Ok(()),
        severe => Err(Failed::Findings(severe).into()),
    }
}

/// The configuration can lower such a finding to a hint.
fn fails_as_unchecked(finding: &Finding) -> bool {
    is_unchecked_folder(finding) && finding.severity > Severity::Info
}

fn print(report: &Report, files: &[String], form: Form) -> io::Result<()> {
    match form {
        Form::Text => {
            print_unreadable(report);
            output::text(&findings_on_screen(&report.findings, output::screen()))
        }
        Form::Json => output::json(&forms::json::json(report)),
        Form::Yaml => output::yaml(&forms::json::json(report)),
        Form::Sarif => {
            let version = env!("CARGO_PKG_VERSION");
            output::json(&forms::sarif(report, version))
        }
        Form::Github => output::verbatim(&forms::github(report)),
        Form::Junit => output::text(&forms::junit(report, files)),
    }
}

fn print_unreadable(report: &Report) {
    for one in &report.unreadable {
        let place = format!(
            "{}:{}:{}",
            output::harmless(&one.file),
            one.line,
            one.column
        );
        let said = output::harmless(&one.message);
        output::to_stderr(format_args!("{place}: {said}\n  help: {}", one.help));
    }
}

fn summarize(report: &Report, all: usize, unchecked: usize) {
    let count = |severity: Severity| {
        let findings = report.findings.iter();
        findings
            .filter(|finding| finding.severity == severity)
            .count()
    };
    let mut text = format!(
        "autoscalers: {}, errors: {}, warnings: {}",
        report.autoscalers,
        count(Severity::Error),
        count(Severity::Warning)
    );
    if unchecked > 0 {
        let _ = write!(text, ", not checked: {unchecked}");
    }
    if report.suppressed > 0 {
        let _ = write!(text, ", suppressed: {}", report.suppressed);
    }
    let hidden = all - report.findings.len();
    if hidden > 0 {
        let _ = write!(text, "; --show info prints {hidden} more");
    }
    output::to_stderr(text);
}

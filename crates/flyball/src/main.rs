//! The `flyball` command: parses the command line, runs one subcommand, and turns its result into
//! an exit code ([`exit`]). Data goes to stdout, messages to stderr.
//!
//! All commands share `connection.rs` (`--kubeconfig`, `--context`, `--namespace`) and `flags` (`-f`, `-o`, names of objects).
//! `output/filter.rs` decides what may reach a terminal or a log. An error gets its exit code next to its type, or in
//! `exit/libraries.rs`.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - How an autoscaler is named: `flags/`: `arguments.rs`, `names.rs` and `lookup.rs`. Then add a row to `flyball-e2e`'s `every_name.rs`.
//! - What differs on Windows: `text/command_line/windows.rs` quotes; in `flyball/src`, `environment.rs`, `signal/windows.rs` and
//!   `text_file/write.rs`; a search for `cfg` finds the smaller differences. Then run `platforms`, `dist run`.
//! - Wrapping, colours, bars or durations: `text/screen.rs` and `text/screen/`; `output/terminal.rs` asks the terminal. Then run `conform
//!   manual`.

mod adapter_files;
mod cmd;
mod connection;
mod data_dir;
mod drawing;
mod environment;
mod exit;
mod flags;
mod go_flag;
mod help;
mod journal;
mod leader;
mod live_panel;
mod manifest_files;
mod output;
mod past;
mod progress;
#[cfg(test)]
mod reference;
mod release;
mod sample;
mod scenario_file;
mod signal;
mod socket;
mod staging;
mod text_file;
mod when;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

use crate::exit::{CommandError, Exit};

/// With the allocators of glibc and musl, an overview spends a third of its time there, and the controller a fifth.
#[cfg(target_os = "linux")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The result of a command, or of a part of one.
type Result<T> = std::result::Result<T, CommandError>;

/// A Kubernetes Horizontal Pod Autoscaler (HPA) that explains its decisions.
#[derive(Debug, Parser)]
#[command(name = "flyball", version, max_term_width = help::COLUMNS_MAX)]
#[command(help_template = help::TEMPLATE, after_help = help::short(), after_long_help = help::long())]
#[command(mut_subcommands = help::with_examples)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    Up(Box<cmd::up::Args>),
    Panel(Box<cmd::panel::Args>),
    Plane(cmd::plane::Args),
    Controller(Box<cmd::controller::Args>),
    Shadow(cmd::shadow::Args),
    Load(cmd::load::Args),
    Simulate(Box<cmd::simulate::Args>),
    MetricsServer(Box<cmd::metrics_server::Args>),
    Explain(cmd::explain::Args),
    Bundle(cmd::bundle::Args),
    Doctor(cmd::doctor::Args),
    Timeline(cmd::timeline::Args),
    Replay(cmd::replay::Args),
    Capacity(cmd::capacity::Args),
    Lint(Box<cmd::lint::Args>),
    Validate(cmd::validate::Args),
    Convert(cmd::convert::Args),
    Adopt(cmd::adopt::Args),
    Switch(cmd::switch::Args),
    #[command(hide = true)]
    CheckRelease(cmd::check_release::Args),
    Tune(cmd::tune::Args),
    Backtest(Box<cmd::backtest::Args>),
    Merge(cmd::merge::Args),
    Completion(cmd::completion::Args),
    Man(cmd::man::Args),
    Version(cmd::version::Args),
}

impl Command {
    /// What it does before it prints its result. The others are quick, serve until they are stopped, or report each step.
    const fn activity(&self) -> Option<&'static str> {
        Some(match self {
            Self::Simulate(_) | Self::Tune(_) | Self::Backtest(_) => "Simulating",
            Self::Lint(_) | Self::Validate(_) | Self::Doctor(_) | Self::Explain(_) => "Checking",
            Self::Timeline(_) | Self::Bundle(_) | Self::Capacity(_) | Self::Merge(_) => "Reading",
            Self::Replay(_) => "Replaying",
            Self::Convert(_) => "Converting",
            _ => return None,
        })
    }

    /// Whether it may end as soon as its output is closed. The others have a verdict to give, or files and objects to change.
    const fn may_end_early(&self) -> bool {
        matches!(
            self,
            Self::Simulate(_)
                | Self::Explain(_)
                | Self::Timeline(_)
                | Self::Shadow(_)
                | Self::Up(_)
                | Self::Panel(_)
                | Self::Plane(_)
                | Self::MetricsServer(_)
        )
    }
}

fn main() -> ExitCode {
    quiet_damaged_store();

    let words = flags::with_command_first(std::env::args_os().collect());
    if let Some(mut page) = help::pages::of_topic(&words) {
        // A closed stream is not an error.
        let _ = page.print_help();
        return Exit::Done.into();
    }

    let cli = match Cli::try_parse_from(&words) {
        Ok(cli) => cli,
        Err(refusal) if refusal.use_stderr() => {
            let message = help::for_refusal(&words, refusal);
            output::to_stderr(message.trim_end());
            return Exit::Usage.into();
        }
        Err(help) => {
            let _ = match help::pages::of_command(&words) {
                Some(mut page) => page.print_help(),
                None => help.print(),
            };
            return Exit::Done.into();
        }
    };

    if cli.command.may_end_early() {
        output::end_when_closed();
    }

    let result = match cli.command.activity() {
        Some(activity) => progress::with_activity(activity, || run(cli.command)),
        None => run(cli.command),
    };
    signal::end_if_signalled();

    match result {
        Ok(()) => Exit::Done.into(),
        Err(error) => {
            let exit = error.exit;
            if exit != Exit::Done {
                output::to_stderr(format_args!("flyball: {error}"));
                if let Some(advice) = error.advice {
                    output::to_stderr(format_args!("flyball: {advice}"));
                }
            }
            exit.into()
        }
    }
}

/// A damaged store is reported as an error, so the panic that it can cause need not be printed.
fn quiet_damaged_store() {
    let print = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        if std::thread::current().name() != Some(flyball_apiserver::store::OPENING) {
            print(panic);
        }
    }));
}

fn run(command: Command) -> Result<()> {
    match command {
        Command::Simulate(args) => cmd::simulate::run(&args),
        Command::Completion(args) => cmd::completion::run(&args),
        Command::Man(args) => cmd::man::run(&args),
        Command::Version(args) => cmd::version::run(&args),
        Command::Validate(args) => cmd::validate::run(&args),
        Command::Convert(args) => cmd::convert::run(&args),
        Command::Tune(args) => cmd::tune::run(&args),
        Command::Merge(args) => cmd::merge::run(&args),
        Command::Timeline(args) => block_on(cmd::timeline::run(args)),
        Command::Replay(args) => block_on(cmd::replay::run(args)),
        Command::Lint(args) => block_on(cmd::lint::run(*args)),
        Command::Explain(args) => block_on(cmd::explain::run(args)),
        Command::Backtest(args) => block_on(cmd::backtest::run(*args)),
        Command::Bundle(args) => block_on(cmd::bundle::run(args)),
        Command::Capacity(args) => block_on(cmd::capacity::run(args)),
        Command::Doctor(args) => block_on(cmd::doctor::run(args)),
        Command::Adopt(args) => block_on(cmd::adopt::run(args)),
        Command::Switch(args) => block_on(cmd::switch::run(args)),
        Command::CheckRelease(args) => block_on(cmd::check_release::run(args)),
        Command::Up(args) => block_on(cmd::up::run(*args)),
        Command::Panel(args) => block_on(cmd::panel::run(*args)),
        Command::Plane(args) => block_on(cmd::plane::run(args)),
        Command::Controller(args) => on_one_thread(cmd::controller::run(*args)),
        Command::Shadow(args) => block_on(cmd::shadow::run(args)),
        Command::Load(args) => block_on(cmd::load::run(args)),
        Command::MetricsServer(args) => block_on(cmd::metrics_server::run(*args)),
    }
}

fn block_on(command: impl Future<Output = Result<()>>) -> Result<()> {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()?;
    runtime.block_on(command)
}

/// Syncs are short, so one thread is enough, and no time is spent on waking others.
fn on_one_thread(command: impl Future<Output = Result<()>>) -> Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(command)
}

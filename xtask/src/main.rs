//! The project's own commands: `cargo xtask NAME`. One file for each command. They are not part of
//! the product.
#![expect(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "a command prints to the terminal"
)]

mod bench;
mod browser;
mod chart;
mod conform;
mod dependencies;
mod dist;
mod faults;
mod golang;
mod help;
mod input_cost;
mod install_source;
mod instructions;
mod node;
mod oracle;
mod panel;
mod platforms;
mod project;
mod python;
mod realplane;
mod recorder;
mod release;
mod selection;
mod sim_cost;
mod site;
mod step;
mod suite;
mod sync_cost;
mod test;
mod tidy;
mod tools;
mod workflows;

use std::process::ExitCode;

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = args.iter().map(String::as_str).collect();
    let result = match words.as_slice() {
        ["test"] | ["test", "--quick"] => test::everyday(),
        ["test", "--full"] => test::full(),
        ["test", "--long"] => test::long(),
        ["test", flag] if let Some(part) = flag.strip_prefix("--long=") => test::long_part(part),
        ["test", "-p", name, rest @ ..] => test::of_crate(name, rest),
        ["test", steps @ ..] => test::only(steps),
        ["step", name] => test::step(name),
        ["suite", rest @ ..] => suite::run(rest),
        ["suite-install", name] => suite::programs::install(name),
        alias if let Some(args) = suite::aliases::expand(alias) => suite::run(&args),
        ["gen"] => test::write_reference(),
        ["tidy"] => tidy::run(),
        ["conform", "plane", rest @ ..] => conform::PLANE.run(rest),
        ["conform", "kubectl", rest @ ..] => conform::KUBECTL.run(rest),
        ["conform", "aggregator", rest @ ..] => conform::AGGREGATOR.run(rest),
        ["conform", "install", rest @ ..] => tools::helm().and_then(|_| conform::INSTALL.run(rest)),
        ["conform", "manual", rest @ ..] => tools::helm().and_then(|_| conform::MANUAL.run(rest)),
        ["conform", "install-source"] => install_source::run(),
        ["conform", "neighbours"] => conform::neighbours(),
        ["conform", "native", rest @ ..] => conform::NATIVE.run(rest),
        ["conform", "scraping", rest @ ..] => conform::SCRAPING.run(rest),
        ["conform", "controllers", rest @ ..] => conform::CONTROLLERS.run(rest),
        ["conform", "faults", rest @ ..] => faults::run(rest),
        ["conform", "idle-pods", rest @ ..] => conform::IDLE_PODS.run(rest),
        ["conform", "outages", rest @ ..] => conform::OUTAGES.run(rest),
        ["conform", rest @ ..] => conform::run(rest),
        ["bench", rest @ ..] => bench::run(rest),
        ["node", rest @ ..] => node::run(rest),
        ["chart"] => chart::run(),
        ["dist", rest @ ..] => dist::run(rest),
        ["release", rest @ ..] => release::run(rest),
        ["platforms" | "macos"] => platforms::run(),
        ["site", rest @ ..] => site::run(rest),
        ["panel"] => test::only(&["javascript", "page", "browser-all"]),
        ["browser"] => browser::run(),
        ["python"] => test::only(&["python"]),
        ["dependencies"] => test::only(&["dependencies"]),
        ["advisories", database] => dependencies::advisories(database.as_ref()),
        ["sim-cost"] => sim_cost::run(),
        ["input-cost"] => input_cost::run(),
        ["recorder"] => recorder::run(),
        ["sync-cost"] => sync_cost::run(),
        ["oracle", "record"] => oracle::record(),
        ["oracle", rest @ ..] => oracle::run(rest),
        ["realplane", rest @ ..] => realplane::run(rest),
        ["tools"] => tools::run(),
        ["help" | "--help" | "-h"] => {
            println!("{}\n\n{}", help::EVERYDAY, help::OTHERS);
            return ExitCode::SUCCESS;
        }
        _ => {
            eprintln!("{}", help::EVERYDAY);
            return ExitCode::from(2);
        }
    };
    match result {
        Ok(code) => code,
        Err(error) => {
            eprintln!("xtask: {error:#}");
            ExitCode::FAILURE
        }
    }
}

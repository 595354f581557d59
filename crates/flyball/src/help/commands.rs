//! What the short help of each command shows: its usual flags, and examples.

use clap::Command;

use crate::exit;

/// Each command, its usual flags, and the arguments of its examples.
#[rustfmt::skip]
const USUAL: [(&str, &str, &[&str]); 26] = [
    ("explain", "namespace all-namespaces selector filename watch details pods output", &["shop/web", "-A", "describe.txt"]),
    ("doctor", "namespace all-namespaces context output", &["-A"]),
    ("timeline", "namespace all-namespaces since until prometheus output", &["-A --since 12h", "hpa/web --since 12h", "records hpa/web --since 1h"]),
    ("replay", "namespace all-namespaces since until with", &["records hpa/web --with new-hpa.yaml"]),
    ("bundle", "namespace context redact output", &["hpa/web --redact > web.yaml"]),
    ("lint", "live all-namespaces fail-on fix write output", &["deploy", "--live -A"]),
    ("validate", "kube-version output", &["hpa.yaml"]),
    ("convert", "to allow-loss adapter-config", &["--to v2 hpa.yaml", "--to metricsources --adapter-config adapter.yaml hpas.yaml"]),
    ("simulate", "load set sweep details log", &["hpa/web --load x3", "web.yaml --load x3 --sweep target=50,60,70"]),
    ("panel", "load namespace all-namespaces context port", &["", "-A", "shop/web", "web.yaml --load 800m..x3"]),
    ("tune", "load capacity keep details write output", &["hpa/web --load x3", "web.yaml --load export.csv"]),
    ("backtest", "namespace all-namespaces since prometheus with report", &["-A --report report.html", "shop/web --prometheus http://localhost:9090 --since 14d", "--with new-hpa.yaml"]),
    ("merge", "", &["part-0.json part-1.json"]),
    ("up", "scenario load changes reset data-dir panel-port", &["", "--scenario web.yaml --load x3"]),
    ("load", "cpu memory namespace", &["deploy/web --cpu 6"]),
    ("plane", "data-dir port in-memory", &["--in-memory"]),
    ("metrics-server", "kubeconfig listen service external-name", &["--kubeconfig test-cluster.yaml"]),
    ("controller", "mode kubeconfig context namespaces pod-metrics profile", &["--mode shadow", "--mode assist"]),
    ("shadow", "address output", &["report"]),
    ("adopt", "to dry-run force namespace all-namespaces", &["hpa/web", "--to native -A"]),
    ("switch", "back force", &["monitoring/prometheus-adapter", "monitoring/prometheus-adapter --back"]),
    ("check-release", "namespace", &["flyball -n flyball"]),
    ("capacity", "namespace all-namespaces filename request-duration", &["-A"]),
    ("completion", "", &["zsh > ~/.zfunc/_flyball"]),
    ("man", "", &["~/.local/share/man/man1"]),
    ("version", "output", &[""]),
];

/// Leaves the other flags and the exit codes to `--help`. A command may describe its own exit codes.
pub(crate) fn of_command(command: Command) -> Command {
    let Some((name, flags, examples)) = USUAL.iter().find(|row| row.0 == command.get_name()) else {
        return command;
    };
    let line = |words: &&str| format!("  flyball {name} {words}").trim_end().to_owned();
    let examples: Vec<_> = examples.iter().map(line).collect();
    let examples = format!("Examples:\n{}", examples.join("\n"));
    let end = match command.get_after_help().map(ToString::to_string) {
        Some(own) if own.contains("Exit codes:") => own,
        Some(own) => format!("{own}\n\n{}", exit::HELP),
        None => exit::HELP.to_owned(),
    };
    let is_usual = |long: &str| flags.split(' ').any(|flag| flag == long);
    with_plain_usage(command)
        .mut_args(|arg| {
            let is_rare = arg.get_long().is_some_and(|long| !is_usual(long));
            arg.hide_short_help(is_rare)
        })
        .after_long_help(format!("{end}\n\n{examples}"))
        .after_help(examples)
}

/// For files that are arguments or follow `-f`, clap would write both forms inside one pair of brackets.
fn with_plain_usage(command: Command) -> Command {
    let needs_files = command
        .get_groups()
        .any(|group| group.get_id() == "files" && group.is_required_set());
    let files = command
        .get_positionals()
        .find_map(|arg| arg.get_value_names()?.first());
    let Some(files) = files.filter(|_| needs_files) else {
        return command;
    };

    let required = command.get_arguments().filter(|arg| arg.is_required_set());
    let flags = required.filter_map(|arg| {
        Some(format!(
            " --{} <{}>",
            arg.get_long()?,
            arg.get_value_names()?.first()?
        ))
    });
    let usage = format!(
        "flyball {} [OPTIONS]{} <{files}>...",
        command.get_name(),
        flags.collect::<String>()
    );
    command.override_usage(usage)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::USUAL;
    use crate::Cli;

    #[test]
    fn each_usual_flag_exists() {
        let program = Cli::command();
        for (name, flags, _) in USUAL {
            let command = program.find_subcommand(name).unwrap();
            for flag in flags.split_whitespace() {
                let mut known = command.get_arguments();
                assert!(
                    known.any(|arg| arg.get_long() == Some(flag)),
                    "{name} --{flag}"
                );
            }
        }
    }
}

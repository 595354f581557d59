//! What the help of each command shows: its usual flags, and examples. `flyball help COMMAND` has all flags.

use clap::Command;

use crate::exit;

/// Each command, the flags of `-h`, those that `--help` adds, and the arguments of its examples.
#[rustfmt::skip]
const USUAL: [(&str, &str, &str, &[&str]); 26] = [
    ("explain", "namespace all-namespaces selector filename watch details pods output", "context at prometheus upgrade-to", &["shop/web", "-A", "describe.txt"]),
    ("doctor", "namespace all-namespaces context output", "details as-controller adapter-config prometheus request-timeout", &["-A"]),
    ("timeline", "namespace all-namespaces since until prometheus output", "context address record details", &["-A --since 12h", "hpa/web --since 12h", "records hpa/web --since 1h"]),
    ("replay", "namespace all-namespaces since until with", "address record output", &["records hpa/web --with new-hpa.yaml"]),
    ("bundle", "namespace context redact output", "request-timeout", &["hpa/web --redact > web.yaml"]),
    ("lint", "live all-namespaces fail-on fix write output", "namespace context filename show config rules", &["deploy", "--live -A"]),
    ("validate", "kube-version output", "filename feature-gates", &["hpa.yaml"]),
    ("convert", "to allow-loss adapter-config", "filename strict namespace series-names prometheus-name feature-gates", &["--to v2 hpa.yaml", "--to metricsources --adapter-config adapter.yaml hpas.yaml"]),
    ("simulate", "load set sweep details log", "namespace context capacity compare output", &["hpa/web --load x3", "web.yaml --load x3 --sweep target=50,60,70"]),
    ("panel", "load namespace all-namespaces context port", "filename", &["", "-A", "shop/web", "web.yaml --load 800m..x3"]),
    ("tune", "load capacity keep details write output", "namespace context arrivals job-time wait set", &["hpa/web --load x3", "web.yaml --load export.csv"]),
    ("backtest", "namespace all-namespaces since prometheus with report", "context capacity wait price write output", &["-A --report report.html", "shop/web --prometheus http://localhost:9090 --since 14d", "--with new-hpa.yaml"]),
    ("merge", "", "filename", &["part-0.json part-1.json"]),
    ("up", "scenario load changes reset data-dir panel-port", "details port metrics-port record", &["", "--scenario web.yaml --load x3"]),
    ("load", "cpu memory namespace", "data-dir kubeconfig", &["deploy/web --cpu 6"]),
    ("plane", "data-dir port in-memory", "listen feature-gates emulate-version", &["--in-memory"]),
    ("metrics-server", "kubeconfig listen service external-name", "context data-dir", &["--kubeconfig test-cluster.yaml"]),
    ("controller", "mode kubeconfig context namespaces pod-metrics profile", "manage-scale-down record admin-address kube-api-qps v", &["--mode shadow", "--mode assist"]),
    ("shadow", "address output", "filename", &["report"]),
    ("adopt", "to dry-run force namespace all-namespaces", "all context", &["hpa/web", "--to native -A"]),
    ("switch", "back force", "context", &["monitoring/prometheus-adapter", "monitoring/prometheus-adapter --back"]),
    ("check-release", "namespace", "context", &["flyball -n flyball"]),
    ("capacity", "namespace all-namespaces filename request-duration", "context kube-api-qps output", &["-A"]),
    ("completion", "", "", &["zsh > ~/.zfunc/_flyball"]),
    ("man", "", "", &["~/.local/share/man/man1"]),
    ("version", "output", "", &[""]),
];

/// Which flag has asked for help.
#[derive(Clone, Copy)]
pub(super) enum Length {
    /// `-h`
    Short,
    /// `--help`
    Long,
}

/// The flags that the help of a command shows.
pub(super) struct Shown {
    in_both: &'static str,
    only_in_long: &'static str,
}

impl Shown {
    pub(super) fn of(command: &str) -> Option<Self> {
        let &(_, in_both, only_in_long, _) = USUAL.iter().find(|row| row.0 == command)?;
        Some(Self {
            in_both,
            only_in_long,
        })
    }

    pub(super) fn has(&self, flag: &str, length: Length) -> bool {
        let more = match length {
            Length::Short => "help",
            Length::Long => self.only_in_long,
        };
        let mut all = self.in_both.split(' ').chain(more.split(' '));
        all.any(|one| one == flag)
    }
}

/// Adds the examples, and for `--help` the exit codes. A command may describe its own exit codes.
pub(crate) fn with_examples(command: Command) -> Command {
    let Some((name, _, _, examples)) = USUAL.iter().find(|row| row.0 == command.get_name()) else {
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
    with_plain_usage(command)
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
        for (name, flags, more, _) in USUAL {
            let command = program.find_subcommand(name).unwrap();
            for flag in flags.split_whitespace().chain(more.split_whitespace()) {
                let mut known = command.get_arguments();
                assert!(
                    known.any(|arg| arg.get_long() == Some(flag)),
                    "{name} --{flag}"
                );
            }
        }
    }
}

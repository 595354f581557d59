//! How the commands of the README and the page about tuning look in a terminal. `script` gives them a pseudo-terminal, and an emulator shows
//! what stays on it.

use std::fs;
use std::process::Command;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{Process, run, workspace};
use vt100::{Color, Parser};

use super::first_manifests;
use super::reader::{Reader, blocks};
use crate::kubectl::Cluster;

const WIDTHS: [u16; 2] = [80, 120];
/// The height that the commands see. The emulator is higher, so that it keeps all rows.
const ROWS: usize = 24;
const SOON: Duration = Duration::from_mins(2);

struct Terminal(Parser);

impl Terminal {
    fn showing(printed: &str, columns: u16) -> Self {
        let [rows, columns] = [500, columns].map(|size| size.try_into().unwrap());
        let mut parser = Parser::new(rows, columns, 0);
        parser.process(printed.as_bytes());
        Self(parser)
    }

    /// After a command that must succeed.
    #[track_caller]
    fn after(reader: &Reader, line: &str, columns: u16) -> Self {
        let (code, printed, error) = run(&mut in_terminal(reader, line, columns));
        assert_eq!(code, Some(0), "$ {line}\n{printed}{error}");
        Self::showing(&printed, columns)
    }

    /// Rows that the terminal had to break are one line here.
    fn text(&self) -> String {
        self.0.screen().contents()
    }

    fn has_colours(&self) -> bool {
        let screen = self.0.screen();
        let (rows, columns) = screen.size();
        let places =
            (0..rows.get()).flat_map(|row| (0..columns.get()).map(move |column| (row, column)));

        places
            .filter_map(|(row, column)| screen.cell(row, column))
            .any(|cell| cell.fgcolor() != Color::Default)
    }

    /// The lines with progress, and those that the terminal had to break, except for what users copy.
    fn faults(&self) -> Vec<String> {
        let (_, columns) = self.0.screen().size();
        let is_fault = |line: &&str| {
            let is_copied = ["kubectl -", "export ", "http://"]
                .iter()
                .any(|start| line.contains(start));
            let is_broken = line.chars().count() > columns.get().into() && !is_copied;
            is_broken || line.contains('░') || line.trim_end().ends_with("s left")
        };
        self.text()
            .lines()
            .filter(is_fault)
            .map(str::to_owned)
            .collect()
    }

    #[track_caller]
    fn assert_clean(&self) {
        let text = self.text();
        assert!(!text.is_empty(), "nothing was printed");
        assert_eq!(self.faults(), [""; 0], "in:\n{text}");
    }
}

fn in_terminal(reader: &Reader, line: &str, columns: u16) -> Command {
    let mut shell = reader.shell(r#"exec script --quiet --return --command "$LINE" /dev/null"#);
    shell.env(
        "LINE",
        format!("stty cols {columns} rows {ROWS}; exec {line}"),
    );
    shell.env("TERM", "xterm");
    shell
}

/// A command that doesn't end, with all that it has printed.
struct Running {
    process: Process,
    printed: String,
    columns: u16,
}

impl Running {
    fn start(reader: &Reader, line: &str, columns: u16) -> Self {
        let log = reader.cluster.path("script.log");
        Self {
            process: Process::start(&mut in_terminal(reader, line, columns), &log),
            printed: String::new(),
            columns,
        }
    }

    /// The terminal after the next line with this text.
    fn after(&mut self, text: &str) -> Terminal {
        until(SOON, || {
            let line = self.process.line();
            self.printed.extend([&line, "\r\n"]);
            line.contains(text)
                .then_some(())
                .ok_or_else(|| self.printed.clone())
        });
        Terminal::showing(&self.printed, self.columns)
    }
}

/// The CLI's commands in the blocks and tables of a page.
fn commands(page: &str) -> Vec<String> {
    let text = fs::read_to_string(workspace().join(page)).unwrap();
    let rows = text.lines().filter(|line| line.starts_with('|'));
    let in_tables = rows.flat_map(|row| row.split('`')).map(str::to_owned);
    let in_blocks = blocks(page).concat().into_iter().map(|(line, _)| line);

    in_blocks
        .chain(in_tables)
        .filter(|line| line.starts_with("flyball "))
        .collect()
}

/// The workload of the page about tuning, at its maximum.
fn overloaded() -> Reader {
    let mut reader = Reader::new(Cluster::autoscaled());
    reader.write(
        "web.yaml",
        &first_manifests().replace("Seconds: 30", "Seconds: 0"),
    );

    reader.enter(
        "kubectl apply -f web.yaml && flyball load deploy/web --cpu 12",
        "",
    );
    reader.enter("flyball explain | grep 'At maximum'", "");
    reader
}

#[test]
fn no_word_is_split_and_no_progress_is_left() {
    let reader = overloaded();
    let mut lines = ["README.md", "docs/tuning.md"].map(commands).concat();
    // Each width must see the same file.
    lines.retain(|line| !line.ends_with("--write"));
    assert!(lines.len() > 10, "{lines:?}");

    for columns in WIDTHS {
        for line in &lines {
            let terminal = match line.split(' ').nth(1).unwrap() {
                "up" => {
                    let line = format!("{line} --data-dir up-{columns}");
                    Running::start(&reader, &line, columns).after("web 2 -> ")
                }
                "panel" => Running::start(&reader, line, columns).after("http://"),
                // This cluster has no Prometheus, so the message about that must fit.
                "backtest" | "timeline" => {
                    let (_, printed, _) = run(&mut in_terminal(&reader, line, columns));
                    Terminal::showing(&printed, columns)
                }
                _ => Terminal::after(&reader, line, columns),
            };
            terminal.assert_clean();
        }
    }
}

#[test]
fn a_split_word_and_a_left_progress_bar_are_noticed() {
    let printed = "but maxReplicas is 4\r\n░░ 0 of 2\r\n░░\r\u{1b}[2Kerased\r\n";

    assert_eq!(
        Terminal::showing(printed, 12).faults(),
        ["but maxReplicas is 4", "░░ 0 of 2"]
    );
}

#[test]
fn the_verdict_of_a_simulation_stays_on_the_screen() {
    let reader = Reader::new(Cluster::empty());
    reader.write("web.yaml", &first_manifests());

    for flags in ["", "--details", "--log all"] {
        let line = format!("flyball simulate web.yaml --load 800m..x3 {flags}");
        let terminal = Terminal::after(&reader, &line, 80);
        terminal.assert_clean();

        let text = terminal.text();
        let visible = text.lines().rev().take(ROWS - 1);
        let verdicts = visible.filter(|row| row.contains("Scales up from 2 to 4 pods"));
        assert_eq!(verdicts.count(), 1, "{text}");
    }
}

#[test]
fn states_have_colours_unless_no_color_is_set() {
    let reader = overloaded();

    assert!(Terminal::after(&reader, "flyball explain -A", 80).has_colours());
    assert!(!Terminal::after(&reader, "env NO_COLOR=1 flyball explain -A", 80).has_colours());
}

#[test]
fn a_watched_table_replaces_the_last_one() {
    let reader = overloaded();
    let mut watch = Running::start(&reader, "flyball explain -A -w", 80);
    watch.after("At maximum");

    reader.cluster.ok("delete deploy/web");

    let text = watch.after("Failing").text();
    assert_eq!(text.matches("default/web").count(), 1, "{text}");
}

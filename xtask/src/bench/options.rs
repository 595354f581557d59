//! The command line of `cargo xtask bench`.

use std::path::PathBuf;

use anyhow::{Context as _, Result, bail, ensure};

use super::{CONFIGURATIONS, Configuration, PUBLISHED};

pub(super) const USAGE: &str = "\
usage: cargo xtask bench cluster --flyball FILE [OPTIONS] [-- FLAGS]
       cargo xtask bench large|assist --flyball FILE [--hpas N] [--windows N] [--seconds N] [-- FLAGS]
       cargo xtask bench page
       cargo xtask bench pod-metrics [OPTIONS]

  --flyball FILE  the program to measure, such as dist/image/amd64/flyball
  --hpas N        number of autoscalers (default: 1000, and 10000 for large)
  --windows N     turns of each controller, with one window each (default: 3)
  --seconds N     length of a window, best a multiple of 15 (default: 60, and 45 for large)
  --only NAME,... configurations, such as steady,moving; xtask/BENCHMARKS.md lists them (default: realistic,external)
  FLAGS           further flags of `flyball controller`";

/// What to measure.
#[derive(Debug)]
pub(super) struct Options {
    pub(super) flyball: PathBuf,
    pub(super) autoscalers: u32,
    pub(super) windows: u32,
    pub(super) seconds: u32,
    pub(super) only: Vec<&'static Configuration>,
    /// For `flyball controller`.
    pub(super) flags: Vec<String>,
}

impl Options {
    pub(super) fn parse(args: &[&str]) -> Result<Self> {
        let mut parts = args.splitn(2, |word| *word == "--");
        let own = parts.next().unwrap_or_default();
        let flags = parts.next().unwrap_or_default();
        let mut options = Self {
            flyball: PathBuf::new(),
            autoscalers: 1000,
            windows: 3,
            seconds: 60,
            only: CONFIGURATIONS.iter().take(PUBLISHED).collect(),
            flags: flags.iter().map(|flag| (*flag).to_owned()).collect(),
        };
        for pair in own.chunks(2) {
            let [flag, value] = pair else {
                bail!("{} has no value\n{USAGE}", pair.join(" "));
            };
            match *flag {
                // The servers run in another folder.
                "--flyball" => {
                    let found = PathBuf::from(value).canonicalize();
                    options.flyball = found.with_context(|| format!("cannot find {value}"))?;
                }
                "--hpas" => options.autoscalers = number(flag, value)?,
                "--windows" => options.windows = number(flag, value)?,
                "--seconds" => options.seconds = number(flag, value)?,
                "--only" => {
                    let names = value.split(',');
                    options.only = names.map(configuration).collect::<Result<_>>()?;
                }
                _ => bail!("there is no option {flag}\n{USAGE}"),
            }
        }
        ensure!(
            options.flyball.is_file(),
            "--flyball FILE is missing\n{USAGE}"
        );
        Ok(options)
    }
}

pub(super) fn number(flag: &str, value: &str) -> Result<u32> {
    let number = value.parse().ok().filter(|number| *number > 0);
    number.with_context(|| format!("{flag} must be a whole number of at least 1, not {value}"))
}

fn configuration(name: &str) -> Result<&'static Configuration> {
    let found = CONFIGURATIONS.iter().find(|one| one.name == name);
    found.with_context(|| format!("there is no configuration {name}\n{USAGE}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_comes_after_two_dashes_is_for_the_controller() {
        let words =
            "--flyball Cargo.toml --only moving,steady --hpas 20 -- --status-min-interval 60s";
        let words: Vec<_> = words.split(' ').collect();
        let options = Options::parse(&words).unwrap();
        let names: Vec<_> = options.only.iter().map(|one| one.name).collect();
        assert_eq!((names, options.autoscalers), (vec!["moving", "steady"], 20));
        assert_eq!(options.flags, ["--status-min-interval", "60s"]);
    }

    #[test]
    fn a_wrong_command_line_is_refused_before_anything_starts() {
        for (words, why) in [
            ("--hpas 20", "--flyball FILE is missing"),
            ("--flyball no-such-file", "cannot find no-such-file"),
            ("--hpas 0", "at least 1"),
            ("--only steady,x", "no configuration x"),
            ("--seconds", "--seconds has no value"),
            ("--fast 1", "no option --fast"),
        ] {
            let words: Vec<_> = words.split(' ').collect();
            let error = Options::parse(&words).unwrap_err().to_string();
            assert!(error.contains(why), "{error}");
        }
    }
}

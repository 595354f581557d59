//! The command line options of the comparisons with real servers.

use std::path::PathBuf;

use anyhow::{Context as _, Result, bail};
use flyball_conform::scripts::Placed;

/// The options after the name of a comparison.
#[derive(Default)]
pub(crate) struct Options {
    /// The state file of the real servers.
    pub(crate) real: PathBuf,
    /// Run only scripts in files with this text in their file's path or their name.
    pub(crate) script: Option<String>,
    /// The seed of the random scripts.
    pub(crate) seed: u64,
    /// How many random requests or scripts.
    pub(crate) random: Option<u64>,
    /// How many random sequences of server-side applies.
    pub(crate) applies: Option<u64>,
    /// Run only this random script.
    pub(crate) only: Option<u64>,
}

impl Options {
    /// Parses `words`. If they have no seed, it is `fresh`.
    pub(crate) fn parse(words: &[PathBuf], fresh: u64, usage: &'static str) -> Result<Self> {
        let mut options = Self {
            seed: fresh,
            ..Self::default()
        };
        let mut rest = words.iter();
        while let Some(flag) = rest.next() {
            let value = rest.next().context(usage)?;
            let number = || value.display().to_string().parse::<u64>().context(usage);
            match flag.to_str() {
                Some("--real") => options.real.clone_from(value),
                Some("--script") => options.script = Some(value.display().to_string()),
                Some("--seed") => options.seed = number()?,
                Some("--random") => options.random = Some(number()?),
                Some("--applies") => options.applies = Some(number()?),
                Some("--only") => options.only = Some(number()?),
                _ => bail!(usage),
            }
        }
        if options.real.as_os_str().is_empty() {
            bail!(usage);
        }
        Ok(options)
    }

    /// Keeps only the scripts that the options ask for.
    pub(crate) fn choose<S>(&self, scripts: &mut Vec<Placed<S>>, name: impl Fn(&S) -> &str) {
        if let Some(text) = &self.script {
            scripts.retain(|placed| {
                format!("{}: {}", placed.file.display(), name(&placed.script)).contains(text)
            });
        }
    }
}

//! Reads the file with the rules of prometheus-adapter, at the start and whenever it changes.

use std::path::{Path, PathBuf};
use std::time::Duration;

use flyball_api::InputError;
use flyball_clock::Clock;
use flyball_controller::metrics::rules::{RuleSettings, Rules};
use flyball_controller::metrics::sources::{Settings, Sources};
use flyball_manifest::adapter::AdapterConfig;

use super::flags::adapter_rules::AdapterRulesArgs;
use crate::adapter_files::{RULES_HELP, read_file};
use crate::exit::{FileError, UsageError};

const RELOAD: Duration = Duration::from_secs(10);
const SERVER: &str = "main";
const CORRECT: &str = "correct or remove each of these rules";

/// Rules that are not served yet.
pub(super) struct RulesFile {
    file: PathBuf,
    text: Vec<u8>,
    config: AdapterConfig,
    settings: RuleSettings,
}

impl RulesFile {
    /// `None` if the flags name no file. By default it fails if a rule is invalid, which stops a rollout.
    pub(super) fn read(args: &AdapterRulesArgs, sources: &Settings) -> crate::Result<Option<Self>> {
        let Some(file) = &args.adapter_config else {
            return Ok(None);
        };

        let prometheus = sources.servers.get(SERVER).ok_or_else(|| {
            UsageError(format!(
                "--adapter-config needs --pod-metrics-prometheus={SERVER}=URL"
            ))
        })?;
        let settings = RuleSettings {
            prometheus: prometheus.clone(),
            relist_interval: args.metrics_relist_interval,
            max_age: args.metrics_max_age,
            accepts_partial_answers: args.adapter_partial_responses,
            is_preview: args.adapter_preview,
        };

        let text = read_text(file)?;
        let config = read_config(file, &text)?;
        match config.check() {
            Err(why) if args.adapter_skip_invalid_rules => {
                tracing::error!("adapter rules: these are not served: {why}");
            }
            checked => checked.map_err(|why| file_error(file, why, CORRECT))?,
        }

        Ok(Some(Self {
            config,
            file: file.clone(),
            text,
            settings,
        }))
    }

    /// Serves the rules, and their later versions, until the process ends.
    pub(super) fn serve(self, sources: &Sources, clock: &Clock) {
        let rules = sources.start_rules(self.config, self.settings).clone();
        tokio::spawn(keep_current(rules, self.file, self.text, clock.clone()));
    }
}

/// After an error, the last valid rules stay in force. Each version of the file is only logged once.
async fn keep_current(rules: Rules, file: PathBuf, text: Vec<u8>, clock: Clock) {
    let mut last = Ok(text);
    loop {
        clock.sleep(RELOAD).await;
        let text = read_text(&file).map_err(|error| error.to_string());
        if text == last {
            continue;
        }
        last.clone_from(&text);

        let read = |text: Vec<u8>| read_config(&file, &text).map_err(|error| error.to_string());
        if let Err(why) = replace(&rules, text.and_then(read)).await {
            tracing::error!("adapter rules: the old rules stay in force: {why}");
        }
    }
}

async fn replace(rules: &Rules, config: Result<AdapterConfig, String>) -> Result<(), String> {
    // That error can quote any part of the file, so it is only for the log.
    let config = config.inspect_err(|_| {
        rules.refuse("their file can't be read, and the log says why".to_owned());
    })?;
    let checked = config.check().map_err(|why| why.to_string());
    checked.inspect_err(|why| rules.refuse(why.clone()))?;

    rules.replace(config).await;
    tracing::info!("adapter rules: the changed rules are in force");
    Ok(())
}

/// Fails if a controller would not start with this file.
pub(crate) fn check(file: &Path) -> Result<(), FileError> {
    let config = read_config(file, &read_text(file)?)?;
    config.check().map_err(|why| file_error(file, why, CORRECT))
}

fn read_text(file: &Path) -> Result<Vec<u8>, FileError> {
    read_file(file, RULES_HELP, |text| Ok(text.to_vec()))
}

fn file_error(file: &Path, why: InputError, help: &str) -> FileError {
    FileError {
        file: file.to_owned(),
        cause: std::io::Error::other(why),
        help: help.to_owned(),
    }
}

fn read_config(file: &Path, text: &[u8]) -> Result<AdapterConfig, FileError> {
    let config =
        AdapterConfig::read_leniently(text).map_err(|why| file_error(file, why, RULES_HELP))?;

    if config.has_resource_rules() {
        tracing::warn!(
            "adapter rules: resourceRules are not served; CPU and memory need metrics-server"
        );
    }
    Ok(config)
}

//! `--history`: the last decisions of a Flyball controller, which have its flags and what it remembers. It explains nothing itself.

use std::collections::BTreeMap;

use flyball_trace::record::DecisionRecord;

use super::Args;
use crate::journal::JournalError;
use crate::journal::choice::Choice;
use crate::journal::source::Source;
use crate::output;

/// The newest record of each autoscaler, by `namespace/name`.
#[derive(Default)]
pub(super) struct History(BTreeMap<String, DecisionRecord>);

impl History {
    /// For the autoscaler `only`, else for all. It is empty without the flag.
    pub(super) async fn read(args: &Args, only: Option<&str>) -> Result<Self, JournalError> {
        let mut history = Self::default();
        let Some(source) = args.history.clone().map(Source::of) else {
            return Ok(history);
        };
        let mut choice = Choice::open(source, Vec::new(), None).await?;
        choice.until = args.at;
        let mut keep = |record: DecisionRecord| {
            let key = format!("{}/{}", record.autoscaler.namespace, record.autoscaler.name);
            history.0.insert(key, record);
        };
        if let Some((namespace, name)) = only.and_then(|key| key.split_once('/')) {
            choice.narrow(namespace, name);
            choice.newest()?.into_iter().for_each(&mut keep);
        } else {
            choice.each(keep)?;
        }
        if history.0.is_empty() {
            output::to_stderr(format_args!("note: {}", choice.nothing()));
        }
        Ok(history)
    }

    pub(super) fn newest(&self, key: &str) -> Option<DecisionRecord> {
        self.0.get(key).cloned()
    }
}

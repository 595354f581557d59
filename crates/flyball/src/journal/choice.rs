//! Which recorded decisions a command reads.

use std::path::PathBuf;

use flyball_core::time::Instant;
use flyball_trace::DecisionRecord;

use super::JournalError;
use crate::cmd::explain;
use crate::when;

/// Where the decisions are, and which of them are meant.
#[derive(Debug, clap::Args)]
pub(crate) struct Choice {
    /// The folder with the records, one of its files, or the admin endpoint of a controller such as http://127.0.0.1:8357
    #[arg(value_name = "DIR")]
    pub(crate) from: PathBuf,

    /// Only this autoscaler, such as hpa/web
    #[arg(value_name = "hpa/NAME")]
    autoscaler: Option<String>,

    /// Only the autoscalers of this namespace
    #[arg(short, long)]
    namespace: Option<String>,

    /// Begin here, such as 14:05 (UTC) or 2026-09-14T10:00:00Z
    #[arg(long, value_name = "TIME", value_parser = when::instant)]
    pub(crate) since: Option<Instant>,

    /// End here [default: the last record]
    #[arg(long, value_name = "TIME", value_parser = when::instant)]
    until: Option<Instant>,
}

impl Choice {
    /// Calls `visit` with each of these decisions, in order; returns how many lines are no records.
    ///
    /// # Errors
    /// They can't be read.
    pub(crate) async fn each(
        &self,
        mut visit: impl FnMut(DecisionRecord),
    ) -> Result<usize, JournalError> {
        let since = self.since.map(|since| since.0);
        let wanted = |record| {
            if self.is_wanted(&record) {
                visit(record);
            }
        };
        super::read(&self.from, |records| records.each(since, wanted)).await
    }

    /// The same choice for one autoscaler, unless the command line names another one.
    pub(crate) fn of(&self, namespace: &str, name: &str) -> Self {
        let own = self.namespace.clone();
        Self {
            from: self.from.clone(),
            autoscaler: Some(self.autoscaler.clone().unwrap_or_else(|| name.to_owned())),
            namespace: Some(own.unwrap_or_else(|| namespace.to_owned())),
            ..*self
        }
    }

    fn is_wanted(&self, record: &DecisionRecord) -> bool {
        let name = self.autoscaler.as_deref();
        let name = name.map(explain::name_of);
        let namespace = self.namespace.as_deref();
        name.is_none_or(|name| record.autoscaler.name == name)
            && namespace.is_none_or(|one| record.autoscaler.namespace == one)
            && self.until.is_none_or(|until| record.at_ms <= until.0)
    }
}

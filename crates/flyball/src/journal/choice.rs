//! Which recorded decisions a command reads. It keeps none of them in memory.
//!
//! Earlier releases have recorded errors with their credentials and addresses, so those are removed here, too.

use std::path::PathBuf;

use flyball_core::time::Instant;
use flyball_explain::input::export::messages::cleaned_record;
use flyball_text::command_line::CommandLine;
use flyball_trace::journal::Reader;
use flyball_trace::record::DecisionRecord;

use super::JournalError;
use super::source::{ORIGIN, Source, SourceArgs};
use crate::exit::UsageError;
use crate::flags::NameArgs;
use crate::flags::names::{self, Name};
use crate::when;

/// Where the decisions are, and which of them are meant.
#[derive(Debug, clap::Args)]
#[command(mut_arg("record", |record| record.short('f').alias("filename")))]
pub(crate) struct ChoiceArgs {
    /// The folder with the records, one of its files, or the address of a controller; not with --record and --address
    #[arg(value_name = "DIR|URL")]
    from: Option<PathBuf>,

    #[command(flatten)]
    autoscaler: NameArgs,

    #[command(flatten)]
    source: SourceArgs,

    /// Only the autoscalers of this namespace
    #[arg(short, long)]
    pub(crate) namespace: Option<String>,

    /// The autoscalers of all namespaces, as without -n
    #[arg(short = 'A', long)]
    pub(crate) all_namespaces: bool,

    /// Begin here, such as 10m (ago), 14:05 (UTC) or 2026-09-14T10:00:00Z
    #[arg(long, alias = "since-time", value_name = "TIME", value_parser = when::instant)]
    pub(crate) since: Option<Instant>,

    /// End here [default: the last record]
    #[arg(long, value_name = "TIME", value_parser = when::instant)]
    pub(crate) until: Option<Instant>,
}

impl ChoiceArgs {
    /// Returns the arguments if they name one autoscaler, and no records. Records come first, unless the flags name a cluster.
    pub(crate) fn autoscaler_without_records(&self, names_cluster: bool) -> Option<NameArgs> {
        let first = self
            .from
            .clone()
            .filter(|_| self.source.source().is_none())?;
        let mut words = vec![first.to_string_lossy().into_owned()];
        words.extend_from_slice(&self.autoscaler.words);
        let autoscaler = NameArgs { words };

        let has_records = match Source::of(first) {
            // Many repositories have a folder such as `web` or `deploy/web`.
            Source::Path(path) if path.is_dir() || autoscaler.has_type() => {
                let newest = Reader::open(&path).and_then(|records| records.newest(|_| true));
                newest.is_ok_and(|newest| newest.is_some())
            }
            Source::Path(path) => path.exists(),
            Source::Address(_) => true,
        };

        (names_cluster || !has_records && (autoscaler.is_one() || autoscaler.has_type()))
            .then_some(autoscaler)
    }

    /// Whether there is neither an argument nor a flag with records.
    pub(crate) fn is_empty(&self) -> bool {
        self.from.is_none() && self.source.source().is_none()
    }

    pub(crate) async fn open(&self) -> crate::Result<Choice> {
        let mut from = self.from.clone();
        let mut words = self.autoscaler.words.clone();
        let source = self.source.source();
        let source = source.or_else(|| from.take().map(Source::of));
        let source =
            source.ok_or_else(|| UsageError(format!("name a folder or an address: {ORIGIN}")))?;
        // If a flag names the source, the first argument is a name, too.
        words.splice(..0, from.map(|word| word.to_string_lossy().into_owned()));
        let namespace = self.namespace.clone().filter(|_| !self.all_namespaces);
        let mut choice = Choice::open(source, names::parse(&words)?, namespace).await?;
        choice.since = self.since;
        choice.until = self.until;
        Ok(choice)
    }
}

/// Some of the decisions in a source.
#[derive(Debug)]
pub(crate) struct Choice {
    source: Source,
    records: Reader,
    /// None for all autoscalers.
    names: Vec<Name>,
    namespace: Option<String>,
    pub(crate) since: Option<Instant>,
    pub(crate) until: Option<Instant>,
}

impl Choice {
    /// All decisions on these autoscalers.
    pub(crate) async fn open(
        source: Source,
        mut names: Vec<Name>,
        namespace: Option<String>,
    ) -> Result<Self, JournalError> {
        let records = source.open().await?;
        if !source.is_pipe() {
            for name in &mut names {
                *name = recorded_reading(name, &records, namespace.as_deref());
            }
        }

        Ok(Self {
            records,
            source,
            names,
            namespace,
            since: None,
            until: None,
        })
    }

    /// Chooses one autoscaler, unless the command line names another one.
    pub(crate) fn narrow(&mut self, namespace: &str, name: &str) {
        if self.names.is_empty() {
            self.names.push(Name::autoscaler(name));
        }
        self.namespace.get_or_insert_with(|| namespace.to_owned());
    }

    /// Calls `visit` with each of these decisions, in order; returns how many lines are no records.
    pub(crate) fn each(
        &self,
        mut visit: impl FnMut(DecisionRecord),
    ) -> Result<usize, JournalError> {
        let unreadable = self
            .records
            .each(self.since.map(|since| since.0), |record| {
                if self.is_wanted(&record) {
                    visit(cleaned_record(&record).unwrap_or(record));
                }
            });
        unreadable.map_err(|source| self.source.unreadable(source))
    }

    /// The last decision until the end.
    pub(crate) fn newest(&self) -> Result<Option<DecisionRecord>, JournalError> {
        let newest = self.records.newest(|record| self.is_wanted(record));
        let newest = newest.map_err(|source| self.source.unreadable(source))?;
        Ok(newest.map(|record| cleaned_record(&record).unwrap_or(record)))
    }

    /// The error if there is none of these decisions.
    pub(crate) fn nothing(&self) -> JournalError {
        let names = self.names.iter().map(|name| format!("on {name}"));
        let namespace = self.namespace.iter();
        let namespace = namespace.map(|one| format!("in namespace {one}"));
        let time = self.since.or(self.until).map(|_| "at that time".to_owned());
        let which: Vec<_> = names.chain(namespace).chain(time).collect();
        let source = &self.source;
        let which = which.join(" ");
        JournalError::NoDecision(if which.is_empty() {
            format!("{source} has no decisions; {ORIGIN}")
        } else {
            let command = CommandLine::new("flyball timeline").arg(source);
            format!("{source} has no decision {which}: `{command}` lists the last hour")
        })
    }

    fn is_wanted(&self, record: &DecisionRecord) -> bool {
        let namespace = self.namespace.as_deref();
        (self.names.is_empty() || self.names.iter().any(|name| name.matches_record(record)))
            && namespace.is_none_or(|one| record.autoscaler.namespace == one)
            && self.until.is_none_or(|until| record.at_ms <= until.0)
    }
}

/// The first reading of a name for which there is a decision, or else the name itself.
fn recorded_reading(name: &Name, records: &Reader, namespace: Option<&str>) -> Name {
    let is_recorded = |reading: &Name| {
        let newest = records.newest(|record| {
            reading.matches_record(record)
                && namespace.is_none_or(|one| record.autoscaler.namespace == one)
        });
        newest.is_ok_and(|newest| newest.is_some())
    };

    name.readings()
        .find(is_recorded)
        .unwrap_or_else(|| name.clone())
}

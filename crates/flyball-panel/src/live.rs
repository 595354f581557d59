//! Shows the decisions of a running controller. The controller passes each decision on without
//! waiting. A page requests new decisions and gets the response as soon as there are any.

mod latest;
mod picture;
mod reading;
mod scenario;

use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::time::Duration;

use axum::http::HeaderMap;
use flyball_api::InputError;
use flyball_apiserver::Token;
use flyball_explain::input::export::messages::cleaned_record;
use flyball_explain::print::summary::{WebRow as Row, headline};
use flyball_explain::report::Report;
use flyball_explain::report::group::Group;
use flyball_panel_engine::Explained;
use flyball_trace::record::DecisionRecord;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::sync::{Notify, watch};

use self::latest::{Diagnosis, Latest};
use self::reading::Reading;

/// **Bound:** stored decisions of all autoscalers together, about 40 MB. The oldest are removed
/// first.
const REMEMBERED_MAX: usize = 20_000;

/// **Bound:** decisions in one response: two hours with a sync each 15 s.
const SHOWN_MAX: usize = 480;

/// Without new decisions, the page gets a response after this time, which shows that the server is
/// still running.
const PATIENCE: Duration = Duration::from_secs(5);

/// An autoscaler and its target from the cluster, or an error message.
pub type Manifests = Result<(Value, Value), String>;

/// Reads the manifests of an autoscaler (namespace, name) and of its target.
pub(crate) type ReadManifests =
    Box<dyn Fn(String, String) -> Pin<Box<dyn Future<Output = Manifests> + Send>> + Send + Sync>;

/// Receives decisions and serves them to pages. Clones share the decisions.
#[derive(Clone)]
pub struct Live(Arc<Shared>);

struct Shared {
    /// Required to see decisions.
    token: Token,
    /// The start of this process. Pages use it to notice a restart of the controller.
    began_ms: i64,
    read: ReadManifests,
    decisions: Mutex<VecDeque<DecisionRecord>>,
    /// The latest decision of each autoscaler that has one in `decisions`.
    latest: Mutex<BTreeMap<String, Arc<Latest>>>,
    diagnoses: Mutex<Arc<Diagnoses>>,
    /// `None` in a program that only passes on decisions.
    reading: Mutex<Option<Reading>>,
    /// The autoscaler that a page shows until the user chooses another one.
    first: OnceLock<String>,
    /// Notified by each request of a page.
    looks: Notify,
    /// The number of decisions and readings so far.
    count: watch::Sender<u64>,
}

/// The answers of `flyball explain`, which see more than a decision does.
#[derive(Default)]
struct Diagnoses {
    by_name: BTreeMap<String, Diagnosis>,
}

impl Diagnoses {
    /// The rows of the table. With a reader they never come from decisions, which fail without a connection.
    fn rows(&self, has_reader: bool, latest: &BTreeMap<String, Arc<Latest>>) -> Vec<Row> {
        let of_decision = |(name, it): (&String, &Arc<Latest>)| {
            let row = self.by_name.get(name).map(|one| &one.row);
            // A risk must not hide a problem that the decision shows.
            let row = row.filter(|row| row.group < Group::Risk || row.group <= it.row().group);
            row.unwrap_or_else(|| it.row()).clone()
        };

        let mut rows: Vec<_> = if has_reader {
            self.by_name.values().map(|one| one.row.clone()).collect()
        } else {
            latest.iter().map(of_decision).collect()
        };
        rows.sort();
        rows
    }
}

/// A request for new decisions.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Look {
    /// `namespace/name`. Default: the one that the command line names, or else the first of the rows
    autoscaler: Option<String>,
    /// The `count` of the last response.
    after: u64,
}

/// The response.
#[derive(Debug, Serialize)]
pub(crate) struct Sight {
    count: u64,
    began_ms: i64,
    autoscalers: Vec<String>,
    /// Those whose metrics ask for more than `maxReplicas`.
    stuck: Vec<String>,
    /// All autoscalers, in the order of `flyball explain`.
    rows: Vec<Row>,
    /// How many of them each group has.
    headline: String,
    /// Whether the rows come from the diagnosis, and not only from decisions.
    is_diagnosed: bool,
    #[serde(flatten)]
    reading: Option<Reading>,
    /// The facts and the next steps of `autoscaler`.
    diagnosis: Option<Diagnosis>,
    /// The autoscaler of `run`.
    autoscaler: Option<String>,
    /// The decisions, in the format of a simulated run.
    run: Option<Value>,
    /// The time of second 0 of the run.
    origin_ms: i64,
    /// The time of the latest decision.
    last_ms: i64,
}

impl fmt::Debug for Live {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Live").finish_non_exhaustive()
    }
}

impl Live {
    /// Creates an empty list of decisions. `token` is required to see them; `began_ms` is the
    /// current time.
    pub fn new(token: Token, began_ms: i64, read: ReadManifests) -> Self {
        Self(Arc::new(Shared {
            token,
            began_ms,
            read,
            decisions: Mutex::default(),
            latest: Mutex::default(),
            diagnoses: Mutex::default(),
            reading: Mutex::default(),
            first: OnceLock::new(),
            looks: Notify::new(),
            count: watch::Sender::new(0),
        }))
    }

    /// Adds a decision, including its steps. With its inputs, the page shows the answer of `flyball explain` for it.
    pub fn decided(&self, record: DecisionRecord) {
        let mut record = cleaned_record(&record).unwrap_or(record);
        let own = Arc::new(Latest::new(record.clone()));
        record.inputs = None;
        let mut decisions = self.decisions();
        let mut latest = self.latest();
        if decisions.len() == REMEMBERED_MAX
            && let Some(oldest) = decisions.pop_front()
        {
            let name = name(&oldest);
            let is_last = |it: &Arc<Latest>| it.record.at_ms == oldest.at_ms;
            if latest.get(&name).is_some_and(is_last) {
                latest.remove(&name);
            }
        }
        latest.insert(name(&record), own);
        decisions.push_back(record);
        drop((decisions, latest));
        self.0.count.send_modify(|count| *count += 1);
    }

    /// Waits until a page asks for decisions. An open page does that at least every five seconds.
    pub async fn looked_at(&self) {
        self.0.looks.notified().await;
    }

    /// Shows the answers of these reports in place of those for the latest decisions, until the next call. They are for trouble that
    /// a decision doesn't show, such as a quota.
    pub(crate) fn set_troubles(&self, reports: &[Report]) {
        let entry =
            |report: &Report| (report.explanation.autoscaler.clone(), Diagnosis::of(report));
        let by_name = reports.iter().map(entry).collect();
        *self.diagnoses() = Arc::new(Diagnoses { by_name });
    }

    /// Names the cluster of the live view. From now on, its table comes only from [`Self::show_reports`].
    pub fn show_cluster(&self, name: String) {
        self.change_reading(|reading| reading.cluster = name);
    }

    /// Makes these reports the table of the live view. They are those of all autoscalers.
    pub fn show_reports(&self, reports: &[Report], now_ms: i64) {
        self.set_troubles(reports);

        self.change_reading(|reading| {
            reading.read_ms = Some(now_ms);
            reading.failing_since_ms = None;
            reading.error = None;
        });
    }

    /// Keeps the table, and says why it is old, until there is a new one.
    pub fn show_failure(&self, why: String, now_ms: i64) {
        self.change_reading(|reading| {
            reading.failing_since_ms.get_or_insert(now_ms);
            reading.error = Some(why);
        });
    }

    /// Tells the pages how the reader is doing.
    fn change_reading(&self, change: impl FnOnce(&mut Reading)) {
        change(self.reading().get_or_insert_default());
        self.0.count.send_modify(|count| *count += 1);
    }

    /// Lets the live view open with this autoscaler, which is `namespace/name`. Only the first call has an effect.
    pub fn show_first(&self, autoscaler: String) {
        self.0.first.get_or_init(|| autoscaler);
    }

    /// Whether these headers have the token.
    pub(crate) fn lets_in(&self, headers: &HeaderMap) -> bool {
        self.0.token.is_shown_in(headers)
    }

    /// Responds as soon as there are decisions that the page does not have.
    pub(crate) async fn look(&self, look: &Look) -> Sight {
        self.0.looks.notify_waiters();
        let mut count = self.0.count.subscribe();
        let news = count.wait_for(|count| *count != look.after);
        // After the timeout, the response has no new decisions.
        let _ = tokio::time::timeout(PATIENCE, news).await;
        let count = *self.0.count.borrow();

        // A copy, so that the controller doesn't wait while decisions are explained.
        let latest = self.latest().clone();
        let stuck = latest
            .iter()
            .filter(|(_, it)| picture::is_stuck(&it.record));
        let stuck = stuck.map(|(name, _)| name.clone()).collect();

        let reading = self.reading().clone();
        let diagnoses = self.diagnoses().clone();
        let rows = diagnoses.rows(reading.is_some(), &latest);

        let autoscalers: Vec<_> = latest.into_keys().collect();
        let first = || Some(rows.first()?.autoscaler.clone());
        let chosen = look.autoscaler.as_ref().or_else(|| self.0.first.get());
        let autoscaler = chosen.cloned().or_else(first);

        let decisions = self.decisions();
        let shown = autoscaler
            .as_deref()
            .map(|wanted| newest(&decisions, wanted));
        let shown = shown.unwrap_or_default();
        drop(decisions);

        Sight {
            count,
            began_ms: self.0.began_ms,
            autoscalers,
            stuck,
            headline: headline(rows.iter().map(|row| row.group)),
            is_diagnosed: reading.as_ref().is_some_and(|it| it.read_ms.is_some()),
            reading,
            diagnosis: autoscaler
                .as_ref()
                .and_then(|name| diagnoses.by_name.get(name))
                .cloned(),
            rows,
            autoscaler,
            origin_ms: shown.first().map_or(0, |first| first.at_ms),
            last_ms: shown.last().map_or(0, |last| last.at_ms),
            run: picture::of(&shown),
        }
    }

    /// The decision of an autoscaler in the second that begins at `at_ms`.
    pub(crate) fn explain(&self, autoscaler: &str, at_ms: i64) -> Option<Explained> {
        let decisions = self.decisions();
        let mut own = decisions
            .iter()
            .rev()
            .filter(|record| is_of(record, autoscaler));
        own.find(|record| (at_ms..at_ms + 1000).contains(&record.at_ms))
            .map(Explained::of)
    }

    /// A scenario with the manifests and the recent load of an autoscaler.
    pub(crate) async fn scenario(&self, autoscaler: &str) -> Result<String, InputError> {
        let (namespace, name) = autoscaler.split_once('/').unwrap_or_default();
        let (hpa, target) = (self.0.read)(namespace.to_owned(), name.to_owned()).await?;
        let shown = newest(&self.decisions(), autoscaler);
        let latest = self.latest().get(autoscaler).cloned();
        let inputs = latest.as_ref().and_then(|it| it.record.inputs.as_ref());
        scenario::of(hpa, target, &shown, inputs.map(|it| &it.settings))
    }

    fn latest(&self) -> MutexGuard<'_, BTreeMap<String, Arc<Latest>>> {
        self.0.latest.lock().expect("no holder of this lock panics")
    }

    fn reading(&self) -> MutexGuard<'_, Option<Reading>> {
        self.0
            .reading
            .lock()
            .expect("no holder of this lock panics")
    }

    fn diagnoses(&self) -> MutexGuard<'_, Arc<Diagnoses>> {
        let diagnoses = self.0.diagnoses.lock();
        diagnoses.expect("no holder of this lock panics")
    }

    fn decisions(&self) -> MutexGuard<'_, VecDeque<DecisionRecord>> {
        self.0
            .decisions
            .lock()
            .expect("no holder of this lock panics")
    }
}

fn name(record: &DecisionRecord) -> String {
    format!("{}/{}", record.autoscaler.namespace, record.autoscaler.name)
}

fn is_of(record: &DecisionRecord, autoscaler: &str) -> bool {
    let whose = &record.autoscaler;
    autoscaler.split_once('/') == Some((&whose.namespace, &whose.name))
}

/// The latest decisions of an autoscaler, the oldest first.
fn newest(decisions: &VecDeque<DecisionRecord>, autoscaler: &str) -> Vec<DecisionRecord> {
    let own = decisions
        .iter()
        .rev()
        .filter(|record| is_of(record, autoscaler));
    let mut newest: Vec<_> = own.take(SHOWN_MAX).cloned().collect();
    newest.reverse();
    newest
}

#[cfg(test)]
mod tests;

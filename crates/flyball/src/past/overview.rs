//! The past of all autoscalers of a namespace or a cluster.
//!
//! **Bound:** only the autoscalers in progress have samples in memory. Of the others, a row remains.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use flyball_backtest::read::scrapes::ScrapeReader;
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_cluster::collect;
use flyball_cluster::collect::scaled_objects::summary_scope;
use flyball_explain::report::past::PastQuestion;
use flyball_explain::report::past::overview::{PastOverview, PastRow};
use flyball_explain::report::past::scrape::Scrapes;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use tokio::runtime::Handle;

use super::{FoundAutoscaler, NO_TWINS, PastRequest};
use crate::exit::{Context as _, Unexpected};
use crate::flags::NotFound;
use crate::{output, progress};

/// The autoscalers in progress, each with one query. By default, Prometheus runs 20 queries at once.
const PARALLEL: usize = 4;

impl PastRequest<'_> {
    pub(crate) async fn overview(&self, cluster: &Cluster) -> crate::Result<PastOverview> {
        let namespace = self.cluster.scope(cluster, self.all_namespaces);

        let questions = self.questions(cluster, namespace).await?;
        let unread = summary_scope(cluster, namespace).await.unread;
        let Some((_, first)) = questions.first() else {
            let text = match namespace {
                Some(name) => format!("namespace {name} has no autoscaler; -A looks in all"),
                None => "the cluster has no autoscaler".to_owned(),
            };
            return Err(NotFound::beside(output::harmless(&text), &unread).into());
        };
        let first = first.clone();
        let has_twins = questions.iter().any(|(found, _)| found.is_twin());

        let rows = self.rows(cluster, &first, questions).await;
        let rows = rows.map_err(|error| self.with_way_out(error))?;

        let mut overview = PastOverview::new(namespace, first.since_ms, first.until_ms, rows);
        overview
            .notes
            .extend(has_twins.then(|| NO_TWINS.to_owned()));
        overview.name_unchecked(unread);
        Ok(overview)
    }

    async fn questions(
        &self,
        cluster: &Cluster,
        namespace: Option<&str>,
    ) -> crate::Result<Vec<(FoundAutoscaler, PastQuestion)>> {
        let mut objects = collect::all_autoscalers::autoscalers(cluster, namespace).await?;
        objects.extend(collect::scaled_objects::without_autoscaler(cluster, namespace).await);
        let controller = self.controller_of(cluster)?;
        let shown = super::shown_flags(cluster).await;

        let mut questions = Vec::new();
        for found in objects
            .chunks(1)
            .filter_map(|one| FoundAutoscaler::new(cluster, one))
        {
            let question = self.question(&found, controller.clone(), shown)?;
            questions.push((found, question));
        }
        Ok(questions)
    }

    async fn rows(
        &self,
        cluster: &Cluster,
        first: &PastQuestion,
        questions: Vec<(FoundAutoscaler, PastQuestion)>,
    ) -> crate::Result<Vec<PastRow>> {
        let (client, address) = self
            .prometheus
            .connect(Some(cluster), &Clock::system())
            .await?;
        let context = || output::harmless(&address);

        let subjects: Vec<_> = questions
            .iter()
            .map(|(found, _)| found.subject.clone())
            .collect();
        self.prometheus
            .check_source(&client, &address, Some(cluster), &subjects)
            .await?;
        drop(subjects);

        let opened = ScrapeReader::open(client, &self.prometheus.cluster_label, first).await;
        let mut reader = opened.with_context(context)?;
        reader.is_for_overview = true;
        let reader = Arc::new(reader);

        let runtime = Handle::current();
        let rows = progress::watch("autoscalers", questions.len(), |done| {
            let tasks = stream::iter(questions)
                .map(|(found, question)| runtime.spawn(row(reader.clone(), found, question)));

            let rows = tasks.buffer_unordered(PARALLEL).map(|ended| {
                done.fetch_add(1, Ordering::Relaxed);
                ended.map_err(|error| Unexpected(error.to_string()))?
            });
            runtime.block_on(rows.try_collect())
        });
        rows.with_context(context)
    }
}

async fn row(
    reader: Arc<ScrapeReader>,
    found: FoundAutoscaler,
    question: PastQuestion,
) -> crate::Result<PastRow> {
    // The series with a twin's name are those of an HPA.
    let scrapes = if found.is_twin() {
        Scrapes::default()
    } else {
        reader
            .read(&found.subject, &question, &AtomicUsize::new(0))
            .await?
    };

    let mut row = PastRow::new(&question, &scrapes);
    if let Some(at_ms) = row.lost_pods_at_ms() {
        // The row is right without them.
        let nodes = reader.nodes_of_lost_pods(&found.subject, at_ms).await;
        row.nodes = nodes.unwrap_or_default();
    }
    Ok(row)
}

//! Explains all autoscalers of a namespace or a cluster: once, or as a table that stays current.

use flyball_api::selector::Selector;
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_cluster::collect::reader::Reader;
use flyball_cluster::diagnosis::compare_statuses;
use flyball_core::release::Release;
use flyball_explain::print::summary::row_of_report;
use flyball_explain::print::table::Table;
use flyball_explain::report::scaled_object::report_without_hpa;
use flyball_explain::report::{Report, only_for_rows};

use super::history::History;
use super::live::{report, with_flags};
use super::{Args, Unexplained, watch};
use crate::{flags, output, progress};

/// The result of one look at the cluster.
struct Overview {
    table: Table,
    /// Empty unless they are printed, because a large cluster's would take much memory.
    reports: Vec<Report>,
    /// A line for each autoscaler that can't be explained.
    errors: Vec<String>,
}

pub(super) async fn run(
    cluster: &Cluster,
    release: Option<Release>,
    args: &Args,
) -> crate::Result<()> {
    let read = async |reader: &mut Reader| Overview::read(cluster, reader, release, args).await;
    if args.watch {
        let mut printed = None;
        return watch::repeat(cluster, read, |overview| {
            show_again(overview.as_ref(), &mut printed, args)
        })
        .await;
    }

    let overview = progress::while_reading(cluster, read(&mut Reader::new(cluster))).await?;
    overview.print(args)?;
    match overview.errors.len() {
        0 => Ok(()),
        count => Err(Unexplained(count).into()),
    }
}

/// Redraws the table in a terminal. Other output is appended whenever the table differs from the `printed` one.
fn show_again(
    overview: Option<&Overview>,
    printed: &mut Option<String>,
    args: &Args,
) -> crate::Result<()> {
    let height = output::visible_rows().filter(|_| !args.prints_all_reports());
    if height.is_some() {
        output::clear()?;
    }

    let text = overview.map(|it| it.table.text(output::screen()));
    match (overview, height) {
        (Some(overview), Some(height)) => overview.draw(height)?,
        (Some(overview), None) if text != *printed => overview.print(args)?,
        _ => {}
    }
    *printed = text;
    Ok(())
}

impl Overview {
    async fn read(
        cluster: &Cluster,
        reader: &mut Reader,
        release: Option<Release>,
        args: &Args,
    ) -> crate::Result<Self> {
        let namespace = args.cluster.scope(cluster, args.all_namespaces);
        let selector = args.selector.clone().unwrap_or_else(Selector::everything);
        let history = History::read(args, None).await?;

        let entry = |report| {
            let row = row_of_report(&report);
            (row, args.prints_all_reports().then(|| Box::new(report)))
        };

        let collected = reader.overview(namespace, &selector).await?;
        let mut options = args.options(release, Some(collected.read_at()), args.pods);
        if !args.prints_all_reports() {
            only_for_rows(&mut options);
        }
        compare_statuses(&collected, &mut options);

        let found = collected.map(|objects| {
            let name = flags::metadata(&objects[0], "name").to_owned();
            report(objects, &history, options.clone(), args)
                .map(entry)
                .map_err(|error| format!("hpa/{name} can't be explained: {error}"))
        });

        let mut entries = Vec::new();
        let mut errors = Vec::new();
        for result in found {
            match result {
                Ok(entry) => entries.push(entry),
                Err(error) => errors.push(output::harmless(&error)),
            }
        }

        let alone = collected.without_hpa();
        for scaled in alone.iter().filter(|one| args.selects(one)) {
            entries.push(entry(with_flags(report_without_hpa(scaled), args)));
        }

        entries.sort_by(|(one, _), (other, _)| one.cmp(other));
        let (rows, reports): (Vec<_>, Vec<_>) = entries.into_iter().unzip();
        let scope = collected.scope();

        Ok(Self {
            table: Table::new(rows, Some(scope), args.output.listing(args.details)),
            reports: reports.into_iter().flatten().map(|one| *one).collect(),
            errors,
        })
    }

    fn print(&self, args: &Args) -> crate::Result<()> {
        self.errors.iter().for_each(output::to_stderr);

        if args.prints_all_reports() {
            args.print(&self.reports)?;
        }
        if args.output.is_text() {
            let gap = if self.reports.is_empty() { "" } else { "\n" };
            let table = self
                .table
                .first_screen(output::visible_rows(), output::screen());
            output::text(&format!("{gap}{table}"))?;
        }
        Ok(())
    }

    /// Fills an empty terminal. The time shows whether the table is still current.
    fn draw(&self, height: usize) -> crate::Result<()> {
        let screen = output::screen();
        let time = flyball_api::time::print(Clock::system().now_ms());

        let mut end: String = self
            .errors
            .iter()
            .map(|error| screen.line("", error))
            .collect();
        end += &screen.line("", &format!("Read at {time}. End with Ctrl-C."));

        let room = height.saturating_sub(screen.height(&end));
        Ok(output::text(
            &(self.table.text_within(room, screen) + &end),
        )?)
    }
}

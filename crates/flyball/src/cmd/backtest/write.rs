//! `flyball backtest --write`: tells the search what the repository remembers and what it can take, and then writes the advice.
//! `flyball_render::repository` finds and proves the places.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;

use flyball_backtest::advised::Advised;
use flyball_backtest::cuts::file::CutsFile;
use flyball_backtest::cuts::value_at;
use flyball_backtest::subject::Subject;
use flyball_backtest::{Backtest, Report};
use flyball_lint::fix::valid::new_problem;
use flyball_render::repository::Repository;
use flyball_render::repository::matching::Advice;
use flyball_render::repository::origin::Origin;
use flyball_render::repository::place::{Placed, PlacedField, Wanted};
use flyball_text::command_line::CommandLine;
use serde_json::Value;

use super::cuts_on_disk::CutsOnDisk;
use super::pull_request::{PullRequest, Unwritten, Written};
use super::{Args, repository};
use crate::exit::{Context as _, Unexpected};
use crate::{output, text_file};

/// **Bound:** the further searches for a workload. Each can want a field that the one before it didn't.
const ROUNDS_MAX: usize = 5;

/// The repository of `--write`, and the workloads that it is opened for.
pub(super) struct Destination<'d> {
    args: &'d Args,
    folder: &'d Path,
    owners: Vec<Value>,
    subjects: Vec<Subject>,
    /// It is opened as late as possible, because a file that changes after it was read stops the write.
    repository: OnceCell<Rc<Repository>>,
    cuts: CutsOnDisk,
    /// The names of the workloads with a value that a person has changed since the last run.
    changed_by_hand: Vec<String>,
    /// The names of those with a cut that only the record has shown.
    cut_in_record: Vec<String>,
}

/// Advice with its places.
pub(super) struct Plan {
    /// For each of the [`Destination::services`].
    wanted: Vec<Result<Vec<Wanted>, String>>,
    placed: Placed,
    /// The first advice of those that were searched again, by their positions among the subjects.
    given_up: BTreeMap<usize, Unwritten>,
}

impl<'d> Destination<'d> {
    /// Gives the `subjects` their earlier cuts. `now` is the end of the record, in Unix seconds.
    pub(super) fn new(
        args: &'d Args,
        folder: &'d Path,
        owners: Vec<Value>,
        subjects: &mut [Subject],
        now: i64,
    ) -> crate::Result<Self> {
        let mut destination = Self {
            args,
            folder,
            owners,
            subjects: subjects.to_vec(),
            repository: OnceCell::new(),
            cuts: CutsOnDisk::read(folder, &args.render.options())?,
            changed_by_hand: Vec::new(),
            cut_in_record: Vec::new(),
        };

        for subject in subjects {
            destination.recall(subject, now)?;
        }
        Ok(destination)
    }

    fn recall(&mut self, subject: &mut Subject, now: i64) -> crate::Result<()> {
        if !self.cuts.file.may_have(subject) {
            return Ok(());
        }
        let repository = self.repository()?;
        let [autoscaler, workload] = subject.objects();
        let Some(Origin { sources, rendered }) = repository.origin_of(&autoscaler, &workload)
        else {
            return Ok(());
        };

        let file = &mut self.cuts.file;
        file.follow(subject, &sources, |source| repository.is_gone(source));
        if file.recall(subject, &sources, &rendered, now) {
            self.changed_by_hand.push(crate::flags::key(&workload));
        }
        Ok(())
    }

    fn repository(&self) -> crate::Result<Rc<Repository>> {
        if let Some(repository) = self.repository.get() {
            return Ok(repository.clone());
        }
        let opened = repository::open(self.args, self.folder, &self.owners, Some(&self.subjects))?;
        Ok(self.repository.get_or_init(|| Rc::new(opened)).clone())
    }

    /// Those whose advice belongs in a repository.
    fn services<'r>(&self, report: &'r Report) -> Vec<Advised<'r>> {
        let mut services = report.advised(&self.subjects);
        services.retain(|service| service.operator.is_none());
        services
    }

    /// Finds the places for the advice of a backtest. A workload with a field that has none is searched again without it, by `replay`.
    pub(super) fn plan(
        &self,
        backtest: &mut Backtest,
        replay: impl Fn(&mut Backtest) -> crate::Result<()>,
    ) -> crate::Result<Plan> {
        let repository = self.repository()?;
        let objects: Vec<_> = self.subjects.iter().flat_map(Subject::objects).collect();
        let mut given_up = BTreeMap::<usize, Unwritten>::new();
        let mut rounds = 0..ROUNDS_MAX;

        loop {
            let report = backtest.report();
            let services = self.services(&report);
            let wanted = services.iter().map(|service| {
                repository.wanted_for(&Advice {
                    autoscaler: &service.autoscaler,
                    workload: &service.workload,
                    fields: service.fields,
                    workload_patch: &service.workload_patch,
                    all_objects: &objects,
                })
            });
            let wanted: Vec<_> = wanted.collect();
            let placed = repository.place(&wanted, &new_problem);

            if rounds.next().is_some() {
                for field in &placed.unplaced {
                    let service = &services[field.service];
                    let why = placed.services[field.service]
                        .as_ref()
                        .err()
                        .map_or("", String::as_str);
                    given_up
                        .entry(service.subject)
                        .or_insert_with(|| Unwritten::new(service, why))
                        .add_reason(why);
                    backtest.do_without(
                        service.subject,
                        &field.path,
                        field.container.as_deref(),
                        field.shared.as_ref(),
                    );
                }
            }
            if backtest.unread() == 0 {
                return Ok(Plan {
                    wanted,
                    placed,
                    given_up,
                });
            }
            replay(backtest)?;
        }
    }

    /// Prints the text for the pull request, and writes the advice of the last `report`. Fails if some advice is unwritten.
    pub(super) fn write(mut self, plan: &Plan, report: &Report) -> crate::Result<()> {
        let services = self.services(report);
        self.remember(&services, &plan.placed, report)?;
        let cuts = self.cuts.change();
        let pull_request = self.pull_request(&services, plan, report)?;

        // A second run would only find that the files have the advice, so the text must be out before they change.
        let options = self.args.render.options();
        text_file::check_unchanged(&options)?;
        output::important(&pull_request.markdown()).with_context(|| {
            "can't print the text for the pull request, so nothing was written".to_owned()
        })?;
        let files: Vec<_> = cuts.iter().chain(&plan.placed.files).cloned().collect();
        text_file::change_all(&files, &options)?;

        if let Some(cuts) = cuts {
            let command = CommandLine::new("git add").arg(cuts.path.display());
            output::to_stderr(format_args!(
                "the next run needs to know these changes, so also commit: {command}"
            ));
        }
        match pull_request.refused.len() {
            0 => Ok(()),
            count => Err(Unexpected(format!(
                "the advice for {count} of {} services was not written",
                count + pull_request.written.len()
            ))
            .into()),
        }
    }

    /// Adds the cuts in the record to the file, and the values that are written now.
    fn remember(
        &mut self,
        services: &[Advised<'_>],
        placed: &Placed,
        report: &Report,
    ) -> crate::Result<()> {
        let written: BTreeMap<_, &[PlacedField]> = services
            .iter()
            .zip(&placed.services)
            .filter_map(|(service, fields)| Some((service.subject, fields.as_deref().ok()?)))
            .collect();

        for (position, subject) in self.subjects.iter().enumerate() {
            let fields = written.get(&position).copied().unwrap_or_default();
            if subject.is_of_operator()
                || fields.is_empty() && !CutsFile::has_recorded_cut(subject, report)
            {
                continue;
            }

            let [autoscaler, workload] = subject.objects();
            if let Some(origin) = self.repository()?.origin_of(&autoscaler, &workload) {
                let values = fields.iter().filter_map(|field| {
                    Some((
                        value_at(&field.path, field.container.as_deref())?,
                        &field.new,
                    ))
                });
                if self
                    .cuts
                    .file
                    .remember(subject, &origin.sources, report, values)
                {
                    self.cut_in_record.push(crate::flags::key(&workload));
                }
            }
        }
        Ok(())
    }

    /// What has become of the advice for each workload.
    fn pull_request<'p>(
        &'p self,
        services: &'p [Advised<'p>],
        plan: &'p Plan,
        report: &'p Report,
    ) -> crate::Result<PullRequest<'p>> {
        let repository = self.repository()?;
        let mut given_up = plan.given_up.clone();
        let mut written = Vec::new();
        let mut refused = Vec::new();
        let mut elsewhere = Vec::new();

        for ((service, wanted), fields) in
            services.iter().zip(&plan.wanted).zip(&plan.placed.services)
        {
            let first = given_up.remove(&service.subject);
            match fields {
                Ok(fields) => {
                    let revision = wanted
                        .iter()
                        .flatten()
                        .find_map(|wanted| repository.other_revision(wanted));
                    written.push(Written {
                        service,
                        fields,
                        revision,
                        given_up: first,
                    });
                }
                Err(why) if service.autoscaler.is_null() && !repository.has(&service.workload) => {
                    elsewhere.push(Unwritten::new(service, why));
                }
                Err(why) => {
                    let mut unwritten = first.unwrap_or_else(|| Unwritten::new(service, why));
                    unwritten.add_reason(why);
                    refused.push(unwritten);
                }
            }
        }

        // Without the fields that have no place, nothing is left of their advice.
        refused.extend(given_up.into_values());
        for service in report.advised(&self.subjects) {
            elsewhere.extend(service.operator.map(|owner| {
                Unwritten::new(
                    &service,
                    &format!("an operator makes it from {owner}, so change it there"),
                )
            }));
        }
        Ok(PullRequest {
            report,
            placed: &plan.placed,
            written,
            refused,
            elsewhere,
            changed_by_hand: &self.changed_by_hand,
            cut_in_record: &self.cut_in_record,
        })
    }
}

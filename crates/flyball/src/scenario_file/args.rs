//! The arguments that `simulate` and `tune` share, and the steps from them to scenarios.

use std::path::Path;

use flyball_hpa::assist::Way;
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::read::Document;
use flyball_scenario::scenario::same_load::{is_note_on_load, share_load};
use flyball_scenario::sweep::Axis;
use flyball_scenario::sweep::variants::Variants;
use flyball_sim::figures::yardstick::Yardstick;

use super::annotations::AnnotationPath;
use super::load::Loads;
use super::source::reviewed;
use super::{
    LoadArgs, MeasureArgs, Origin, Source, changes, cluster, files, period, with_assumptions,
};
use crate::cmd::lint::Linter;
use crate::connection::ClusterArgs;
use crate::exit::UsageError;
use crate::flags::{Arguments, FileArgs};
use crate::release::{self, Named};

/// **Bound:** the scenarios of a sweep that are in memory at once.
const VARIANTS_MAX: usize = 1000;

/// A scenario, with changes.
#[derive(Debug, clap::Args)]
#[command(mut_group("files", |files| files.required(true)))]
#[command(mut_arg("paths", |paths| paths.value_name("FILE|DIR|NAME|-").help("With --load, manifests or an autoscaler: web, shop/web, hpa/web or deploy/web. Or a scenario file, or a built-in one such as article-ramp; - reads the standard input")))]
pub(crate) struct ScenarioArgs {
    #[command(flatten)]
    files: FileArgs,

    #[command(flatten)]
    load: LoadArgs,

    /// Which autoscaler, if the files have several: web, shop/web, hpa/web or deploy/web
    #[arg(long, value_name = "NAME")]
    hpa: Option<String>,

    #[command(flatten)]
    cluster: ClusterArgs,

    #[command(flatten)]
    measure: MeasureArgs,

    /// Change a field or an option, such as target=60, min=4, request=250m, tolerance=0, startup=45s, paused=down or spec.maxReplicas=20
    #[arg(long = "set", visible_alias = "option", value_name = "PATH=VALUE")]
    set: Vec<String>,

    /// Decide as this release of Kubernetes: 1.31 to 1.38, or cluster for that of a bundle. Also upstream (1.37.2), upstream-1.32 or
    /// fraction (not rounded)
    #[arg(long, value_name = "NAME", value_parser = release::profile)]
    profile: Option<Named>,
}

impl ScenarioArgs {
    /// The only scenario, with its changes. What it assumes about manifests is added to `assumed`, and
    /// the paths of `swept` become those of the scenario. With `assist`, it keeps a period that its cluster doesn't use.
    pub(crate) fn source(
        &self,
        assumed: &mut Vec<String>,
        swept: &mut [Axis],
        assist: Option<Way>,
    ) -> crate::Result<Source> {
        let mut sources = self.sources_assuming(assumed, swept, assist)?;
        if sources.is_empty() {
            let why = "there is nothing to simulate in it: give manifests with an autoscaler, or a scenario";
            return Err(UsageError(why.to_owned()).into());
        }
        if sources.len() > 1 {
            let found = sources.len();
            let why =
                format!("there are {found} scenarios: give one; --compare FILE runs a second one");
            return Err(UsageError(why).into());
        }
        Ok(sources.remove(0))
    }

    /// All scenarios, with their changes. What they assume about manifests is added to `assumed`.
    pub(crate) fn sources(&self, assumed: &mut Vec<String>) -> crate::Result<Vec<Source>> {
        self.sources_assuming(assumed, &mut [], None)
    }

    /// Whether the arguments name an autoscaler of a cluster.
    pub(crate) fn reads_cluster(&self) -> bool {
        self.arguments().paths.is_empty()
    }

    /// The flags with which kubectl reaches the same cluster.
    pub(crate) fn kubectl_flags(&self) -> Vec<String> {
        self.cluster.config.kubectl_flags()
    }

    fn arguments(&self) -> Arguments {
        Arguments::paths_first(&self.files, self.cluster.is_given())
    }

    fn sources_assuming(
        &self,
        assumed: &mut Vec<String>,
        swept: &mut [Axis],
        assist: Option<Way>,
    ) -> crate::Result<Vec<Source>> {
        let loads = Loads::new(&self.load);
        let hpa = self.hpa.as_deref();
        let arguments = self.arguments();
        let set = changes::parse(&self.set)?;
        let tried = changes::annotations(set.iter().chain(&*swept));

        let mut read = if self.reads_cluster() {
            let live = cluster::read(&arguments, &self.cluster)?;
            vec![Source::of_objects(
                live.objects,
                live.minor_version,
                live.unused_periods,
                &loads,
                hpa,
                &tried,
                assumed,
            )?]
        } else {
            files::of_arguments(&arguments, &loads, hpa, &tried, assumed)?
        };

        if assist.is_none() {
            for (source, _) in &mut read {
                period::as_in_cluster(source, assumed)?;
            }
        }

        if !assumed.is_empty() && changes::annotations(&set).len() < set.len() {
            assumed.push(
                "where --set gives a value, it replaces the one in the notes above".to_owned(),
            );
        }

        let mut unchanged = Vec::new();
        for (source, _) in &mut read {
            unchanged.push(self.without_set(source, &loads));
            source.variants = self.variants(source, &loads, &set, swept)?;
            assumed.extend(changes::note_on_behavior(source, set.iter().chain(&*swept)));
            self.change(source, swept)?;
            assumed.extend(changes::warning_on_quota(source, set.iter().chain(&*swept)));
        }
        let mut sources = reviewed(read, &loads, assumed);

        for (source, unchanged) in sources.iter_mut().zip(unchanged) {
            let fit = source.export.compare(&source.document, unchanged.as_ref());
            assumed.extend(fit.map(|it| it.to_string()));
        }
        Ok(sources)
    }

    /// The scenario without `--set`, if there is such a flag.
    fn without_set(&self, source: &Source, loads: &Loads<'_>) -> Option<Document> {
        if self.set.is_empty() {
            return None;
        }

        let annotated = source.annotated.as_ref();
        let unannotated = annotated.and_then(|_| source.with_annotations(loads, &[]).ok());
        Some(unannotated.map_or_else(|| source.document.clone(), |it| it.document))
    }

    /// Applies `--set` and `--profile`. The paths of `swept` become those of the scenario.
    fn change(&self, source: &mut Source, swept: &mut [Axis]) -> crate::Result<()> {
        changes::apply(&self.set, source, swept)?;

        let choice = self.load.render.choice(self.profile);
        let has_own = !source.document.value()["controller"]["profile"].is_null();
        if (self.profile.is_some() || !has_own)
            && let Some(profile) = choice.scenario_profile(choice.release(source.minor_version)?)
        {
            source
                .document
                .set("controller.profile", profile.into())
                .map_err(UsageError)?;
        }
        Ok(())
    }

    /// Makes the scenario of manifests again for each value of the annotations among the `swept` fields.
    fn variants(
        &self,
        source: &Source,
        loads: &Loads<'_>,
        set: &[Axis],
        swept: &[Axis],
    ) -> crate::Result<Variants> {
        let annotation = |(at, axis): (usize, &Axis)| Some((at, AnnotationPath::of(&axis.path)?));
        let (positions, paths): (Vec<_>, Vec<_>) =
            swept.iter().enumerate().filter_map(annotation).unzip();
        if positions.is_empty() || source.annotated.is_none() {
            return Ok(Variants::default());
        }

        let counts = positions.iter().map(|at| swept[*at].values.len());
        if counts.fold(1, usize::saturating_mul) > VARIANTS_MAX {
            let why = format!(
                "--sweep: options and annotations can have up to {VARIANTS_MAX} combinations; use fewer values"
            );
            return Err(UsageError(why).into());
        }

        Variants::new(swept, positions, |values| {
            let mut tried = changes::annotations(set);
            tried.extend(paths.iter().cloned().zip(values));

            let mut variant = source.with_annotations(loads, &tried)?;
            period::as_in_cluster(&mut variant, &mut Vec::new())?;
            self.change(&mut variant, &mut swept.to_vec())?;
            Ok(variant.document)
        })
    }

    /// Checks the same files as `flyball lint` would without a configuration.
    pub(crate) fn linter(&self) -> std::io::Result<Linter> {
        let options = self.load.render.options();
        Linter::of_paths(
            self.arguments().paths,
            options,
            flyball_lint::config::Config::default(),
        )
    }

    /// What overload is, and what pods cost.
    pub(crate) fn yardstick(&self, source: &Source) -> Yardstick {
        let mut yardstick = self.measure.yardstick(None);
        source.export.apply_to(&mut yardstick);
        yardstick.old_targets.clone_from(&source.old_targets);
        yardstick
    }

    /// The scenario to compare with `first`. Manifests get its load.
    pub(crate) fn other(&self, file: &Path, first: &mut Scenario) -> crate::Result<Scenario> {
        let hpa = self
            .hpa
            .clone()
            .or_else(|| self.arguments().name_in_files());
        let mut load = self.load.clone();
        load.is_compared = true;

        let sources = with_assumptions(|assumed| {
            let sources =
                files::read_all(&Arguments::of_path(file), &load, hpa.as_deref(), assumed);
            assumed.retain(|note| !is_note_on_load(note, first));
            sources
        })?;

        let nothing = || UsageError(format!("{} has no scenario", file.display()));
        let source = sources.first().ok_or_else(nothing)?;

        let mut other = source.scenario()?;
        if let Origin::Manifests(_) = source.origin {
            share_load(first, &mut other)?;
        }
        Ok(other)
    }
}

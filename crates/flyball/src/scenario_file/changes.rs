//! Applies `--set` to a scenario, and reports the problems that `--set` or `--sweep` cause.

use flyball_advice::Start;
use flyball_manifest::Problem;
use flyball_manifest::keda::SCALED_OBJECT;
use flyball_scenario::scenario::read::Refused;
use flyball_scenario::sweep::{self, Axis};
use flyball_sim::figures::cost::PodSize;

use super::annotations::{AnnotationPath, Tried};
use super::{Source, fields, names, units};
use crate::exit::{ManifestsRefused, UsageError};
use crate::output;

/// The changes of `--set`, each with its one value.
pub(super) fn parse(set: &[String]) -> Result<Vec<Axis>, UsageError> {
    let change = |text: &String| {
        let (path, value) = text
            .split_once('=')
            .ok_or_else(|| UsageError(format!("--set {text}: write PATH=VALUE")))?;
        Ok(Axis {
            path: path.to_owned(),
            values: vec![sweep::scalar(value)],
        })
    };
    set.iter().map(change).collect()
}

/// The annotations among these changes, each with its first value.
pub(super) fn annotations<'a>(changes: impl IntoIterator<Item = &'a Axis>) -> Vec<Tried> {
    let tried = |change: &Axis| {
        Some((
            AnnotationPath::of(&change.path)?,
            change.values.first()?.clone(),
        ))
    };
    changes.into_iter().filter_map(tried).collect()
}

/// Applies `--set`, apart from the annotations that the manifests of the `source` have got already. A problem that the scenario did
/// not have before is reported for the flag, and not for a line of a file. The paths of `swept` become those of the scenario.
pub(super) fn apply(set: &[String], source: &mut Source, swept: &mut [Axis]) -> crate::Result<()> {
    if set.is_empty() {
        return Ok(fields::resolve(source, swept)?);
    }
    let unchanged = source.document.clone();

    let workloads = unchanged.value()["workloads"]
        .as_array()
        .into_iter()
        .flatten();
    let wanted = workloads.filter(|it| names::selects(source.hpa.as_deref(), &it["hpa"]));
    source.sizes_before_set = wanted
        .map(|it| PodSize::of_manifest(&it["deployment"]))
        .collect();

    // All are resolved together, because one of them can change the version or the kind of the autoscaler.
    let mut changes = parse(set)?;
    changes
        .retain(|change| source.annotated.is_none() || AnnotationPath::of(&change.path).is_none());
    changes.splice(..0, swept.to_vec());
    fields::resolve(source, &mut changes)?;

    for Axis { path, mut values } in changes.split_off(swept.len()) {
        if path.ends_with("deployment.spec.replicas") {
            source.export.start = Start::Fixed;
        }

        let result = source.document.set(&path, values.remove(0));
        result.map_err(|why| UsageError(format!("--set {why}")))?;
    }
    swept.clone_from_slice(&changes);

    match source.document.scenario() {
        Err(refused) if unchanged.scenario().is_ok() => Err(refuse_flag(
            &format!("--set {}", set.join(" --set ")),
            &refused,
        )),
        _ => Ok(()),
    }
}

/// A quota is simulated as a number of today's pods. This warns if the `changes` give the pods another size, but leave that number.
pub(super) fn warning_on_quota<'a>(
    source: &Source,
    changes: impl IntoIterator<Item = &'a Axis>,
) -> Option<String> {
    let paths: Vec<_> = changes.into_iter().map(|it| it.path.as_str()).collect();
    let is_size = |path: &&str| *path == "request" || path.contains(".resources");
    if !paths.iter().any(is_size) || paths.iter().any(|path| path.ends_with("quota")) {
        return None;
    }

    let workloads = source.document.value()["workloads"].as_array()?.iter();
    let mut wanted = workloads.filter(|it| names::selects(source.hpa.as_deref(), &it["hpa"]));
    let pods = wanted.find_map(|it| it["quota"].as_i64())?;
    Some(format!(
        "warning: the quota stays at {pods} pods, although their size changes; if it limits CPU or memory, add --set quota=N"
    ))
}

/// An HPA with any `behavior` has other limits than one without. So even a field's default value can change the results.
pub(super) fn note_on_behavior<'a>(
    source: &Source,
    changes: impl IntoIterator<Item = &'a Axis>,
) -> Option<String> {
    let paths = changes.into_iter().map(|it| fields::long_name(&it.path));
    let paths: Vec<_> = paths.filter(|it| it.contains("spec.behavior")).collect();
    // Who sets the policies expects that.
    if paths.is_empty() || paths.iter().any(|it| it.contains("scaleUp.policies")) {
        return None;
    }

    let workloads = source.document.value()["workloads"].as_array()?.iter();
    let mut autoscalers = workloads.map(|it| &it["hpa"]);
    let hpa = autoscalers.find(|hpa| names::selects(source.hpa.as_deref(), hpa))?;
    let is_new = hpa["kind"] != SCALED_OBJECT && hpa["spec"]["behavior"].is_null();

    is_new
        .then(|| "note: adding spec.behavior also changes how fast an HPA may scale up".to_owned())
}

/// Prints the problems that `flag`, a `--set` or `--sweep` with its value, has caused.
pub(crate) fn refuse_flag(flag: &str, refused: &Refused) -> crate::CommandError {
    for problem in &refused.0 {
        let without_line = Problem {
            line: 0,
            ..with_short_names(units::in_plain_words(problem.clone()))
        };
        output::to_stderr(output::problem(flag, &without_line));
    }
    output::to_stderr(format_args!("    note: {}", fields::HELP));

    ManifestsRefused {
        problems: refused.0.len(),
    }
    .into()
}

/// A path that nothing else explains is taken for a field of the workload. For `window`, the list of those fields would mislead.
fn with_short_names(problem: Problem) -> Problem {
    let name = problem.field.split_once("].").map(|(_, name)| name);
    let is_window = name.is_some_and(|name| {
        !name.contains('.') && (name.contains("window") || name.contains("stabilization"))
    });
    if !is_window {
        return problem;
    }

    Problem {
        field: String::new(),
        message: "unknown path".to_owned(),
        advice: "did you mean up-window or down-window?".to_owned(),
        ..problem
    }
}

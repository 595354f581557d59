//! Why no rule has a metric: the step at which the nearest rule loses it.
//!
//! Which rule is the nearest is a guess, so each sentence only states what that rule does. Any user can get these sentences. They name
//! series and labels, but never the value of a label.

use flyball_series::source::request::{Request, Subject};

use super::{Catalog, Listing, described_kind};
use crate::adapter::kinds::{Kinds, ObjectKind};
use crate::adapter::rule::Rule;
use crate::adapter::selectors::{SeriesSelector, name_list};
use crate::target::distance;

/// Names that differ in more letters are not taken for a typo.
const TYPO_MAX: usize = 2;
/// A shorter name is a part of too many others.
const STEM_MIN: usize = 4;

/// What a rule has to do with a metric, the nearest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Nearness {
    /// It makes the metric for other kinds.
    Makes,
    /// It has that name in its text, or would make it without its filters.
    Names,
    MakesInOtherApi,
    /// It has a series with that name.
    HasSeries,
    /// It has no series, and its names have this form.
    MayMake,
    /// One of its names differs in this many letters.
    Resembles(usize),
}

/// What a rule does with a series, the last step first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    NoLabel,
    Renamed,
    FilteredOut,
    NotMatched,
    NoSeries,
}

/// A step, and the sentence about it without the title of the rule.
type Loss = (Step, String);

impl Catalog {
    /// Why [`Self::find`] has no rule for a request; `None` if no rule has anything like its metric.
    pub fn why_missing(&self, request: &Request<'_>, kinds: &Kinds) -> Option<String> {
        let kind = match described_kind(request, kinds) {
            Ok(kind) => kind,
            Err(why) => return Some(why),
        };

        let mut losses = Vec::new();
        for rule in self.config.rules_for(&request.subject).iter().rev() {
            let own = self.losses(rule, request.metric, kind).into_iter();
            losses.extend(own.map(|(nearness, loss)| (nearness, loss, &**rule)));
        }
        losses.extend(self.in_other_api(request));

        let nearest = losses
            .iter()
            .min_by_key(|(nearness, (step, _), _)| (nearness, step));
        let (nearness, (_, why), rule) = nearest?;
        Some(match nearness {
            Nearness::MayMake | Nearness::Resembles(_) => {
                format!("no rule has this name now; {} {why}", rule.title)
            }
            _ => format!("{} {why}", rule.title),
        })
    }

    fn losses(
        &self,
        rule: &Rule,
        metric: &str,
        kind: Option<&ObjectKind>,
    ) -> Vec<(Nearness, Loss)> {
        let is_stated = rule.states(metric);
        let listing = self.listings.get(&rule.title);

        let Some(listing) = listing.filter(|listing| !listing.series.is_empty()) else {
            let may_make = rule.may_make(metric) && (listing.is_none() || rule.suggests(metric));
            let of_series = rule
                .only_series()
                .and_then(|series| nearness(rule, series, metric));
            let of_name = rule.stated_metric().and_then(|name| typo(&name, metric));
            let all = [
                is_stated.then_some(Nearness::Names),
                may_make.then_some(Nearness::MayMake),
                of_series,
                of_name,
            ];

            let nearest = all.into_iter().flatten().min();
            return Vec::from_iter(
                nearest.map(|it| (it, (Step::NoSeries, self.why_no_series(rule)))),
            );
        };

        if let Some((series, kind)) = listing
            .metrics
            .get(metric)
            .and_then(|all| all.last())
            .zip(kind)
        {
            return vec![(Nearness::Makes, no_label(rule, listing, series, kind))];
        }

        let by_series = listing.series.keys().filter_map(|series| {
            let stated = is_stated.then_some(Nearness::Names);
            Some((stated.or_else(|| nearness(rule, series, metric))?, series))
        });
        let by_metric = listing
            .metrics
            .iter()
            .filter_map(|(name, series)| Some((typo(name, metric)?, series.last()?)));

        let nearest = by_series.chain(by_metric).min();
        Vec::from_iter(nearest.map(|(nearness, series)| (nearness, fate(rule, series))))
    }

    fn in_other_api(&self, request: &Request<'_>) -> Option<(Nearness, Loss, &Rule)> {
        let (other, why) = match request.subject {
            Subject::External => (
                Subject::Pods,
                "has it only for the types Pods and Object; the type External needs one of externalRules",
            ),
            _ => (Subject::External, "has it only for the type External"),
        };

        let (rule, _) = self
            .listed(&other)
            .find(|(_, listing)| listing.metrics.contains_key(request.metric))?;
        Some((
            Nearness::MakesInOtherApi,
            (Step::NoLabel, why.to_owned()),
            rule,
        ))
    }

    /// Why a rule makes no metric at all, without its title.
    pub(super) fn why_no_metrics(&self, rule: &Rule) -> String {
        let listing = self.listings.get(&rule.title);
        let Some((listing, first)) = listing.and_then(|it| Some((it, it.series.keys().next()?)))
        else {
            return self.why_no_series(rule);
        };

        let (_, why) = match listing.metrics.iter().find(|(name, _)| !name.is_empty()) {
            Some((_, series)) => no_label(rule, listing, &series[0], &ObjectKind::pod()),
            None => fate(rule, first),
        };
        why
    }

    fn why_no_series(&self, rule: &Rule) -> String {
        const START: &str = "finds no series with its seriesQuery";

        if !self.listings.contains_key(&rule.title) {
            return self.why_unlisted(rule);
        }
        let Some((name, unselected)) = rule
            .only_series()
            .zip(self.unselected.get(&rule.series_query))
        else {
            return START.to_owned();
        };
        let Some(labels) = unselected.get(name) else {
            return format!(
                "{START}: at the last listing, Prometheus had no recent series named {name}"
            );
        };

        let selectors = SeriesSelector::all_in(&rule.series_query);
        let lacking: Vec<_> = selectors
            .iter()
            .flat_map(|one| one.lacking(labels))
            .collect();
        let cause = match lacking[..] {
            [] => "not with the label values that it selects".to_owned(),
            _ => format!("with no label {}", lacking.join(" or ")),
        };
        format!(
            "{START}: Prometheus has {name}, but {cause} (its labels: {})",
            name_list(labels)
        )
    }
}

/// `None` if the name of the series has nothing to do with that of the metric.
fn nearness(rule: &Rule, series: &str, metric: &str) -> Option<Nearness> {
    if series.eq_ignore_ascii_case(metric) {
        return Some(Nearness::HasSeries);
    }

    let stem = series.trim_end_matches("_total").trim_end_matches("_count");
    let is_part = |part: &str, whole: &str| part.len() >= STEM_MIN && whole.contains(part);
    if !is_part(stem, metric) && !is_part(metric, series) {
        return typo(series, metric);
    }

    if rule.naming().ok()?.rename(series).as_deref() == Some(metric) {
        return Some(Nearness::Names);
    }
    Some(Nearness::Resembles(stem.len().abs_diff(metric.len())))
}

fn typo(name: &str, metric: &str) -> Option<Nearness> {
    if name.len() <= STEM_MIN || name.len().abs_diff(metric.len()) > TYPO_MAX {
        return None;
    }
    let letters = distance(name, metric);
    (letters <= TYPO_MAX).then_some(Nearness::Resembles(letters))
}

fn fate(rule: &Rule, series: &str) -> Loss {
    let naming = rule.naming().ok();
    let is_selected = naming.is_some_and(|naming| naming.selects(series));

    match naming.and_then(|naming| naming.rename(series)) {
        None => (
            Step::NotMatched,
            format!("finds the series {series}, but its name.matches doesn't match that name"),
        ),
        Some(_) if !is_selected => (
            Step::FilteredOut,
            format!("finds the series {series}, but its seriesFilters leave it out"),
        ),
        Some(name) if name.is_empty() => (
            Step::Renamed,
            format!(
                "gives the series {series} an empty name; name.as must name a group of name.matches, as in ${{1}}"
            ),
        ),
        Some(name) => (
            Step::Renamed,
            format!("gives the series {series} the metric name {name}"),
        ),
    }
}

fn no_label(rule: &Rule, listing: &Listing, series: &str, kind: &ObjectKind) -> Loss {
    let resource = kind.resource();
    let labels = &listing.series[series];
    let expected = rule.labels_for(kind);

    let cause = if expected.is_empty() || expected.iter().any(|label| labels.contains(label)) {
        format!("its resources map no label to {resource}")
    } else {
        format!("that has no label {} for {resource}", expected.join(" or "))
    };
    let why = format!(
        "finds the series {series}, but {cause}; resources.overrides can map one of its labels ({})",
        name_list(labels)
    );
    (Step::NoLabel, why)
}

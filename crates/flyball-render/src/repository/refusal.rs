//! Says why a field has no place. A refusal names the file, the line, the key and the reason.

use std::sync::Arc;

use flyball_manifest::objects::origin::place_to_change;

use super::Repository;
use super::fields::{Field, plain};
use super::key::Key;
use super::release::{Release, Source};
use super::search::Wish;

pub(super) const ALIASES: &str = "aliases or a list prevent the change there";

impl Repository {
    /// `reason` is why its key stays, and `objections` are those to its overrides.
    pub(super) fn why_no_place(
        &self,
        wish: &Wish,
        key: Option<&Key>,
        reason: Option<String>,
        objections: Vec<String>,
    ) -> String {
        let has_chart = wish.releases[0].installation().is_some();
        let why = match (reason, objections.last()) {
            (Some(reason), Some(last)) if *last != reason => {
                Some(format!("{reason}; with an override, {last}"))
            }
            (reason, _) => reason.or_else(|| objections.into_iter().next().filter(|_| !has_chart)),
        };
        self.refusal(wish, key, why)
    }

    pub(super) fn refusal(
        &self,
        Wish {
            releases, field, ..
        }: &Wish,
        key: Option<&Key>,
        why: Option<String>,
    ) -> String {
        let path = field.path();
        if let Some(key) = key {
            let why = why.as_deref().unwrap_or(ALIASES);
            let place = if key.name == path {
                self.line_of(key)
            } else {
                self.describe(key)
            };
            return format!("{path} comes from {place}, but {why}");
        }

        let object = self.object(&releases[0], &field.object).ok();
        let place = object
            .as_ref()
            .map_or_default(|it| place_to_change(it, &path));
        // The copy of a chart from elsewhere is gone when the user reads this.
        let place = match (&releases[0].source, place.rsplit_once("/templates/")) {
            (Source::OutsideChart(address, _), Some((_, file))) => {
                format!("{file} of the chart {}", address.name())
            }
            _ => place,
        };
        match why {
            None if object.is_some_and(|it| it.is_of_template()) => {
                format!("no value sets {path} alone: change it in the template {place}")
            }
            why => format!(
                "{path} belongs in {place}, but {}",
                why.as_deref().unwrap_or(ALIASES)
            ),
        }
    }

    /// What to say about a release that can't be rendered.
    pub(super) fn proposal(&self, release: &Arc<Release>, fields: &[Field], why: &str) -> String {
        let proposals = fields.iter().map(|field| {
            let keys = self.likely_keys(release, field);
            let keys: Vec<_> = keys.iter().take(3).map(|it| self.describe(it)).collect();
            if keys.is_empty() {
                format!(
                    "{}, for which no key was found, to {}",
                    field.path(),
                    plain(&field.new)
                )
            } else {
                format!("{} to {}", keys.join(" or "), plain(&field.new))
            }
        });
        let proposals = proposals.collect::<Vec<_>>().join("; ");
        format!(
            "{} can't be rendered: {why}. An unproven proposal: set {proposals}",
            self.title(release)
        )
    }

    fn describe(&self, key: &Key) -> String {
        format!("{} in {}", key.name, self.line_of(key))
    }

    fn line_of(&self, key: &Key) -> String {
        format!("{}:{}", self.name(&key.token.file), key.line)
    }
}

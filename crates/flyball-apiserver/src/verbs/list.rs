//! LIST: selectors, pages, resourceVersions. Source: apiserver handlers/get.go `ListResource`,
//! apimachinery meta/internalversion/validation.

use std::sync::Arc;

use flyball_api::field::FieldError;
use flyball_api::field_selector::FieldSelector;
use flyball_api::object;
use flyball_api::selector::Selector;
use flyball_api::validation::metadata::Scope;
use flyball_manifest::kind::Kind;
use serde_json::{Value, json};

use super::page::Page;
use super::{Call, Content, WholeResponse};
use crate::body::invalid_options;
use crate::refusal::Refusal;
use crate::store::{Compacted, Entry, Key, Past, Revision};

/// The requested page, and the revision.
struct Wanted {
    from: Option<Key>,
    limit: Option<usize>,
    /// `None` for the present.
    at: Option<Revision>,
}

/// The objects of one page, the number of objects after it, and the revision of the list.
struct PageOfObjects {
    chosen: Vec<(Key, Entry)>,
    more: usize,
    revision: Revision,
}

/// The selected objects of a kind.
#[derive(Clone, Debug)]
pub(super) struct Choice {
    kind: Arc<Kind>,
    pub(super) namespace: Option<String>,
    name: Option<String>,
    labels: Selector,
    fields: FieldSelector,
}

impl Choice {
    pub(super) fn matches(&self, object: &Value) -> bool {
        let fields = || {
            self.fields.terms().iter().all(|term| {
                (field_value(&self.kind, object, &term.field) == term.value) != term.negated
            })
        };
        self.namespace
            .as_deref()
            .is_none_or(|one| object::namespace(object) == one)
            && self
                .name
                .as_deref()
                .is_none_or(|one| object::name(object) == one)
            && self.labels.matches_with(|key| object::label(object, key))
            && fields()
    }

    /// Selects only this name; fails if another name is already selected.
    pub(super) fn keep_name(&mut self, name: &str) -> Result<(), Refusal> {
        if self
            .fields
            .exact_value("metadata.name")
            .is_some_and(|chosen| chosen != name)
        {
            return Err(Refusal::bad_request(
                "fieldSelector metadata.name doesn't match requested name",
            ));
        }
        self.name = Some(name.to_owned());
        Ok(())
    }

    fn is_everything(&self) -> bool {
        self.labels.requirements().is_empty() && self.fields.terms().is_empty()
    }
}

fn field_value(kind: &Kind, object: &Value, field: &str) -> String {
    match field {
        "metadata.name" => object::name(object).to_owned(),
        "metadata.namespace" => object::namespace(object).to_owned(),
        _ => kind.strategy.field_value(object, field),
    }
}

impl Call {
    /// The selectors of the request.
    pub(super) fn choice(&self) -> Result<Choice, Refusal> {
        let bad = |why: String| Refusal::bad_request(why);
        let labels = Selector::parse(self.query.get("labelSelector").unwrap_or_default())
            .map_err(|error| bad(error.to_string()))?;
        let fields = FieldSelector::parse(self.query.get("fieldSelector").unwrap_or_default())
            .map_err(|error| bad(error.to_string()))?;
        for term in fields.terms() {
            let name = term.field.as_str();
            if name != "metadata.name"
                && !(name == "metadata.namespace" && self.kind.scope == Scope::Namespaced)
                && !self.kind.strategy.selects(name)
            {
                return Err(bad(self.kind.strategy.unselectable(name)));
            }
        }
        Ok(Choice {
            kind: Arc::clone(&self.kind),
            namespace: self.path.namespace.clone(),
            name: None,
            labels,
            fields,
        })
    }

    pub(super) fn list(&self) -> Result<WholeResponse, Refusal> {
        // As upstream, refuse invalid numbers first, even one that a list doesn't use.
        self.number("timeoutSeconds")?;
        self.number("limit")?;
        self.check_list_options()?;

        let choice = self.choice()?;
        let limit = self.number("limit")?.filter(|_| !self.is_unpaged());
        let page = self.query.get("continue").map(Page::parse).transpose()?;
        let at = match &page {
            Some(page) => page.revision,
            None => self.exact_revision(),
        };
        if let (Some(_), Some(revision)) = (&page, at) {
            self.check_not_newer(&revision.to_string())?;
        }

        let wanted = Wanted {
            from: page.as_ref().map(|page| self.page_key(page)),
            limit,
            at,
        };
        let found = self.choose(&choice, &wanted).map_err(|_| match &page {
            Some(page) => page.too_old(),
            None => Refusal::expired("The resourceVersion for the provided list is too old."),
        })?;

        let mut metadata = json!({"resourceVersion": found.revision.to_string()});
        if let Some((last, _)) = found.chosen.last().filter(|_| found.more > 0) {
            metadata["continue"] = self.next_page(found.revision, last).into();
            if choice.is_everything() {
                metadata["remainingItemCount"] = found.more.into();
            }
        }

        let objects = found.chosen.into_iter().map(|(_, entry)| entry.object);
        Ok(WholeResponse::ok(Content::List(
            metadata,
            objects.collect(),
        )))
    }

    /// The selected objects of the requested page, at an earlier revision or now.
    fn choose(&self, choice: &Choice, wanted: &Wanted) -> Result<PageOfObjects, Compacted> {
        let state = self.api.registry.store.read();
        let stored = &self.kind.stored;
        let past = match wanted.at {
            Some(revision) => Past::of(&state, stored, revision)?,
            None => Past::default(),
        };

        let namespace = choice.namespace.as_deref();
        let mut found = past
            .range(&state, stored, namespace, wanted.from.as_ref())
            .filter(|(_, entry)| choice.matches(&entry.object));
        let chosen: Vec<(Key, Entry)> = found
            .by_ref()
            .take(wanted.limit.unwrap_or(usize::MAX))
            .map(|(key, entry)| (key.clone(), entry.clone()))
            .collect();
        let more = if wanted.limit.is_some() {
            found.count()
        } else {
            0
        };

        Ok(PageOfObjects {
            chosen,
            more,
            revision: wanted.at.unwrap_or_else(|| state.revision()),
        })
    }

    /// A number in the query; zero or missing means no limit.
    pub(super) fn number(&self, option: &str) -> Result<Option<usize>, Refusal> {
        let Some(text) = self.query.first(option) else {
            return Ok(None);
        };
        let number: i64 = text.parse().map_err(|_| {
            Refusal::bad_request(format!(
                "strconv.ParseInt: parsing {text:?}: invalid syntax"
            ))
        })?;
        Ok(usize::try_from(number).ok().filter(|number| *number > 0))
    }

    /// Refuses options that cannot be combined in a list.
    pub(super) fn check_list_rules(&self) -> Result<(), Refusal> {
        let revision = self.query.get("resourceVersion");
        let paged = self.query.get("continue").is_some();
        let mut errors = Vec::new();
        if let Some(rule) = self.query.get("resourceVersionMatch") {
            errors.extend(match_rule(rule, revision, paged));
        }
        if self.query.first("sendInitialEvents").is_some() {
            errors.push(flyball_manifest::field::forbidden(
                "sendInitialEvents",
                "sendInitialEvents is forbidden for list",
            ));
        }
        if errors.is_empty() {
            Ok(())
        } else {
            Err(invalid_options("ListOptions", &errors))
        }
    }

    fn check_list_options(&self) -> Result<(), Refusal> {
        self.check_list_rules()?;
        let revision = self.query.get("resourceVersion");
        let paged = self.query.get("continue").is_some();
        match revision {
            None | Some("0") => Ok(()),
            Some(_) if paged => Err(Refusal::bad_request(
                "specifying resource version is not allowed when using continue",
            )),
            Some(asked) => {
                self.check_not_newer(asked).map_err(|mut refusal| {
                    if refusal.code == http::StatusCode::BAD_REQUEST {
                        refusal.message.insert_str(0, "invalid resource version: ");
                    }
                    refusal
                })?;
                Ok(())
            }
        }
    }

    /// Whether any revision is allowed. Then upstream returns the whole list from its watch cache, which it does not have for events.
    fn is_unpaged(&self) -> bool {
        self.query.get("resourceVersion") == Some("0")
            && self.query.get("continue").is_none()
            && self.is_cached()
    }

    /// The exact revision that a list must have, from its token or its options.
    fn exact_revision(&self) -> Option<Revision> {
        let exact = match self.query.get("resourceVersionMatch") {
            Some(rule) => rule == "Exact",
            None => self.number("limit").is_ok_and(|limit| limit.is_some()),
        };
        let asked = self.query.get("resourceVersion").filter(|_| exact)?;
        asked.parse().ok().filter(|revision| *revision > 0)
    }
}

fn match_rule(rule: &str, revision: Option<&str>, paged: bool) -> Vec<FieldError> {
    const FIELD: &str = "resourceVersionMatch";
    let mut errors = Vec::new();
    if revision.is_none() {
        let detail = "resourceVersionMatch is forbidden unless resourceVersion is provided";
        errors.push(flyball_manifest::field::forbidden(FIELD, detail));
    }
    if paged {
        let detail = "resourceVersionMatch is forbidden when continue is provided";
        errors.push(flyball_manifest::field::forbidden(FIELD, detail));
    }
    if !["Exact", "NotOlderThan"].contains(&rule) {
        let known = ["Exact", "NotOlderThan", ""];
        errors.push(flyball_manifest::field::not_supported(FIELD, rule, &known));
    }
    if rule == "Exact" && revision == Some("0") {
        let detail = "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\"";
        errors.push(flyball_manifest::field::forbidden(FIELD, detail));
    }
    errors
}

//! Reads what people paste: output of kubectl, YAML and JSON in one text, with prompts, prose and Markdown between them.
//!
//! The result are objects as a cluster has them. What the text does not show is marked as a gap and is never guessed. The
//! time that reading takes is in proportion to the length of the text.

pub(crate) mod beside;
pub(crate) mod event;
mod failure;
mod lines;
mod manifests;
mod merge;
pub(crate) mod message;
pub(super) mod metric;
pub(crate) mod prompt;
mod related;
pub(super) mod scaled;
pub(super) mod shown;
mod table;
mod top;

use std::collections::BTreeSet;
use std::mem;

use flyball_api::keda::{HPA_PREFIX, SCALED_OBJECT};
use flyball_api::object;
use serde::de::IgnoredAny;
use serde_json::Value;

use self::beside::Beside;
use self::event::Event;
use self::message::KedaError;
use self::prompt::Command;
use self::shown::{NAMELESS, Shown};
use self::top::Top;
use crate::input::bundle::manifests::is_live;
use crate::input::describe::{self, Description, Key};
use crate::input::gaps::{self, Gap};
use crate::input::unread::SCALED_JOB;

/// Reads YAML or JSON, and unpacks lists; `None` if the syntax is wrong.
pub(crate) type Documents<'a> = &'a dyn Fn(&str) -> Option<Vec<Value>>;

/// A longer text of JSON is a dump.
const JSON_BYTES_MAX: usize = 1 << 20;
/// **Bound:** the commands, the KEDA errors and the pieces of manifests that are looked at for each autoscaler.
const RELATED_MAX: usize = 20;

/// The objects that a pasted text shows. `None` if it is an ordinary file of YAML or JSON, or shows nothing.
pub(crate) fn objects(text: &str, documents: Documents<'_>) -> Option<Vec<Value>> {
    if text.len() > JSON_BYTES_MAX && serde_json::from_str::<IgnoredAny>(text).is_ok() {
        return None;
    }

    let all: Vec<_> = text.lines().map(lines::unquoted).collect();
    let pieces = manifests::pieces(&all);
    let mut rest: Vec<_> = all
        .iter()
        .map(|line| lines::quotation(line, is_known))
        .collect();
    for piece in &pieces {
        rest[piece.lines.clone()].fill("");
    }

    // The end of a document and an empty one are YAML, too.
    let is_prose = |line: &&str| {
        !["", "...", "null"].contains(&line.trim()) && !line.starts_with(['#', '-', '%'])
    };
    let is_quoted = text.trim_start().starts_with('>');
    if !rest.iter().any(is_prose) && !is_quoted && pieces.iter().all(manifests::Piece::is_whole) {
        return None;
    }

    let plain = lines::whole(&rest, is_known);
    let mut found = Contents::of(&plain);
    let logs = pieces
        .iter()
        .filter(|piece| piece.is_json() && !piece.is_whole());
    found.add_messages(
        plain
            .iter()
            .chain(logs.flat_map(|piece| &all[piece.lines.clone()])),
    );

    let has_output = !(found.shown.is_empty() && found.events.is_empty() && found.top.is_empty());
    // Without output of kubectl this may be a file with a mistake or a template, which needs the usual message.
    let is_syntax = |line: &&str| {
        line.trim_start().starts_with("{{")
            || line.starts_with(' ') && manifests::key(line.trim()).is_some()
    };
    let is_file = || {
        let has_kinds = |all: Vec<Value>| all.iter().all(|it| it["kind"].is_string());
        pieces.iter().all(|it| it.is_whole() || it.is_json())
            && documents(text).is_some_and(has_kinds)
    };
    if !has_output && !pieces.is_empty() && (rest.iter().any(is_syntax) || is_file()) {
        return None;
    }

    // A syntax error would be no help to a user who has pasted a question.
    let is_question = plain
        .iter()
        .any(|line| !line.starts_with('#') && command(line).is_some())
        || rest.iter().any(|line| line.starts_with("```"));
    let is_paste = has_output || is_question;

    let mut others = Vec::new();
    for piece in &pieces {
        let objects = piece.objects(documents);
        for object in objects.or_else(|| is_paste.then(Vec::new))? {
            match piece.shown(&object) {
                Some(shown) => found.shown.push(shown),
                None if object["kind"] == "HorizontalPodAutoscaler" && has_output => {}
                None => others.push((object, piece)),
            }
        }
    }

    let is_paste = is_paste || !found.shown.is_empty();
    let others = found.add_related(others);
    let has_scaled_object = others.iter().any(|one| one["kind"] == SCALED_OBJECT);
    (is_paste || has_scaled_object && !is_file()).then(|| found.objects(others))
}

/// The autoscalers that messages from the controller or from KEDA are about; `None` if the text has no such message.
pub(super) fn messages(text: &str) -> Option<Vec<Value>> {
    let lines: Vec<_> = lines::unfolded(text)
        .iter()
        .map(|line| lines::plain(line))
        .collect();
    let mut found = Contents::default();
    found.add_messages(&lines);
    (!found.shown.is_empty()).then(|| found.objects(Vec::new()))
}

/// The autoscalers that the Events among these objects are about.
pub(super) fn autoscalers_of_events(objects: &[Value]) -> Vec<Value> {
    let mut events: Vec<_> = objects
        .iter()
        .filter(|one| one["kind"] == "Event")
        .collect();
    events.sort_by_key(|event| event["lastTimestamp"].as_str());

    let rows = events.into_iter().filter_map(|event| {
        let about = &event["involvedObject"];
        let cells = [
            &about["namespace"],
            &event["type"],
            &event["reason"],
            &about["kind"],
            &about["name"],
            &event["message"],
        ];
        let [namespace, level, reason, kind, name, message] = cells.map(Value::as_str);
        Some(format!(
            "{} 0s {} {} {}/{} {}",
            namespace?,
            level?,
            reason?,
            kind?,
            name?,
            lines::plain(message?)
        ))
    });
    let rows: Vec<_> = rows.collect();

    let mut found = Contents::of(&rows);
    found.add_messages(&rows);
    let mut made = found.objects(Vec::new());
    made.retain(|one| one["kind"] != "Event");
    made
}

/// Whether a plain line begins something that kubectl prints.
fn is_known(line: &str) -> bool {
    describe::key(line).0 != Key::Other
        || table::is_heading(line)
        || Event::of(line).is_some()
        || table::row(line, "").is_some()
        || Top::default().take(line)
}

/// The words of a command that lists objects, after the name of the program.
fn command(line: &str) -> Option<Vec<&str>> {
    let words = line.split([' ', '>']);
    let mut words = words.skip_while(|word| !prompt::is_program(word));
    words.next()?;
    let words: Vec<_> = words.collect();
    (words.contains(&"get") || words.contains(&"events")).then_some(words)
}

fn namespace_flag(words: &[&str]) -> Option<String> {
    let words = words.iter().flat_map(|word| word.split('='));
    let mut words = words.skip_while(|word| !matches!(*word, "-n" | "--namespace"));
    words
        .nth(1)
        .filter(|it| flyball_api::name::dns_label(it).is_empty())
        .map(str::to_owned)
}

/// What the lines of a text show.
#[derive(Default)]
struct Contents<'t> {
    shown: Vec<Shown>,
    /// Those of other kinds than autoscalers.
    events: Vec<Event>,
    top: Top<'t>,
    commands: Vec<Command>,
    keda_errors: Vec<KedaError>,
    /// Those of containers whose workload is not named.
    resources: Vec<Value>,
}

impl<'t> Contents<'t> {
    fn of(lines: &'t [String]) -> Self {
        let mut found = Self::default();
        let mut description = Description::default();
        let mut heading = "";
        let mut listed = Vec::new();
        let mut namespace = None;

        for line in lines {
            let (mut key, text) = describe::key(line);
            let mut own_event = None;
            if key != Key::Other {
                // It is a line of a description.
            } else if let Some(mut event) = Event::of(line).or_else(|| failure::quoted(line)) {
                if event.name.is_some() || !event.is_of_autoscaler() {
                    event.namespace = event.namespace.or_else(|| namespace.clone());
                    listed.push(event);
                    continue;
                }
                key = Key::Event;
                own_event = Some(event);
            } else if table::is_heading(line) {
                key = Key::Foreign;
                heading = line;
            } else if let Some(mut row) = table::row(line, heading) {
                row.namespace = row.namespace.or_else(|| namespace.clone());
                found.shown.extend(mem::take(&mut description).shown());
                found.shown.push(row);
                continue;
            } else if found.top.take(line) {
                continue;
            } else if let Some(words) = command(line) {
                namespace = namespace_flag(&words);
            }

            if let Some(command) = Command::of(line).filter(|_| key == Key::Other) {
                if command.describes_autoscaler() {
                    found.shown.extend(mem::take(&mut description).shown());
                    description.named = (command.namespace.clone(), command.name.clone());
                }
                found.commands.push(command);
            }

            if description.ends_before(key, text) {
                found.shown.extend(mem::take(&mut description).shown());
            }
            description.push(key, text);
            description.events.extend(own_event);
        }

        found.shown.extend(description.shown());
        found.add_events(listed);
        found
    }

    /// Adds the rows of `kubectl get events`, which name their objects.
    fn add_events(&mut self, mut listed: Vec<Event>) {
        listed.retain(|event| event.name.is_some());
        let (mut own, others): (Vec<_>, Vec<_>) =
            listed.into_iter().partition(Event::is_of_autoscaler);
        self.events.extend(others);
        own.sort_by(|one, other| (&one.namespace, &one.name).cmp(&(&other.namespace, &other.name)));
        for events in
            own.chunk_by(|one, next| (&one.namespace, &one.name) == (&next.namespace, &next.name))
        {
            self.shown.push(Shown {
                name: events[0].name.clone(),
                namespace: events[0].namespace.clone(),
                events: events.to_vec(),
                ..Shown::default()
            });
        }
    }

    /// Adds the messages in lines of other forms. The controller's only count if there are neither conditions nor events, because
    /// a line that was broken in two looks the same.
    fn add_messages<'l>(&mut self, lines: impl IntoIterator<Item = &'l String>) {
        let is_needed = self
            .shown
            .iter()
            .all(|one| one.events.is_empty() && one.conditions.is_empty());
        let mut events = Vec::new();
        for line in lines.into_iter().filter(|line| !line.starts_with('#')) {
            match KedaError::of(line).filter(|error| error.names_keda || is_needed) {
                Some(error) => self.keda_errors.push(error),
                None if is_needed => events.extend(message::of_controller(line)),
                None => {}
            }
        }
        self.keda_errors
            .drain(..self.keda_errors.len().saturating_sub(RELATED_MAX));

        let (named, nameless): (Vec<_>, Vec<_>) =
            events.into_iter().partition(|event| event.name.is_some());
        if named.is_empty() && !nameless.is_empty() {
            self.shown.push(Shown {
                events: nameless,
                ..Shown::default()
            });
        }
        self.add_events(named);

        if self.shown.is_empty() {
            self.shown.extend(self.keda_errors.iter().map(|error| {
                Shown {
                    name: error
                        .name
                        .as_ref()
                        .map(|name| format!("{HPA_PREFIX}{name}")),
                    namespace: error.namespace.clone(),
                    ..Shown::default()
                }
            }));
        }
    }

    /// Takes from other manifests what they show of the autoscalers, and returns them.
    fn add_related(&mut self, others: Vec<(Value, &manifests::Piece)>) -> Vec<Value> {
        let mut searched = 0;
        let objects = others.into_iter().map(|(mut object, piece)| {
            searched += usize::from(object["spec"]["triggers"].is_array());
            if searched <= RELATED_MAX {
                let hpa = related::hpa_of(&mut object, piece, &self.shown);
                self.shown.extend(hpa);
            }
            self.resources.extend(related::resources(&object));
            object
        });
        objects.collect()
    }

    /// What the text shows besides the state of one autoscaler. What names no autoscaler is about the only one.
    fn beside(&self, group: &[&Shown], hpa: &Value, shown: &Shown, is_only: bool) -> Beside {
        let mut beside = Beside::new(group, shown, self.top.of(shown));
        beside
            .commands
            .extend(self.commands.iter().take(RELATED_MAX).cloned());
        let owner = flyball_api::keda::owner_of_object(hpa);
        let is_own = |error: &&KedaError| match (error.name.as_deref(), owner) {
            (Some(name), Some(owner)) => name == owner,
            _ => is_only && (owner.is_some() || shown.name.is_none()),
        };
        // KEDA follows an error with a summary, which says less.
        let errors = self.keda_errors.iter().filter(is_own);
        beside.keda_error = errors
            .max_by_key(|error| !error.message.contains("ScaledObject"))
            .cloned();
        if is_only {
            beside.resources.clone_from(&self.resources);
        }
        beside
    }

    /// The autoscalers, their events, and the `others`.
    fn objects(self, mut others: Vec<Value>) -> Vec<Value> {
        let mut objects = Vec::new();
        let mut targets = BTreeSet::new();
        let mut nameless = 0;
        let mut usual = None;
        let groups = merge::groups(&self.shown);

        for group in &groups {
            let Some(mut shown) = merge::merged(group) else {
                continue;
            };
            shown.namespace = shown
                .namespace
                .take()
                .or_else(|| failure::namespace(&shown));
            shown.conditions.extend(failure::condition(&shown));

            let mut hpa = shown.object();
            nameless += usize::from(shown.name.is_none());
            if shown.name.is_none() && nameless > 1 {
                hpa["metadata"]["name"] = format!("{NAMELESS} no. {nameless}").into();
            }
            self.beside(group, &hpa, &shown, groups.len() == 1)
                .attach(&mut hpa);

            let name = hpa["metadata"]["name"]
                .as_str()
                .unwrap_or_default()
                .to_owned();
            let namespace = shown.namespace.as_deref().unwrap_or("default").to_owned();
            objects.push(hpa);
            objects.extend(shown.events.iter().map(|it| it.object(&namespace, &name)));
            usual.get_or_insert(namespace);
            targets.insert(shown.target);
        }

        for event in &self.events {
            let namespace = event.namespace.as_ref().or(usual.as_ref());
            let name = event.name.as_deref().unwrap_or_default();
            objects.push(event.object(namespace.map_or("default", String::as_str), name));
        }

        // A manifest says nothing about the present size. So pods, and the replicas of workloads, are used only if the text has
        // all targets as their cluster has them.
        for object in others.iter().filter(|it| is_live(it)) {
            let text = |value: &Value| value.as_str().map(str::to_owned);
            if let Some(target) = text(&object["kind"]).zip(text(&object["metadata"]["name"])) {
                targets.remove(&Some(target));
            }
        }
        if !targets.is_empty() {
            others.retain_mut(|one| {
                let is_workload =
                    one["spec"]["template"].is_object() && !object::name(one).is_empty();
                if is_workload {
                    gaps::mark(one, Gap::Status);
                }
                is_workload
                    || [
                        "Event",
                        "HorizontalPodAutoscaler",
                        SCALED_OBJECT,
                        SCALED_JOB,
                        "MetricSource",
                    ]
                    .iter()
                    .any(|kind| one["kind"] == *kind)
            });
        }

        objects.extend(others);
        objects
    }
}

//! Finds the key that decides a field, by trial: each number in the release's files that equals today's value gets another marker, and the
//! rendered field shows which one counts. That needs no names of keys, and no rules of precedence.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_manifest::objects::Contents;
use rayon::prelude::*;
use serde_json::Value;

use super::Repository;
use super::fields::{Field, Steps, amount, at, leaves, path, plain};
use super::proof::{Target, is_template};
use super::release::{Release, Source};
use super::version::Version;
use crate::installation::{Installation, Layer};
use crate::options::Texts;
use crate::tree::{self, CHART};

/// **Bound:** the renders for the keys of one release. A marker in the wrong place can make one fail.
const TRIALS_MAX: usize = 24;
/// The first marker, and the distance to the next one. Adding a few to one must not give another.
const MARKERS: (usize, usize) = (1009, 13);

/// A number in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Token {
    pub file: PathBuf,
    range: Range<usize>,
    marker: String,
    /// The thousandths of the marker.
    amount: Option<i64>,
}

impl Token {
    /// Its file, and its first byte there.
    pub(super) fn place(&self) -> (&Path, usize) {
        (&self.file, self.range.start)
    }

    /// A new value for it. `500m` is a text, and must stay one: Flux and Argo CD refuse the number `1` as a variable or a parameter.
    pub(super) fn spelling(&self, value: &Value) -> String {
        let text = plain(value);
        let is_number = text.parse::<f64>().is_ok();
        match amount(&text) {
            Some(milli) if is_number && self.marker.ends_with('m') => format!("{milli}m"),
            _ => text,
        }
    }
}

/// The place that decides a field.
#[derive(Clone, Debug)]
pub(super) struct Key {
    pub token: Token,
    /// Such as `autoscaling.maxReplicas`.
    pub name: String,
    pub line: usize,
    /// Where the values of the release's chart have it. The key of a subchart can have several aliases.
    pub in_values: Vec<Steps>,
    /// The index of its layer of values; one more than the last for a parameter. `None` for a chart's default.
    pub layer: Option<usize>,
}

impl Repository {
    /// The key of each field of each target. They share the first trial, because they may share a large parent.
    pub(super) fn keys(&self, targets: &[Target]) -> Vec<Vec<Option<Key>>> {
        let tokens = self.tokens(targets);
        let first = self.with_markers(&tokens.iter().collect::<Vec<_>>());

        let of_target = |target: &Target| {
            let reads = |token: &&Token| {
                target
                    .release
                    .chain()
                    .any(|it| it.files.contains(&token.file))
            };
            self.keys_among(
                &tokens.iter().filter(reads).collect::<Vec<_>>(),
                target,
                &first,
            )
        };
        targets.par_iter().map(of_target).collect()
    }

    fn keys_among(
        &self,
        tokens: &[&Token],
        target: &Target,
        first: &Version<'_>,
    ) -> Vec<Option<Key>> {
        let mut keys = vec![None; target.fields.len()];
        let mut open = vec![tokens];

        for trial in 0..TRIALS_MAX {
            let Some(tried) = open.pop().filter(|it| !it.is_empty()) else {
                break;
            };
            let own = (trial > 0).then(|| self.with_markers(tried));
            let version = own.as_ref().unwrap_or(first);
            let Some((marked, values)) = self.values_of(target, version) else {
                if tried.len() > 1 {
                    open.extend(<[_; 2]>::from(tried.split_at(tried.len() / 2)));
                }
                continue;
            };

            for (key, value) in keys.iter_mut().zip(values) {
                let token = tried.iter().find(|it| it.amount == value);
                if let Some(token) = token.filter(|_| value.is_some()) {
                    *key = Some(self.key(token, &marked, &version.texts));
                }
            }
            if keys.iter().all(Option::is_some) {
                break;
            }
        }
        keys
    }

    /// Without the chart: the keys among the release's values that have today's value and a fitting name.
    pub(super) fn likely_keys(&self, release: &Arc<Release>, field: &Field) -> Vec<Key> {
        let tokens = self.tokens(&[Target {
            release: release.clone(),
            fields: vec![field.clone()],
        }]);
        let version = self.with_markers(&tokens.iter().collect::<Vec<_>>());
        let Some(marked) = version.of(release) else {
            return Vec::new();
        };

        let own = field.path().to_lowercase();
        let words = ["min", "max", "request", "limit", "memory", "stabilization"];
        let fits = |key: &Key| {
            let name = key.name.to_lowercase();
            let is_target = own.contains(".target.") || own.contains("triggers");
            let is_known = key.layer.is_some() || release.installation().is_none();
            let has = |word: &&str| name.contains(*word);
            is_known
                && words.iter().filter(|it| own.contains(**it)).all(has)
                && (own.rsplit('.').next() != Some("cpu") || has(&"cpu"))
                && (!is_target || ["target", "util", "threshold", "value"].iter().any(has))
        };
        let keys = tokens
            .iter()
            .map(|token| self.key(token, &marked, &version.texts));
        keys.filter(fits).collect()
    }

    /// The release of a target in another version, and the amounts of its fields there.
    fn values_of(
        &self,
        target: &Target,
        version: &Version<'_>,
    ) -> Option<(Arc<Release>, Vec<Option<i64>>)> {
        let marked = version.of(&target.release)?;
        let objects = self.objects(&marked).ok()?;
        let value = |field: &Field| {
            let object = objects.iter().find(|it| field.object.can_be_that_of(it))?;
            Some(amount(&plain(at(&object.value, &field.steps))))
        };
        let values = target.fields.iter().map(value).collect::<Option<_>>()?;
        Some((marked, values))
    }

    /// The numbers in the files of the targets and their owners that one of their fields has today.
    fn tokens(&self, targets: &[Target]) -> Vec<Token> {
        let mut by_release = BTreeMap::<_, (&Release, BTreeSet<i64>)>::new();
        for Target { release, fields } in targets {
            let today: Vec<_> = fields
                .iter()
                .filter_map(|it| amount(&plain(&it.old)))
                .collect();
            for link in release.chain() {
                by_release
                    .entry(&link.id)
                    .or_insert((link, BTreeSet::new()))
                    .1
                    .extend(&today);
            }
        }
        let mut by_file = BTreeMap::<_, BTreeSet<i64>>::new();
        for (release, today) in by_release.values() {
            for file in release.files.iter() {
                by_file.entry(file).or_default().extend(today);
            }
        }
        let all: BTreeSet<_> = by_file.values().flatten().collect();

        let mut markers = (MARKERS.0..).step_by(MARKERS.1);
        let mut tokens = Vec::new();
        for (file, today) in by_file.iter().filter(|(file, _)| can_have_key(file)) {
            let text = self.options.text(file);
            for range in numbers(&text) {
                let number = &text[range.clone()];
                if amount(number).is_some_and(|it| today.contains(&it)) {
                    let unit = number.trim_start_matches(|it: char| !it.is_alphabetic());
                    let mut unused = markers.by_ref().map(|it| format!("{it}{unit}"));
                    let marker = unused.find(|it| amount(it).is_none_or(|it| !all.contains(&it)));
                    let marker = marker.unwrap_or_default();
                    tokens.push(Token {
                        file: PathBuf::clone(file),
                        range,
                        amount: amount(&marker),
                        marker,
                    });
                }
            }
        }
        tokens
    }

    fn with_markers(&self, tokens: &[&Token]) -> Version<'_> {
        let markers = tokens.iter().map(|it| (*it, it.marker.clone()));
        Version::new(self, self.with_numbers(markers.collect()))
    }

    /// The texts with these numbers in place of those of the tokens.
    pub(super) fn with_numbers(&self, mut numbers: Vec<(&Token, String)>) -> Texts {
        numbers.sort_by_key(|(token, _)| token.place());
        numbers.dedup_by_key(|(token, _)| *token);

        let of_file = |own: &[(&Token, String)]| {
            let file = &own[0].0.file;
            let mut text = self.options.text(file).to_string();
            for (Token { range, .. }, number) in own.iter().rev() {
                let is_json = text[..range.start].trim_end().ends_with("\":");
                if is_json && number.parse::<f64>().is_err() {
                    text.replace_range(range.clone(), &format!("\"{number}\""));
                } else {
                    text.replace_range(range.clone(), number);
                }
            }
            (file.clone(), text.into())
        };
        numbers
            .chunk_by(|(a, _), (b, _)| a.file == b.file)
            .map(of_file)
            .collect()
    }

    /// `marked` is the release with the `texts`, which have the marker of the token.
    fn key(&self, token: &Token, marked: &Release, texts: &Texts) -> Key {
        let original = self.options.text(&token.file);
        let before = &original[..token.range.start];
        let line = before.matches('\n').count() + 1;
        let in_file = steps_in_file(&self.text(&token.file, texts), &token.marker, line);

        let installation = marked.installation();
        let (layer, in_values) =
            match installation.and_then(|it| self.in_layers(it, token, in_file.as_ref(), texts)) {
                Some((layer, steps)) => (Some(layer), vec![steps]),
                None => (
                    None,
                    self.in_defaults(marked, &token.file, in_file.as_ref()),
                ),
            };

        // A file of variables is no YAML.
        let assigned = before.rsplit(['\n', ' ', '{']).next().unwrap_or_default();
        let name = in_values
            .first()
            .filter(|_| layer.is_some())
            .or(in_file.as_ref());
        let name = name.filter(|_| !assigned.contains('='));
        Key {
            name: name.map_or_else(
                || assigned.trim_end_matches([':', '=', '"']).into(),
                |it| path(it),
            ),
            token: token.clone(),
            line,
            in_values,
            layer,
        }
    }

    /// The highest layer with the marker of a token, and its key there.
    fn in_layers(
        &self,
        installation: &Installation,
        token: &Token,
        in_file: Option<&Steps>,
        texts: &Texts,
    ) -> Option<(usize, Steps)> {
        let parameter = installation.parameters.iter().rev().find_map(|flag| {
            let (name, value) = flag.split_once('=')?.1.split_once('=')?;
            let steps = name
                .split(['.', '['])
                .map(|it| it.trim_end_matches(']').to_owned());
            (value == token.marker).then(|| (installation.layers.len(), steps.collect()))
        });

        let mut layers = installation.layers.iter().enumerate().rev();
        parameter.or_else(|| {
            layers.find_map(|(index, layer)| {
                let values = self.values(layer, texts);
                let is_alias = |steps: &Steps| !in_file.is_some_and(|it| it.ends_with(steps));
                let found = steps_to(&values, &token.marker).into_iter();
                Some((index, found.min_by_key(is_alias)?))
            })
        })
    }

    /// The keys with which a release overrides the default at `steps` in the values of a chart or subchart.
    fn in_defaults(&self, release: &Release, file: &Path, steps: Option<&Steps>) -> Vec<Steps> {
        let (Source::Chart(folder, _), Some(steps)) = (&release.source, steps) else {
            return Vec::new();
        };
        let charts = self.chart(folder).with_subcharts().into_iter();
        let own = charts.filter(|(folder, _)| folder == tree::parent(file));
        own.map(|(_, keys)| [keys, steps.clone()].concat())
            .collect()
    }

    /// Null if they are not known.
    pub(super) fn values(&self, layer: &Layer, texts: &Texts) -> Value {
        let text = match layer {
            Layer::File(file) => &*self.text(file, texts),
            Layer::ConfigMap(text) | Layer::Inline(text) => text.as_str(),
            Layer::Unknown(_) => return Value::Null,
        };
        let (mut documents, _) = Contents::documents("", text.as_bytes());
        documents.pop().unwrap_or_default()
    }
}

fn can_have_key(file: &Path) -> bool {
    let is_other = tree::has_ending(file, &["md", "txt", "tgz", "lock", "png", "tpl"]);
    !is_other
        && !file.ends_with(CHART)
        && !file.ends_with("values.schema.json")
        && !is_template(file)
}

/// The places of what looks like a whole number or quantity after a key. Definitions of custom resources have many, and decide nothing.
fn numbers(text: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let mut is_definition = false;
    let mut offset = 0;
    for line in text.split_inclusive('\n') {
        is_definition = is_definition && !line.starts_with("---")
            || line.starts_with("kind: CustomResourceDefinition");

        let is_part = |it: char| it.is_ascii_alphanumeric() || it == '.';
        let mut start = 0;
        for word in line
            .split_inclusive(|it| !is_part(it))
            .filter(|_| !is_definition)
        {
            let number = word.trim_end_matches(|it| !is_part(it));
            let rest = &line[start + number.len()..];
            let ends = rest.is_empty()
                || rest.starts_with([' ', '\t', '\r', '\n', ',', '}', ']', '"', '\'', '\\']);
            let is_number = number.starts_with(|it: char| it.is_ascii_digit() || it == '.');
            if is_number && ends && is_after_key(&line[..start]) {
                found.push(offset + start..offset + start + number.len());
            }
            start += word.len();
        }
        offset += line.len();
    }
    found
}

fn is_after_key(before: &str) -> bool {
    let before = before.trim_end_matches(['"', '\'', '\\']);
    let mut words = before.split_whitespace().rev();
    // An anchor or a tag comes before the value.
    let last = words
        .find(|word| !word.starts_with(['&', '!']))
        .unwrap_or_default();
    let is_key = last.ends_with(':') && (before.ends_with([' ', '\t']) || last.ends_with("\":"));
    (is_key || before.ends_with('=') || before.ends_with(":-"))
        && !before.trim_start().starts_with('#')
}

/// The way to a marker in a file. With aliases there are several, and that in its `line` is taken.
fn steps_in_file(text: &str, marker: &str, line: usize) -> Option<Steps> {
    let objects = Contents::read("", text.as_bytes()).objects;
    let all = objects.iter().flat_map(|object| {
        let found = steps_to(&object.value, marker).into_iter();
        found.map(move |steps| (object.line_of(&path(&steps)) != line, steps))
    });
    all.min().map(|(_, steps)| steps)
}

/// The ways to a marker. In a text with YAML they begin again, and an operation of a JSON patch has them as its path.
fn steps_to(value: &Value, marker: &str) -> Vec<Steps> {
    let mut found = Vec::new();
    for (steps, leaf) in leaves(value) {
        let text = plain(leaf);
        if text == marker {
            let around = at(value, &steps[..steps.len().saturating_sub(1)]);
            let pointer = around["path"].as_str().filter(|_| around["op"].is_string());
            found.push(pointer.map_or(steps, |it| it.split('/').skip(1).map(Into::into).collect()));
        } else if text.contains(marker) && !steps.is_empty() {
            let (inner, _) = Contents::documents("", text.as_bytes());
            found.extend(inner.iter().flat_map(|it| steps_to(it, marker)));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_does_not_become_a_number() {
        for (marker, value, expected) in [
            ("1009m", "1", "1000m"),
            ("1009m", "750m", "750m"),
            ("1009", "2", "2"),
        ] {
            let token = Token {
                file: PathBuf::new(),
                range: 0..0,
                marker: marker.to_owned(),
                amount: None,
            };
            assert_eq!(token.spelling(&value.into()), expected);
        }
    }

    #[test]
    fn only_whole_values_are_candidates() {
        for (text, expected) in [
            ("most: 3 # not 4\n", "3"),
            ("{a: \"500m\", b: &b 1Gi}", "500m 1Gi"),
            (r#"[{"value":3}]"#, "3"),
            ("- MOST=3\r\nb: ${MOST:=4}", "3 4"),
            ("image: web:3\nname: 3-web\n# most: 3", ""),
            ("kind: CustomResourceDefinition\na: 1\n---\na: 2", "2"),
        ] {
            let found: Vec<_> = numbers(text).into_iter().map(|it| &text[it]).collect();
            assert_eq!(found.join(" "), expected, "{text}");
        }
    }
}

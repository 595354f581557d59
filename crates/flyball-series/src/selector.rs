//! Series selectors as in PromQL: `http_requests_total{code=~"5..", handler!="/healthz"}`.
//!
//! Of regular expressions it knows only alternatives and wildcards, and refuses the rest. So it needs no library, and the time for a match has a bound.

use crate::text::{Line, NAME, split_name};

/// **Bound:** bytes of a selector.
pub(crate) const LENGTH_MAX: usize = 1024;

/// A metric name, and conditions for labels.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SeriesSelector {
    pub(crate) name: String,
    matchers: Vec<Matcher>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Matcher {
    label: String,
    is_negated: bool,
    alternatives: Vec<Vec<Piece>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Piece {
    Exactly(char),
    /// `.`
    One,
    /// `.*`
    Any,
}

impl SeriesSelector {
    /// Matches no series.
    pub(crate) fn nothing() -> Self {
        let impossible = Matcher {
            label: String::new(),
            is_negated: false,
            alternatives: Vec::new(),
        };
        Self {
            name: String::new(),
            matchers: vec![impossible],
        }
    }

    /// Parses a selector such as `requests_total{code="200"}`. The error describes the valid form.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let form =
            || r#"must be a metric name with optional labels, such as requests_total{code="200"}"#;
        if text.len() > LENGTH_MAX {
            return Err(format!("may not be more than {LENGTH_MAX} bytes"));
        }

        let (name, rest) = split_name(text.trim());
        let braces = rest.trim_start().strip_prefix('{');
        let inside = braces.and_then(|inside| inside.strip_suffix('}'));
        let inside = inside.or_else(|| rest.is_empty().then_some(""));
        let mut rest = inside.filter(|_| !name.is_empty()).ok_or_else(form)?.trim();

        let mut matchers = Vec::new();
        while !rest.is_empty() {
            let (label, after) = split_name(rest);
            let operator = ["=~", "!~", "!=", "="]
                .into_iter()
                .find_map(|operator| Some((operator, after.trim_start().strip_prefix(operator)?)));
            let is_label = !label.is_empty() && label != NAME;
            let (operator, after) = operator.filter(|_| is_label).ok_or_else(form)?;
            let (value, after) = split_string(after.trim_start()).ok_or_else(form)?;

            matchers.push(Matcher {
                label: label.to_owned(),
                is_negated: operator.starts_with('!'),
                alternatives: if operator.ends_with('~') {
                    alternatives(&value)?
                } else {
                    vec![value.chars().map(Piece::Exactly).collect()]
                },
            });

            let next = after.trim_start().strip_prefix(',');
            let next = next.or_else(|| after.is_empty().then_some(""));
            rest = next.ok_or_else(form)?.trim_start();
        }

        let name = name.to_owned();
        Ok(Self { name, matchers })
    }

    pub(crate) fn matches(&self, line: &Line<'_>) -> bool {
        let mut matchers = self.matchers.iter();
        line.name == self.name
            && matchers.all(|matcher| matcher.matches(&line.label(&matcher.label)))
    }

    /// The name without the ending that OpenMetrics and histograms add to the name of a family.
    pub(crate) fn family(&self) -> &str {
        let mut endings = ["_total", "_bucket", "_sum", "_count"].into_iter();
        let family = endings.find_map(|ending| self.name.strip_suffix(ending));
        family.unwrap_or(&self.name)
    }

    /// One bit for each matcher that only matches series with its label.
    pub(crate) fn needed_labels(&self) -> u64 {
        self.bits(|matcher| !matcher.matches(""))
    }

    /// One bit for each matcher whose label a series has.
    pub(crate) fn labels_of(&self, line: &Line<'_>) -> u64 {
        self.bits(|matcher| !line.label(&matcher.label).is_empty())
    }

    fn bits(&self, is_set: impl Fn(&Matcher) -> bool) -> u64 {
        let matchers = self.matchers.iter().zip(0..u64::BITS);
        matchers
            .map(|(matcher, bit)| u64::from(is_set(matcher)) << bit)
            .sum()
    }
}

impl Matcher {
    fn matches(&self, value: &str) -> bool {
        let mut alternatives = self.alternatives.iter();
        alternatives.any(|pieces| fits(pieces, value)) != self.is_negated
    }
}

/// The string in any of PromQL's quotes at the start of a text, and the rest.
pub(crate) fn split_string(text: &str) -> Option<(String, &str)> {
    let mut letters = text.chars();
    let mut value = String::new();
    let quote = letters.next().filter(|quote| "\"'`".contains(*quote))?;
    loop {
        match letters.next()? {
            letter if letter == quote => return Some((value, letters.as_str())),
            '\\' if quote != '`' => value.push(match letters.next()? {
                'n' => '\n',
                't' => '\t',
                letter @ ('\\' | '"' | '\'') => letter,
                _ => return None,
            }),
            letter => value.push(letter),
        }
    }
}

fn alternatives(expression: &str) -> Result<Vec<Vec<Piece>>, String> {
    let refusal = || {
        "a regular expression may only have text, `.`, `.*`, `.+` and `|`, such as \"4..|5..\""
            .to_owned()
    };

    let mut all = Vec::new();
    let mut pieces = Vec::new();
    let mut letters = expression.chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            '|' => all.push(std::mem::take(&mut pieces)),
            '.' => match letters.next_if(|next| "*+".contains(*next)) {
                Some('*') => pieces.push(Piece::Any),
                Some(_) => pieces.extend([Piece::One, Piece::Any]),
                None => pieces.push(Piece::One),
            },
            '\\' => {
                let escaped = letters.next().filter(char::is_ascii_punctuation);
                pieces.push(Piece::Exactly(escaped.ok_or_else(refusal)?));
            }
            _ if "*+?()[]{}^$".contains(letter) => return Err(refusal()),
            _ => pieces.push(Piece::Exactly(letter)),
        }
    }

    all.push(pieces);
    Ok(all)
}

/// Whether the pieces match the whole text. Only the last `.*` ever has to take more.
fn fits(mut pieces: &[Piece], text: &str) -> bool {
    let mut letters = text.chars();
    let mut last_any = None;

    loop {
        let fits = match pieces.split_first() {
            Some((Piece::Any, rest)) => {
                pieces = rest;
                last_any = Some((rest, letters.clone()));
                true
            }
            Some((piece, rest)) => {
                pieces = rest;
                let next = letters.next();
                next.is_some_and(|next| *piece == Piece::One || *piece == Piece::Exactly(next))
            }
            None if letters.as_str().is_empty() => return true,
            None => false,
        };

        // Let the last `.*` take one more character, and try again from there.
        if !fits {
            let Some((rest, from)) = &mut last_any else {
                return false;
            };
            if from.next().is_none() {
                return false;
            }
            pieces = *rest;
            letters = from.clone();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_are_matched_as_in_promql() {
        let line = Line::parse(r#"a:b{code="503",path="/api/v1.0/x",quote="\""} 1"#).unwrap();
        for (selector, expected) in [
            ("a:b", true),
            ("a", false),
            (" a:b { } ", true),
            (r#"a:b{code="503",}"#, true),
            (r#"a:b{code="50"}"#, false),
            ("a:b{code!='503'}", false),
            (r#"a:b{other=""}"#, true),
            (r#"a:b{other!~".+"}"#, true),
            (r#"a:b{code=~"4..|5.."}"#, true),
            (r#"a:b{code=~"5."}"#, false),
            (r#"a:b{code="5.."}"#, false),
            (r#"a:b{path=~".*/x" , code=~".*"}"#, true),
            (r#"a:b{path=~"/.*/.*/.*/.*"}"#, false),
            (r#"a:b{path=~".*1\\.0.+"}"#, true),
            (r"a:b{path=~`/api\..*`}", false),
            (r#"a:b{quote="\""}"#, true),
        ] {
            let found = SeriesSelector::parse(selector).unwrap().matches(&line);
            assert_eq!(found, expected, "{selector}");
        }
    }

    #[test]
    fn other_promql_is_refused() {
        for (selector, expected) in [
            ("", "must be a metric name"),
            ("sum(a)", "must be a metric name"),
            ("a[1m]", "must be a metric name"),
            (r#"{b="c"}"#, "must be a metric name"),
            ("a{b=c}", "must be a metric name"),
            (r#"a{b="c" d="e"}"#, "must be a metric name"),
            (r#"a{b=~"[45].."}"#, "a regular expression may only"),
            (r"a{b=~`\d`}", "a regular expression may only"),
            (r#"a{b=~"x*"}"#, "a regular expression may only"),
        ] {
            let error = SeriesSelector::parse(selector).unwrap_err();
            assert!(error.starts_with(expected), "{selector}: {error}");
        }
    }
}

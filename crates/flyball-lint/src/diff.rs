//! Shows what would change in a file. `similar` is generic and large, so this is the only place that uses it.

use flyball_explain::input::export::messages::line_without_credentials;
use similar::{Algorithm, TextDiff};

/// The change of a file as commands print it: like `diff -U0`, because the lines around it could have passwords.
#[derive(Debug)]
pub struct ShownDiff {
    /// Its own lines have no credentials either.
    pub text: String,
    /// Says that only `--write` can apply it, if it differs from the real one.
    pub note: Option<String>,
}

impl ShownDiff {
    /// For the file with this name.
    pub fn new(file: &str, before: &str, after: &str) -> Self {
        let real = unified_diff(file, before, after, 0);
        // A line that is added after a last one without a line break would show that one, too.
        let last = before.rsplit('\n').next().unwrap_or_default();
        let ending = ["\r\n", "\n"].into_iter().find(|it| {
            !last.is_empty() && after.contains(&format!("{last}{it}")) && !after.ends_with(last)
        });
        let diff = ending.map_or_else(
            || real.clone(),
            |it| unified_diff(file, &format!("{before}{it}"), after, 0),
        );

        let lines = diff
            .split_inclusive('\n')
            .enumerate()
            .map(|(number, line)| match line.split_at_checked(1) {
                Some((sign @ ("+" | "-"), rest)) if number > 1 => {
                    sign.to_owned() + &line_without_credentials(rest)
                }
                _ => line.to_owned(),
            });
        let text: String = lines.collect();
        let note = format!(
            "{file}: the diff hides what may be a credential, so `patch` can't apply it; --write does"
        );
        Self {
            note: (text != real).then_some(note),
            text,
        }
    }
}

/// The change of a file as `diff -u` prints it, with `context` unchanged lines around each part.
pub fn unified_diff(file: &str, before: &str, after: &str, context: usize) -> String {
    // The time of the default algorithm grows with the square of the number of changes.
    let mut config = TextDiff::configure();
    let diff = config
        .algorithm(Algorithm::Patience)
        .diff_lines(before, after);

    diff.unified_diff()
        .context_radius(context)
        .header(file, file)
        .to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_diff_that_hides_something_is_unfit_for_patch() {
        for (before, after, shown, has_note) in [
            ("a: 1\nb: 2\n", "a: 3\nb: 2\n", "-a: 1\n+a: 3\n", false),
            (
                "{a: 1, pass: x}\n",
                "{a: 3, pass: x}\n",
                "-{a: 1, pass: [hidden]}\n+{a: 3, pass: [hidden]}\n",
                true,
            ),
            ("a: otter", "a: otter\nb: 2\n", "@@\n+b: 2\n", true),
        ] {
            let diff = ShownDiff::new("a.yaml", before, after);
            assert!(diff.text.ends_with(shown), "{diff:?}");
            assert_eq!(diff.note.is_some(), has_note, "{diff:?}");
        }
    }
}

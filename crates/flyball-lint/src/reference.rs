//! The reference of all rules in `docs`, written from them. `cargo xtask gen` runs the test here.

use std::fmt::Write as _;

use crate::rules::ALL as RULES;

/// The page in Markdown.
fn page() -> String {
    let mut text =
        "<!-- Written by `cargo xtask gen`. -->\n\n# Rules of `flyball lint`\n\nThe examples \
         show only the lines that matter. A document without `kind` is a \
         HorizontalPodAutoscaler.\n\n| rule | severity | finds |\n|---|---|---|\n"
            .to_owned();
    for rule in RULES {
        let _ = writeln!(
            text,
            "| [`{0}`](#{0}) | {1} | {2} |",
            rule.id, rule.severity, rule.summary
        );
    }

    for rule in RULES {
        let _ = writeln!(
            text,
            "\n## {}\n\n{}. {}",
            rule.id, rule.summary, rule.reason
        );
        if !rule.also.is_empty() {
            let names: Vec<String> = rule.also.iter().map(|name| format!("`{name}`")).collect();
            let _ = writeln!(text, "\nIn other linters: {}.", names.join(", "));
        }
        let _ = writeln!(
            text,
            "\n```yaml\n# bad\n{}```\n\n```yaml\n# good\n{}```",
            rule.bad, rule.good
        );
    }

    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_in_the_docs_is_written_from_the_rules() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../docs/reference/lint-rules.md"
        );

        expect_test::expect_file![path].assert_eq(&page());
    }
}

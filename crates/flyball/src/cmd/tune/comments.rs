//! Finds the comments next to values that `flyball tune` changes. They are kept, but one such as `# 5 minutes` may be wrong afterwards.

/// The line number in the new file of each comment after a changed value or above it. Its text is not printed, because it can have a
/// password. `diff` is a unified diff with at least one line of context.
pub(super) fn next_to_changes(diff: &str) -> Vec<usize> {
    let mut found = Vec::new();
    let mut number = 0;
    let mut above = None;
    let mut is_replacing = false;

    for line in diff.lines().skip_while(|line| !line.starts_with("@@")) {
        let Some((mark, text)) = line.split_at_checked(1) else {
            continue;
        };

        match mark {
            "@" => {
                number = first_line_of_part(text);
                above = None;
                is_replacing = false;
            }
            "-" => {
                found.extend(above.take());
                is_replacing = true;
            }
            "+" => {
                found.extend((is_replacing && text.contains(" #")).then_some(number));
                above = None;
                number += 1;
            }
            " " => {
                above = text.trim().starts_with('#').then_some(number);
                is_replacing = false;
                number += 1;
            }
            _ => {}
        }
    }
    found
}

/// The 24 of `@ -20,3 +24,3 @@`.
fn first_line_of_part(heading: &str) -> usize {
    let (_, new) = heading.split_once('+').unwrap_or_default();
    let digits = new.split([',', ' ']).next().unwrap_or_default();

    digits.parse().unwrap_or(0)
}

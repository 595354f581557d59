//! Undoes what mail, chat, web pages and terminals do to a text. It knows nothing about autoscalers.

/// Marks that web pages and Markdown put into a line, and what they stand for.
const MARKS: [(&str, &str); 18] = [
    ("<pre>", ""),
    ("</pre>", ""),
    ("<code>", ""),
    ("</code>", ""),
    ("<br>", ""),
    ("&lt;", "<"),
    ("&gt;", ">"),
    ("&quot;", "\""),
    ("&#39;", "'"),
    ("&nbsp;", " "),
    ("&amp;", "&"),
    ("\\<", "<"),
    ("\\>", ">"),
    ("\\_", "_"),
    ("**", ""),
    ("`", ""),
    ("\u{201c}", "\""),
    ("\u{201d}", "\""),
];
/// No terminal or mail program breaks lines at a smaller width.
const WIDTH_MIN: usize = 40;

/// A line without colours and without the marks of a quotation. Its indentation stays.
pub(super) fn unquoted(line: &str) -> String {
    let mut rest = line;
    while let Some(quoted) = rest.trim_start_matches(' ').strip_prefix('>') {
        // In an indented line of YAML, the mark begins a text of several lines.
        if rest.starts_with("    ") {
            break;
        }
        rest = quoted.strip_prefix(' ').unwrap_or(quoted);
    }
    let mut pieces = rest.split('\u{1b}');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let end = piece.split_once(|letter: char| letter.is_ascii_alphabetic());
        text.push_str(end.map_or("", |(_, after)| after));
    }
    text.replace('\u{a0}', " ").replace(['\r', '\u{200b}'], "")
}

/// The words of a line with one space between them, without markup.
pub(super) fn plain(line: &str) -> String {
    let mut text = line.to_owned();
    for (mark, meaning) in MARKS {
        if text.contains(mark) {
            text = text.replace(mark, meaning);
        }
    }
    if text.trim_start().starts_with('|') {
        text = text.replace('|', " ");
    }
    let words = text.split(|letter: char| letter.is_whitespace() || letter.is_control());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    words.join(" ")
}

/// The lines as [`plain`] gives them, with those put together again that were broken at some width. `begins` says whether
/// a plain line is the beginning of something known. Empty lines are left out.
pub(super) fn whole(lines: &[&str], begins: impl Fn(&str) -> bool) -> Vec<String> {
    let plains: Vec<_> = lines.iter().map(|line| plain(line)).collect();
    let known: Vec<_> = plains.iter().map(|line| begins(line)).collect();
    let lengths: Vec<_> = lines.iter().map(|line| line.chars().count()).collect();
    let of_known = lengths.iter().zip(&known).filter(|(_, known)| **known);
    let width = of_known.map(|(length, _)| *length).max().unwrap_or(0);

    // A line goes on in the next one if the first word there had no room in it.
    let mut goes_on = vec![false; lines.len()];
    for next in 1..lines.len() {
        let word = plains[next].split(' ').next().unwrap_or_default();
        goes_on[next] = (known[next - 1] || goes_on[next - 1])
            && !known[next]
            && !word.is_empty()
            && !word.starts_with(['$', '#'])
            && lengths[next] <= width
            && lengths[next - 1] + word.chars().count() >= width;
    }
    let breaks = (1..lines.len()).filter(|next| goes_on[*next]);
    let (full, short): (Vec<_>, Vec<_>) = breaks.partition(|next| lengths[next - 1] == width);
    // The longest line of any text has no room for another word, so one break shows nothing.
    let is_broken = width >= WIDTH_MIN && full.len() + short.len() > 1;
    let in_words = full.len() > short.len();

    let mut joined: Vec<String> = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        match joined.last_mut() {
            Some(last) if is_broken && goes_on[index] => {
                if !in_words || lengths[index - 1] < width {
                    last.push(' ');
                }
                last.push_str(line);
            }
            _ if plains[index].is_empty() => {}
            _ => joined.push((*line).to_owned()),
        }
    }
    joined.iter().map(|line| plain(line)).collect()
}

/// The lines of a text, with those joined that YAML has folded inside a quoted value.
pub(super) fn unfolded(text: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let mut is_open = false;

    for line in text.lines() {
        let has_odd_quotes = line.matches('\'').count() % 2 == 1;
        if let Some(last) = lines
            .last_mut()
            .filter(|_| is_open && line.starts_with(' '))
        {
            is_open = !has_odd_quotes;
            last.push(' ');
            last.push_str(line.trim().trim_end_matches('\''));
        } else {
            is_open = has_odd_quotes && line.contains(": '");
            lines.push(line.to_owned());
        }
    }
    lines
}

/// What a sentence quotes in backticks, if only that is known; otherwise the whole line.
pub(super) fn quotation(line: &str, is_known: impl Fn(&str) -> bool) -> &str {
    let mut quoted = line.split('`').skip(1).step_by(2);
    let found = quoted.find(|part| is_known(&plain(part)));
    found.filter(|_| !is_known(&plain(line))).unwrap_or(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_are_removed_and_the_words_stay() {
        for (line, expected) in [
            ("> >   a:\t&lt;unknown&gt; / 5\r", "a: <unknown> / 5"),
            ("\u{1b}[1;32mName:\u{1b}[0m\u{a0}web", "Name: web"),
            ("```Min replicas: **2**", "Min replicas: 2"),
            ("| web | 3 |", "web 3"),
        ] {
            assert_eq!(plain(&unquoted(line)), expected);
        }
    }

    #[test]
    fn broken_lines_are_joined_and_prose_after_the_longest_line_is_not() {
        let joined = |lines: &[&str]| whole(lines, |line| line.starts_with("key"));
        let long = format!("key {} 12", "x".repeat(33));
        let expected = format!("{long}0");
        assert_eq!(joined(&[&long, "0", &long, "0"]), [&*expected, &*expected]);
        assert_eq!(joined(&[&long, "Why?"]), [&*long, "Why?"]);
        let shorter = &long[..38];
        let words = joined(&[&long, "pods", shorter, "pods"]);
        assert_eq!(words, [format!("{long} pods"), format!("{shorter}pods")]);
    }
}

//! Finds the commands in a sentence. Users copy them, so no line ends inside one.

use textwrap::core::Word;

/// How the commands that we suggest begin.
const PROGRAMS: [&str; 6] = [
    "kubectl ",
    "flyball ",
    "helm ",
    "export KUBECONFIG",
    "$env:KUBECONFIG",
    "set \"KUBECONFIG",
];
/// **Bound:** the bytes of a command. It keeps the search linear in a long message from a cluster.
const COMMAND_BYTES_MAX: usize = 1000;

/// The words of a line, each with the spaces after it. A command counts as one word.
pub(super) fn unbroken_pieces(line: &str) -> Box<dyn Iterator<Item = Word<'_>> + '_> {
    let mut start = 0;

    Box::new(std::iter::from_fn(move || {
        let (before, rest) = line.split_at(start);
        let command = command_at(before, rest).unwrap_or_default();

        let after_word = rest[command.len()..].trim_start_matches(|letter| letter != ' ');
        let length = rest.len() - after_word.trim_start_matches(' ').len();

        start += length;
        (length > 0).then(|| Word::from(&rest[..length]))
    }))
}

/// The command with which `rest` begins. It is in backticks, or it is a clause of its own with a program and a flag or a path.
fn command_at<'t>(before: &str, rest: &'t str) -> Option<&'t str> {
    let rest = &rest[..rest.floor_char_boundary(COMMAND_BYTES_MAX)];
    if let Some(quoted) = rest.strip_prefix('`') {
        return Some(&rest[..=quoted.find('`')?]);
    }

    let begins_clause = before.is_empty() || before.ends_with(": ");
    if !begins_clause || !PROGRAMS.iter().any(|program| rest.starts_with(program)) {
        return None;
    }

    let end = ["; ", ", "].iter().filter_map(|mark| rest.find(mark)).min();
    let clause = &rest[..end.unwrap_or(rest.len())];
    let has_argument = clause.contains(" -") || clause.contains(['/', '\\']);
    has_argument.then_some(clause)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_one_piece_and_a_sentence_about_a_program_is_not() {
        for expected in [
            "see|`flyball explain NAME`.|Then",
            "undo:|flyball adopt hpa/web;|or|wait",
            "export KUBECONFIG=/a b",
            "kubectl|apply|resets|it",
            "with|helm|or|--set",
            "one|`größe|alone",
        ] {
            let line = expected.replace('|', " ");
            let pieces: Vec<_> = unbroken_pieces(&line).map(|piece| piece.word).collect();

            assert_eq!(pieces.join("|"), expected);
        }
    }
}

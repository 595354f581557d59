//! Reads the code blocks of the documentation.

/// What closes a block.
pub const END: &str = "```";

/// A line of an output that stands for any number of lines.
pub const OMITTED: &str = "...";

/// The contents of the blocks of a language.
pub fn blocks<'t>(text: &'t str, language: &str) -> impl Iterator<Item = &'t str> {
    let begin = format!("```{language}\n");
    let parts: Vec<&str> = text.split(&begin).skip(1).collect();
    parts
        .into_iter()
        .filter_map(|part| Some(part.split_once(END)?.0))
}

/// The commands of a block, each with the output below it.
pub fn commands(block: &str) -> Vec<(&str, &str)> {
    let parts = block
        .strip_prefix("$ ")
        .into_iter()
        .flat_map(|block| block.split("\n$ "));
    parts
        .map(|part| part.split_once('\n').unwrap_or((part, "")))
        .collect()
}

#[test]
fn a_block_is_read_into_its_commands() {
    assert_eq!(
        commands("$ cat a\none\n\ntwo\n$ flyball validate a\n$ b\nx\n"),
        [
            ("cat a", "one\n\ntwo"),
            ("flyball validate a", ""),
            ("b", "x\n")
        ]
    );
}

//! Splits the command lines that tests and pages contain.
//!
//! shlex would also interpret double quotes, backslashes and `#`. Here they are plain characters, so a line can have JSON or a path of Windows.

/// Splits a line like a shell, with single quotes only.
pub fn words(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quoted = false;
    for c in line.chars() {
        match c {
            '\'' => {
                quoted = !quoted;
                word.get_or_insert_default();
            }
            ' ' if !quoted => words.extend(word.take()),
            c => word.get_or_insert_default().push(c),
        }
    }
    words.extend(word);
    words
}

#[test]
fn quotes_keep_words_together() {
    assert_eq!(words("get  x -o 'a b' ''"), ["get", "x", "-o", "a b", ""]);
}

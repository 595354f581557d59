//! Shows what would change in a file. `similar` is generic and large, so this is the only place that uses it.

use similar::{Algorithm, TextDiff};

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

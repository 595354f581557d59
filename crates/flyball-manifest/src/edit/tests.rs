//! Each kind of change in each style of YAML and JSON.

use super::*;

fn changed(text: &str, wanted: &str) -> String {
    let wanted = Node::of_file(wanted.as_bytes()).unwrap().to_value();
    Contents::rewritten(text, &|_, _| Some(wanted.clone()))
}

/// Changing the first text into the value of the second gives the second; also with the line ends of Windows, and
/// without a last line end.
#[track_caller]
fn check(rows: &[(&str, &str)]) {
    let forms: [fn(&str) -> String; 3] = [
        |text| format!("{text}\n"),
        |text| format!("{text}\n").replace('\n', "\r\n"),
        str::to_owned,
    ];
    let mut wrong = Vec::new();
    for (before, after) in rows {
        for form in forms {
            let found = changed(&form(before), after);
            if found != form(after) {
                wrong.push((form(after), found));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_new_field_follows_the_comments_within_the_last_one() {
    check(&[
        ("a:\n  - b\n  # - c", "a:\n  - b\n  # - c\nd: 1"),
        ("a:\n  - b\n# end", "a:\n  - b\nd: 1\n# end"),
    ]);
}

#[test]
fn a_value_keeps_its_quotes_and_its_comment() {
    check(&[
        ("a: x  # ä\nb: 1", "a: z  # ä\nb: 1"),
        ("a: 'x' # c", "a: 'it''s' # c"),
        ("a: \"x # y\" # c", "a: \"z\" # c"),
        ("a: \"\"", "a: \"z\""),
        ("a: 10B", "a: \"10\""),
        ("a: !!str x", "a: !!str z"),
        ("a: >-\n  x\nb: 1", "a: >-\n  z\nb: 1"),
        ("a:\nb: 1", "a: z\nb: 1"),
        ("a: # c\nb: 1", "a: z # c\nb: 1"),
        ("a: {} # c\nb: 1", "a: # c\n  d: 1\nb: 1"),
        ("{\"a\": 1}", "{\"a\": \"z\"}"),
        (
            "a: &x\n  b: 1\nc:\n  <<: *x\n  d: 1",
            "a: &x\n  b: 1\nc:\n  <<: *x\n  d: 2",
        ),
    ]);
}

#[test]
fn a_field_with_another_name_keeps_its_place() {
    check(&[
        (
            "# a\nx: # b\n  # c\n  d: 1 # e\nf: 1",
            "# a\nz: # b\n  # c\n  d: 1 # e\nf: 1",
        ),
        ("l:\n- 'x': 1\n  a: 2", "l:\n- 'z': 1\n  a: 2"),
        ("{\"x\":1,\"a\":2}", "{\"z\":1,\"a\":2}"),
        ("mini: 1 # a\nmaxi: 1 # b", "min: 1 # a\nmax: 1 # b"),
    ]);
}

#[test]
fn fields_that_move_into_a_new_object_keep_their_text() {
    check(&[
        ("x: '8' # c\na: 1", "t:\n  k: 2\n  v: '8' # c\na: 1"),
        (
            "l:\n    - x: a # one\n      b: 1\n      s: # two\n          c: 2",
            "l:\n    - m:\n          p: a # one\n          q: # two\n              c: 2\n      b: 1",
        ),
        ("r: {a: 1, x: '8'} # c", "r: {a: 1, t: {k: 2, v: '8'}} # c"),
        (
            "{\n\t\"x\": 8,\n\t\"a\": 1\n}",
            "{\n\t\"t\": {\n\t\t\"k\": \"z\",\n\t\t\"v\": 8\n\t},\n\t\"a\": 1\n}",
        ),
        ("t: {a: 1} # c\nx: 8", "d: {a: 1} # c\nt:\n  v: 8"),
    ]);
}

#[test]
fn what_is_removed_leaves_its_comments() {
    check(&[
        (
            "l:\n- a: 1\n- a: 1 # c\n  # d\n- b: 1",
            "l:\n- a: 1\n# c\n  # d\n- b: 1",
        ),
        (
            "l:\n  - {a: 1}\n  -\n    a: 1\nb: 1",
            "l:\n  - {a: 1}\nb: 1",
        ),
        ("l:\n- &x {a: 1}\n- *x", "l:\n- &x {a: 1}"),
        ("l:\n- a: 1 # c\n  b: 2\n  d: 3", "l:\n# c\n- d: 3"),
        ("a: 1\nb:\nc: |\n  # text\nd: 1", "a: 1\nd: 1"),
        ("l: [1, 1, 2, 2, 2] # c", "l: [1, 2] # c"),
        ("l: [\n  1, # c\n  1 # d\n  ]", "l: [\n  1 # c\n  # d\n  ]"),
        ("l: [\n  1,\n  1,\n  ]", "l: [\n  1,\n  ]"),
        (
            "{\"l\": [{\n  \"a\": 1\n}, {\n  \"a\": 1\n}]}",
            "{\"l\": [{\n  \"a\": 1\n}]}",
        ),
        ("l:\n- 1 # c\nb: 1", "l: [] # c\nb: 1"),
    ]);
}

#[test]
fn what_is_added_comes_last_in_the_style_of_its_neighbours() {
    check(&[
        (
            "a:\n    b: 1 # c",
            "a:\n    b: 1 # c\n    d:\n        e: 2\nf: 3",
        ),
        (
            "l:\n  - a: 1\nb: 1",
            "l:\n  - a: 1\n  - c: 2\n    d: 3\nb: 1",
        ),
        ("a: {b: 1} # c", "a: {b: 1, d: [2]} # c"),
        ("{\n  \"a\": 1\n}", "{\n  \"a\": 1,\n  \"b\": \"z\"\n}"),
        ("a: {\n  b: 1, # c\n  }", "a: {\n  b: 1, # c\n  d: 2,\n  }"),
    ]);
}

#[test]
fn a_change_that_reaches_an_alias_is_not_made() {
    for (text, wanted) in [
        ("a: &x 1\nb: *x\n", "{a: 2, b: 1}"),
        ("a: &x 1\nb: *x\n", "{a: 1, b: 2}"),
        (
            "a: &x {b: 1}\nc:\n  <<: *x\n  d: 1\n",
            "{a: {b: 1}, c: {b: 2, d: 1}}",
        ),
        ("l:\n- 1\n- &x 1\nb: *x\n", "{l: [1], b: 1}"),
    ] {
        assert_eq!(changed(text, wanted), text);
    }
}

#[test]
fn objects_are_counted_through_documents_and_lists() {
    let text =
        "a: 0\n---\n# none\n---\napiVersion: v1\nkind: List\nitems:\n- a: 1\n- a: 2\n---\na: 3\n";
    let third = |index, _: &Object| (index == 2).then(|| serde_json::json!({"a": 9}));
    assert_eq!(Contents::rewritten(text, &third), text.replace('2', "9"));
}

//! The same table as rules in the Helm chart. `cargo xtask gen` writes them, and the test fails while they differ.
//!
//! Which kinds may be scaled is a value of the chart, so the rows for `scale` are left out here.

use std::path::Path;

use flyball_hpa::kind::Kind;
use flyball_hpa::permissions::{RIGHTS, Right, Source};

use super::Role;
use super::manifest::{is_scale, rule};

/// Each mode of the chart, and the role it has. Its shadow watches the built-in kind alone.
const MODES: [(&str, Role); 3] = [
    ("shadow", Role::Shadow),
    ("twin", Role::Twin),
    ("replace", Role::Native),
];

#[test]
fn the_chart_gives_the_rights_of_the_table() {
    let file =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../../deploy/chart/templates/_rights.tpl");
    let mut text = "{{/* Written by `cargo xtask gen`. */}}\n".to_owned();
    for (mode, role) in MODES {
        let rows = RIGHTS
            .iter()
            .filter(|right| right.source == Source::Files && !is_scale(right));
        let rows = rows.filter(|right| mode != "shadow" || right.kind != Some(Kind::Twin));
        text += &template(mode, rows, role);
    }
    let lease = RIGHTS
        .iter()
        .filter(|right| right.source == Source::LeaseNamespace);
    text += &template("lease", lease, Role::Native).replace(
        "flyball-controller",
        r#"{{ include "flyball.fullname" . }}"#,
    );

    expect_test::expect_file![file].assert_eq(&text);
}

fn template<'r>(name: &str, rows: impl Iterator<Item = &'r Right>, role: Role) -> String {
    let rules: String = rows.map(|right| rule(right, role)).collect();
    format!("\n{{{{- define \"flyball.rights.{name}\" -}}}}\n{rules}{{{{- end -}}}}\n")
}

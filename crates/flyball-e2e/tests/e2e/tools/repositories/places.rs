//! Where `tune --write` puts a change in the layouts of GitOps repositories, and where it refuses.
//!
//! Each folder of `files/repositories/writing` has a repository in `input`, the files that must change in `expected`, and in `case.yaml`
//! the command, the words that a refusal `names`, and those that are `never` printed. With `renders`, a patch may have any form.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use flyball_e2e::process::workspace;
use serde_json::Value;

use super::{Repository, WEB};

pub(super) const TUNE: &str = "--load 6000m..x2 --write";
const CHART: &str = "{apiVersion: v2, name: web, version: 1.0.0}";

/// The texts of all files below a folder, by their relative paths.
pub(crate) fn texts(folder: &Path) -> BTreeMap<String, String> {
    let mut all = BTreeMap::new();
    for path in fs::read_dir(folder)
        .into_iter()
        .flatten()
        .map(|it| it.unwrap().path())
    {
        let name = path.file_name().unwrap().to_str().unwrap();
        if path.is_file() {
            all.insert(name.to_owned(), fs::read_to_string(&path).unwrap());
        } else if name != ".git" {
            all.extend(
                texts(&path)
                    .into_iter()
                    .map(|(inner, text)| (format!("{name}/{inner}"), text)),
            );
        }
    }
    all
}

/// The list with this name in a `case.yaml`, whose values are JSON.
pub(crate) fn words(case: &Path, name: &str) -> Vec<String> {
    let text = fs::read_to_string(case.join("case.yaml")).unwrap();
    let value = text
        .lines()
        .find_map(|it| it.strip_prefix(name)?.strip_prefix(": "));
    match value.map(|it| serde_json::from_str(it).unwrap()) {
        Some(Value::String(one)) => vec![one],
        Some(all) => serde_json::from_value(all).unwrap(),
        None => Vec::new(),
    }
}

pub(super) fn quiet_week() -> String {
    let mut text = "minutes,cpu (millicores)\n".to_owned();
    for minute in 0..7 * 1440 {
        let wave = (f64::from(minute) * std::f64::consts::TAU / 1440.0).sin();
        writeln!(text, "{minute},{:.0}", 120.0 + 40.0 * wave).unwrap();
    }
    text
}

#[test]
fn each_layout_gets_its_change_in_the_right_place_or_a_refusal() {
    let cases = workspace().join("crates/flyball-e2e/files/repositories/writing");
    for case in fs::read_dir(cases).unwrap().map(|it| it.unwrap().path()) {
        let name = case.file_name().unwrap().to_str().unwrap();
        let command = &words(&case, "run")[0];
        if !command.starts_with("tune") {
            continue;
        }
        let [repository, wanted] =
            [(); 2].map(|()| Repository::of(&format!("writing/{name}/input")));
        let expected = texts(&case.join("expected"));
        for (file, text) in &expected {
            wanted.write(file, text);
        }
        repository.write("../week.csv", &quiet_week());

        let ended = repository.flyball(command);

        let said = format!("{}{}", ended.out, ended.error).to_lowercase();
        assert_eq!(ended.code, i32::from(expected.is_empty()), "{name}: {said}");
        for (list, is_said) in [("names", true), ("never", false)] {
            for word in words(&case, list) {
                assert_eq!(
                    said.contains(&word.to_lowercase()),
                    is_said,
                    "{name}: {word}: {said}"
                );
            }
        }

        let [mut found, mut right] = [&repository, &wanted].map(|it| texts(&it.at("")));
        for overlay in words(&case, "renders") {
            let render = |it: &Repository| it.tool("kubectl", &format!("kustomize {overlay}")).out;
            assert_eq!(render(&repository), render(&wanted), "{name}: {overlay}");
            for all in [&mut found, &mut right] {
                all.retain(|file, _| !expected.contains_key(file));
            }
        }
        assert_eq!(found, right, "{name}");
    }
}

/// Runs `tune --write` for these arguments. Returns the names of the changed files, and all that it has printed.
pub(super) fn tuned(repository: &Repository, arguments: &str) -> (String, String) {
    let before = texts(&repository.at(""));
    let ended = repository.flyball(&format!("tune {arguments} {TUNE}"));

    let mut changed = texts(&repository.at(""));
    changed.retain(|file, text| before[file] != *text);
    assert_eq!(ended.code, i32::from(changed.is_empty()), "{ended:?}");
    (
        Vec::from_iter(changed.into_keys()).join(" "),
        ended.out + &ended.error,
    )
}

/// A repository with a chart whose maximum is the value `most`, and these other files.
pub(super) fn with_chart(files: &[(&str, &str)]) -> Repository {
    let template = WEB.replace("maxReplicas: 10", "maxReplicas: {{ .Values.most }}");
    let chart = [
        ("chart/Chart.yaml", CHART),
        ("chart/values.yaml", "most: 10\n"),
        ("chart/templates/all.yaml", &template),
    ];
    Repository::new(&[&chart, files].concat())
}

pub(super) fn application(name: &str, helm: &str) -> String {
    format!(
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\nspec:\n  \
         destination: {{namespace: {name}}}\n  source:\n    path: chart\n    helm:\n      {helm}\n"
    )
}

#[test]
fn a_shared_file_of_values_stays_and_the_application_gets_a_parameter() {
    let [shop, cart] = ["shop", "cart"].map(|it| application(it, "valueFiles: [../prod.yaml]"));
    let files = [
        ("prod.yaml", "most: 10\n"),
        ("cart.yaml", &cart),
        ("shop.yaml", &shop),
    ];
    let repository = with_chart(&files);

    let ended = repository.flyball(&format!("tune chart --values prod.yaml {TUNE}"));
    assert!(
        ended.code == 1 && ended.error.contains("Application cart"),
        "{ended:?}"
    );

    let ended = repository.flyball(&format!("tune . --hpa shop/web {TUNE}"));
    assert_eq!(ended.code, 0, "{ended:?}");
    for (file, text) in &files[..2] {
        assert_eq!(repository.read(file), *text);
    }
    let added = repository.read("shop.yaml").replace(&shop, "");
    assert!(
        added.contains("name: most") && added.contains("15"),
        "{added}"
    );
}

#[test]
fn a_named_file_of_values_is_not_written_if_its_application_overrides_it() {
    let helm = "{valueFiles: [../prod.yaml], parameters: [{name: most, value: '10'}]}";
    let repository = with_chart(&[
        ("prod.yaml", "most: 10\n"),
        ("shop.yaml", &application("shop", helm)),
    ]);

    let ended = repository.flyball(&format!("tune chart --values prod.yaml {TUNE}"));

    assert!(
        ended.code == 1 && ended.error.contains("overrides it"),
        "{ended:?}"
    );
    assert_eq!(repository.read("prod.yaml"), "most: 10\n");
}

#[test]
fn files_that_a_pipeline_may_share_stay() {
    let files = [
        ("chart/values-common.yaml", "most: 10\n"),
        ("prod.yaml", "# Production\n"),
    ];
    let repository = with_chart(&files);

    assert_eq!(repository.flyball(&format!("tune chart {TUNE}")).code, 1);
    let values = "--values chart/values-common.yaml --values prod.yaml";
    assert_eq!(
        repository
            .flyball(&format!("tune chart {values} {TUNE}"))
            .code,
        0
    );

    let found = ["chart/values.yaml", files[0].0, "prod.yaml"].map(|it| repository.read(it));
    assert_eq!(
        found,
        ["most: 10\n", "most: 10\n", "# Production\nmost: 15\n"]
    );
}

#[test]
fn a_value_after_a_last_line_without_a_line_break_does_not_show_that_line() {
    let repository = with_chart(&[("prod.yaml", "password: hunter2")]);

    let ended = repository.flyball("tune chart --values prod.yaml --load 6000m..x2");

    assert!(
        ended.out.contains("+most: 15") && !ended.out.contains("hunter2"),
        "{ended:?}"
    );
}

#[test]
fn no_diff_shows_the_lines_around_a_change() {
    let text = WEB.replace("  maxReplicas", "  # password-above\n\n  maxReplicas");
    let text = text.replace("minReplicas", "minreplicas");
    let repository = Repository::new(&[("web.yaml", &text)]);

    for command in [
        "lint --fix web.yaml",
        "lint --fix --write web.yaml",
        "tune web.yaml --load 6000m..x2",
    ] {
        let ended = repository.flyball(command);
        let diff = ended.out.lines().skip_while(|it| !it.starts_with("@@"));
        let context = diff
            .take_while(|it| !it.is_empty())
            .filter(|it| it.starts_with(' '));
        assert_eq!(context.count(), 0, "{ended:?}");
        assert_eq!(
            ended.out.contains("@@"),
            !command.contains("--write"),
            "{ended:?}"
        );
    }
}

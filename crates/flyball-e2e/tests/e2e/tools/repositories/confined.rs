//! A repository can't make the tools download anything, read outside of it, or use up the machine.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::charts::chart;
use super::{Repository, WEB};

/// Every field with which kustomize reads something. `@` is the reference.
const FIELDS: [&str; 17] = [
    "resources: ['@']",
    "Resources: ['@']",
    "re\u{17f}ources: ['@']",
    "bases: ['@']",
    "components: ['@']",
    "crds: ['@']",
    "configurations: ['@']",
    "openapi: {path: '@'}",
    "patches: [{Path: '@'}]",
    "patchesStrategicMerge: ['@']",
    "patchesJson6902: [{target: {kind: A, name: a}, path: '@'}]",
    "replacements: [{path: '@'}]",
    "configMapGenerator: [{name: a, files: ['key=@']}]",
    "secretGenerator: [{name: a, envs: ['@']}]",
    "generators: ['@']",
    "transformers: ['@']",
    "validators: ['@']",
];

/// The same in the configurations of built-in plugins.
const PLUGINS: [&str; 7] = [
    "kind: PatchTransformer\npath: '@'",
    "kind: PatchJson6902Transformer\ntarget: {kind: A, name: a}\npath: '@'",
    "kind: PatchStrategicMergeTransformer\npaths: ['@']",
    "kind: ReplacementTransformer\nreplacements: [{path: '@'}]",
    "kind: ValueAddTransformer\ntargetFilePath: '@'",
    "kind: ConfigMapGenerator\nfiles: ['@']",
    "kind: SecretGenerator\nenvs: ['@']",
];

/// A server on loopback that counts requests, and answers each with a manifest.
struct Mock {
    url: String,
    requests: Arc<AtomicUsize>,
}

impl Mock {
    fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/web.yaml", listener.local_addr().unwrap());
        let requests = Arc::new(AtomicUsize::new(0));
        let count = requests.clone();
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                count.fetch_add(1, Ordering::SeqCst);
                let head = BufReader::new(&stream).lines().map_while(Result::ok);
                head.take_while(|line| !line.is_empty()).for_each(drop);
                let _ = write!(stream, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{WEB}");
            }
        });
        Self { url, requests }
    }

    /// The number of requests since the last call.
    fn requests(&self) -> usize {
        self.requests.swap(0, Ordering::SeqCst)
    }
}

/// A repository for each place in which a reference can be.
fn with_reference(reference: &str) -> impl Iterator<Item = (String, Repository)> {
    let fields = FIELDS.map(|field| (field.to_owned(), String::new()));
    let plugins = PLUGINS.iter().flat_map(|plugin| {
        let list = if plugin.contains("Generator") {
            "generators"
        } else {
            "transformers"
        };
        let plugin = format!("apiVersion: builtin\nmetadata: {{name: a}}\n{plugin}\n");
        let ways = [
            "plugin/a.yaml".to_owned(),
            "plugin".to_owned(),
            format!("{plugin:?}"),
        ];
        ways.map(|way| (format!("{list}: [{way}]"), plugin.clone()))
    });
    fields
        .into_iter()
        .chain(plugins)
        .map(move |(field, plugin)| {
            let repository = Repository::new(&[
                ("kustomization.yaml", &field.replace('@', reference)),
                ("plugin/kustomization.yaml", "resources: [a.yaml]"),
                ("plugin/a.yaml", &plugin.replace('@', reference)),
            ]);
            (field + &plugin, repository)
        })
}

#[test]
fn no_field_of_a_kustomization_causes_a_request() {
    let mock = Mock::start();
    for (field, repository) in with_reference(&mock.url) {
        repository.is_noted(".", &mock.url);
        assert_eq!(mock.requests(), 0, "{field}");
        // The test means something only if the tool itself sends a request. For a component it starts git.
        if !field.starts_with("components") {
            repository.tool("kubectl", "kustomize .");
            assert_ne!(mock.requests(), 0, "{field}");
        }
    }
}

#[test]
fn a_download_is_made_when_it_is_asked_for() {
    let mock = Mock::start();
    let repository = Repository::new(&[(
        "kustomization.yaml",
        &format!("resources: ['{}']", mock.url),
    )]);
    assert_eq!(repository.lint(". --allow-downloads").1["autoscalers"], 1);
    assert_ne!(mock.requests(), 0);
}

#[test]
fn charts_and_plugins_of_a_kustomization_are_not_run_and_its_files_are_checked() {
    let mock = Mock::start();
    let plugin =
        "{apiVersion: builtin, kind: HelmChartInflationGenerator, metadata: {name: a}, repo: @}";
    for (field, why) in [
        (
            "helmCharts: [{name: a, repo: '@'}]".to_owned(),
            "a download of its helmCharts",
        ),
        (
            format!("generators: ['{plugin}']"),
            "uses the plugin HelmChartInflationGenerator",
        ),
    ] {
        let text = format!("resources: [web.yaml]\n{}", field.replace('@', &mock.url));
        let repository = Repository::new(&[("kustomization.yaml", &text), ("web.yaml", WEB)]);
        let (_, report) = repository.lint(".");
        assert!(report["notes"].to_string().contains(why), "{report:#}");
        assert_eq!(
            report["autoscalers"],
            usize::from(why.contains("helmCharts"))
        );
    }
    assert_eq!(mock.requests(), 0);
}

#[test]
fn no_path_or_link_leads_out_of_the_repository() {
    for reference in ["../outside.yaml", "link"] {
        for (_, repository) in with_reference(reference) {
            repository.write("../outside.yaml", WEB);
            symlink("../outside.yaml", repository.at("link")).unwrap();
            repository.is_noted(".", "is outside the repository");
        }
    }
    let repository = Repository::new(&[
        ("../base/kustomization.yaml", "resources: [web.yaml]"),
        ("../base/web.yaml", WEB),
    ]);
    symlink("../base/web.yaml", repository.at("web.yaml")).unwrap();
    repository.is_noted(".", "a link was not followed");
    repository.write("kustomization.yaml", "resources: [../base]\nnamespace: a");
    repository.is_noted(".", "--repository DIR");
    assert_eq!(
        repository.lint("kustomization.yaml --repository ..").1["autoscalers"],
        1
    );
}

#[test]
fn a_chart_reads_neither_urls_nor_files_outside() {
    let mock = Mock::start();
    let repository = chart(WEB);
    repository.write(
        "chart/values.schema.json",
        &format!(r#"{{"$ref": "{}"}}"#, mock.url),
    );
    assert_eq!(repository.lint(".").1["autoscalers"], 1);
    assert_eq!(mock.requests(), 0);
    repository.tool("helm", "template chart");
    assert_ne!(mock.requests(), 0);
    repository.write("../outside.txt", "outside");
    symlink("../../outside.txt", repository.at("chart/data")).unwrap();
    repository.is_noted(".", "chart/data is outside the repository");
}

#[test]
fn a_tool_gets_neither_the_environment_nor_the_kubeconfig_nor_other_programs() {
    let mut repository = Repository::of("overlays");
    let script = "#!/bin/sh\ncommand -v kustomize >&2\n[ -e \"$KUBECONFIG\" ] && echo kubeconfig >&2\necho \"Seen: $CARGO_MANIFEST_DIR.\" >&2\nexit 1\n";
    repository.write("../kubeconfig", "");
    repository.write("../bin/kustomize", script);
    fs::set_permissions(
        repository.at("../bin/kustomize"),
        fs::Permissions::from_mode(0o755),
    )
    .unwrap();
    repository.tools = repository.at("../bin");
    repository.is_noted(".", "kustomize failed: Seen: ..");
}

#[test]
fn time_memory_and_output_of_a_template_are_limited() {
    for (template, flags, why) in [
        (
            "{{ range until 99999 }}{{ range until 99999 }}{{ end }}{{ end }}",
            "--render-timeout 1",
            "it took more than 1 s",
        ),
        (
            "{{ $all := list }}{{ range until 150 }}{{ $all = append $all (repeat 10000000 \"a\") }}{{ end }}",
            "",
            "it needed more than 1024 MiB",
        ),
        (
            "# {{ repeat 17000000 \"a\" }}",
            "",
            "it printed more than 16 MiB",
        ),
    ] {
        chart(&format!("{template}\n{WEB}")).is_noted(&format!(". {flags}"), why);
    }
}

/// Go puts its heap at a random address. With a limit for data alone, one run in 17 got its memory.
#[test]
fn one_huge_allocation_is_refused_every_time() {
    let repository = chart(&format!("# {{{{ repeat 3000000000 \"a\" | len }}}}\n{WEB}"));
    for _ in 0..50 {
        repository.is_noted(".", "it needed more than 1024 MiB");
    }
}

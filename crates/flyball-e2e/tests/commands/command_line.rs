//! The command line: exit codes, stdout and stderr, the data directory, and how commands end.

use std::net::TcpListener;
use std::path::Path;
use std::process::Command;

use flyball_e2e::process::{Process, flyball, refused, run};

/// Starts the embedded API server with the data directory `folder/data`, and waits until it listens.
fn api_server(folder: &Path) -> Process {
    let mut command = flyball();
    command
        .args(["plane", "--data-dir"])
        .arg(folder.join("data"));

    let server = Process::start(&mut command, &folder.join("stderr"));
    server.line();
    server
}

#[test]
fn an_unknown_flag_or_value_has_the_exit_code_for_the_command_line() {
    refused(
        flyball().args(["up", "--bogus"]),
        2,
        "unexpected argument '--bogus'",
    );
    refused(
        flyball().args(["load", "web", "--cpu", "6"]),
        2,
        "must be KIND/NAME",
    );
    refused(
        flyball().args(["load", "deploy/web"]),
        2,
        "required arguments were not provided",
    );
    let gate = "--feature-gates=HPAConfigurableTolerance=false";
    refused(
        flyball().args(["plane", gate]),
        2,
        "feature is locked to true",
    );
    let gate = "--feature-gates=HPAConfigurableSyncPeriod=true";
    refused(
        flyball().args(["plane", "--emulate-version=1.37", gate]),
        2,
        "feature is PreAlpha at emulated version 1.37",
    );
}

#[test]
fn a_busy_port_and_an_exposed_address_have_the_exit_code_for_the_address() {
    let busy = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = busy.local_addr().unwrap().port().to_string();
    let in_memory = ["plane", "--in-memory"];
    let said = "choose another port with --port N";
    refused(flyball().args(in_memory).args(["--port", &port]), 3, said);
    let said = "--expose-to-everybody-on-the-network";
    refused(
        flyball().args(in_memory).args(["--listen", "0.0.0.0"]),
        3,
        said,
    );
}

#[test]
fn a_foreign_directory_is_refused_and_not_wiped() {
    let directory = tempfile::tempdir().unwrap();
    let notes = directory.path().join("notes.txt");
    std::fs::write(&notes, "mine").unwrap();
    let up = |flags: &[&str]| {
        let mut command = flyball();
        command
            .args(["up", "--data-dir"])
            .arg(directory.path())
            .args(flags);
        command
    };
    refused(&mut up(&[]), 4, "choose an empty folder");
    refused(
        &mut up(&["--reset"]),
        4,
        "is not a data directory of flyball",
    );
    assert_eq!(std::fs::read_to_string(notes).unwrap(), "mine");
}

#[test]
fn the_error_for_a_missing_kubeconfig_says_nothing_twice() {
    let mut explain = flyball();
    explain.args(["explain", "--kubeconfig=missing"]);
    let message = String::from_utf8(explain.output().unwrap().stderr).unwrap();

    for words in ["--kubeconfig", "does not exist"] {
        assert_eq!(message.matches(words).count(), 1, "{message}");
    }
}

#[test]
fn an_unusable_kubeconfig_has_the_exit_code_for_the_cluster() {
    let directory = tempfile::tempdir().unwrap();
    let missing = directory.path().join("missing");
    let broken = directory.path().join("broken");
    std::fs::write(&broken, "clusters: 7").unwrap();
    for (file, words) in [
        (&missing, "start `flyball up` first"),
        (&broken, "must have lists of clusters"),
    ] {
        let mut controller = flyball();
        controller.args(["controller", "--kubeconfig"]).arg(file);
        refused(&mut controller, 5, "name another one with --kubeconfig");
        let mut load = flyball();
        load.args(["load", "deploy/web", "--cpu=6", "--kubeconfig"])
            .arg(file);
        refused(&mut load, 5, words);
    }

    let folder = tempfile::tempdir().unwrap();
    api_server(folder.path()).kill_9();
    let mut load = flyball();
    load.args(["load", "deploy/web", "--cpu=6", "--data-dir"])
        .arg(folder.path().join("data"));
    refused(
        &mut load,
        5,
        "the network request failed: Connection refused",
    );
}

#[test]
fn without_a_kubeconfig_each_command_names_that_of_flyball_up() {
    let home = tempfile::tempdir().unwrap();
    let all_advise = |advice: &str| {
        for line in ["explain -A", "doctor", "lint --live", "bundle web"] {
            let mut command = flyball();
            command.env_clear().env("HOME", home.path());
            refused(command.args(line.split(' ')), 5, advice);
        }
    };
    all_advise("start `flyball up` first");

    let data = home.path().join(".local/state/flyball");
    std::fs::create_dir_all(&data).unwrap();
    std::fs::write(data.join("kubeconfig"), "").unwrap();
    all_advise(&format!("export KUBECONFIG={}/kubeconfig", data.display()));
}

#[test]
fn a_load_needs_an_existing_object() {
    let folder = tempfile::tempdir().unwrap();
    let _server = api_server(folder.path());

    let mut load = flyball();
    load.args(["load", "deploy/web", "--cpu=6", "--data-dir"])
        .arg(folder.path().join("data"));
    refused(&mut load, 6, "deployments.apps \"web\" not found");
}

#[test]
fn a_plane_in_memory_leaves_nothing_behind() {
    let directory = tempfile::tempdir().unwrap();
    let mut command = flyball();
    command.args(["plane", "--in-memory"]);
    let plane = Process::start(&mut command, &directory.path().join("stderr"));
    let kubeconfig = std::path::PathBuf::from(plane.line());
    let permissions = kubeconfig.metadata().unwrap().permissions();
    assert_eq!(
        std::os::unix::fs::PermissionsExt::mode(&permissions) & 0o077,
        0
    );
    plane.signal("INT");
    assert_eq!(plane.wait().code(), Some(0));
    assert!(!kubeconfig.exists());
}

#[test]
fn a_closed_pipe_ends_the_command_without_an_error() {
    let directory = tempfile::tempdir().unwrap();
    let binary = flyball().get_program().to_owned();
    let script = "\"$0\" up --horizontal-pod-autoscaler-sync-period=1s --data-dir \"$1\" 2>\"$1.err\" | head -n 1; echo \"${PIPESTATUS[0]}\"";
    let mut command = Command::new("bash");
    command
        .args(["-c", script])
        .arg(binary)
        .arg(directory.path().join("data"));
    let (code, out, err) = run(&mut command);
    let lines: Vec<&str> = out.lines().collect();
    assert_eq!(
        (code, lines.len(), lines.last()),
        (Some(0), 2, Some(&"0")),
        "{out}{err}"
    );
    let talk = std::fs::read_to_string(directory.path().join("data.err")).unwrap();
    assert!(!talk.contains("panicked"), "{talk}");
}

#[test]
fn manifests_are_validated_and_converted_without_a_cluster() {
    const SOUND: &str = "apiVersion: autoscaling/v1\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\nspec:\n  \
        scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}\n  maxReplicas: 3\n";
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("web.yaml");
    std::fs::write(&file, SOUND).unwrap();
    let (code, out, err) = run(flyball().arg("validate").arg(folder.path()));
    assert_eq!((code, out.as_str()), (Some(0), ""), "{err}");
    let (code, out, err) = run(flyball().args(["convert", "--to", "v2"]).arg(&file));
    let converted = SOUND.replace("autoscaling/v1", "autoscaling/v2");
    assert_eq!((code, out, err.as_str()), (Some(0), converted, ""));

    std::fs::write(&file, SOUND.replace("maxReplicas: 3", "maxReplicas: -3")).unwrap();
    let (code, out, err) = run(flyball().args(["validate", "--output", "json"]).arg(&file));
    let problems: serde_json::Value = serde_json::from_str(&out).unwrap();
    assert_eq!(code, Some(6), "{err}");
    assert_eq!(
        (&problems[0]["line"], &problems[0]["column"]),
        (&6.into(), &3.into())
    );
    refused(
        flyball().args(["convert", "--to", "v2"]).arg(&file),
        6,
        "web.yaml:6:3: web: spec.maxReplicas: Invalid value: -3",
    );
}

const CHART_FILES: [(&str, &str); 3] = [
    (
        "Chart.yaml",
        "apiVersion: v2\nname: bakery\nversion: 0.3.0\n",
    ),
    ("values.yaml", "scaling: {on: true, most: 6}\n"),
    (
        "templates/hpa.yaml",
        "{{- if .Values.scaling.on }}\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nspec:\n  maxReplicas: {{ .Values.scaling.most }}\n{{- end }}\n",
    ),
];

#[test]
fn without_helm_a_chart_is_not_checked_and_a_named_template_is_refused() {
    let chart = tempfile::tempdir().unwrap();
    std::fs::create_dir(chart.path().join("templates")).unwrap();
    for (name, text) in CHART_FILES {
        std::fs::write(chart.path().join(name), text).unwrap();
    }
    let (code, out, err) = run(flyball().arg("validate").arg(chart.path()).env("PATH", ""));
    assert_eq!((code, out.as_str()), (Some(7), ""), "{err}");
    assert!(err.contains("was not checked: helm was not found"), "{err}");
    let template = chart.path().join("templates/hpa.yaml");
    let (code, out, _) = run(flyball().arg("validate").arg(template).env("PATH", ""));
    assert_eq!(code, Some(6));
    assert!(out.contains("it is the template of a chart"), "{out}");
}

const WEB: &str = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
        spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}\n";

#[test]
fn a_missing_or_misspelt_kind_in_a_named_file_is_never_passed_over() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("web.yaml");
    let kindless = format!("{WEB}---\napiVersion: apps/v1\n");
    for (command, text, said) in [
        ("lint", "404: Not Found\n", "web.yaml:1:1: cannot be read"),
        (
            "lint",
            &WEB.replace("Autoscaler", "Autocaler"),
            "no matches for kind",
        ),
        (
            "simulate --load=x3",
            &kindless,
            "web.yaml:6:1: cannot be read",
        ),
    ] {
        std::fs::write(&file, text).unwrap();
        let (code, out, error) = run(flyball().args(command.split(' ')).arg(&file));
        let printed = out + &error;
        assert!(code != Some(0) && printed.contains(said), "{text}{printed}");
    }
}

#[test]
fn a_measured_load_may_have_more_values_than_a_yaml_document() {
    let directory = tempfile::tempdir().unwrap();
    let rows: Vec<_> = (0..170_000).map(|second| format!("{second},1")).collect();
    std::fs::write(directory.path().join("load.csv"), rows.join("\n")).unwrap();
    let web = format!(
        "{WEB}---\n{}",
        include_str!("../e2e/manifests/measured.yaml")
    );
    std::fs::write(directory.path().join("web.yaml"), web).unwrap();
    let arguments = ["simulate", "web.yaml", "--load=load.csv", "--log=none"];
    let (_, out, error) = run(flyball().args(arguments).current_dir(&directory));
    assert!(out.contains("web for 1 day 23 h,"), "{out}{error}");
}

#[test]
fn a_manifest_saved_by_powershell_is_read() {
    let text = "apiVersion: autoscaling/v2\r\nkind: HorizontalPodAutoscaler\r\nmetadata: {name: caf}\r\nspec:\r\n  maxReplicas: 3\r\n  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: caf}\r\n";
    let units = std::iter::once(0xFEFF).chain(text.encode_utf16());
    let bytes: Vec<u8> = units.flat_map(u16::to_le_bytes).collect();
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("caf.yaml");
    std::fs::write(&file, bytes).unwrap();
    let (code, out, err) = run(flyball().arg("validate").arg(&file));
    assert_eq!((code, out.as_str()), (Some(0), ""), "{err}");
    assert!(err.contains("autoscalers checked: 1"), "{err}");
    let (code, out, err) = run(flyball().args(["convert", "--to", "v2"]).arg(&file));
    assert_eq!((code, out.as_str()), (Some(0), text), "{err}");
}

#[test]
fn with_strict_nothing_may_be_lost() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("hpa.yaml");
    let text = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: ink}\nspec:\n  maxReplicas: 3\n  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: ink}\n  behavior: {scaleDown: {selectPolicy: Disabled}}\n";
    std::fs::write(&file, text).unwrap();
    let convert = || {
        let mut command = flyball();
        command.args(["convert", "--to", "v1"]).arg(&file);
        command
    };
    assert_eq!(run(&mut convert()).0, Some(0));
    refused(convert().arg("--strict"), 6, "spec.behavior is stored");
}

#[test]
fn validate_also_checks_scenarios() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("ramp.yaml");
    let scenario = flyball_e2e::process::workspace().join("scenarios/article-ramp.yaml");
    let scenario = std::fs::read_to_string(scenario).unwrap();
    let most = "      maxReplicas: 100\n";
    for (text, code, said) in [
        (scenario.clone(), 0, ""),
        (scenario.replace("startup:", "startUp:"), 6, "did you mean"),
        (scenario.replace(most, &most.repeat(2)), 6, "duplicated"),
    ] {
        std::fs::write(&file, text).unwrap();
        let (found, out, err) = run(flyball().arg("validate").arg(&file));
        assert_eq!(found, Some(code), "{out}{err}");
        assert!(out.contains(said), "{out}");
    }
}

/// A limit for the size of files fails like a full disk.
#[test]
fn if_the_disk_is_full_the_file_that_is_tuned_stays_as_it_is() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("ramp.yaml");
    let scenario = flyball_e2e::process::workspace().join("scenarios/article-ramp.yaml");
    let before = std::fs::read(scenario).unwrap();
    std::fs::write(&file, &before).unwrap();
    let script = "trap '' XFSZ; ulimit -f 0; exec \"$0\" tune \"$1\" --runs 2000 --point 1 --write";
    let mut command = Command::new("bash");
    command
        .args(["-c", script])
        .arg(flyball().get_program())
        .arg(&file);
    let (code, _, err) = run(&mut command);
    assert_eq!(code, Some(1), "{err}");
    assert!(err.contains("all files are unchanged"), "{err}");
    assert_eq!(std::fs::read(&file).unwrap(), before);
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 1);
}

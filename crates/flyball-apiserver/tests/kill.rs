//! `kill -9` loses no acknowledged change: the process is killed two hundred times at random
//! moments while four writers work, and after each time every acknowledged version must be there.
//! The killed process is this test, started again as a writer.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use flyball_apiserver::store::{Action, Change, Key, ResourceName, Storage, Store};
use serde_json::{Value, json};

const KILLS: u64 = 200;
const WRITERS: u64 = 4;
/// The writers' folder; set only in the process that will be killed.
const FOLDER: &str = "FLYBALL_PLANE_KILL_FOLDER";
/// Small, so that every run includes compaction.
const HISTORY: usize = 512;

fn key(writer: u64) -> Key {
    let resource: ResourceName = "configmaps".into();
    Key::new(&resource, "default", &format!("writer-{writer}"))
}

fn version(object: &Value) -> u64 {
    object["data"]["version"].as_u64().unwrap_or(0)
}

/// Increases one object's version without end, and prints each acknowledged one.
async fn write(store: Store, writer: u64) {
    let found = store.read().get(&key(writer)).cloned();
    let mut expected = found.as_ref().map(|entry| entry.revision);
    let mut next = found.map_or(0, |entry| version(&entry.object)) + 1;
    loop {
        let object =
            json!({"metadata": {"name": format!("writer-{writer}")}, "data": {"version": next}});
        let change = Change {
            key: key(writer),
            expected,
            object,
            action: Action::Put,
        };
        let event = store
            .commit(change)
            .await
            .expect("nobody else writes this object");
        expected = Some(event.revision);
        let line = format!("ack {writer} {next} {}\n", event.revision);
        std::io::stdout()
            .write_all(line.as_bytes())
            .expect("the parent reads");
        next += 1;
    }
}

/// What the process that is killed does.
fn run_writers(folder: &Path) {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .enable_all()
        .build()
        .expect("the writers work");
    runtime.block_on(async {
        let store =
            Store::open(&Storage::Folder(folder.into()), HISTORY).expect("the writers work");
        let writers: Vec<_> = (0..WRITERS)
            .map(|n| tokio::spawn(write(store.clone(), n)))
            .collect();
        for writer in writers {
            writer.await.expect("the writers work");
        }
    });
}

fn start(folder: &Path) -> Child {
    Command::new(std::env::current_exe().expect("this test has a file"))
        .args([
            "--exact",
            "every_acknowledged_version_survives_two_hundred_kills",
            "--nocapture",
        ])
        .env(FOLDER, folder)
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .expect("this test can be started again")
}

/// Kills the process after `acks` acknowledgements and a little more, and returns the newest version and revision that each
/// writer has printed.
fn kill(mut child: Child, acks: u64, more: Duration) -> BTreeMap<u64, (u64, u64)> {
    let mut lines = BufReader::new(child.stdout.take().expect("it was piped")).lines();
    let mut newest = BTreeMap::new();
    let mut read = |line: &str| {
        let numbers: Vec<u64> = line
            .split(' ')
            .skip(1)
            .filter_map(|word| word.parse().ok())
            .collect();
        // Ignore an incomplete line.
        if let (true, [writer, version, revision]) = (line.starts_with("ack "), numbers.as_slice())
        {
            newest.insert(*writer, (*version, *revision));
        }
    };
    for _ in 0..acks {
        read(
            &lines
                .next()
                .expect("the writers go on")
                .expect("they write text"),
        );
    }
    // Kill it at any moment of a transaction.
    std::thread::sleep(more);
    child.kill().expect("it was running");
    child.wait().expect("it was started");
    let mut rest: Vec<String> = lines.map_while(Result::ok).collect();
    // The last line may be incomplete.
    rest.pop();
    for line in &rest {
        read(line);
    }
    newest
}

#[test]
fn every_acknowledged_version_survives_two_hundred_kills() {
    if let Some(folder) = std::env::var_os(FOLDER) {
        return run_writers(Path::new(&folder));
    }
    let dir = tempfile::tempdir().unwrap();
    let folder = dir.path().join("data");
    let mut random = 1_u64;
    let mut acknowledged: BTreeMap<u64, (u64, u64)> = BTreeMap::new();
    for round in 0..flyball_testkit::cases(KILLS) {
        random = random
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        let acks = 1 + (random >> 33) % 40;
        let micros = (random >> 45) % 3000;
        acknowledged.extend(kill(start(&folder), acks, Duration::from_micros(micros)));
        let store = Store::open(&Storage::Folder(folder.clone()), HISTORY).unwrap();
        let state = store.read();
        for (writer, (last_version, last_revision)) in &acknowledged {
            let entry = state
                .get(&key(*writer))
                .expect("an acknowledged object is there");
            let found = (version(&entry.object), entry.revision);
            assert!(
                found >= (*last_version, *last_revision),
                "round {round}: writer {writer} got acknowledged {last_version}, found {found:?}"
            );
            assert!(state.revision() >= *last_revision);
        }
    }
    assert_eq!(acknowledged.len() as u64, WRITERS);
}

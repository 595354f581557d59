//! Keeps the finished rows of a run in a file, so that an interrupted run can go on. It keeps no series. If the file can't be
//! used, the run only takes longer, so nothing here fails.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::hash::{Hash as _, Hasher as _};
use std::io::Write as _;
use std::path::{Path, PathBuf};

use flyball_api::simulation::annotations::KEEP;
use siphasher::sip::SipHasher13;

use crate::Row;
use crate::subject::Subject;

/// A run that ends at the present goes on with its old time for so many seconds.
const KEPT: i64 = 86_400;

/// The first line of the file is the end of the run's time, and the second a hash of some recorded values. Each other line has the hash
/// of a subject, and its row.
#[derive(Debug)]
pub(crate) struct Finished {
    file: Option<(PathBuf, File)>,
    rows: BTreeMap<u64, Row>,
    /// The hash of the data from which those rows were made.
    fingerprint: Option<u64>,
    /// The end of the time in Unix seconds.
    pub until: i64,
}

impl Finished {
    /// Goes on with the run of the same `identity` in `folder`, or begins one that ends at `until`.
    pub(crate) fn open(folder: Option<&Path>, identity: &str, until: i64) -> Self {
        let path = folder.map(|folder| folder.join(format!("backtest-{:016x}", hash(identity))));
        let text = path.as_ref().and_then(|path| fs::read_to_string(path).ok());
        let mut lines = text.as_deref().unwrap_or_default().lines();
        let then = lines.next().and_then(|line| line.parse::<i64>().ok());
        let then = then.filter(|then| (until - KEPT..=until).contains(then));
        let fingerprint = lines.next().and_then(|line| line.parse().ok());
        let then = then.filter(|_| fingerprint.is_some());
        // The last line may be cut off.
        let rows = lines.filter_map(|line| serde_json::from_str(line).ok());

        let open = |path: PathBuf| {
            fs::create_dir_all(path.parent()?).ok()?;
            let mut options = File::options();
            #[cfg(unix)]
            std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
            options.create(true).write(true);
            options.append(then.is_some()).truncate(then.is_none());

            let mut file = options.open(&path).ok()?;
            if then.is_none() {
                write!(file, "{until}").ok()?;
            }
            Some((path, file))
        };

        Self {
            file: path.and_then(open),
            rows: rows.filter(|_| then.is_some()).collect(),
            fingerprint: then.and(fingerprint),
            until: then.unwrap_or(until),
        }
    }

    /// Whether the interrupted run, if there is one, has read the same `values`. Another Prometheus can answer at the same address.
    pub(crate) fn is_for_data(&mut self, values: Option<&str>) -> bool {
        let new = values.map(hash);
        if self.fingerprint.is_some() {
            return self.fingerprint == new;
        }

        if let Some((_, file)) = &mut self.file {
            let _ = write!(file, "\n{}", new.map_or_default(|hash| hash.to_string()));
        }
        true
    }

    /// The row of the interrupted run, unless the manifests have changed since.
    pub(crate) fn take(&mut self, subject: &Subject) -> Option<Row> {
        self.rows.remove(&key(subject))
    }

    pub(crate) fn add(&mut self, subject: &Subject, row: &Row) {
        let line = serde_json::to_string(&(key(subject), row));
        if let (Some((_, file)), Ok(line)) = (&mut self.file, line) {
            let _ = file.write_all(format!("\n{line}").as_bytes());
        }
    }

    /// Removes the file, so that the next run reads the present. Returns whether that has worked.
    pub(crate) fn close(self) -> bool {
        self.file
            .is_some_and(|(path, _)| fs::remove_file(path).is_ok())
    }
}

/// Leaves out the workload's size, which changes all the time.
fn key(subject: &Subject) -> u64 {
    let proposal = subject.proposal.as_deref().map(key);
    let annotations = &subject.manifest["metadata"]["annotations"];
    let parts = (
        &subject.hpa,
        &subject.manifest["spec"],
        annotations,
        &subject.metadata["annotations"][KEEP],
        subject.pod(),
        &subject.request_policies,
        &subject.availability,
        &subject.workload["progressDeadlineSeconds"],
        subject.shared_settings(),
        format!("{:?}", (&subject.entries, &subject.unwritable)),
    );
    hash(&serde_json::json!([parts, proposal]).to_string())
}

fn hash(text: &str) -> u64 {
    let mut hasher = SipHasher13::new();
    text.hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::row::Judgement;

    #[test]
    fn rows_are_kept_for_the_same_run_data_and_manifests_for_a_day() {
        let subject = |max: i32| {
            let hpa = json!({"kind": "HorizontalPodAutoscaler", "spec": {"scaleTargetRef": {"kind": "Deployment", "name": "web"}, "maxReplicas": max}});
            Subject::all(&[hpa], "shop").remove(0)
        };
        let folder = tempfile::tempdir().unwrap();
        let open = |identity, until| {
            let mut finished = Finished::open(Some(folder.path()), identity, until);
            assert!(finished.is_for_data(Some("6 pods")));
            finished
        };
        let row = Row::without_replay(
            &subject(5),
            Judgement {
                gain: 0.5,
                ..Judgement::default()
            },
        );
        open("run", 100).add(&subject(5), &row);
        assert_eq!(open("other", 200).take(&subject(5)), None);
        let mut again = open("run", 200);
        assert_eq!(again.take(&subject(6)), None);
        assert_eq!((again.until, again.take(&subject(5))), (100, Some(row)));
        assert!(!again.is_for_data(Some("7 pods")) && !again.is_for_data(None));
        let mut late = open("run", 101 + KEPT);
        assert_eq!((late.until, late.take(&subject(5))), (101 + KEPT, None));
    }
}

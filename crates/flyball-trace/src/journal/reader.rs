//! Reads records in the order in which they were written. A damaged line does not hide the others.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read as _};
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::{BEGIN, END, files};
use crate::record::DecisionRecord;

/// **Bound:** bytes of a line. A record has sums in place of pods, so it is far shorter.
const LINE_MAX: usize = 4 << 20;

/// Recorded decisions.
#[derive(Debug)]
pub struct Reader {
    /// The oldest first.
    parts: Vec<Part>,
}

#[derive(Debug)]
enum Part {
    File(PathBuf),
    Records(Vec<Value>),
}

impl Part {
    /// The time of the first record, as far as the name says it.
    fn begin_ms(&self) -> Option<i64> {
        let Self::File(path) = self else { return None };
        let name = path.file_name()?.to_str()?;
        name.strip_prefix(BEGIN)?.strip_suffix(END)?.parse().ok()
    }

    /// Returns how many lines are no records.
    fn read(&self, mut visit: impl FnMut(DecisionRecord)) -> io::Result<usize> {
        let mut unreadable = 0;
        let mut too_long = 0;
        let mut line = |text: &str| match DecisionRecord::from_json_line(text) {
            Ok(record) => visit(record),
            Err(_) => unreadable += usize::from(!text.is_empty()),
        };

        match self {
            Self::Records(records) => records.iter().for_each(|one| line(&one.to_string())),
            Self::File(path) => {
                let mut file = BufReader::new(File::open(path)?);
                let mut bytes = Vec::new();
                while (&mut file)
                    .take(LINE_MAX as u64)
                    .read_until(b'\n', &mut bytes)?
                    > 0
                {
                    if bytes.pop_if(|last| *last == b'\n').is_none() && bytes.len() == LINE_MAX {
                        too_long += 1;
                        file.skip_until(b'\n')?;
                    } else {
                        line(&String::from_utf8_lossy(&bytes));
                    }
                    bytes.clear();
                }
            }
        }

        Ok(unreadable + too_long)
    }
}

impl Reader {
    /// The records in a folder, or in one of its files.
    ///
    /// # Errors
    /// The folder can't be read.
    pub fn open(path: &Path) -> io::Result<Self> {
        let parts = files(path)?.into_iter().map(Part::File).collect();
        Ok(Self { parts })
    }

    /// Records that were read elsewhere, such as from a running controller.
    pub fn of_values(records: Vec<Value>) -> Self {
        let parts = vec![Part::Records(records)];
        Self { parts }
    }

    /// Calls `visit` with each record that is not older than `since_ms`, in the order in which they
    /// were written. Returns how many lines are no records, such as the last one after a crash.
    ///
    /// # Errors
    /// A file can't be read.
    pub fn each(
        &self,
        since_ms: Option<i64>,
        mut visit: impl FnMut(DecisionRecord),
    ) -> io::Result<usize> {
        let mut unreadable = 0;
        for (index, part) in self.parts.iter().enumerate() {
            let next = self.parts.get(index + 1).and_then(Part::begin_ms);
            if next.is_none_or(|next| since_ms.is_none_or(|since| next >= since)) {
                unreadable += part.read(|record| {
                    if since_ms.is_none_or(|since| record.at_ms >= since) {
                        visit(record);
                    }
                })?;
            }
        }
        Ok(unreadable)
    }

    /// The newest record that `is_wanted` accepts.
    ///
    /// # Errors
    /// A file can't be read.
    pub fn newest(
        &self,
        is_wanted: impl Fn(&DecisionRecord) -> bool,
    ) -> io::Result<Option<DecisionRecord>> {
        for part in self.parts.iter().rev() {
            let mut newest = None;
            part.read(|record| {
                if is_wanted(&record) {
                    newest = Some(record);
                }
            })?;
            if newest.is_some() {
                return Ok(newest);
            }
        }
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(at_ms: i64) -> String {
        let empty: [Value; 0] = [];
        serde_json::json!({
            "schema": 1,
            "at_ms": at_ms,
            "profile": "upstream",
            "action": "none",
            "metrics": empty,
            "conditions": empty,
            "events": empty,
            "autoscaler": {"namespace": "default", "name": "web"},
            "target": {"kind": "Deployment", "name": "web"},
        })
        .to_string()
    }

    #[test]
    fn files_are_read_in_order_and_half_a_line_is_counted() {
        let folder = tempfile::tempdir().unwrap();
        let at = |ms: i64| folder.path().join(format!("{BEGIN}{ms:015}{END}"));
        std::fs::write(at(1), format!("{}\n{}\n{{\"sch", record(1), record(2))).unwrap();
        std::fs::write(at(3), format!("{}\n", record(3))).unwrap();
        let source = Reader::open(folder.path()).unwrap();
        for (since, expected, unreadable) in [
            (None, vec![1, 2, 3], 1),
            (Some(2), vec![2, 3], 1),
            (Some(4), vec![], 0),
        ] {
            let mut seen = Vec::new();
            let found = source.each(since, |record| seen.push(record.at_ms));
            assert_eq!((seen, found.unwrap()), (expected, unreadable), "{since:?}");
        }
        let newest = source.newest(|record| record.at_ms < 3).unwrap();
        assert_eq!(newest.map(|record| record.at_ms), Some(2));
    }
}

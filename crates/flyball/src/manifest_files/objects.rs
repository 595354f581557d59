//! The objects in the files of `explain`, `capacity`, `replay` and `backtest`, without line numbers. It prints the notes about them.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_explain::input::files;
use flyball_manifest::resolve::read::FileOrigin;
use flyball_manifest::resolve::{Entry, Resolved};
use serde_json::Value;

use super::{Input, RenderArgs, notes, of_one_cluster, origin, read_up_to, refuse, unreadable};
use crate::exit::ManifestsRefused;

/// The longest JSON file that is read: some 20,000 pods. Files in YAML may be 16 MiB long.
const DUMP_BYTES_MAX: usize = 256 << 20;

/// The objects that these paths deploy or show: manifests, one kustomization or chart, and what kubectl printed. Each autoscaler
/// and each target is among them once.
pub(crate) fn objects(paths: &[PathBuf], render: &RenderArgs) -> crate::Result<Vec<Value>> {
    let mut objects = Vec::<(Arc<str>, Value, bool)>::new();
    let mut remarks = Vec::new();
    let mut named = NamedFiles::default();
    for input in of_one_cluster(paths, render, None)? {
        match input {
            Input::File(path) => {
                let file: Arc<str> = path.to_string_lossy().into();
                let origin = origin(&path, paths);
                let bytes =
                    read_up_to(DUMP_BYTES_MAX, &path).map_err(|source| unreadable(&path, source));
                let bytes = bytes.inspect_err(|_| notes(&remarks))?;

                let found =
                    read(&path, &bytes, origin, &mut remarks).inspect_err(|_| notes(&remarks))?;
                if origin == FileOrigin::Named {
                    named.add(&file, &bytes);
                }
                for object in found {
                    objects.push((file.clone(), object, false));
                }
            }
            Input::Rendered(all) => objects.extend(all.iter().map(|one| {
                let mut object = one.whole();
                flyball_manifest::upgrade(&mut object);
                (one.file.clone(), object, true)
            })),
        }
    }

    if let Some(joined) = named.as_one_paste() {
        objects.retain(|(file, _, is_rendered)| *is_rendered || !named.names.contains(file));
        let file = &named.names[0];
        objects.extend(joined.into_iter().map(|one| (file.clone(), one, false)));
    }

    let entries = objects
        .iter()
        .map(|(file, object, is_rendered)| Entry::new(file, object, *is_rendered));
    remarks.extend(Resolved::new(entries).remove_copies(&mut objects));
    notes(&remarks);

    Ok(objects.into_iter().map(|(_, object, _)| object).collect())
}

/// The same, with the namespace of each autoscaler filled in, and with the HPA of each ScaledObject.
pub(crate) fn autoscalers(paths: &[PathBuf], render: &RenderArgs) -> crate::Result<Vec<Value>> {
    let mut objects = objects(paths, render)?;
    notes(&files::resolve(&mut objects, |_| None::<()>).1);
    Ok(objects)
}

/// The files on the command line. Parts of pasted output belong together, such as `describe hpa` and `top pods`.
#[derive(Default)]
struct NamedFiles {
    names: Vec<Arc<str>>,
    text: String,
}

impl NamedFiles {
    /// A file that makes the text too long for a paste is a dump, and is read alone.
    fn add(&mut self, name: &Arc<str>, bytes: &[u8]) {
        if self.text.len() + bytes.len() <= flyball_manifest::BYTES_MAX {
            self.names.push(name.clone());
            self.text
                .extend([&String::from_utf8_lossy(bytes), "\n---\n"]);
        }
    }

    /// The objects of one file with all their contents, unless that is an ordinary file of manifests.
    fn as_one_paste(&self) -> Option<Vec<Value>> {
        (self.names.len() > 1).then(|| files::pasted(&self.text))?
    }
}

fn read(
    path: &Path,
    bytes: &[u8],
    origin: FileOrigin,
    notes: &mut Vec<String>,
) -> crate::Result<Vec<Value>> {
    let read = files::read(&path.display().to_string(), bytes, origin);
    let read = read.map_err(|problems| refuse(path, &problems))?;
    let problems = read.templates.len();
    notes.extend(read.templates);
    if problems > 0 && origin == FileOrigin::Named {
        return Err(ManifestsRefused { problems }.into());
    }
    notes.extend(read.notes);
    Ok(read.objects)
}

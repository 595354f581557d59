//! Changes a text file of the user. The new text is saved in the form of the old one.

mod write;

use std::path::Path;
use std::{fs, io};

use flyball_manifest::text::saved_like;
use flyball_render::Options;

use self::write::{Failure, NewBytes, replace_all};
use crate::exit::{Context as _, Unexpected};
use crate::output::harmless;

pub(crate) use flyball_manifest::text::plain;
pub(crate) use flyball_render::repository::place::ChangedFile;
pub(crate) use write::write;

/// The same as [`write()`] for a file that only its owner may read. On Windows, it gets the permissions of its folder.
pub(crate) fn write_private(path: &Path, bytes: &[u8]) -> io::Result<()> {
    #[cfg(unix)]
    {
        use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};

        let is_new = !path.exists();
        let mut options = fs::File::options();
        let file = options.append(true).create(true).mode(0o600).open(path)?;
        file.set_permissions(fs::Permissions::from_mode(0o600))?;
        if is_new {
            return write(path, bytes).inspect_err(|_| drop(fs::remove_file(path)));
        }
    }
    write(path, bytes)
}

/// Fails if a file that has been read with these options is no longer the same. Changes of other files may rest on it.
pub(crate) fn check_unchanged(options: &Options) -> crate::Result<()> {
    let Some(file) = options.file_changed_meanwhile() else {
        return Ok(());
    };
    let why = format!(
        "nothing was written, because {} has changed since it was read; run the command again",
        file.display()
    );
    Err(Unexpected(harmless(&why)).into())
}

/// Gives each file its new text in place of its old one, as [`plain`] returned it. Half of a change can do harm, so all files change or none.
pub(crate) fn change_all(files: &[ChangedFile], options: &Options) -> crate::Result<()> {
    if files.is_empty() {
        return Ok(());
    }
    check_unchanged(options)?;

    let failed =
        |file: &Path, others: &str| harmless(&format!("can't write {}; {others}", file.display()));
    let saved = files
        .iter()
        .map(|it| as_saved(it).with_context(|| failed(&it.path, "all files are unchanged")));
    let saved = saved.collect::<crate::Result<Vec<_>>>()?;

    replace_all(&saved).or_else(
        |Failure {
             path,
             cause,
             is_undone,
         }| {
            let others = if is_undone {
                "all files are unchanged"
            } else {
                "others have changed: see `git status`"
            };
            Err(cause).with_context(|| failed(path, others))
        },
    )
}

/// The bytes that a file has, and its new text in the same form.
fn as_saved(ChangedFile { path, old, new }: &ChangedFile) -> io::Result<NewBytes<'_>> {
    let bytes = match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound && old.is_empty() => {
            return Ok(NewBytes {
                path,
                old: None,
                new: new.clone().into(),
            });
        }
        bytes => bytes?,
    };
    if plain(bytes.clone()) != old.as_bytes() {
        return Err(write::changed_meanwhile());
    }

    let saved = saved_like(&bytes, new);
    if saved_like(&bytes, old) != bytes || plain(saved.clone()) != new.as_bytes() {
        return Err(io::Error::other(
            "its encoding can't be kept; save it as UTF-8 first",
        ));
    }
    Ok(NewBytes {
        path,
        old: Some(bytes),
        new: saved,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn change(path: &Path, old: &str, new: &str) -> crate::Result<()> {
        change_all(&[file(path, old, new)], &Options::default())
    }

    fn file(path: &Path, old: &str, new: &str) -> ChangedFile {
        let (path, old, new) = (path.into(), old.into(), new.into());
        ChangedFile { path, old, new }
    }

    #[test]
    fn a_changed_text_is_saved_in_the_form_of_the_old_one() {
        let forms: [fn(&str) -> Vec<u8>; 6] = [
            |text| text.into(),
            |text| format!("\u{feff}{text}").into(),
            |text| {
                let units = [0xFEFF].into_iter().chain(text.encode_utf16());
                units.flat_map(u16::to_be_bytes).collect()
            },
            |text| {
                let units = [0xFEFF].into_iter().chain(text.encode_utf16());
                units.flat_map(u16::to_le_bytes).collect()
            },
            |text| text.replace('\n', "\r").into(),
            |text| format!("\n```yaml\n{text}```\n").into(),
        ];
        let file = tempfile::NamedTempFile::new().unwrap();
        for form in forms {
            fs::write(&file, form("a: 1\nb: 2\n")).unwrap();
            let old = String::from_utf8(plain(fs::read(&file).unwrap())).unwrap();
            change(file.path(), &old, &old.replace('1', "7\nc: 8")).unwrap();
            assert_eq!(fs::read(&file).unwrap(), form("a: 7\nc: 8\nb: 2\n"));
        }
    }

    #[test]
    fn if_one_file_can_not_be_changed_none_is() {
        let folder = tempfile::tempdir().unwrap();
        let files = ["first", "missing"].map(|it| file(&folder.path().join(it), "a", "b"));
        fs::write(&files[0].path, "a").unwrap();

        assert!(change_all(&files, &Options::default()).is_err());
        assert_eq!(fs::read(&files[0].path).unwrap(), b"a");
    }

    #[test]
    fn a_new_file_is_only_created_if_all_others_are_written() {
        let folder = tempfile::tempdir().unwrap();
        let files = ["new", "no folder/new"].map(|it| file(&folder.path().join(it), "", "b"));

        assert!(change_all(&files, &Options::default()).is_err());
        assert!(!files[0].path.exists());

        change_all(&files[..1], &Options::default()).unwrap();
        assert_eq!(fs::read(&files[0].path).unwrap(), b"b");
    }

    #[test]
    fn a_file_that_has_changed_or_has_half_a_character_is_left_alone() {
        let file = tempfile::NamedTempFile::new().unwrap();
        for (bytes, old) in [(&b"a: 2"[..], "a: 1"), (b"\xFF\xFEa\0b", "a\u{fffd}")] {
            fs::write(&file, bytes).unwrap();
            assert!(change(file.path(), old, "c").is_err());
            assert_eq!(fs::read(&file).unwrap(), bytes);
        }
    }
}

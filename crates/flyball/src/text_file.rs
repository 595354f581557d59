//! Changes a text file of the user. The new text is saved in the form of the old one.

mod write;

use std::path::{Path, PathBuf};
use std::{fs, io};

use flyball_manifest::text::saved_like;

use crate::exit::Context as _;

pub(crate) use flyball_manifest::text::plain;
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

/// Replaces the text `old` of a file, as [`plain`] returned it, with `new`. After an error, the file is as before.
pub(crate) fn change(path: &Path, old: &str, new: &str) -> io::Result<()> {
    let bytes = fs::read(path)?;
    let now = plain(bytes.clone());
    // It may have been changed already through a link.
    if now == new.as_bytes() {
        return Ok(());
    }
    if now != old.as_bytes() {
        return Err(io::Error::other("it has changed since it was read"));
    }
    let saved = saved_like(&bytes, new);
    if saved_like(&bytes, old) != bytes || plain(saved.clone()) != new.as_bytes() {
        return Err(io::Error::other(
            "its encoding can't be kept; save it as UTF-8 first",
        ));
    }
    write(path, &saved)
}

/// Gives each file its new text in place of its old one. Half of a change can do harm, so after an error the others are changed back.
pub(crate) fn change_all(files: &[(PathBuf, String, String)]) -> crate::Result<()> {
    for (index, (path, old, new)) in files.iter().enumerate() {
        let changed = change(path, old, new).map_err(|error| {
            let earlier = files[..index].iter();
            let undone: Vec<_> = earlier
                .map(|(path, old, new)| change(path, new, old))
                .collect();
            (error, undone.iter().all(Result::is_ok))
        });

        if let Err((error, is_undone)) = changed {
            let others = if is_undone {
                ""
            } else {
                ", but others are not: see `git status`"
            };
            let why = || {
                format!(
                    "can't write {}; the file is unchanged{others}",
                    path.display()
                )
            };
            return Err(error).with_context(why);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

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
        let files = ["first", "missing"].map(|it| (folder.path().join(it), "a".into(), "b".into()));
        fs::write(&files[0].0, "a").unwrap();

        assert!(change_all(&files).is_err());
        assert_eq!(fs::read(&files[0].0).unwrap(), b"a");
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

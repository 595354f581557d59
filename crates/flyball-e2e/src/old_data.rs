//! What earlier releases have written. `files/upgrade/README.md` says how the files were made.

use std::path::Path;
use std::process::Command;

/// Unpacks the files of all releases into `folder`.
pub fn unpack(folder: &Path) {
    let archives = Path::new(env!("CARGO_MANIFEST_DIR")).join("files/upgrade");

    for name in [
        "files.tar.gz",
        "records.tar.gz",
        "6cb816d3.tar.gz",
        "a92ff04f.tar.gz",
        "db70f4c6.tar.gz",
        "28c8dc36.tar.gz",
        "3dea3657.tar.gz",
        "d2967a1c.tar.gz",
        "3222fa05.tar.gz",
    ] {
        let mut tar = Command::new("tar");
        tar.args(["--extract", "--gzip", "--file"])
            .arg(archives.join(name));
        let unpacked = tar.arg("--directory").arg(folder).status().unwrap();
        assert!(unpacked.success());
    }
}

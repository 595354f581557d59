//! Which release of Kubernetes a command follows: that of `--profile`, else that of `--kube-version`, else that of the cluster or
//! the bundle. Without any of them it follows the default release.

use flyball_cluster::client::Cluster;
use flyball_cluster::client::connect::server_info;
use flyball_core::policy::Profile;
use flyball_core::release::{self, Release};

use crate::exit::UsageError;
use crate::manifest_files::note;

/// A value of `--profile`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Named {
    /// The arithmetic of the default release, or a variant of it.
    Arithmetic(Profile),
    /// The release with this minor version.
    Release(u8),
    /// Whatever release the cluster has.
    Cluster,
}

/// The parser of `--profile`.
pub(crate) fn profile(name: &str) -> Result<Named, String> {
    let advice = || {
        let oldest = Release::OLDEST;
        let newest = Release::NEWEST;
        format!(
            "must be upstream, cluster, a release from {oldest} to {newest}, upstream-1.32 or fraction"
        )
    };
    (Profile::parse(name).map(Named::Arithmetic))
        .or_else(|| (name == "cluster").then_some(Named::Cluster))
        .or_else(|| release::minor_of(name).map(Named::Release))
        .ok_or_else(advice)
}

/// The parser of a flag whose value is a version of Kubernetes. It returns the minor version.
pub(crate) fn version(text: &str) -> Result<u8, String> {
    release::minor_of(text)
        .ok_or_else(|| "must be a version of Kubernetes, such as 1.34".to_owned())
}

/// The known release for a minor version. It prints a note if that is another one, or only a release candidate.
pub(crate) fn nearest(minor: u8) -> Release {
    release::caveat(minor).as_deref().map(note);
    Release::nearest(minor)
}

/// The flags that choose a release.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Choice<'a> {
    pub(crate) profile: Option<Named>,
    pub(crate) kube_version: Option<&'a str>,
}

impl Choice<'_> {
    /// The release for input from a cluster with this minor version; `None` if the default applies.
    ///
    /// # Errors
    /// The profile is that of the cluster, whose version is not known.
    pub(crate) fn release(self, cluster: Option<u8>) -> Result<Option<Release>, UsageError> {
        let minor = match (self.profile, self.kube_version) {
            (Some(Named::Arithmetic(_)), _) => None,
            (Some(Named::Release(minor)), _) => Some(minor),
            (Some(Named::Cluster), _) => Some(cluster.ok_or_else(|| {
                let why = "--profile cluster needs the version of a cluster, and there is none to \
                    read: name the release, such as --profile 1.34";
                UsageError(why.to_owned())
            })?),
            (None, Some(text)) => release::minor_of(text).or_else(|| {
                note(&format!(
                    "--kube-version {text} is no version of Kubernetes, so only charts get it"
                ));
                cluster
            }),
            (None, None) => cluster,
        };
        Ok(minor.map(nearest))
    }

    /// The same for a cluster that is connected.
    pub(crate) fn of_cluster(self, cluster: &Cluster) -> Result<Option<Release>, UsageError> {
        let release = self.release(server_info(cluster).minor_version)?;

        if release.is_none() && self.profile.is_none() {
            note(&format!(
                "the cluster does not tell its release, so Kubernetes {} is assumed",
                Release::DEFAULT
            ));
        }
        Ok(release)
    }

    /// The profile of a scenario for the `release` that these flags have led to; `None` if it needs none.
    pub(crate) fn scenario_profile(self, release: Option<Release>) -> Option<&'static str> {
        match self.profile {
            Some(Named::Arithmetic(profile)) => Some(profile.name()),
            Some(_) => release.map(Release::name),
            None => release
                .filter(|one| *one != Release::DEFAULT)
                .map(Release::name),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_profile_wins_then_the_flag_for_the_version_then_the_cluster() {
        let chosen = |name: Option<&str>, kube_version, cluster| {
            let choice = Choice {
                profile: name.map(|name| profile(name).unwrap()),
                kube_version,
            };
            choice
                .release(cluster)
                .map(|found| found.map(Release::name))
                .ok()
        };
        let flag = Some("v1.33.2-eks-1");
        assert_eq!(chosen(Some("1.32"), flag, Some(34)), Some(Some("1.32")));
        assert_eq!(chosen(Some("cluster"), flag, Some(34)), Some(Some("1.34")));
        assert_eq!(chosen(Some("upstream"), flag, Some(34)), Some(None));
        assert_eq!(chosen(None, flag, Some(34)), Some(Some("1.33")));
        assert_eq!(chosen(None, None, Some(29)), Some(Some("1.31")));
        assert_eq!(chosen(None, None, None), Some(None));
        assert_eq!(chosen(Some("cluster"), flag, None), None);
    }
}

//! The files in `deploy/rbac`, made from the table. `cargo xtask gen` writes them; the test fails
//! if they are out of date.
//!
//! They are in subfolders so that `kubectl apply -f deploy/rbac`, which installs the twin's roles
//! for users, does not apply them.

use std::fmt::Write as _;
use std::path::Path;

use flyball_hpa::kind::Kind;
use flyball_hpa::permissions::{RIGHTS, Right, Source};

use super::{Reach, Role};

const ROLES: [Role; 3] = [Role::Native, Role::Twin, Role::Shadow];

/// Where the ServiceAccounts and the Lease are.
const HOME: &str = "kube-system";

#[test]
fn each_file_gives_the_rights_of_the_table() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut files = vec![(Reach::Namespaces.path("account"), account())];
    for reach in [Reach::Cluster, Reach::Namespaces] {
        files.extend(ROLES.map(|role| (reach.path(role.name()), reach.objects(role))));
    }
    for (path, objects) in files {
        let head =
            "# Written by `cargo xtask gen`; docs/permissions.md says which file is for what.\n";
        let text = format!("{head}{}", objects.join("---\n"));

        expect_test::expect_file![root.join(path)].assert_eq(&text);
    }
}

#[test]
fn no_file_gives_a_right_to_secrets_or_to_everything() {
    for right in RIGHTS.iter().filter(|right| right.source != Source::User) {
        assert!(
            right.group != "*" && !right.verbs.contains(&"*"),
            "{right:?}"
        );
        let is_metrics = right.group.ends_with(".metrics.k8s.io");
        assert!(is_metrics || !right.resources.contains(&"*"), "{right:?}");
        assert!(!right.resources.contains(&"secrets"), "{right:?}");
    }
}

pub(super) fn is_scale(right: &Right) -> bool {
    right
        .resources
        .iter()
        .all(|resource| resource.ends_with("/scale"))
}

impl Role {
    fn account(self) -> &'static str {
        match self {
            Self::Native | Self::Twin => "flyball-controller",
            Self::Shadow => "flyball-shadow",
        }
    }

    /// The name of the objects. It differs for each role, so that the objects of two roles can
    /// exist together.
    fn object(self) -> String {
        match self {
            Self::Native | Self::Twin => format!("{}-{}", self.account(), self.name()),
            Self::Shadow => self.account().to_owned(),
        }
    }

    /// The verbs of a permission that this role needs.
    fn verbs(self, right: &Right) -> Vec<&'static str> {
        let is_needed = match self {
            Self::Native => right.kind != Some(Kind::Twin),
            Self::Twin => right.kind != Some(Kind::Native),
            Self::Shadow => right.for_shadow,
        };
        if !is_needed {
            return Vec::new();
        }
        let reads = |verb: &&str| ["get", "list", "watch"].contains(verb);
        let verbs = right.verbs.iter().copied();
        verbs
            .filter(|verb| self != Self::Shadow || reads(verb))
            .collect()
    }
}

impl Reach {
    /// The objects of a file.
    fn objects(self, role: Role) -> Vec<String> {
        let mut objects = match (self, role) {
            (Self::Namespaces, _) => Vec::new(),
            (Self::Cluster, Role::Shadow) => vec![service_account(role)],
            (Self::Cluster, _) => account(),
        };
        let kind = if self == Self::Cluster {
            "ClusterRole"
        } else {
            "Role"
        };
        objects.extend(granted(
            kind,
            &role.object(),
            &rules(Source::Files, role),
            role,
        ));
        objects
    }
}

/// The ServiceAccount of a controller that writes, with permissions for the Lease.
fn account() -> Vec<String> {
    let role = Role::Native;
    let name = format!("{}-lease\n  namespace: {HOME}", role.account());
    let mut objects = vec![service_account(role)];
    objects.extend(granted(
        "Role",
        &name,
        &rules(Source::LeaseNamespace, role),
        role,
    ));
    objects
}

fn service_account(role: Role) -> String {
    let name = role.account();
    format!(
        "apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: {name}\n  namespace: {HOME}\n"
    )
}

/// A Role or ClusterRole, and its binding.
fn granted(kind: &str, metadata: &str, rules: &str, role: Role) -> [String; 2] {
    let api = "rbac.authorization.k8s.io";
    let name = metadata.lines().next().unwrap_or_default();
    let account = role.account();
    [
        format!(
            "apiVersion: {api}/v1\nkind: {kind}\nmetadata:\n  name: {metadata}\nrules:\n{rules}"
        ),
        format!(
            "apiVersion: {api}/v1\nkind: {kind}Binding\nmetadata:\n  name: {metadata}\n\
             roleRef:\n  apiGroup: {api}\n  kind: {kind}\n  name: {name}\n\
             subjects:\n- kind: ServiceAccount\n  name: {account}\n  namespace: {HOME}\n"
        ),
    ]
}

fn rules(source: Source, role: Role) -> String {
    // One rule for the scale of every kind takes the place of those for single kinds.
    let is_granted = |right: &&Right| {
        if is_scale(right) {
            right.group == "*" && source == Source::Files
        } else {
            right.source == source
        }
    };
    let rows = RIGHTS.iter().filter(is_granted);
    rows.map(|right| rule(right, role)).collect()
}

/// A row as a rule of RBAC; nothing if the role does not need it.
pub(super) fn rule(right: &Right, role: Role) -> String {
    let mut text = String::new();
    let verbs = role.verbs(right);
    if verbs.is_empty() {
        return text;
    }
    let _ = writeln!(text, "# {}", right.purpose);
    let _ = writeln!(text, "- apiGroups: {}", list(&[right.group]));
    let _ = writeln!(text, "  resources: {}", list(right.resources));
    if !right.names.is_empty() {
        let _ = writeln!(text, "  resourceNames: {}", list(right.names));
    }
    let _ = writeln!(text, "  verbs: {}", list(&verbs));
    text
}

fn list(words: &[&str]) -> String {
    let quoted = words.iter().map(|word| match *word {
        _ if word.is_empty() || word.starts_with('*') => format!("{word:?}"),
        word => word.to_owned(),
    });
    format!("[{}]", quoted.collect::<Vec<_>>().join(", "))
}

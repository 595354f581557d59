//! Which crate may depend on which: the table `RULES`, checked with `cargo metadata`.
//! Dependencies of tests are not restricted.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context as _, Result};
use serde_json::Value;

use crate::project;

/// One crate: which of our crates it may use, and which third-party crates it must not depend on, not even indirectly.
struct Rule {
    name: &'static str,
    may: &'static [&'static str],
    never: &'static [&'static str],
}

const NO_CLUSTER: &[&str] = &[
    "kube",
    "kube-client",
    "tokio",
    "hyper",
    "tower",
    "prometheus",
];
/// The simulator runs in a browser.
const NO_SERVER: &[&str] = &[
    "kube", "tokio", "hyper", "tower", "http", "rustls", "ring", "redb", "clap",
];
/// The most packages that the simulator and its advice may be built from, themselves included.
const SIMULATOR_PACKAGES_MAX: usize = 83;
const ALL: &[&str] = &[
    "flyball-core",
    "flyball-text",
    "flyball-api",
    "flyball-clock",
    "flyball-series",
    "flyball-hpa",
    "flyball-trace",
    "flyball-manifest",
    "flyball-render",
    "flyball-workloads",
    "flyball-apiserver",
    "flyball-client",
    "flyball-controller",
    "flyball-sim",
    "flyball-scenario",
    "flyball-advice",
    "flyball-panel-engine",
    "flyball-wasm",
    "flyball-panel",
    "flyball-explain",
    "flyball-lint",
    "flyball-cluster",
    "flyball-backtest",
];

/// Ordered so that a crate depends only on crates before it.
const RULES: &[Rule] = &[
    Rule {
        name: "flyball-core",
        may: &[],
        never: &[],
    },
    Rule {
        name: "flyball-text",
        may: &[],
        never: NO_CLUSTER,
    },
    Rule {
        name: "flyball-api",
        may: &["flyball-text"],
        never: NO_CLUSTER,
    },
    Rule {
        name: "flyball-clock",
        may: &["flyball-api"],
        never: &["kube", "k8s-openapi", "hyper"],
    },
    Rule {
        name: "flyball-series",
        may: &["flyball-api"],
        never: NO_SERVER,
    },
    Rule {
        name: "flyball-hpa",
        may: &["flyball-core", "flyball-api"],
        never: NO_CLUSTER,
    },
    Rule {
        name: "flyball-trace",
        may: &["flyball-core"],
        never: NO_CLUSTER,
    },
    Rule {
        name: "flyball-manifest",
        may: &["flyball-text", "flyball-api", "flyball-series"],
        never: NO_CLUSTER,
    },
    Rule {
        name: "flyball-explain",
        may: &[
            "flyball-text",
            "flyball-series",
            "flyball-core",
            "flyball-api",
            "flyball-hpa",
            "flyball-trace",
            "flyball-manifest",
        ],
        never: NO_CLUSTER,
    },
    Rule {
        name: "flyball-render",
        may: &["flyball-api", "flyball-manifest"],
        never: NO_CLUSTER,
    },
    Rule {
        name: "flyball-workloads",
        may: &["flyball-api"],
        never: NO_CLUSTER,
    },
    Rule {
        name: "flyball-apiserver",
        may: &[
            "flyball-api",
            "flyball-clock",
            "flyball-manifest",
            "flyball-workloads",
        ],
        never: &["kube", "kube-client"],
    },
    Rule {
        name: "flyball-client",
        may: &[
            "flyball-text",
            "flyball-api",
            "flyball-clock",
            "flyball-manifest",
        ],
        never: &["redb", "clap"],
    },
    Rule {
        name: "flyball-controller",
        may: &[
            "flyball-text",
            "flyball-client",
            "flyball-series",
            "flyball-core",
            "flyball-api",
            "flyball-hpa",
            "flyball-trace",
            "flyball-manifest",
            "flyball-clock",
        ],
        never: &["redb", "clap"],
    },
    Rule {
        name: "flyball-sim",
        may: &[
            "flyball-text",
            "flyball-core",
            "flyball-api",
            "flyball-hpa",
            "flyball-trace",
            "flyball-manifest",
            "flyball-workloads",
        ],
        never: NO_SERVER,
    },
    Rule {
        name: "flyball-scenario",
        may: &[
            "flyball-text",
            "flyball-series",
            "flyball-core",
            "flyball-api",
            "flyball-hpa",
            "flyball-trace",
            "flyball-manifest",
            "flyball-workloads",
            "flyball-sim",
        ],
        never: NO_SERVER,
    },
    Rule {
        name: "flyball-advice",
        may: &[
            "flyball-text",
            "flyball-core",
            "flyball-api",
            "flyball-manifest",
            "flyball-workloads",
            "flyball-sim",
            "flyball-scenario",
        ],
        never: NO_SERVER,
    },
    Rule {
        name: "flyball-lint",
        may: &[
            "flyball-text",
            "flyball-series",
            "flyball-core",
            "flyball-api",
            "flyball-hpa",
            "flyball-explain",
            "flyball-manifest",
        ],
        never: NO_CLUSTER,
    },
    Rule {
        name: "flyball-cluster",
        may: &[
            "flyball-text",
            "flyball-manifest",
            "flyball-hpa",
            "flyball-lint",
            "flyball-series",
            "flyball-core",
            "flyball-api",
            "flyball-clock",
            "flyball-client",
            "flyball-explain",
        ],
        never: &["redb", "clap", "anyhow"],
    },
    Rule {
        name: "flyball-panel-engine",
        may: &[
            "flyball-text",
            "flyball-hpa",
            "flyball-core",
            "flyball-api",
            "flyball-trace",
            "flyball-manifest",
            "flyball-workloads",
            "flyball-explain",
            "flyball-lint",
            "flyball-sim",
            "flyball-scenario",
            "flyball-advice",
        ],
        never: NO_SERVER,
    },
    Rule {
        name: "flyball-backtest",
        may: &[
            "flyball-text",
            "flyball-api",
            "flyball-clock",
            "flyball-manifest",
            "flyball-workloads",
            "flyball-client",
            "flyball-hpa",
            "flyball-sim",
            "flyball-scenario",
            "flyball-advice",
            "flyball-explain",
            "flyball-cluster",
        ],
        never: &["redb", "clap", "anyhow"],
    },
    Rule {
        name: "flyball-wasm",
        may: &[
            "flyball-api",
            "flyball-sim",
            "flyball-scenario",
            "flyball-panel-engine",
        ],
        never: NO_SERVER,
    },
    Rule {
        name: "flyball-panel",
        may: &[
            "flyball-api",
            "flyball-core",
            "flyball-trace",
            "flyball-manifest",
            "flyball-apiserver",
            "flyball-sim",
            "flyball-scenario",
            "flyball-explain",
            "flyball-panel-engine",
        ],
        never: &["kube", "kube-client", "clap"],
    },
    Rule {
        name: "flyball",
        may: ALL,
        never: &[],
    },
    Rule {
        name: "flyball-testkit",
        may: &["flyball-clock"],
        never: &[],
    },
    Rule {
        name: "flyball-conform",
        may: &[
            "flyball-manifest",
            "flyball-core",
            "flyball-api",
            "flyball-hpa",
            "flyball-clock",
            "flyball-client",
            "flyball-controller",
            "flyball-explain",
            "flyball-lint",
            "flyball-apiserver",
            "flyball-sim",
            "flyball-scenario",
            "flyball-testkit",
            "flyball-trace",
            "flyball-wasm",
            "flyball-workloads",
        ],
        never: &[],
    },
    Rule {
        name: "flyball-e2e",
        may: &[],
        never: &[],
    },
    Rule {
        name: "flyball-features",
        may: &[],
        never: &[],
    },
    Rule {
        name: "xtask",
        may: &[],
        never: NO_CLUSTER,
    },
];

/// The flags that leave out the edges of platforms for which nothing is built.
pub(super) const PLATFORMS: [&str; 4] = [
    "--filter-platform=x86_64-unknown-linux-gnu",
    "--filter-platform=x86_64-pc-windows-gnu",
    "--filter-platform=aarch64-apple-darwin",
    "--filter-platform=wasm32-unknown-unknown",
];

/// Compares the output of `cargo metadata` with the table.
pub(super) fn check(metadata: &Value) -> Result<Vec<String>> {
    let graph = Graph::read(metadata)?;
    let mut findings = Vec::new();
    for name in &graph.members {
        match RULES.iter().find(|rule| rule.name == name) {
            Some(rule) => findings.extend(graph.breaches(rule)),
            None => findings.push(format!(
                "{name}: a new crate needs a row in the table of crate edges"
            )),
        }
    }
    Ok(findings)
}

/// Checks that the core has no dependencies.
pub(super) fn core_stands_alone() -> Result<Option<String>> {
    let mut tree = project::cargo(&["tree", "--package", "flyball-core", "--edges", "normal"]);
    let lines = project::stdout(&mut tree)?.lines().count();
    Ok((lines != 1)
        .then(|| format!("flyball-core: depends on std only, its tree has {lines} lines")))
}

/// The packages that the simulator is built from are few.
pub(super) fn simulator_is_small() -> Result<Option<String>> {
    let mut tree = project::cargo(&[
        "tree",
        "--package=flyball-advice",
        "--edges=normal",
        "--prefix=none",
        "--no-dedupe",
    ]);
    let tree = project::stdout(&mut tree)?;
    let packages = tree.lines().collect::<BTreeSet<_>>().len();
    Ok((packages > SIMULATOR_PACKAGES_MAX).then(|| {
        format!(
            "flyball-advice: uses {packages} packages, at most {SIMULATOR_PACKAGES_MAX} are allowed"
        )
    }))
}

struct Graph {
    members: BTreeSet<String>,
    uses: BTreeMap<String, BTreeSet<String>>,
}

impl Graph {
    fn read(metadata: &Value) -> Result<Self> {
        let mut names = BTreeMap::new();
        for package in list(&metadata["packages"])? {
            names.insert(text(&package["id"])?, text(&package["name"])?);
        }
        let name_of = |id: &Value| -> Result<String> {
            let id = text(id)?;
            names
                .get(id)
                .map(ToString::to_string)
                .with_context(|| format!("unknown package {id}"))
        };
        let mut uses: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for node in list(&metadata["resolve"]["nodes"])? {
            let of_node = uses.entry(name_of(&node["id"])?).or_default();
            for edge in list(&node["deps"])? {
                // Cargo writes a normal edge as the kind null.
                if list(&edge["dep_kinds"])?
                    .iter()
                    .any(|kind| kind["kind"].is_null())
                {
                    of_node.insert(name_of(&edge["pkg"])?);
                }
            }
        }
        let members = list(&metadata["workspace_members"])?
            .iter()
            .map(name_of)
            .collect::<Result<_>>()?;
        Ok(Self { members, uses })
    }

    fn breaches(&self, rule: &Rule) -> Vec<String> {
        let direct = self.uses.get(rule.name).into_iter().flatten();
        let mut findings: Vec<String> = direct
            .filter(|used| self.members.contains(*used) && !rule.may.contains(&used.as_str()))
            .map(|used| format!("{}: must not depend on {used}", rule.name))
            .collect();
        let reached = self.reached(rule.name);
        let forbidden = rule.never.iter().filter(|name| reached.contains(**name));
        findings.extend(forbidden.map(|name| format!("{}: must not reach {name}", rule.name)));
        findings
    }

    fn reached(&self, from: &str) -> BTreeSet<&str> {
        let mut reached = BTreeSet::new();
        let mut open = vec![from];
        while let Some(name) = open.pop() {
            for used in self.uses.get(name).into_iter().flatten() {
                if reached.insert(used.as_str()) {
                    open.push(used);
                }
            }
        }
        reached
    }
}

fn list(value: &Value) -> Result<&Vec<Value>> {
    value
        .as_array()
        .context("cargo metadata: a list is missing")
}

fn text(value: &Value) -> Result<&str> {
    value.as_str().context("cargo metadata: a text is missing")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Findings for a workspace of the given crates and edges `(from, to, kind)`.
    fn findings(members: &[&str], edges: &[(&str, &str, Option<&str>)]) -> Vec<String> {
        let mut names: BTreeSet<&str> = members.iter().copied().collect();
        names.extend(edges.iter().map(|(_, to, _)| *to));
        let nodes: Vec<Value> = names
            .iter()
            .map(|name| {
                let deps: Vec<Value> = edges
                    .iter()
                    .filter(|(from, _, _)| from == name)
                    .map(|(_, to, kind)| json!({"pkg": to, "dep_kinds": [{"kind": kind}]}))
                    .collect();
                json!({"id": name, "deps": deps})
            })
            .collect();
        let packages: Vec<Value> = names.iter().map(|n| json!({"id": n, "name": n})).collect();
        let all = json!({"packages": packages, "workspace_members": members, "resolve": {"nodes": nodes}});
        check(&all).unwrap()
    }

    #[test]
    fn a_dependency_that_points_up_is_reported() {
        let members = ["flyball-apiserver", "flyball-controller"];
        let found = findings(
            &members,
            &[("flyball-apiserver", "flyball-controller", None)],
        );
        assert_eq!(
            found,
            ["flyball-apiserver: must not depend on flyball-controller"]
        );
    }

    #[test]
    fn an_indirect_dependency_on_a_forbidden_crate_is_reported() {
        let edges = [
            ("flyball-api", "k8s-openapi", None),
            ("k8s-openapi", "tokio", None),
        ];
        assert_eq!(
            findings(&["flyball-api"], &edges),
            ["flyball-api: must not reach tokio"]
        );
    }

    #[test]
    fn dependencies_of_tests_are_not_restricted() {
        let members = ["flyball-apiserver", "flyball-core"];
        assert_eq!(
            findings(
                &members,
                &[("flyball-apiserver", "flyball-core", Some("dev"))]
            ),
            [] as [&str; 0]
        );
    }

    #[test]
    fn a_crate_without_a_row_is_found() {
        let found = findings(&["flyball-other"], &[]);
        assert_eq!(
            found,
            ["flyball-other: a new crate needs a row in the table of crate edges"]
        );
    }
}

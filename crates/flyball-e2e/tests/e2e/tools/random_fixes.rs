//! Manifests with random mistakes in random formatting. Each is written twice with the same formatting: with the mistakes,
//! and as it must be after the fixes.

mod writer;

use std::fmt::Write as _;
use std::fs;

use flyball_e2e::fixes::in_folder;

use crate::kubectl::Cluster;
use writer::Writer;

const FILES: u64 = 100;

#[test]
fn only_the_bytes_of_mistakes_change_and_a_server_accepts_the_result() {
    let cluster = Cluster::referee_or_plane();
    let folder = cluster.path("files");
    fs::create_dir(&folder).unwrap();
    let mut files = Vec::new();
    let mut for_kubectl = String::new();
    for seed in 0..FILES {
        let mut random = Random(seed);
        let text = file(&mut random, seed);
        let encoding = random.below(8);
        let path = folder.join(format!("seed-{seed}.yaml"));
        let [before, after] = [0, 1].map(|which| encoded(&side(&text, which), encoding));
        fs::write(&path, &before).unwrap();
        write!(for_kubectl, " -f {}", path.display()).unwrap();
        files.push((path, before, after));
    }
    let changing = files.iter().filter(|(_, before, after)| before != after);
    assert!(changing.count() > files.len() * 9 / 10);
    let (_, _, messages) = in_folder(&folder, "lint . --fix --write");
    assert_eq!(
        messages.lines().find(|line| line.contains("not fixed")),
        None
    );
    for (path, before, after) in &files {
        let found = fs::read(path).unwrap();
        let texts = [before, after, &found].map(|bytes| String::from_utf8_lossy(bytes));
        let texts = texts.join("\n=====\n");
        assert!(found == *after, "{}\n{texts}", path.display());
    }
    let (_, difference, messages) = in_folder(&folder, "lint . --fix");
    assert_eq!(difference, "");
    assert!(
        messages.lines().all(|line| line.contains("no safe fix")),
        "{messages}"
    );
    let (code, problems, _) = in_folder(&folder, "validate .");
    assert_eq!(code, Some(0), "{problems}");
    cluster.ok(&format!(
        "create --dry-run=server --validate=strict{for_kubectl}"
    ));
}

/// SplitMix64.
struct Random(u64);

impl Random {
    fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        (mixed >> 32) as usize % end
    }

    fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }

    fn pick<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())]
    }

    /// The right word, or a mistake that becomes it.
    fn word(&mut self, right: &str, wrong: &[&str]) -> Tree {
        let written = if self.one_in(3) {
            self.pick(wrong)
        } else {
            right
        };
        Tree::Text(change(written, right))
    }

    /// An object whose names may be misspelled.
    fn typed(&mut self, fields: Vec<(&str, Tree)>) -> Tree {
        let fields = fields.into_iter().map(|(name, value)| {
            let written = match self.below(16) {
                0 => name.to_uppercase(),
                1 if name.len() > 5 => name[..name.len() - 1].to_owned(),
                _ => name.to_owned(),
            };
            Entry::field(change(&written, name), value)
        });
        Tree::Object(fields.collect())
    }

    /// A list whose elements may be repeated.
    fn repeating(&mut self, elements: Vec<Tree>) -> Tree {
        let mut all = Vec::new();
        for element in elements {
            let element = Entry::field(String::new(), element);
            all.push(element.clone());
            while self.one_in(5) {
                let is_repeated = true;
                all.push(Entry {
                    is_repeated,
                    ..element.clone()
                });
            }
        }
        Tree::List(all)
    }
}

/// A part of a text that is `before` until it is fixed.
fn change(before: &str, after: &str) -> String {
    format!("⟦{before}│{after}⟧")
}

/// The text before (0) or after (1) its changes.
fn side(text: &str, which: usize) -> String {
    let parts = text.split(['⟦', '⟧']);
    parts
        .map(|part| part.split('│').nth(which).unwrap_or(part))
        .collect()
}

fn encoded(text: &str, encoding: usize) -> Vec<u8> {
    let marked = format!("\u{feff}{text}");
    match encoding {
        1 => marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        2 => marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        3 => marked.into(),
        _ => text.into(),
    }
}

#[derive(Clone)]
enum Tree {
    Text(String),
    /// A text that needs quotes.
    Prose(&'static str),
    Number(usize),
    Object(Vec<Entry>),
    List(Vec<Entry>),
}

/// A field or an element.
#[derive(Clone)]
struct Entry {
    name: String,
    value: Tree,
    is_repeated: bool,
    /// Where a field of autoscaling/v2beta1 goes: the new object, the type of that, and the new name.
    moves: Option<[&'static str; 3]>,
}

impl Entry {
    fn field(name: String, value: Tree) -> Self {
        Self {
            name,
            value,
            is_repeated: false,
            moves: None,
        }
    }
}

fn text(text: &str) -> Tree {
    Tree::Text(text.to_owned())
}

fn object(fields: Vec<(&str, Tree)>) -> Tree {
    let fields = fields.into_iter();
    Tree::Object(
        fields
            .map(|(name, value)| Entry::field(name.to_owned(), value))
            .collect(),
    )
}

fn list(elements: Vec<Tree>) -> Tree {
    let elements = elements.into_iter();
    Tree::List(
        elements
            .map(|value| Entry::field(String::new(), value))
            .collect(),
    )
}

fn manifest(version: Tree, kind: &str, name: &str, spec: Tree) -> Tree {
    let note = Tree::Prose("kind: deployment # no comment, {at all}");
    let metadata = vec![
        ("name", text(name)),
        ("annotations", object(vec![("note", note)])),
    ];
    object(vec![
        ("apiVersion", version),
        ("kind", text(kind)),
        ("metadata", object(metadata)),
        ("spec", spec),
    ])
}

fn deployment(random: &mut Random, name: &str) -> Tree {
    let labels = || object(vec![("app", text(name))]);
    let requests = object(vec![("requests", object(vec![("cpu", text("500m"))]))]);
    let container = object(vec![
        ("name", text("app")),
        ("image", text("web")),
        ("resources", requests),
    ]);
    let template = object(vec![
        ("metadata", object(vec![("labels", labels())])),
        ("spec", object(vec![("containers", list(vec![container]))])),
    ]);
    let selector = object(vec![("matchLabels", labels())]);
    let version = random.word("apps/v1", &["extensions/v1beta1", "apps/v1beta2"]);
    let spec = object(vec![("selector", selector), ("template", template)]);
    manifest(version, "Deployment", name, spec)
}

fn metric(random: &mut Random, index: usize, is_first_beta: bool) -> Tree {
    let name = text(&format!("m{index}"));
    let size = random.word("100Mi", &["100MiB"]);
    let (kind, source, name, value, [old, target, new]) = match index {
        0 => {
            let names = [
                "targetAverageUtilization",
                "Utilization",
                "averageUtilization",
            ];
            ("Resource", "resource", text("cpu"), Tree::Number(70), names)
        }
        1 => (
            "External",
            "external",
            name,
            size,
            ["targetValue", "Value", "value"],
        ),
        _ => (
            "Pods",
            "pods",
            name,
            size,
            ["targetAverageValue", "AverageValue", "averageValue"],
        ),
    };
    let fields = if is_first_beta {
        let moving = |name: &str, value, moves| Entry {
            moves: Some(moves),
            ..Entry::field(name.to_owned(), value)
        };
        let name = match index {
            0 => Entry::field("name".to_owned(), name),
            _ => moving("metricName", name, ["metric", "", "name"]),
        };
        Tree::Object(vec![name, moving(old, value, ["target", target, new])])
    } else {
        let target = random.word(target, &[&target.to_lowercase()]);
        let target = random.typed(vec![("type", target), (new, value)]);
        let name = match index {
            0 => ("name", name),
            _ => ("metric", random.typed(vec![("name", name)])),
        };
        random.typed(vec![name, ("target", target)])
    };
    let kind = random.word(kind, &["Object", &kind.to_lowercase()]);
    random.typed(vec![("type", kind), (source, fields)])
}

fn autoscaler(random: &mut Random, name: &str, version: &str) -> Tree {
    let target = vec![
        (
            "apiVersion",
            random.word("apps/v1", &["extensions/v1beta1", "v1"]),
        ),
        ("kind", random.word("Deployment", &["deployment"])),
        ("name", text(name)),
    ];
    let count = random.pick(&[1, 1, 1, 2, 2, 3, 3, 11]);
    let metrics = (0..count).map(|index| metric(random, index, version.ends_with("beta1")));
    let metrics = metrics.collect();
    let policies = ["Pods", "Percent"].map(|kind| {
        let kind = random.word(kind, &[&kind.to_lowercase()]);
        random.typed(vec![
            ("type", kind),
            ("value", Tree::Number(4)),
            ("periodSeconds", Tree::Number(4)),
        ])
    });
    let down = vec![
        ("policies", random.repeating(policies.into())),
        ("selectPolicy", random.word("Min", &["min"])),
    ];
    let behavior = vec![("scaleDown", random.typed(down))];
    let spec = vec![
        ("scaleTargetRef", random.typed(target)),
        ("minReplicas", Tree::Number(4)),
        ("maxReplicas", Tree::Number(random.pick(&[4, 9]))),
        ("metrics", random.repeating(metrics)),
        ("behavior", random.typed(behavior)),
    ];
    let version = Tree::Text(change(version, "autoscaling/v2"));
    manifest(version, "HorizontalPodAutoscaler", name, random.typed(spec))
}

/// A Deployment and its autoscaler.
fn file(random: &mut Random, seed: u64) -> String {
    let name = format!("web{seed}");
    let version = random.pick(&[
        "autoscaling/v2",
        "autoscaling/v2beta2",
        "autoscaling/v2beta1",
    ]);
    let mut documents = vec![
        deployment(random, &name),
        autoscaler(random, &name, version),
    ];
    if random.one_in(4) {
        let kind = [("apiVersion", text("v1")), ("kind", text("List"))];
        documents = vec![object([&kind[..], &[("items", list(documents))]].concat())];
    }
    let is_json = random.one_in(5);
    let step = " ".repeat(random.pick(&[2, 2, 3, 4]));
    let mut writer = Writer {
        random,
        step,
        is_json,
    };
    let texts = documents.iter().map(|document| {
        if is_json {
            writer.brackets(document, "", true) + "\n"
        } else {
            format!("---{}\n{}", writer.comment(), writer.block(document, ""))
        }
    });
    let mut text: String = texts.collect();
    if random.one_in(4) && text.ends_with('\n') {
        text.pop();
    }
    text.replace('\n', random.pick(&["\n", "\n", "\r\n"]))
}

//! Takes credentials and addresses out of the messages of other programs. The rest of an error stays, because it is the diagnosis.
//!
//! So do ports, loopback addresses, and the paths of the APIs of Kubernetes and Prometheus. They say what was asked, but not whom.

use std::net::IpAddr;
use std::sync::LazyLock;

use flyball_trace::record::DecisionRecord;
use flyball_trace::step::Step;
use regex::{Captures, Regex};
use serde_json::{Value, json};

const HIDDEN: &str = "[hidden]";
const ADDRESS: &str = "[address]";
/// In autoscaling/v1, the conditions are JSON in this annotation.
const CONDITIONS: &str = "autoscaling.alpha.kubernetes.io/conditions";

const BEFORE_HOSTS: [&str; 13] = [
    "tcp", "udp", "to", "at", "host", "server", "addr", "address", "endpoint", "broker", "reach",
    "resolve", "url",
];
/// Parts of the names of fields, API groups and labels.
const OF_KUBERNETES: [&str; 6] = [
    "spec.",
    "status.",
    "k8s.io",
    "kubernetes.io",
    "keda.sh",
    "flyball.dev",
];

const SCHEME: &str = "[a-zA-Z][a-zA-Z0-9+.-]*://";
/// How the names of credentials end.
const CREDENTIAL: &str = "password|passwd|pwd|token|signature|credentials?|(?:api|access|account|app|application|private)[_-]?key";

/// What comes before a credential is the first group of each pattern, and the credential is the second.
static CREDENTIALS: LazyLock<[Regex; 9]> = LazyLock::new(|| {
    [
        // The login of a URL can have any character, and in quotes also a space.
        format!(r#"("{SCHEME})([^"]*)@"#),
        format!(r#"({SCHEME})([^\s"]*)@"#),
        r#"((?:^|[\s"'`(=]))([^\s"'`(=:]*:[^\s"/][^\s"]*)@"#.to_owned(),
        format!(
            r#"(?i)((?:{CREDENTIAL}|secret|\bsig|\buser(?:name| id)?)=)("[^"]*"|'[^']*'|[^\s"'&;`]+)"#
        ),
        format!(r#"(?i)((?:{CREDENTIAL}|secret)\\?":\s*\\?")([^"\\]+)"#),
        // Any parameter of a URL can be a key.
        format!(r#"({SCHEME}[^\s"?]*\?)([^\s"\\]*[^\s"\\:,.])"#),
        // Go takes a password with a slash for a port.
        r#"(invalid port ":)([^"]*)"#.to_owned(),
        // A JSON Web Token, and the ID of an AWS key.
        r"()\b(eyJ[\w-]+\.[\w-]+\.[\w-]*)".to_owned(),
        r"()\b(A[KS]IA[A-Z0-9]{16})\b".to_owned(),
    ]
    .map(|text| pattern(&text))
});

/// The word after the name of a credential. It can also be a part of the sentence, as in `invalid token: expired`.
static AFTER_NAME: LazyLock<Regex> = LazyLock::new(|| {
    pattern(&format!(
        r#"(?i)((?:{CREDENTIAL}|\bbearer|\bbasic)(?:: ?| )["']?)([^\s"',;:()\[\]{{}}]{{6,}})"#
    ))
});

/// In a manifest: the value of a key or a flag that names a credential, and that of a variable with such a name.
static SETTINGS: LazyLock<[Regex; 2]> = LazyLock::new(|| {
    let name = format!(
        r"(?:{CREDENTIAL}|pass(?:phrase)?|secret(?:[_-]?key)?|auth(?:orization)?|[_-]key|dsn|connection(?:string)?)"
    );
    let value = r#"("(?:[^"\\]|\\.)*"?|'(?:[^']|'')*'?|[^\s"'\[{,}][^,}\r\n]*)"#;
    [
        format!(r#"(?i)({name}\\?["']?:\s*){value}"#),
        format!(r#"(?i)({name}\\?["']?,\s*\\?["']?value\\?["']?:\s*){value}"#),
    ]
    .map(|text| pattern(&text))
});

/// The name of a host with a path, but without a scheme.
static BARE_URL: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r#"([a-z0-9][a-z0-9-]*(?:\.[a-z0-9-]+)*\.[a-z]{2,}(?::\d{2,5})?)(/[^\s"'`\\]*[^\s"'`\\:,.;)]|/)"#,
    )
});

static URL: LazyLock<Regex> = LazyLock::new(|| {
    pattern(&format!(
        r#"({SCHEME}(?:\[hidden\]@)?)([^\s"'`/?#\\]*[^\s"'`/?#\\:,.;)])((?:[/?#][^\s"'`\\]*[^\s"'`\\:,.;)]|/)?)"#
    ))
});
static CERTIFICATE_NAMES: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"is valid for [^"]*?, not [^\s"]+"#));
/// What can be an IP address.
static IP: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"\b\d{1,3}(?:\.\d{1,3}){3}\b|\[?\w*:\w*:(?:\w*:)*\w+\]?"));
/// What can be the name of a host, with its port.
static NAME: LazyLock<Regex> = LazyLock::new(|| pattern(r"\w[\w-]*(?:\.[\w-]+)*(?::\d{2,5}\b)?"));

fn pattern(text: &str) -> Regex {
    // Classes of Unicode would take much longer to compile.
    let text = text.replace(r"\w", "[[:word:]]").replace(r"\d", "[0-9]");
    Regex::new(&text.replace(r"\b", r"(?-u:\b)")).expect("a valid pattern")
}

/// The message as reports, JSON and bundles have it. A second call changes nothing.
pub fn without_secrets(message: &str) -> String {
    without_addresses(&without_credentials(message))
}

/// The message as a log has it. Its reader needs the addresses.
pub fn without_credentials(message: &str) -> String {
    let hide = |found: &Captures<'_>| {
        let after = &found[0][found[1].len() + found[2].len()..];
        format!("{}{HIDDEN}{after}", &found[1])
    };
    let hide_unless_word = |found: &Captures<'_>| {
        if is_word(&found[2]) {
            found[0].to_owned()
        } else {
            hide(found)
        }
    };

    let message = CREDENTIALS.iter().fold(message.to_owned(), |text, one| {
        one.replace_all(&text, hide).into_owned()
    });
    AFTER_NAME
        .replace_all(&message, hide_unless_word)
        .into_owned()
}

/// A line of a manifest as diffs and excerpts show it. There, a value is a credential even if it looks like a word.
pub fn line_without_credentials(line: &str) -> String {
    let hide = |found: &Captures<'_>| format!("{}{HIDDEN}", &found[1]);
    let line = SETTINGS.iter().fold(line.to_owned(), |text, one| {
        one.replace_all(&text, hide).into_owned()
    });
    without_credentials(&line)
}

/// Whether it looks like `expired`, `NoCredentialProviders` or a path, and not like a random text.
fn is_word(text: &str) -> bool {
    let is_letter = |letter: char| letter.is_alphabetic() || "-_.".contains(letter);
    let mut pairs = text.as_bytes().windows(2);

    text.starts_with('/')
        || text.chars().all(is_letter) && !pairs.any(|it| it.iter().all(u8::is_ascii_uppercase))
}

fn without_addresses(message: &str) -> String {
    let message = URL.replace_all(message, |url: &Captures<'_>| {
        format!(
            "{}{}{}",
            &url[1],
            without_host(&url[2]),
            path_of_api(&url[3])
        )
    });
    let message = BARE_URL.replace_all(&message, |url: &Captures<'_>| {
        if is_bare_url(&message[..url.get_match().start()], &url[1], &url[2]) {
            without_host(&url[1]) + path_of_api(&url[2])
        } else {
            url[0].to_owned()
        }
    });

    let names = format!("is valid for {ADDRESS}, not {ADDRESS}");
    let message = CERTIFICATE_NAMES.replace_all(&message, names);
    let message = IP.replace_all(&message, |found: &Captures<'_>| match ip(&found[0]) {
        Some(_) => without_host(&found[0]),
        None => found[0].to_owned(),
    });

    let mut result = String::new();
    let mut end = 0;
    for name in NAME.find_iter(&message) {
        if is_host(
            &message[..name.start()],
            name.as_str(),
            &message[name.end()..],
        ) {
            result += &message[end..name.start()];
            result += &without_host(name.as_str());
            end = name.end();
        }
    }
    result + &message[end..]
}

/// Empty for a path that is not one of the APIs of Kubernetes or Prometheus.
fn path_of_api(path: &str) -> &str {
    let path = path.split(['?', '#']).next().unwrap_or_default();
    let is_of_api = path.starts_with("/apis/") || path.starts_with("/api/v1/");
    if is_of_api { path } else { "" }
}

/// An API version, the key of a label, and a resource such as `deployments.apps/web` have a single step after the slash. So such a word is
/// only an address if its place in the sentence shows that.
fn is_bare_url(before: &str, host: &str, path: &str) -> bool {
    let is_inside_word = before.ends_with(|it: char| it.is_alphanumeric() || "/._-|".contains(it));
    let is_of_kubernetes = OF_KUBERNETES.iter().any(|part| host.contains(part))
        || host.rsplit('.').next() == Some("apps");
    let has_steps = path[1..].contains(['/', '?']) && !path.contains('|');

    let previous = word_before(before);
    let is_announced = BEFORE_HOSTS
        .iter()
        .chain(&["get", "post", "querying", "calling", "fetching"])
        .any(|it| *it == previous);

    !is_inside_word && !is_of_kubernetes && (has_steps || host.contains(':') || is_announced)
}

/// In lower case.
fn word_before(before: &str) -> String {
    let before_quotes = before.trim_end_matches([' ', '"', '\'', '(', ':']);
    let mut earlier = before_quotes.rsplit(|letter: char| !letter.is_alphabetic());
    earlier.next().unwrap_or_default().to_lowercase()
}

fn ip(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

/// The host, and the port with its colon if there is one.
fn split_port(address: &str) -> (&str, &str) {
    let has_port = |at: &usize| address[at + 1..].parse::<u16>().is_ok() && ip(address).is_none();
    address.split_at(address.rfind(':').filter(has_port).unwrap_or(address.len()))
}

fn without_host(address: &str) -> String {
    let (host, port) = split_port(address);
    let is_local = host == "localhost" || ip(host).is_some_and(|ip| ip.is_loopback());

    format!("{}{port}", if is_local { host } else { ADDRESS })
}

/// API groups, fields and metrics have dots and colons, too. So a word is only a host if its form or its place in the sentence shows that.
fn is_host(before: &str, word: &str, after: &str) -> bool {
    const PRIVATE_DOMAINS: [&str; 5] = [
        ".svc",
        ".local",
        ".internal",
        ".amazonaws.com",
        ".windows.net",
    ];

    let (name, port) = split_port(word);
    if name.starts_with(|letter: char| letter.is_ascii_digit()) && !name.contains('.') {
        return false;
    }

    let has_domain = name.rsplit_once('.').is_some_and(|(_, top)| {
        top.len() > 1 && top != "go" && top.chars().all(|letter| letter.is_ascii_lowercase())
    });
    let is_plain_domain = has_domain
        && !name.contains(char::is_uppercase)
        && !OF_KUBERNETES.iter().any(|part| name.contains(part))
        && !after.starts_with(['/', '|']);

    let previous = word_before(before);
    let setting = before.rsplit([' ', ';', '`', '"']).next();
    let setting = setting.unwrap_or_default().to_lowercase();

    // PostgreSQL's driver puts the name in brackets after the address.
    let before_port = before.strip_suffix(" (").map(|text| split_port(text).0);

    has_domain && !port.is_empty()
        || before_port.is_some_and(|text| text.ends_with(ADDRESS)) && after.starts_with(')')
        || previous != "webhook" && PRIVATE_DOMAINS.iter().any(|end| name.ends_with(end))
        || BEFORE_HOSTS.contains(&previous.as_str()) && (is_plain_domain || !port.is_empty())
        || previous == "lookup" && (after.starts_with(" on ") || before.ends_with(": lookup "))
        || ["host=", "server=", "source=", "[hidden]@"].contains(&setting.as_str())
            && !after.starts_with('(')
}

/// Applies [`without_secrets`] to the messages of an object: that of an event or a failed request, and those in its status.
pub(crate) fn clean_object(object: &mut Value) {
    for field in ["message", "note", "status"] {
        if let Some(value) = object.get_mut(field) {
            clean(value, field, &|name| ["message", "note"].contains(&name));
        }
    }

    let annotations = object.pointer_mut("/metadata/annotations");
    if let Some(Value::String(text)) = annotations.and_then(|all| all.get_mut(CONDITIONS))
        && let Ok(mut conditions) = serde_json::from_str(text)
    {
        clean(&mut conditions, "", &|name| name == "message");
        *text = conditions.to_string();
    }
}

/// The record with [`without_secrets`] applied to its errors; `None` if nothing has failed in its sync.
pub fn cleaned_record(record: &DecisionRecord) -> Option<DecisionRecord> {
    let has_failed = record.error.is_some()
        || record.events.iter().any(|event| event.kind == "Warning")
        || (record.steps.iter()).any(|step| matches!(step, Step::Failed { .. }));
    let mut value = has_failed.then(|| json!(record))?;

    clean(&mut value, "", &|name| name != "name");
    serde_json::from_value(value).ok()
}

/// Cleans each text at or below `field` if the name of its field `is_message`.
fn clean(value: &mut Value, field: &str, is_message: &dyn Fn(&str) -> bool) {
    match value {
        Value::String(text) if is_message(field) => *text = without_secrets(text),
        Value::Array(items) => {
            for item in items {
                clean(item, field, is_message);
            }
        }
        Value::Object(fields) => {
            for (name, inner) in fields {
                clean(inner, name, is_message);
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests;

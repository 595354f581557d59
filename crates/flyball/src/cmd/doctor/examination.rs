//! Reads what the checks need. What they make of it is in `flyball_explain::doctor`.

use std::collections::{BTreeMap, BTreeSet};

use flyball_controller::config::Kind;
use flyball_controller::path::collection;
use flyball_controller::rights::{RIGHTS, Source};
use flyball_core::time::{Instant, Span};
use flyball_explain::doctor::apis::{self, Api};
use flyball_explain::doctor::rights::{self, Right, User};
use flyball_explain::doctor::{Finding, Trouble, scalers, server};
use futures::future::join_all;
use futures::stream::{self, StreamExt as _};
use serde_json::Value;

use super::Args;
use super::requests::Requests;
use crate::collect::{self, Collector, Discovery};

/// Requests that are sent at the same time.
const AT_ONCE: usize = 16;
/// Autoscalers whose custom and external metrics are read, to see how old they are.
const METRICS_MAX: usize = 20;
/// The Lease of the controller is there unless a flag says otherwise.
const LEASE_NAMESPACE: &str = "kube-system";

/// Where to look.
struct Scope<'a> {
    requests: &'a Requests,
    /// Empty for all.
    namespace: &'a str,
    /// The API groups of the server, each with its preferred version; none if they can't be read.
    groups: BTreeMap<String, String>,
}

/// What was read of the autoscalers.
#[derive(Default)]
struct Found {
    autoscalers: Vec<Value>,
    /// Their targets and others who scale.
    around: Vec<Value>,
    /// Answers of the custom and external metrics APIs; `None` if they weren't asked.
    figures: Option<Vec<Value>>,
}

/// Every check; only the first one if the server can't be reached.
pub(super) async fn findings(requests: &Requests, args: &Args) -> Vec<Finding> {
    let (reply, ahead) = requests.first().await;
    let reached = server::reached(&reply);
    if reached.is_problem() {
        return vec![reached];
    }
    let mut findings = vec![reached, server::clocks(ahead)];
    let own = requests.kube.default_namespace();
    let namespace = match &args.namespace {
        _ if args.all_namespaces => "",
        Some(namespace) => namespace,
        None => own,
    };
    let scope = Scope {
        requests,
        namespace,
        groups: groups(requests).await,
    };
    // By the clock of the server.
    let now = || Instant(requests.clock.now_ms()).plus(ahead.unwrap_or(Span(0)));
    let replies = join_all(Api::ALL.map(|api| scope.probe(api))).await;
    let probed = now();
    let is_slow = |reply: &Result<_, _>| matches!(reply, Err(Trouble::Silent(_)));
    let metrics_max = if replies.iter().any(is_slow) {
        0
    } else {
        METRICS_MAX
    };
    let found = scope.autoscalers(metrics_max).await;
    let read = now();
    for (api, reply) in Api::ALL.into_iter().zip(&replies) {
        let at = if api == Api::Resource { probed } else { read };
        findings.push(asked(api, reply, found.as_ref().ok()).finding(at));
    }
    let needed = rights::of_reader(namespace, |group| scope.groups.contains_key(group));
    findings.extend(rights::findings(
        User::Reader,
        &checked(requests, needed).await,
    ));
    if args.as_controller {
        let namespace = args.namespace.as_deref().unwrap_or_default();
        let autoscalers = found.as_ref().map_or(&[][..], |found| &found.autoscalers);
        let needed = of_controller(requests, namespace, autoscalers).await;
        findings.extend(rights::findings(
            User::Controller,
            &checked(requests, needed).await,
        ));
    }
    findings.extend(match found {
        Ok(found) => scalers::findings(&found.autoscalers, &found.around),
        Err(finding) => vec![finding],
    });
    findings
}

async fn groups(requests: &Requests) -> BTreeMap<String, String> {
    let list = requests.read("/apis").await.unwrap_or_default();
    let groups = list["groups"].as_array().into_iter().flatten();
    let groups = groups.filter_map(|group| {
        let version = group["preferredVersion"]["groupVersion"].as_str()?;
        Some((group["name"].as_str()?.to_owned(), version.to_owned()))
    });
    groups.collect()
}

impl Scope<'_> {
    /// The autoscalers, with custom and external metrics of at most `metrics_max` of them.
    async fn autoscalers(&self, metrics_max: usize) -> Result<Found, Finding> {
        let Self {
            requests,
            namespace,
            groups,
        } = self;
        let of = Some(*namespace).filter(|namespace| !namespace.is_empty());
        let autoscalers = collect::autoscalers(&requests.kube, of).await;
        let autoscalers = autoscalers.map_err(|error| scalers::unreadable(&error.to_string()))?;
        let mut found = Found {
            figures: (metrics_max > 0).then(Vec::new),
            ..Found::default()
        };
        if let Some(version) = groups.get("keda.sh") {
            let version = version.trim_start_matches("keda.sh/");
            let place = collection("keda.sh", version, namespace, "scaledobjects");
            found.around.extend(requests.read(&place).await.ok());
        }
        let mut namespaces: BTreeMap<&str, Vec<Value>> = BTreeMap::new();
        for autoscaler in &autoscalers {
            let namespace = autoscaler["metadata"]["namespace"].as_str();
            let all = namespaces.entry(namespace.unwrap_or_default()).or_default();
            all.push(autoscaler.clone());
        }
        let discovery = Discovery::default();
        let mut left = metrics_max;
        for (namespace, all) in namespaces {
            let reads_more =
                |one: &&Value| Api::Custom.is_read_by(one) || Api::External.is_read_by(one);
            let readers: Vec<_> = all.iter().filter(reads_more).take(left).cloned().collect();
            left -= readers.len();
            let collector = Collector::new(&requests.kube, &discovery, namespace, all, None).await;
            found.around.extend(collector.surroundings().cloned());
            let answers = stream::iter(&readers).map(|reader| collector.answers(reader));
            let answers: Vec<_> = answers.buffered(AT_ONCE).collect().await;
            if let Some(figures) = &mut found.figures {
                // Other errors are found by the probe of the API.
                let counts = |one: &Value| one["kind"] != "Status" || one["code"] == 403;
                figures.extend(answers.into_iter().flatten().filter(counts));
            }
        }
        found.autoscalers = autoscalers;
        Ok(found)
    }

    /// Figures of pods, or whatever shows that the API works.
    async fn probe(&self, api: Api) -> Result<Value, Trouble> {
        let group = api.group();
        let place = match (api, self.groups.get(group)) {
            (Api::Resource, _) => collection(group, "v1beta1", self.namespace, "pods"),
            (_, Some(version)) => format!("/apis/{version}"),
            (_, None) => format!("/apis/{group}"),
        };
        self.requests.read(&place).await
    }
}

/// What is known of an API after a probe; `found` is `None` if the autoscalers can't be read.
fn asked<'a>(
    api: Api,
    reply: &'a Result<Value, Trouble>,
    found: Option<&'a Found>,
) -> apis::Asked<'a> {
    let begin = format!("/apis/{}/", api.group());
    let is_own = |list: &&Value| {
        let place = list["metadata"]["selfLink"].as_str();
        place.is_some_and(|place| place.starts_with(&begin))
    };
    let lists = match (api, reply) {
        (Api::Resource, Ok(list)) => Some(vec![list]),
        _ => found
            .and_then(|found| found.figures.as_ref())
            .map(|figures| figures.iter().filter(is_own).collect()),
    };
    let is_forbidden = |lists: &Vec<&Value>| lists.iter().any(|list| list["code"] == 403);
    let readers = |found: &Found| {
        let readers = found.autoscalers.iter().filter(|one| api.is_read_by(one));
        readers.count()
    };
    apis::Asked {
        api,
        reply: match reply {
            Ok(_) if lists.as_ref().is_some_and(is_forbidden) => Err(Trouble::Forbidden),
            Ok(_) => Ok(()),
            Err(trouble) => Err(trouble.clone()),
        },
        lists,
        readers: found.map(readers),
    }
}

async fn checked(requests: &Requests, rights: Vec<Right>) -> Vec<(Right, Result<bool, Trouble>)> {
    let answers = stream::iter(rights).map(async |right| {
        let answer = requests.review(&right.review()).await;
        (right, answer.map(|answer| rights::is_allowed(&answer)))
    });
    answers.buffered(AT_ONCE).collect().await
}

/// The rights of a controller for the built-in kind, with those for the targets of these autoscalers.
async fn of_controller(requests: &Requests, namespace: &str, autoscalers: &[Value]) -> Vec<Right> {
    let mut rights = Vec::new();
    let mut add = |row: &flyball_controller::rights::Right, group: &str, resource: &str| {
        let namespace = if row.source == Source::LeaseNamespace {
            LEASE_NAMESPACE
        } else {
            namespace
        };
        rights.extend(row.verbs.iter().map(|verb| Right {
            group: group.to_owned(),
            resource: resource.to_owned(),
            verb: (*verb).to_owned(),
            name: row.names.first().copied().unwrap_or_default().to_owned(),
            namespace: namespace.to_owned(),
            without: row.without.to_owned(),
        }));
    };
    let others = other_kinds(requests, autoscalers).await;
    for row in RIGHTS.iter().filter(|row| row.kind != Some(Kind::Twin)) {
        match row.source {
            // The list of API groups has been read already.
            Source::Kubernetes => {}
            Source::User => others
                .iter()
                .for_each(|(group, resource)| add(row, group, resource)),
            Source::Files | Source::LeaseNamespace => row
                .resources
                .iter()
                .for_each(|resource| add(row, row.group, resource)),
        }
    }
    rights
}

/// The scales of targets that aren't part of Kubernetes, such as `rollouts/scale` of `argoproj.io`.
async fn other_kinds(requests: &Requests, autoscalers: &[Value]) -> BTreeSet<(String, String)> {
    let targets = autoscalers.iter().filter_map(|one| {
        let target = &one["spec"]["scaleTargetRef"];
        let (version, kind) = (target["apiVersion"].as_str()?, target["kind"].as_str()?);
        let (group, _) = version.split_once('/')?;
        Some((group, version, kind)).filter(|_| group != "apps")
    });
    let discovery = Discovery::default();
    let mut found = BTreeSet::new();
    for (group, version, kind) in targets.collect::<BTreeSet<_>>() {
        let place = format!("/apis/{version}");
        if let Some(resource) = discovery.resource(&requests.kube, &place, kind).await {
            found.insert((group.to_owned(), format!("{resource}/scale")));
        }
    }
    found
}

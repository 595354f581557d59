//! Reads what the checks of `flyball doctor` need, and changes nothing. What they make of it is in `flyball_explain::doctor`.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::selector::Selector;
use flyball_client::path::{collection, with_query};
use flyball_core::release::Release;
use flyball_core::time::Instant;
use flyball_explain::doctor::apis::{self, Api};
use flyball_explain::doctor::diagnosis::{
    Examination, assisted_periods, doctor_options, doctor_release, not_understood, shared_targets,
};
use flyball_explain::doctor::rights::{self, Right, User};
use flyball_explain::doctor::scalers::argo_cd::argo_cd_advice;
use flyball_explain::doctor::sources::Sources;
use flyball_explain::doctor::{Finding, Trouble, late, scalers, server};
use flyball_explain::input::unread::NotRead;
use flyball_explain::print::overview::Row;
use flyball_explain::print::scope::Scope;
use flyball_explain::print::summary::row_of_report;
use flyball_explain::report::group::Group;
use flyball_explain::report::only_for_rows;
use flyball_explain::report::scaled_object::report_without_hpa;
use flyball_hpa::kind::Kind;
use flyball_hpa::permissions::{RIGHTS, Source};
use futures::stream::{self, StreamExt as _};
use serde_json::{Value, json};

use super::metrics_apis;
use super::requests::{may_be_own, trouble, without_connection};
use crate::adapter::api_services::ApiServices;
use crate::adapter::{self, health};
use crate::client::connect::{connect, server_info, server_time};
use crate::client::{Cluster, ClusterError};
use crate::collect::all_autoscalers::drop_field_lists;
use crate::collect::collected::Collected;
use crate::collect::reader::Reader;
use crate::collect::sources::uses_flyball;
use crate::diagnosis::{compare_statuses, diagnose};

/// Requests that are sent at the same time.
const AT_ONCE: usize = 16;

/// The Lease of the controller is there unless a flag says otherwise.
const LEASE_NAMESPACE: &str = "kube-system";
/// A POST there asks whether this user has a right, and creates no object.
const REVIEWS: &str = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

/// Reads one namespace of a cluster, or all.
struct Examiner<'a> {
    cluster: &'a Cluster,
    /// Empty for all.
    namespace: &'a str,
    /// The release of the cluster, and that of the controller if the user has given it.
    releases: (Option<Release>, Option<Release>),
    /// The API groups of the server, each with its preferred version; none if they can't be read.
    groups: BTreeMap<String, String>,
}

/// What was read of the autoscalers.
struct Inventory {
    collected: Collected,
    rows: Vec<Row>,
    /// The ScaledObjects and the MetricSources.
    around: Vec<Value>,
    /// The targets whose replicas Argo CD can reset.
    argo_cd_targets: Vec<Value>,
    /// Whether a target has pods that should have metrics by now.
    expects_usage: bool,
    /// The autoscalers that have no row, because one of their objects can't be understood.
    skipped: i64,
}

/// What one autoscaler adds to the inventory.
struct Explained {
    row: Option<Row>,
    argo_cd_target: Option<Value>,
    expects_usage: bool,
}

/// Runs every check for the autoscalers of `namespace`; only the first one if the server can't be reached. With `as_controller`,
/// it also checks the permissions that a controller needs in that namespace. An empty name means all namespaces.
/// `profile` is the release that the controller of all autoscalers follows, if one was chosen.
pub async fn examination(
    cluster: &Cluster,
    namespace: &str,
    as_controller: Option<&str>,
    profile: Option<Release>,
) -> Examination {
    // The time limit is not for lists.
    let unlimited = cluster;
    let cluster = &cluster.with_time_limit(cluster.request_timeout);

    if !server_info(cluster).has_responded
        && let Err(error) = connect(unlimited, cluster.request_timeout).await
    {
        return without_connection(&error);
    }

    let info = server_info(cluster);
    let minor = info.minor_version;
    let mut findings = vec![server::reached(&Ok(())), server::clocks(info.ahead)];

    let examiner = Examiner {
        cluster: unlimited,
        namespace,
        releases: (minor.map(Release::nearest), profile),
        groups: groups(cluster).await,
    };

    let probe = |api: Api| metrics_apis::probe(unlimited, api, examiner.groups.get(api.group()));
    let (collected, late_events, custom, external) = futures::join!(
        examiner.read(),
        examiner.late_events(),
        probe(Api::Custom),
        probe(Api::External)
    );
    let usage = metrics_apis::usage(unlimited, namespace, collected.as_ref().ok()).await;
    let replies = [usage, custom, external];

    let read_at = collected
        .as_ref()
        .map_or_else(|_| server_time(cluster), Collected::read_at);
    let found = collected.map(|collected| examiner.explain(collected, read_at));

    let has_flyball = found
        .as_ref()
        .is_ok_and(|found| found.collected.autoscalers().iter().any(uses_flyball));
    let is_of_interest = has_flyball || as_controller.is_some() || profile.is_some();
    findings.extend(minor.and_then(|minor| doctor_release(minor, is_of_interest)));

    // Not every user may list APIServices.
    let servers = ApiServices::read(cluster).await.unwrap_or_default();
    let autoscalers = found
        .as_ref()
        .map_or(&[][..], |found| found.collected.autoscalers());
    let mut refusals = Vec::new();
    let mut unread = Vec::new();
    let mut silent = Vec::new();
    for (api, reply) in Api::ALL.into_iter().zip(&replies) {
        let asked = asked(api, reply, found.as_ref().ok());
        if let Err(Trouble::Silent(_)) = asked.reply {
            silent.push(api.group());
        }

        if asked.reply == Err(Trouble::Forbidden) {
            unread.push(NotRead::forbidden(api.group()));
            refusals.push(asked.finding(read_at));
        } else if let Some(finding) = metrics_apis::only_unread(&asked, &servers, autoscalers) {
            unread.push(NotRead::failed(api.group()));
            findings.push(finding);
        } else {
            findings.push(api_finding(&asked, &servers, read_at));
        }
    }

    let lists: Vec<_> = replies.iter().flatten().collect();
    findings.extend(health::of_rules(cluster, &lists).await);

    let needed = rights::of_reader(namespace, |group| examiner.groups.contains_key(group));
    let mut answers = checked(cluster, needed).await;
    let failed = answers.extract_if(.., |(_, answer)| answer.as_ref().is_err_and(may_be_own));
    unread.extend(failed.map(|_| NotRead::failed("your permissions")));

    let of_reader = rights::findings(User::Reader, &answers);
    let refused: Vec<_> = answers
        .iter()
        .filter(|(_, is_allowed)| *is_allowed == Ok(false))
        .collect();
    unread.extend(
        refused
            .iter()
            .map(|(right, _)| NotRead::forbidden(&right.resource)),
    );

    // The permissions are not called enough while a metrics API refuses the user.
    if unread.is_empty() || of_reader.iter().any(Finding::is_problem) {
        findings.extend(of_reader);
    } else if !refused.is_empty() {
        refusals.extend(of_reader);
    }

    if let Some(namespace) = as_controller {
        let needed = of_controller(cluster, namespace, autoscalers).await;
        findings.extend(rights::findings(
            User::Controller,
            &checked(cluster, needed).await,
        ));
    }

    let mut rows = None;
    match found {
        Ok(found) => {
            unread.extend(found.collected.scope().unread);
            findings.extend((found.skipped > 0).then(|| not_understood(found.skipped)));
            findings.extend(Sources::among(&found.around).findings());
            findings.extend(
                adapter::findings(cluster, &servers, found.collected.autoscalers(), &silent).await,
            );
            findings.extend(assisted_periods(
                found.collected.autoscalers(),
                &found.around,
            ));
            findings.extend(late::findings(&late_events, read_at));

            findings.extend(shared_targets(found.collected.autoscalers(), &found.around));

            let targets = found.argo_cd_targets.iter().filter(|_| is_of_interest);
            findings.extend(argo_cd_advice(targets).map(|text| Finding {
                id: "argo-cd",
                text,
                next: None,
            }));

            rows = Some(found.rows);
        }
        Err(finding) => findings.push(finding),
    }

    Examination {
        of_cluster: findings,
        rows,
        refusals,
        scope: Scope {
            namespace: examiner.only().map(str::to_owned),
            unread,
        },
    }
}

/// The state of an API, with the step that its APIService suggests.
fn api_finding(asked: &apis::Asked<'_>, servers: &ApiServices, now: Instant) -> Finding {
    let mut finding = asked.finding(now);
    if let Err(trouble) = &asked.reply
        && finding.is_problem()
    {
        finding.next = health::step(servers, asked.api.group(), trouble).or(finding.next);
    }

    if asked.reply.is_ok()
        && let Some(sentence) = asked.lists.as_deref().and_then(metrics_apis::unanswered)
    {
        finding.text = format!("{} {sentence}", finding.text);
    }
    finding
}

fn is_target(object: &Value) -> bool {
    object["spec"]["replicas"].is_number() && object["kind"] != "Scale"
}

/// Only the type and the metadata, because thousands of workloads would take much memory.
fn without_details(workload: &Value) -> Value {
    let mut head = json!({"apiVersion": workload["apiVersion"], "kind": workload["kind"], "metadata": workload["metadata"]});
    drop_field_lists(&mut head);
    head
}

async fn groups(cluster: &Cluster) -> BTreeMap<String, String> {
    let list = cluster.read("/apis").await.unwrap_or_default();
    let groups = list["groups"].as_array().into_iter().flatten();
    let groups = groups.filter_map(|group| {
        let version = group["preferredVersion"]["groupVersion"].as_str()?;
        Some((group["name"].as_str()?.to_owned(), version.to_owned()))
    });
    groups.collect()
}

impl Examiner<'_> {
    /// The namespace; `None` for all.
    fn only(&self) -> Option<&str> {
        Some(self.namespace).filter(|name| !name.is_empty())
    }

    async fn read(&self) -> Result<Collected, Finding> {
        let mut reader = Reader::new(self.cluster);
        reader.lists_all_usage = true;

        let collected = reader.overview(self.only(), &Selector::everything()).await;
        collected.map_err(|error| match error {
            ClusterError::NoNamespace(name) => scalers::no_namespace(&name),
            error => scalers::unreadable(&error.to_string()),
        })
    }

    /// Makes the rows of `flyball explain`, and keeps what the other checks need of the same objects.
    fn explain(&self, collected: Collected, read_at: Instant) -> Inventory {
        let (release, profile) = self.releases;
        let mut options = doctor_options(release, profile, read_at);
        only_for_rows(&mut options);
        compare_statuses(&collected, &mut options);

        let explained = collected.map(|objects| {
            let target = objects.iter().find(|one| is_target(one));
            let has_pods = target.is_some_and(|one| one["status"]["replicas"].as_i64() > Some(0));
            let argo_cd_target = target
                .filter(|one| argo_cd_advice([*one]).is_some())
                .map(without_details);

            let report = diagnose(objects, &options).ok();
            let is_known = report
                .as_ref()
                .is_some_and(|report| Group::of(report) != Group::Unknown);
            Explained {
                row: report.as_ref().map(row_of_report),
                argo_cd_target,
                expects_usage: is_known && has_pods,
            }
        });

        let mut scaled_objects = json!({"kind": "ScaledObjectList"});
        scaled_objects["items"] = collected.scaled_objects().collect();

        let alone = collected.without_hpa();
        let mut found = Inventory {
            rows: alone
                .iter()
                .map(|one| row_of_report(&report_without_hpa(one)))
                .collect(),
            around: collected
                .sources()
                .cloned()
                .chain([scaled_objects])
                .collect(),
            argo_cd_targets: Vec::new(),
            expects_usage: false,
            skipped: 0,
            collected,
        };
        for one in explained {
            found.skipped += i64::from(one.row.is_none());
            found.rows.extend(one.row);
            found.argo_cd_targets.extend(one.argo_cd_target);
            found.expects_usage |= one.expects_usage;
        }
        found
    }

    /// What a controller has reported about late syncs. A missing permission for events is a finding of its own.
    async fn late_events(&self) -> Value {
        let events = collection("", "v1", self.namespace, "events");
        let events = with_query(events, &[("fieldSelector", &late::field_selector())]);
        self.cluster.read(&events).await.unwrap_or_default()
    }
}

/// What is known of an API after a probe; `found` is `None` if the autoscalers can't be read.
fn asked<'a>(
    api: Api,
    reply: &'a Result<Value, Trouble>,
    found: Option<&'a Inventory>,
) -> apis::Asked<'a> {
    let has_pods = found.is_none_or(|found| found.expects_usage);
    let lists = match (api, reply) {
        // Without pods, an empty list is right.
        (Api::Resource, Ok(list)) if !has_pods && list["items"][0].is_null() => None,
        (Api::Resource, Ok(list)) => Some(vec![list]),
        // Nothing is requested for an autoscaler whose target was not read.
        _ => found
            .map(|found| metrics_apis::answers(api, &found.collected))
            .filter(|answers| !answers.is_empty()),
    };
    let trouble = lists.as_deref().and_then(metrics_apis::trouble_with_values);

    let readers = |found: &Inventory| {
        // Flyball's controller needs no API for the metrics of a source.
        let sources = Sources::among(&found.around);
        let all = found.collected.autoscalers();
        let readers = all.iter().filter(|one| sources.leave_to(api, one)).count();
        // An API that answers may be Flyball's own, through which the built-in controller reads the sources.
        let may_be_read =
            readers == 0 && reply.is_ok() && all.iter().any(|one| api.is_read_by(one));
        (!may_be_read).then_some(readers)
    };

    apis::Asked {
        api,
        reply: match reply {
            Ok(_) => trouble.map_or(Ok(()), Err),
            Err(trouble) => Err(trouble.clone()),
        },
        lists,
        readers: found.and_then(readers),
    }
}

async fn checked(cluster: &Cluster, rights: Vec<Right>) -> Vec<(Right, Result<bool, Trouble>)> {
    let answers = stream::iter(rights).map(async |right| {
        let answer = cluster
            .post(REVIEWS, &right.review())
            .await
            .map_err(trouble);
        (right, answer.map(|answer| rights::is_allowed(&answer)))
    });
    answers.buffered(AT_ONCE).collect().await
}

/// The rights of a controller for the built-in kind, with those for the targets of these autoscalers.
async fn of_controller(cluster: &Cluster, namespace: &str, autoscalers: &[Value]) -> Vec<Right> {
    let mut rights = Vec::new();
    let mut add = |row: &flyball_hpa::permissions::Right, group: &str, resource: &str| {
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

    let others = other_kinds(cluster, autoscalers).await;
    let rows = RIGHTS.iter().filter(|row| row.group != "keda.sh");
    for row in rows.filter(|row| row.kind != Some(Kind::Twin)) {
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
async fn other_kinds(cluster: &Cluster, autoscalers: &[Value]) -> BTreeSet<(String, String)> {
    let targets = autoscalers.iter().filter_map(|one| {
        let target = &one["spec"]["scaleTargetRef"];
        let version = target["apiVersion"].as_str()?;
        let kind = target["kind"].as_str()?;
        let (group, _) = version.split_once('/')?;
        (group != "apps").then_some((group, kind))
    });
    let mut found = BTreeSet::new();
    for (group, kind) in targets.collect::<BTreeSet<_>>() {
        if let Ok(Some(kind)) = cluster.mapping(group, kind).await {
            found.insert((kind.group, format!("{}/scale", kind.resource)));
        }
    }
    found
}

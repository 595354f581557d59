//! Plays scripts on both sides and reports where their states differ.
//!
//! A side has settled when nothing in the namespace has changed for [`QUIET_MS`] and every
//! workload's status has its newest generation. When both have settled, they are compared. If they
//! differ, they get more time, up to [`LIMIT_S`] or the limit of the step. A script ends at its
//! first difference, because later ones would be consequences.

use std::fmt::Write as _;
use std::io::Write;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use flyball_api::time::UnixMs;
use flyball_clock::Clock;
use futures::stream::{self, StreamExt as _};
use serde_json::{Value, json};

use super::mirror::{Mirror, Space};
use super::script::{Act, Kubelet, Placed, Script, Step, Until};
use super::state::{State, holds, state};
use super::{kubelet, random};
use crate::plane::run::Side;
use crate::plane::script::Step as Request;
use crate::plane::server::Server;
use crate::report::{Tally, Verdict};

/// Scripts at the same time. They spend most of their time waiting.
const AT_ONCE: usize = 20;
/// A side that has not changed for this time has settled, unless it is known to have something to
/// do.
const QUIET_MS: UnixMs = 400;
/// The same at the end of a script, where no later comparison would notice a late change.
const LAST_QUIET_MS: UnixMs = 1500;
/// How long the two sides may take to agree.
const LIMIT_S: u64 = 20;
/// How long a garbage collector may take to start, and to work through its queue.
const COLLECTOR_LIMIT: Duration = Duration::from_mins(2);
/// The time between two checks.
const PAUSE: Duration = Duration::from_millis(50);
/// The most actions of a kubelet in one step; if one needs more, it does not end.
const ACTS_MAX: usize = 200;

/// Both sides.
#[derive(Debug)]
pub struct Pair {
    /// The real server.
    pub genuine: Server,
    /// Its objects.
    pub genuine_mirror: Mirror,
    /// Our server.
    pub plane: Server,
    /// Its objects.
    pub plane_mirror: Mirror,
    /// Part of the names of this run's namespaces, so that they differ from those of other runs on
    /// the same server.
    pub run: String,
    /// Now, in seconds since 1970.
    pub now_s: i64,
}

/// One script, being played.
struct Play<'a> {
    pair: &'a Pair,
    namespace: String,
    genuine: Side,
    plane: Side,
    quiet_ms: UnixMs,
}

/// The result of a script.
struct Outcome {
    /// States and responses that agreed.
    agreed: usize,
    /// Steps that were taken.
    steps: usize,
    /// The first difference: the step, and the text that shows it.
    difference: Option<(String, String)>,
}

/// Plays `scripts` and writes each difference to `out`, in the order of the scripts. Counts compared states and answers.
///
/// # Errors
/// A server that cannot be reached.
pub async fn scripts(pair: &Pair, scripts: &[Placed], out: &mut impl Write) -> Result<Tally> {
    let mut tally = Tally::default();
    let mut plays = stream::iter(scripts.iter().enumerate())
        .map(|(index, placed)| async move {
            let namespace = format!("k{}-{index}", pair.run);
            (placed, script(pair, &namespace, &placed.script).await)
        })
        .buffered(AT_ONCE);
    while let Some((placed, outcome)) = plays.next().await {
        let place = format!("{}: {}", placed.file.display(), placed.script.name);
        let outcome = outcome.with_context(|| place.clone())?;
        tally.passed += outcome.agreed;
        if let Some((step, difference)) = outcome.difference {
            tally.failed += 1;
            writeln!(out, "FAILED {place}\n  {step}\n{difference}")?;
            if random::is_random(placed) {
                writeln!(out, "{}", written(&placed.script, outcome.steps)?)?;
            }
        }
    }
    Ok(tally)
}

/// The first steps of a script, in the format of a script file.
fn written(script: &Script, steps: usize) -> Result<String> {
    let mut text = "  steps:\n".to_owned();
    for step in &script.steps[..steps] {
        writeln!(text, "  - {}", serde_json::to_string(step)?)?;
    }
    Ok(text)
}

async fn script(pair: &Pair, namespace: &str, script: &Script) -> Result<Outcome> {
    let mut play = Play {
        pair,
        namespace: namespace.to_owned(),
        genuine: Side::enter(&pair.genuine, namespace, pair.now_s).await?,
        plane: Side::enter(&pair.plane, namespace, pair.now_s).await?,
        quiet_ms: QUIET_MS,
    };
    let mut agreed = 0;
    for (index, step) in script.steps.iter().enumerate() {
        if index + 1 == script.steps.len() {
            play.quiet_ms = LAST_QUIET_MS;
        }
        if step.request.is_none() {
            play.wait_for_collectors(index).await?;
        }
        let verdicts = play.take(step).await?;
        for verdict in verdicts {
            match verdict {
                Verdict::Passed => agreed += 1,
                Verdict::Failed(difference) => {
                    let step = format!("step {}: {}", index + 1, step.title());
                    return Ok(Outcome {
                        agreed,
                        steps: index + 1,
                        difference: Some((step, difference)),
                    });
                }
            }
        }
    }
    Ok(Outcome {
        agreed,
        steps: script.steps.len(),
        difference: None,
    })
}

impl Play<'_> {
    /// Executes one step; returns the comparisons, up to the first difference.
    async fn take(&mut self, step: &Step) -> Result<Vec<Verdict>> {
        if step.request.is_some() {
            return Ok(vec![self.ask(step).await?]);
        }
        let (verdict, at_rest) = self.rest(step).await?;
        let mut verdicts = vec![verdict];
        if let Some(act) = &step.pods
            && let Some(states) = at_rest
        {
            verdicts.push(self.act(act, &states).await?);
        } else if step.settle == Some(Kubelet::Plays)
            && let Some(states) = at_rest
        {
            verdicts.extend(self.play(step, states).await?);
        }
        Ok(verdicts)
    }

    async fn ask(&mut self, step: &Step) -> Result<Verdict> {
        let (expected, actual) = self.both(&step.asked(), &step.asked()).await?;
        let is_wanted = match step.want {
            Some(wanted) => expected["status"] == json!(wanted),
            None => expected["status"]
                .as_u64()
                .is_some_and(|status| status < 300),
        };
        Ok(if is_wanted {
            Verdict::equal(&expected["status"], &actual["status"])
        } else {
            let status = &expected["status"];
            let message = &expected["body"]["message"];
            Verdict::Failed(format!("the real server answers {status}: {message}\n"))
        })
    }

    /// Sends each side its own request; returns the responses.
    async fn both(&mut self, genuine: &Request, plane: &Request) -> Result<(Value, Value)> {
        let (expected, actual) = tokio::join!(self.genuine.take(genuine), self.plane.take(plane));
        Ok((expected?, actual?))
    }

    /// Waits until both garbage collectors have deleted a new ConfigMap whose owner does not exist.
    ///
    /// They write no status, so a late one looks like one that has nothing to do. But they take changes in order.
    async fn wait_for_collectors(&mut self, step_index: usize) -> Result<()> {
        let name = format!("{}-{step_index}", self.namespace);
        let owner = json!({"apiVersion": "v1", "kind": "ConfigMap", "name": "absent", "uid": name});
        let metadata = json!({"name": name, "ownerReferences": [owner]});
        let create: Request = serde_json::from_value(json!({
            "do": "POST /api/v1/namespaces/default/configmaps",
            "body": {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata},
        }))?;
        self.send(vec![create.clone()], vec![create]).await?;

        let clock = Clock::system();
        for (side, mirror) in [
            ("real", &self.pair.genuine_mirror),
            ("embedded", &self.pair.plane_mirror),
        ] {
            while !mirror.has_seen_deletion("default", "ConfigMap", &name) {
                ensure!(
                    clock.elapsed() < COLLECTOR_LIMIT,
                    "the {side} garbage collector does not delete the ConfigMap {name}"
                );
                clock.sleep(PAUSE).await;
            }
        }
        Ok(())
    }

    /// Waits until both sides have settled in the same state. The states are `None` if they differ.
    async fn rest(&self, step: &Step) -> Result<(Verdict, Option<(State, State)>)> {
        let limit_ms = UnixMs::try_from(step.within.unwrap_or(LIMIT_S) * 1000)?;
        let clock = Clock::system();
        let began_ms = clock.now_ms();
        loop {
            clock.sleep(PAUSE).await;
            let now_ms = clock.now_ms();
            let is_late = now_ms - began_ms > limit_ms;
            let genuine = self.pair.genuine_mirror.space(&self.namespace)?;
            let plane = self.pair.plane_mirror.space(&self.namespace)?;
            let moves = |space: &Space| {
                !space.is_observed() || now_ms - space.changed_ms.max(began_ms) < self.quiet_ms
            };
            let is_at_rest = !moves(&genuine) && !moves(&plane);
            if !is_at_rest && !is_late {
                continue;
            }
            let states = (
                state(&self.namespace, &genuine, now_ms),
                state(&self.namespace, &plane, now_ms),
            );
            let is_met = step
                .until
                .as_ref()
                .is_none_or(|until| is_met(&states.0, until));
            if is_at_rest && is_met && states.0 == states.1 {
                return Ok((Verdict::Passed, Some(states)));
            }
            if is_late {
                let verdict = Verdict::equal(&states.0.tree, &states.1.tree);
                let why = match (verdict, &step.until) {
                    (Verdict::Passed, Some(until)) if !is_met => format!(
                        "the real side never reaches the state that the script waits for; it has {:#}\n",
                        states.0.tree[&until.object]
                    ),
                    (Verdict::Passed, _) => {
                        let side = if moves(&genuine) {
                            "the real side"
                        } else {
                            "the plane"
                        };
                        format!("{side} does not settle\n")
                    }
                    (Verdict::Failed(difference), _) => difference,
                };
                return Ok((Verdict::Failed(why), None));
            }
        }
    }

    /// Lets pods end or become ready, one after the other.
    async fn play(&mut self, step: &Step, mut states: (State, State)) -> Result<Vec<Verdict>> {
        let mut verdicts = Vec::new();
        for _ in 0..ACTS_MAX {
            let Some((index, life)) = kubelet::next(&states.0) else {
                return Ok(verdicts);
            };
            let name = |state: &State| state.pods[index].name.clone();
            let genuine = name(&states.0);
            let plane = name(&states.1);
            self.send(kubelet::live(&genuine, life), kubelet::live(&plane, life))
                .await?;
            let (verdict, at_rest) = self.rest(step).await?;
            verdicts.push(verdict);
            match at_rest {
                Some(next) => states = next,
                None => return Ok(verdicts),
            }
        }
        verdicts.push(Verdict::Failed(format!(
            "pods still had to end or start after {ACTS_MAX} acts\n"
        )));
        Ok(verdicts)
    }

    async fn act(&mut self, act: &Act, states: &(State, State)) -> Result<Verdict> {
        let chosen = kubelet::chosen(&states.0, act);
        let is_needed = act.up_to.is_none() && chosen.is_empty();
        if is_needed || act.count.is_some_and(|count| count > chosen.len()) {
            return Ok(Verdict::Failed(format!(
                "only {} pods are so: {:#}\n",
                chosen.len(),
                states.0.tree
            )));
        }
        for index in chosen {
            let requests = |state: &State| kubelet::requests(state, index, act);
            self.send(requests(&states.0), requests(&states.1)).await?;
        }
        Ok(Verdict::Passed)
    }

    /// Sends the requests of a kubelet. Both servers must accept them.
    async fn send(&mut self, genuine: Vec<Request>, plane: Vec<Request>) -> Result<()> {
        for (genuine, plane) in genuine.iter().zip(&plane) {
            let (expected, actual) = self.both(genuine, plane).await?;
            for answer in [&expected, &actual] {
                let is_taken = answer["status"].as_u64().is_some_and(|status| status < 300);
                ensure!(is_taken, "{:?} is answered {answer:#}", genuine.request);
            }
        }
        Ok(())
    }
}

fn is_met(state: &State, until: &Until) -> bool {
    match (&until.has, state.tree.get(&until.object)) {
        (None, found) => found.is_none(),
        (Some(part), found) => found.is_some_and(|found| holds(found, part)),
    }
}

//! The scenario of the KEP's end-to-end test: workloads with a short, the usual and a long period.
//!
//! A busy machine delays syncs, but never adds one. So the test waits for syncs that are on time, and limits their number.

use std::time::{Duration, Instant};

use flyball_e2e::deadline::until_one;

use super::{ON, Place, workload_with};
use crate::kubectl::Cluster;

const SHORT_SECONDS: u32 = 3;
const USUAL_SECONDS: u32 = 15;
const LONG_SECONDS: u32 = 60;
const PATIENCE: Duration = Duration::from_mins(8);
const GAPS_IN_A_ROW: u32 = 3;

/// What the controller's log has shown of one autoscaler.
#[derive(Debug)]
struct Syncs {
    name: String,
    period_seconds: u32,
    count: u64,
    /// The times between its syncs. The log has them from the third sync on.
    gaps_ms: Vec<u32>,
}

impl Syncs {
    fn read(&mut self, line: &str) {
        let name = &self.name;
        if line.contains(&format!("{name} stays at 1: ")) && line.contains("inside-tolerance") {
            self.count += 1;
        }

        if let Some((_, delay)) = line.split_once(&format!("/{name} configured_ms=")) {
            let expected = format!("{}000 ", self.period_seconds);
            assert!(delay.starts_with(&expected), "{line}");

            let (_, rest) = delay.split_once("observed_ms=").expect(line);
            let (observed, _) = rest.split_once(' ').expect(line);
            self.gaps_ms.push(observed.parse().expect(line));
        }
    }

    /// Whether its last gaps were less than half a period too long: three, or as many as fit into `awaited_seconds`.
    fn is_on_time(&self, awaited_seconds: u32) -> bool {
        let needed = GAPS_IN_A_ROW.min(awaited_seconds / self.period_seconds);
        let newest_first = self.gaps_ms.iter().rev();
        let on_time = newest_first.take_while(|gap_ms| **gap_ms < self.period_seconds * 1500);

        self.count > 0 && on_time.count() >= needed as usize
    }
}

impl Cluster {
    /// Runs the three workloads for two usual periods, with their own periods set in this place.
    pub(crate) fn syncs_by_periods(&self, place: Place, kinds: &str, gate: &str) {
        self.check_syncs(self.three_workloads(place), kinds, gate, USUAL_SECONDS);
    }

    fn three_workloads(&self, place: Place) -> Vec<Syncs> {
        let mut all = Vec::new();
        for (length, period) in [
            ("short", Some(SHORT_SECONDS)),
            ("usual", None),
            ("long", Some(LONG_SECONDS)),
        ] {
            let name = format!("{place:?}-{length}").to_lowercase();
            self.apply(&workload_with(&name, period, place));
            all.push(Syncs {
                name,
                period_seconds: period.unwrap_or(USUAL_SECONDS),
                count: 0,
                gaps_ms: Vec::new(),
            });
        }
        all
    }

    /// Runs a controller until it keeps each period of up to `awaited_seconds`, and checks the numbers of syncs.
    #[expect(clippy::disallowed_methods, reason = "the periods are in real time")]
    fn check_syncs(&self, mut all: Vec<Syncs>, kinds: &str, gate: &str, awaited_seconds: u32) {
        // Once the replicas have settled, only the periods cause syncs.
        self.ok("wait --for=condition=Available --timeout=2m deploy --all");
        let start = Instant::now();
        let controller = self.controller_of(kinds, &format!("{USUAL_SECONDS}s"), gate);

        until_one(PATIENCE, || {
            let line = controller.line();
            for one in &mut all {
                one.read(&line);
            }
            all.iter()
                .all(|one| one.is_on_time(awaited_seconds))
                .then_some(())
                .ok_or_else(|| format!("{all:#?}"))
        });

        let seconds = start.elapsed().as_secs();
        for one in &all {
            let most = 1 + seconds / u64::from(one.period_seconds);
            assert!(one.count <= most, "too many syncs in {seconds} s: {one:?}");

            if one.period_seconds == SHORT_SECONDS {
                let mut slower = all
                    .iter()
                    .filter(|other| other.period_seconds > SHORT_SECONDS);
                assert!(slower.all(|other| other.count < one.count), "{all:#?}");
            }
        }
    }
}

#[test]
fn three_workloads_are_synced_by_their_periods_wherever_those_are_set() {
    let cluster = Cluster::plane_with(ON);
    cluster.define_twin();
    let all = [Place::Field, Place::Annotation, Place::Twin]
        .into_iter()
        .flat_map(|place| cluster.three_workloads(place));

    cluster.check_syncs(all.collect(), "native,twin", ON, LONG_SECONDS);
}

//! Applies the advice each week for twelve weeks, and judges each week against the first settings.
#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

use std::f64::consts::TAU;

use flyball_advice::advice::sizes::Action;
use flyball_advice::advice::{Request, Tradeoffs, advise};
use flyball_advice::case::record::cuts::{Cut, CutState};
use flyball_advice::case::record::memory::RECORD_HOURS;
use flyball_advice::sized_value::{Resource, SizedValue};
use flyball_manifest::change::patched;
use flyball_manifest::scaled_workload::Input;
use flyball_sim::number::{float, index, signed};
use flyball_testkit::Dice;
use rayon::iter::{IntoParallelRefIterator as _, ParallelIterator as _};
use serde_json::json;

use crate::service::{MIB, Service, cpu_use, memory, utilization};

const RUNS: i32 = 12;
const STEPS: i32 = 2016;
/// The busiest pod as a multiple of the mean one.
const IMBALANCE: f64 = 1.1;
/// A week is harmed by so many more seconds above the CPU request.
const HARM_SECONDS: i64 = 1800;

/// The load of a week, with a mean of about 1, for each step of five minutes.
type Shape = fn(i32, i32) -> f64;

const SHAPES: [Shape; 3] = [
    |_, step| 1.0 + 0.6 * (TAU * f64::from(step) / 288.0).sin(),
    |_, step| {
        if step < 5 * 288 && (100..220).contains(&(step % 288)) {
            2.4
        } else {
            0.4
        }
    },
    |week, step| {
        if step % 288 < 8 {
            4.0
        } else {
            0.6 + 0.6 * noise(week * STEPS + step)
        }
    },
];

/// The replicas, the CPU and memory requests, the maximum if there is an HPA, and the mean cores of all pods and the MiB of each.
type Kind = (i32, &'static str, &'static str, Option<i32>, f64, f64);

const KINDS: [Kind; 5] = [
    (3, "1", "2Gi", None, 0.15, 500.0),
    (8, "1", "1Gi", None, 0.8, 400.0),
    (2, "50m", "256Mi", None, 0.12, 300.0),
    (2, "2", "3Gi", Some(4), 0.15, 1400.0),
    (12, "1", "1Gi", Some(30), 1.2, 400.0),
];

/// From 0 to 1, and the same in each run.
fn noise(seed: i32) -> f64 {
    float(signed(
        Dice::new(1, seed.cast_unsigned().into()).below(1000),
    )) / 1000.0
}

/// The load and the memory of each week, as multiples of the first.
type Course = fn(i32) -> (f64, f64);

struct Workload {
    first: Service,
    shape: Shape,
    cores: f64,
    mib: f64,
    seed: i32,
    course: Course,
}

#[derive(Debug, Default)]
struct Tally {
    /// Whether any of the runs 4 to 12 has changed it.
    has_late_change: bool,
    harmed_weeks: i32,
    /// The harmed weeks after which the next run has not taken a cut back.
    unanswered_harms: i32,
    saved: f64,
}

impl Workload {
    fn all(course: Course) -> Vec<Self> {
        let pairs = KINDS
            .iter()
            .flat_map(|kind| SHAPES.map(|shape| (kind, shape)));
        let workloads = pairs.zip(1..).map(
            |((&(pods, cpu, bytes, maximum, cores, mib), shape), seed)| {
                let mut first = Service::fixed(pods);
                first.days = 7;
                first.app()["resources"]["requests"] = json!({"cpu": cpu, "memory": bytes});
                first.add_node("8", "32Gi");
                first.imbalance = None;
                if let Some(maximum) = maximum {
                    first.has_autoscaler = true;
                    first.set_pods(pods, maximum);
                    first.hpa["spec"]["metrics"] = json!([utilization("cpu", 70)]);
                }
                Self {
                    first,
                    shape,
                    cores,
                    mib,
                    seed,
                    course,
                }
            },
        );
        workloads.collect()
    }

    /// The cores of all pods. Weeks differ by up to 8%.
    fn load(&self, week: i32) -> Vec<f64> {
        let level =
            self.cores * (self.course)(week).0 * (0.92 + 0.16 * noise(1000 * self.seed + week));
        (0..STEPS)
            .map(|step| level * (self.shape)(week, step))
            .collect()
    }

    /// The service in this week, with the record of it and of the week before.
    fn in_week(&self, service: &Service, week: i32, factor: f64) -> Service {
        service.changed(|it| {
            let loads = [self.load(week - 1), self.load(week)];
            let points = loads[1].iter().zip(0..).map(|(cores, step)| {
                json!([300 * step, format!("{:.0}m", 1000.0 * factor * cores)])
            });
            it.load["cpu"] = json!({"steps": points.collect::<Vec<_>>()});

            let pods = it.hpa["spec"]["minReplicas"].as_f64().unwrap();
            let each: Vec<_> = loads.concat().iter().map(|cores| cores / pods).collect();
            it.past("app").cpu = Input::Read(cpu_use(&each, IMBALANCE, pods));
            let mib = [week - 1, week].map(|week| self.mib * (self.course)(week).1);
            it.set_memory(memory(|hour| mib[2 * hour / RECORD_HOURS], RECORD_HOURS));
            it.past("app").memory = it.past("app").memory.clone().map(|mut record| {
                record.oldest = vec![mib[1] * MIB; 100];
                record
            });
        })
    }

    /// The seconds that the busiest pod is above its CPU request, whether it is above its memory request, and the cost.
    fn lived(&self, service: &Service, week: i32) -> (i64, bool, f64) {
        let [_, cpu, bytes] = values(service).map(|(_, amount)| float(amount));
        let case = self.in_week(service, week, IMBALANCE).case();
        let cost = case.today().pod_hours() * (cpu / 1000.0 + bytes / MIB / 8192.0);
        (
            case.today().overload_seconds,
            self.mib * (self.course)(week).1 * MIB > bytes,
            cost,
        )
    }

    fn run(&self) -> Tally {
        let mut tally = Tally::default();
        let mut now = self.first.clone();
        let mut costs = [0.0; 2];
        let mut was_harmed = false;

        for week in 0..RUNS {
            let case = self.in_week(&now, week - 1, 1.0).case();
            let request = Request {
                candidates: case.usual_candidates(),
                tradeoffs: Tradeoffs::IfMentioned,
                has_levers: false,
            };
            let advice = advise(&case, request, &mut |_| true);

            let mut new = now.clone();
            let mut fields = advice.set.clone();
            if let Some(sizes) = advice.new_sizes() {
                fields.extend(sizes.fields());
                new.workload = sizes.resized(&now.workload).unwrap();
            }
            new.hpa = patched(&now.hpa, &fields).unwrap();
            new.workload["spec"]["replicas"] = new.hpa["spec"]["minReplicas"].clone();
            new.record.was_changed = new.hpa != now.hpa || new.workload != now.workload;
            remember_cuts(&now, &mut new);

            let is_taken_back = advice
                .sizes
                .iter()
                .flat_map(|sizes| &sizes.too_small)
                .any(|finding| finding.action == Action::TakenBack);
            tally.unanswered_harms += i32::from(was_harmed && !is_taken_back);
            tally.has_late_change |= week >= 3 && new.record.was_changed;
            now = new;

            let [before, after] = [&self.first, &now].map(|service| self.lived(service, week));
            let lacks_cpu = after.0 > before.0 + HARM_SECONDS;
            was_harmed = lacks_cpu || after.1 && !before.1;
            tally.harmed_weeks += i32::from(was_harmed);
            costs = [costs[0] + before.2, costs[1] + after.2];

            for cut in
                now.record.cuts.iter_mut().filter(|cut| {
                    lacks_cpu && cut.value.is_of_cpu() && cut.state == CutState::Stands
                })
            {
                cut.state = CutState::DidHarm("overload".to_owned());
            }
        }
        Tally {
            saved: 1.0 - costs[1] / costs[0],
            ..tally
        }
    }
}

/// The minimum, the CPU request and the memory request.
fn values(service: &Service) -> [(SizedValue, i64); 3] {
    let app = service.workload_after(service).resources().remove(0);
    let of_app = |resource: Resource| {
        (
            SizedValue::Container(app.name.clone(), resource),
            resource.of(&app),
        )
    };
    let minimum = service.hpa["spec"]["minReplicas"].as_i64().unwrap();
    [
        (SizedValue::Minimum, minimum),
        of_app(Resource::CpuRequest),
        of_app(Resource::MemoryRequest),
    ]
}

/// What the next run knows about the cuts, a week later.
fn remember_cuts(old: &Service, new: &mut Service) {
    for ((value, from), (_, to)) in values(old).into_iter().zip(values(new)) {
        let cuts = &mut new.record.cuts;
        match cuts.iter_mut().find(|cut| cut.value == value) {
            None if to < from => cuts.push(Cut {
                value,
                before: from,
                days_ago: 0,
                state: CutState::Stands,
            }),
            Some(cut) if to < from => (cut.days_ago, cut.state) = (0, CutState::Stands),
            Some(cut) if to > from && to >= cut.before => {
                (cut.days_ago, cut.state) = (0, CutState::Ended);
            }
            _ => {}
        }
    }
    for cut in &mut new.record.cuts {
        cut.days_ago += 7;
    }
}

fn tallies(course: Course) -> Vec<Tally> {
    let tallies: Vec<_> = Workload::all(course)
        .par_iter()
        .map(Workload::run)
        .collect();
    assert!(
        2 * tallies.iter().filter(|tally| tally.saved > 0.2).count() > tallies.len(),
        "{tallies:#?}"
    );
    tallies
}

#[test]
fn with_a_steady_load_later_runs_change_at_most_one_workload_in_ten() {
    let tallies = tallies(|_| (1.0, 1.0));
    assert!(
        10 * tallies.iter().filter(|tally| tally.has_late_change).count() <= tallies.len(),
        "{tallies:#?}"
    );
    assert!(
        tallies.iter().all(|tally| tally.harmed_weeks == 0),
        "{tallies:#?}"
    );
}

#[test]
fn with_growth_and_a_holiday_at_most_one_week_in_a_hundred_is_harmed() {
    let tallies = tallies(|week| {
        (
            1.02_f64.powi(week) * if week == 6 { 0.4 } else { 1.0 },
            1.01_f64.powi(week),
        )
    });
    let harmed: i32 = tallies.iter().map(|tally| tally.harmed_weeks).sum();
    assert!(
        100 * index(harmed) <= index(RUNS) * tallies.len(),
        "{tallies:#?}"
    );
}

#[test]
fn after_a_sudden_rise_the_next_run_takes_each_harmful_cut_back() {
    let tallies: Vec<_> = Workload::all(|week| (if week < 8 { 1.0 } else { 3.0 }, 1.0))
        .par_iter()
        .map(Workload::run)
        .collect();
    assert!(
        tallies.iter().any(|tally| tally.harmed_weeks > 0),
        "{tallies:#?}"
    );
    assert!(
        tallies
            .iter()
            .all(|tally| tally.harmed_weeks <= 1 && tally.unanswered_harms == 0),
        "{tallies:#?}"
    );
}

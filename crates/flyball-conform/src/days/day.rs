//! One day: what happens when, and what breaks.

use std::sync::Arc;

use anyhow::{Error, Result, bail};
use flyball_apiserver::store::{Fault, FaultyDisk};
use flyball_testkit::Dice;

use super::checks::{Checks, clock_time};
use super::network::{DELAY_MAX_MS, Network, Weather};
use super::process::{Pause, Process};
use super::replica::{Replica, Setup};
use super::server::Server;
use super::user::User;
use super::{Bug, Size};

/// The processes run in turn for this long. A response takes at least until the next turn of its receiver. If
/// there are no requests, the turns are longer.
const TURN_MS: u64 = 20;
const IDLE_TURN_MS: u64 = 200;
/// How long after the last fault everything must have settled: the default window for scaling down, and some syncs.
const SETTLE_MS: u64 = 12 * 60_000;
/// How often the user tries what has not worked, and how often all acknowledged objects are read.
const TRY_EVERY_MS: u64 = 1000;
const READ_EVERY_MS: u64 = 30_000;

pub(super) struct Day {
    now_ms: u64,
    faulty_ms: u64,
    dice: Dice,
    network: Network,
    disk: FaultyDisk,
    /// When a full disk gets space.
    room_ms: u64,
    checks: Arc<Checks>,
    server: Option<Server>,
    server_due_ms: u64,
    replicas: [Host; 2],
    setup: Setup,
    user: User,
    /// What has happened.
    pub(super) log: Vec<String>,
}

/// Starts a replica again when it has ended.
#[derive(Default)]
struct Host {
    replica: Option<Replica>,
    starts: u32,
    due_ms: u64,
}

impl Day {
    pub(super) fn new(seed: u64, size: Size, bug: Option<Bug>) -> Result<Self> {
        let faulty_ms = size.minutes * 60_000;
        let network = Network::new(seed);
        let mut dice = Dice::new(seed, 0);
        let checks = Arc::<Checks>::default();
        let has_history = !seed.is_multiple_of(3);
        Ok(Self {
            now_ms: 0,
            faulty_ms,
            disk: FaultyDisk::default(),
            room_ms: 0,
            checks: checks.clone(),
            server: None,
            server_due_ms: 0,
            replicas: <[Host; 2]>::default(),
            setup: Setup {
                network: network.clone(),
                shared_reads_from: *dice.pick(&[0, 3, 20]),
                keeps_history: has_history && bug != Some(Bug::NoHistory),
                checks,
                bug,
            },
            user: User::new(seed, (size.hpas, 2 * usize::from(has_history)), faulty_ms)?,
            log: Vec::new(),
            network,
            dice,
        })
    }

    /// All writes so far, one per line.
    pub(super) fn writes(&self) -> Vec<String> {
        self.checks.writes()
    }

    /// Runs the day to its end, or until something is wrong.
    pub(super) fn live(&mut self) -> Result<()> {
        let mut next_fault_ms = 60_000;
        let mut next_change_ms = 90_000;
        while self.now_ms < self.faulty_ms {
            self.turn()?;
            if self.now_ms >= next_fault_ms {
                self.break_something();
                next_fault_ms += 1000 * (5 + self.dice.below(60) as u64);
            }
            if self.now_ms >= next_change_ms {
                let change = self.user.change_something();
                self.note(&change);
                next_change_ms += 1000 * (20 + self.dice.below(120) as u64);
            }
        }
        self.note("there are no more faults");
        self.network.mend();
        self.disk.disarm();
        self.room_ms = self.now_ms;
        self.user.change_all_bounds();
        while self.now_ms < self.faulty_ms + SETTLE_MS {
            self.turn()?;
        }
        let Some(server) = &self.server else {
            bail!("the server does not start");
        };
        self.user.is_content(server, &self.checks, self.now_ms)
    }

    fn note(&mut self, what: &str) {
        let at = clock_time(self.now_ms);
        self.log.push(format!("{at} {what}"));
    }

    /// Runs all processes for a moment, and checks what they did.
    fn turn(&mut self) -> Result<()> {
        let turn_ms = if self.network.was_busy() {
            TURN_MS
        } else {
            IDLE_TURN_MS
        };
        self.now_ms = (self.now_ms / turn_ms + 1) * turn_ms;
        self.checks.begin_turn(self.now_ms);
        for index in 0..self.replicas.len() {
            self.run_replica(index)?;
        }
        self.run_server()?;
        for leader in self.checks.new_leaders() {
            self.note(&format!("the leader is {leader:?}"));
        }
        if let Some(server) = &self.server
            && !server.process.is_paused()
        {
            if self.now_ms.is_multiple_of(READ_EVERY_MS) {
                self.checks.nothing_is_lost(server).map_err(Error::msg)?;
            }
            if self.now_ms.is_multiple_of(TRY_EVERY_MS) {
                self.user.act(server);
            }
        }
        self.checks
            .problem()
            .map_or(Ok(()), |problem| Err(Error::msg(problem)))
    }

    fn run_replica(&mut self, index: usize) -> Result<()> {
        let host = &mut self.replicas[index];
        let Some(replica) = &mut host.replica else {
            if self.now_ms >= host.due_ms {
                host.starts += 1;
                let skew_ms = self.dice.below(60_000) as i64 - 30_000;
                let process = Process::start(self.now_ms, skew_ms)?;
                host.replica = Some(Replica::start(process, &self.setup, (index, host.starts)));
            }
            return Ok(());
        };
        replica.process.run_until(self.now_ms);
        if let Some(end) = replica.ended() {
            self.end_replica(index);
            self.note(&format!("replica {index} {end}"));
        }
        Ok(())
    }

    fn end_replica(&mut self, index: usize) {
        let host = &mut self.replicas[index];
        host.replica = None;
        host.due_ms = self.now_ms + 1000 * self.dice.below(20) as u64;
    }

    fn run_server(&mut self) -> Result<()> {
        if self.now_ms >= self.room_ms {
            self.disk.make_room();
        }
        if let Some(server) = &mut self.server {
            server.process.run_until(self.now_ms);
        } else if self.now_ms >= self.server_due_ms {
            let skew_ms = self.dice.below(4000) as i64 - 2000;
            let process = Process::start(self.now_ms, skew_ms)?;
            let watched = (&self.checks, self.setup.bug);
            match Server::start(process, &self.disk, &self.network, watched) {
                Ok(server) => {
                    if !self.disk.is_dead() {
                        self.checks.nothing_is_lost(&server).map_err(Error::msg)?;
                    }
                    self.server = Some(server);
                }
                Err(error) => {
                    self.note(&format!("the server does not start: {error:#}"));
                    self.server_due_ms = self.now_ms + 1000;
                }
            }
        }
        if let Some(fault) = self.disk.fired() {
            self.note(&format!("the disk has the fault {fault:?}"));
            if fault == Fault::Full {
                self.room_ms = self.now_ms + 1000 * self.dice.below(60) as u64;
            }
            if fault.ends_the_process() {
                self.kill_server(fault);
            }
        }
        Ok(())
    }

    fn kill_server(&mut self, end: Fault) {
        // From now on, the old process writes nothing to the disk, not even when it is closed.
        self.disk.restart(end);
        self.server = None;
        self.server_due_ms = self.now_ms + 1000 * self.dice.below(40) as u64;
    }

    fn break_something(&mut self) {
        let most_s = *self.dice.pick(&[2, 20, 60]);
        let length_s = 1 + self.dice.below(most_s) as u64;
        let until_ms = self.now_ms + 1000 * length_s;
        let what = match self.dice.below(10) {
            0..5 => self.break_replica(until_ms),
            5..7 => {
                let weather = Weather {
                    lost: self.dice.below(100),
                    refused: self.dice.below(300),
                    cut: self.dice.below(300),
                    delay_ms: 1 + self.dice.below(DELAY_MAX_MS),
                };
                self.network.worsen(weather, until_ms);
                format!("the network is bad: {weather:?}")
            }
            7..9 => self.break_server(until_ms),
            _ => {
                let fault = *self.dice.pick(&Fault::ALL);
                let after = self.dice.below(2000) as u64;
                self.disk.arm(after, fault, self.dice.below(1 << 30) as u64);
                format!("the disk will have the fault {fault:?}")
            }
        };
        self.note(&format!("[{length_s} s] {what}"));
    }

    fn break_replica(&mut self, until_ms: u64) -> String {
        let index = self.dice.below(2);
        let kind = self.dice.below(5);
        let replica = self.replicas[index].replica.as_mut();
        let what = match (kind, replica) {
            (0, _) => {
                self.network.part(index, until_ms);
                "reaches nobody"
            }
            (_, None) => "has already ended",
            (1, _) => {
                self.end_replica(index);
                "is killed"
            }
            (2, Some(replica)) => {
                replica.stop();
                "is asked to stop"
            }
            (3, Some(replica)) => {
                replica.process.pause(Pause::Process, until_ms);
                "is paused"
            }
            (_, Some(replica)) => {
                replica.process.pause(Pause::Machine, until_ms);
                "is suspended with its machine"
            }
        };
        format!("replica {index} {what}")
    }

    fn break_server(&mut self, until_ms: u64) -> String {
        let end = *self.dice.pick(&[Fault::Kill, Fault::Power]);
        let what = match (self.dice.below(3), self.server.take()) {
            (_, None) => "has already ended",
            (0, Some(server)) => {
                self.server = Some(server);
                self.kill_server(end);
                "is killed"
            }
            (1, Some(server)) => {
                server.stop();
                self.disk.restart(Fault::Error);
                self.server_due_ms = until_ms;
                "is stopped"
            }
            (_, Some(mut server)) => {
                server.process.pause(Pause::Process, until_ms);
                self.server = Some(server);
                "is paused"
            }
        };
        format!("the server {what}")
    }
}

//! A seeded message scheduler, which shows without Dissent that a bug can do harm. It does only
//! what TCP and crashes can: it delays links, breaks connections and restarts nodes.

mod oracle;

use crate::kv::{Command, Operation, Response};
use crate::replica::{Host, Replica, Settings};
use oracle::Oracle;
use rand::{rngs::StdRng, Rng, SeedableRng};
use std::collections::{BTreeMap, VecDeque};
use std::panic::{catch_unwind, AssertUnwindSafe};

const TICKS: usize = 600;

#[derive(Default)]
struct Link {
    session: u64,
    /// Messages with their sessions.
    queue: VecDeque<(u64, Vec<u8>)>,
    is_blocked: bool,
}

impl Link {
    fn reset(&mut self) {
        self.queue.clear();
        self.session += 1;
    }
}

#[derive(Default)]
struct World {
    /// The node that is running.
    node: u64,
    links: BTreeMap<(u64, u64), Link>,
    disks: BTreeMap<u64, Vec<Vec<u8>>>,
    oracle: Oracle,
}

impl Host for World {
    fn send(&mut self, to: u64, message: Vec<u8>) {
        let link = self.links.entry((self.node, to)).or_default();
        link.queue.push_back((link.session, message));
    }

    fn respond(&mut self, request: u64, response: Response) {
        self.oracle.responded(request, response);
    }

    fn append(&mut self, record: Vec<u8>) {
        self.disks.entry(self.node).or_default().push(record);
    }

    fn checkpoint(&mut self, record: Vec<u8>) {
        self.disks.insert(self.node, vec![record]);
    }

    fn applied(&mut self, index: u64, id: u64, digest: u64) {
        self.oracle.applied(index, id, digest);
    }

    fn log(&mut self, _: std::fmt::Arguments) {}
}

/// Probabilities for each tick, and for each node or link where that applies.
#[derive(Clone, Copy, Default)]
struct Rates {
    request: f64,
    delay: f64,
    partition: f64,
    restart: f64,
    reset: f64,
    /// That a new leader is isolated.
    interruption: f64,
}

struct Cluster<R> {
    random: StdRng,
    size: u64,
    snapshot_entries: u64,
    batch: u64,
    rates: Rates,
    /// A new leader, and the ticks until it is isolated.
    interruption: Option<(u64, u32)>,
    replicas: BTreeMap<u64, R>,
    world: World,
}

fn pick<T: Copy>(random: &mut StdRng, choices: &[T]) -> T {
    choices[random.gen_range(0..choices.len())]
}

impl<R: Replica> Cluster<R> {
    fn new(seed: u64, has_faults: bool) -> Self {
        let mut random = StdRng::seed_from_u64(seed);
        let request = pick(&mut random, &[0.03, 0.1, 0.4]);
        let faulty = Rates {
            request,
            delay: pick(&mut random, &[0.1, 0.3, 0.6]),
            partition: pick(&mut random, &[0.005, 0.02, 0.1]),
            restart: pick(&mut random, &[0.0, 0.003, 0.02, 0.05]),
            reset: pick(&mut random, &[0.0, 0.01, 0.05]),
            interruption: pick(&mut random, &[0.0, 0.7, 1.0]),
        };
        Cluster {
            size: pick(&mut random, &[3, 5]),
            snapshot_entries: pick(&mut random, &[5, 10_000]),
            batch: pick(&mut random, &R::BATCHES),
            rates: if has_faults { faulty } else { Rates { request, ..Rates::default() } },
            random,
            interruption: None,
            replicas: BTreeMap::new(),
            world: World::default(),
        }
    }

    fn restart(&mut self, id: u64) {
        // With a single timeout, raft-rs's unseeded random numbers have no effect.
        let timeout = self.random.gen_range(10..14);
        let settings = Settings {
            id,
            members: (1..=self.size).collect(),
            election_ticks: timeout..timeout + 1,
            snapshot_entries: self.snapshot_entries,
            batch: self.batch,
            pre_vote: false,
            is_reconfigurable: false,
            is_quiet: true,
        };
        let records = self.world.disks.entry(id).or_default();
        self.replicas.insert(id, R::recover(settings, records));
        for (&(from, to), link) in &mut self.world.links {
            if to == id {
                link.reset();
            } else if from == id {
                link.session += 1;
            }
        }
    }

    /// Splits the nodes into two sides, or blocks arbitrary links.
    fn partition(&mut self) {
        let (sides, is_split): (u64, bool) = self.random.gen();
        for (&(from, to), link) in &mut self.world.links {
            let crosses = (sides >> from ^ sides >> to) & 1 == 1;
            link.is_blocked = if is_split { crosses } else { self.random.gen_bool(0.3) };
        }
    }

    /// Leaves the node in a minority, and resets most of the links that were blocked.
    fn isolate(&mut self, id: u64) {
        let partner = if self.size > 3 { self.random.gen_range(1..=self.size) } else { id };
        let minority = [id, partner];
        for ((from, to), link) in &mut self.world.links {
            if link.is_blocked && self.random.gen_bool(0.7) {
                link.reset();
            }
            link.is_blocked = minority.contains(from) != minority.contains(to);
        }
    }

    fn leads(&self, id: u64) -> bool {
        self.replicas[&id].leader() == Some(id)
    }

    fn step(&mut self, id: u64, action: impl FnOnce(&mut R, &mut World)) {
        let has_led = self.leads(id);
        let replica = self.replicas.get_mut(&id).unwrap();
        self.world.node = id;
        action(replica, &mut self.world);
        replica.flush(&mut self.world);
        if !has_led && self.leads(id) && self.random.gen_bool(self.rates.interruption) {
            self.interruption = Some((id, pick(&mut self.random, &[0, 0, 1, 2, 3, 5])));
        }
        if self.interruption.take_if(|next| *next == (id, 0)).is_some() {
            self.isolate(id);
        }
    }

    fn request(&mut self, node: u64) {
        let (id, is_read): (u64, bool) = self.random.gen();
        let operation = if is_read { Operation::Read } else { Operation::Write(id.to_string()) };
        let command = Command { id, key: String::new(), operation };
        self.world.oracle.invoked(id);
        self.step(node, |replica, world| replica.submit(command, world));
    }

    fn deliver(&mut self, from: u64, to: u64) {
        let link = self.world.links.entry((from, to)).or_default();
        if self.random.gen_bool(self.rates.reset) {
            link.reset();
        }
        if link.is_blocked || self.random.gen_bool(self.rates.delay) {
            return;
        }
        let mut count = link.queue.len();
        if self.random.gen_bool(self.rates.delay) {
            count = self.random.gen_range(0..=count);
        }
        for (session, message) in link.queue.drain(..count).collect::<Vec<_>>() {
            self.step(to, |replica, _| replica.receive(from, session, &message));
        }
    }

    fn tick(&mut self) {
        if let Some((_, ticks)) = &mut self.interruption {
            *ticks = ticks.saturating_sub(1);
        }
        if self.random.gen_bool(self.rates.partition) {
            self.partition();
        }
        for id in 1..=self.size {
            if self.random.gen_bool(self.rates.restart) {
                self.restart(id);
            }
            // Skipped ticks break ties between equal timeouts.
            if self.random.gen_bool(0.8) {
                self.step(id, |replica, _| replica.tick());
            }
            for from in (1..=self.size).filter(|&from| from != id) {
                self.deliver(from, id);
            }
            if self.leads(id) && self.random.gen_bool(self.rates.request) {
                self.request(id);
            }
        }
    }

    fn outcome(mut self) -> Option<&'static str> {
        let run = catch_unwind(AssertUnwindSafe(|| {
            (1..=self.size).for_each(|id| self.restart(id));
            for _ in 0..TICKS {
                self.tick();
                if self.world.oracle.harm.is_some() {
                    break;
                }
            }
        }));
        self.world.oracle.harm.or(run.err().map(|_| "panic"))
    }
}

/// Prints a line for each schedule that fails: its seed, whether it has faults, and the outcome.
/// One seed in fifty also runs without faults.
pub fn explore<R: Replica>(schedules: u64) {
    for seed in 1..=schedules {
        if let Some(outcome) = Cluster::<R>::new(seed, true).outcome() {
            println!("{seed},faults,{outcome}");
        }
    }
    for seed in 1..=schedules / 50 {
        if let Some(outcome) = Cluster::<R>::new(seed, false).outcome() {
            println!("{seed},no faults,{outcome}");
        }
    }
}

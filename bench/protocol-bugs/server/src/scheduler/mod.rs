//! A seeded message scheduler, which shows without Dissent that a bug can do harm. It does only
//! what TCP and crashes can: it delays links, breaks connections and restarts nodes.

mod fs;
mod oracle;
pub mod trials;
#[path = "../wal.rs"]
mod wal;
mod world;

use crate::kv::{Command, Operation};
use crate::replica::{Replica, Settings};
use rand::{rngs::StdRng, Rng, SeedableRng};
use std::collections::BTreeMap;
use std::panic::{catch_unwind, AssertUnwindSafe};
use world::World;

const TICKS: usize = 600;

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
    /// That a node crashes at one of its next storage steps.
    crash: f64,
    /// That a restart loses unsynced data.
    power_loss: f64,
    /// That a link's messages are handled before one flush.
    coalescing: f64,
    operation: f64,
}

struct Cluster<R> {
    random: StdRng,
    size: u64,
    /// How many of the nodes begin outside the cluster. Only the server `operations` has any.
    spares: u64,
    /// The probability of a tick, for each node.
    clock_rates: [f64; 6],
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
            ..Rates::default()
        };
        Cluster {
            size: pick(&mut random, &[3, 5]),
            snapshot_entries: pick(&mut random, &[5, 10_000]),
            batch: pick(&mut random, &R::BATCHES),
            rates: if has_faults { faulty } else { Rates { request, ..Rates::default() } },
            random,
            spares: 0,
            clock_rates: [0.8; 6],
            interruption: None,
            replicas: BTreeMap::new(),
            world: World::default(),
        }
    }

    /// A rate of zero draws no number, so a new kind of fault leaves other schedules unchanged.
    fn happens(&mut self, rate: f64) -> bool {
        rate > 0.0 && self.random.gen_bool(rate)
    }

    fn restart(&mut self, id: u64) {
        let loses_power = self.happens(self.rates.power_loss);
        let disk = self.world.disks.entry(id).or_default();
        disk.countdown = None;
        if loses_power {
            disk.lose_power(&mut self.random);
        }
        let founders = 1..=self.size - self.spares;
        // With a single timeout, raft-rs's unseeded random numbers have no effect.
        let timeout = self.random.gen_range(10..14);
        let settings = Settings {
            id,
            members: if founders.contains(&id) { founders.collect() } else { Vec::new() },
            election_ticks: timeout..timeout + 1,
            snapshot_entries: self.snapshot_entries,
            batch: self.batch,
            pre_vote: self.spares > 0,
            is_reconfigurable: self.spares > 0,
            is_quiet: true,
        };
        let records = self.world.run(id, World::open_wal).unwrap();
        self.replicas.insert(id, R::recover(settings, &records));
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
        let (sides, is_split): (u64, bool) = self.random.r#gen();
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

    /// Returns false if the node has crashed.
    fn step(&mut self, id: u64, action: impl FnOnce(&mut R, &mut World)) -> bool {
        let has_led = self.leads(id);
        let replica = self.replicas.get_mut(&id).unwrap();
        let finished = self.world.run(id, |world| {
            action(replica, world);
            replica.flush(world);
        });
        if finished.is_none() {
            self.restart(id);
            return false;
        }
        if !has_led && self.leads(id) && self.random.gen_bool(self.rates.interruption) {
            self.interruption = Some((id, pick(&mut self.random, &[0, 0, 1, 2, 3, 5])));
        }
        if self.interruption.take_if(|next| *next == (id, 0)).is_some() {
            self.isolate(id);
        }
        true
    }

    fn request(&mut self, node: u64) {
        let (id, is_read): (u64, bool) = self.random.r#gen();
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
        let messages: Vec<_> = link.queue.drain(..count).collect();
        let size = if count > 1 && self.happens(self.rates.coalescing) { count } else { 1 };
        for chunk in messages.chunks(size) {
            let receive = |replica: &mut R, _: &mut World| {
                chunk.iter().for_each(|(session, bytes)| replica.receive(from, *session, bytes))
            };
            if !self.step(to, receive) {
                break;
            }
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
            if self.happens(self.rates.crash) {
                let steps = self.random.gen_range(0..8);
                self.world.disks.entry(id).or_default().countdown = Some(steps);
            }
            // Skipped ticks break ties between equal timeouts.
            if self.random.gen_bool(self.clock_rates[id as usize - 1]) {
                self.step(id, |replica, _| replica.tick());
            }
            for from in (1..=self.size).filter(|&from| from != id) {
                self.deliver(from, id);
            }
            if self.leads(id) && self.random.gen_bool(self.rates.request) {
                self.request(id);
            }
            if self.leads(id) && self.happens(self.rates.operation) {
                self.operate(id);
            }
        }
    }

    fn outcome(&mut self, ticks: usize, finish: fn(&mut Self)) -> Option<&'static str> {
        let run = catch_unwind(AssertUnwindSafe(|| {
            (1..=self.size).for_each(|id| self.restart(id));
            for _ in 0..ticks {
                self.tick();
                if self.world.oracle.harm.is_some() {
                    return;
                }
            }
            finish(self);
        }));
        self.world.oracle.harm.or(run.err().map(|_| "panic"))
    }
}

/// Prints a line for each schedule that fails: its seed, whether it has faults, and the outcome.
/// One seed in fifty also runs without faults.
pub fn explore<R: Replica>(schedules: u64) {
    for seed in 1..=schedules {
        if let Some(outcome) = Cluster::<R>::new(seed, true).outcome(TICKS, |_| {}) {
            println!("{seed},faults,{outcome}");
        }
    }
    for seed in 1..=schedules / 50 {
        if let Some(outcome) = Cluster::<R>::new(seed, false).outcome(TICKS, |_| {}) {
            println!("{seed},no faults,{outcome}");
        }
    }
}

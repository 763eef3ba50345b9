//! The schedules that screen mutants. They add crashes between storage steps, power losses,
//! administrative requests, and a liveness check after healing.

use super::{pick, Cluster, Rates};
use crate::replica::Replica;
use rand::Rng;

const FAULT_TICKS: usize = 400;
const FAULT_FREE_TICKS: usize = 80;
/// 45 seconds in the server.
const RECOVERY_TICKS: usize = 900;

impl<R: Replica> Cluster<R> {
    fn for_trial(seed: u64, has_operations: bool) -> Self {
        let mut cluster = Self::new(seed, seed > 0);
        let Cluster { random, rates, .. } = &mut cluster;
        if seed > 0 {
            rates.restart /= 2.0;
            rates.crash = pick(random, &[0.0, 0.003, 0.015]);
            rates.power_loss = pick(random, &[0.5, 1.0]);
            rates.coalescing = pick(random, &[0.0, 0.5, 1.0]);
            rates.operation = if has_operations { pick(random, &[0.02, 0.1, 0.3]) } else { 0.0 };
        } else {
            (rates.request, cluster.size, cluster.snapshot_entries) = (0.6, 3, 5);
        }
        cluster.spares = has_operations.into();
        cluster.size += cluster.spares;
        cluster
    }

    pub(super) fn operate(&mut self, leader: u64) {
        let target = self.random.gen_range(1..=self.size);
        let (voters, learners) = self.replicas[&leader].members();
        let names: &[&str] = match (voters.contains(&target), learners.contains(&target)) {
            // The removal of one of two voters can stall a correct cluster.
            (true, _) if voters.len() <= 2 => &["transfer", "snapshot"],
            (true, _) => &["transfer", "snapshot", "demote", "remove"],
            (_, true) => &["promote"],
            _ => &["add-learner"],
        };
        let (name, request) = (pick(&mut self.random, names), self.random.r#gen());
        let (node, path) =
            (if name == "snapshot" { target } else { leader }, format!("{name}/{target}"));
        self.step(node, |replica, world| replica.administer(request, &path, world));
    }

    fn has_caught_up(&self, index: u64) -> bool {
        (1..=self.size).filter(|&id| self.leads(id)).any(|leader| {
            let leader = &self.replicas[&leader];
            let mut voters = leader.members().0.iter().map(|id| &self.replicas[id]);
            leader.applied() >= index
                && voters.all(|one| one.applied() >= index || one.is_stranded(leader))
        })
    }

    /// Under steady load, a new read and a new write must succeed, and every voter must apply it.
    fn heal(&mut self) {
        self.rates = Rates { request: 0.4, ..Rates::default() };
        self.interruption = None;
        self.world.links.values_mut().for_each(|link| link.is_blocked = false);
        self.world.disks.values_mut().for_each(|disk| disk.countdown = None);
        self.world.oracle.forget_requests();
        for tick in 0..RECOVERY_TICKS {
            // Stands in for randomized election timeouts.
            if tick % 20 == 0 {
                self.clock_rates.fill_with(|| self.random.gen_range(0.5..1.0));
            }
            self.tick();
            let oracle = &self.world.oracle;
            if oracle.harm.is_some() || oracle.progress().is_some_and(|at| self.has_caught_up(at)) {
                return;
            }
        }
        let oracle = &mut self.world.oracle;
        oracle.harm = Some(oracle.progress().map_or("no progress", |_| "no catch-up"));
    }
}

/// Ends the process if a mutant loops or allocates without bound.
fn limit_resources() {
    let seconds = |tv_sec| libc::timeval { tv_sec, tv_usec: 0 };
    let timer = libc::itimerval { it_interval: seconds(0), it_value: seconds(1) };
    // SAFETY: both structures outlive the calls.
    unsafe {
        libc::syscall(libc::SYS_setitimer, libc::ITIMER_PROF, &timer, 0usize);
        libc::setrlimit(libc::RLIMIT_AS, &libc::rlimit { rlim_cur: 1 << 27, rlim_max: 1 << 27 });
    }
}

/// Speaks the protocol of `mutants/scheduler.ts`.
pub fn serve<R: Replica>() {
    for line in std::io::stdin().lines().map(Result::unwrap) {
        let words: Vec<_> = line.split_whitespace().collect();
        let (seed, mutants) = (words[1].parse().expect("a seed"), &words[2..]);
        limit_resources();
        switches::select(mutants);
        let mut cluster = Cluster::<R>::for_trial(seed, words[0] == "operations");
        let ticks = if seed > 0 { FAULT_TICKS } else { FAULT_FREE_TICKS };
        let harm = cluster.outcome(ticks, Cluster::heal).unwrap_or_default();
        let reached = if mutants.is_empty() { switches::reached() } else { Vec::new() };
        println!("{harm},{},{}", cluster.world.trace.finalize(), reached.join(" "));
    }
}

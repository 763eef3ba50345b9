/* Users, limits, priorities and the description of the machine. */
#include "check.h"
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

static void users(void) {
  unsigned user = getuid(), group = getgid(), ids[6], header[2] = {0};
  SHOW(geteuid() == user && getegid() == group);
  SHOW(getresuid(ids, ids + 1, ids + 2) ?: ids[2] == user);
  SHOW(getresgid(ids, ids + 1, ids + 2) ?: ids[2] == group);
  SHOW(setuid(user) ?: setreuid(-1, user) ?: setresuid(-1, user, -1) ?: RAW(setfsuid, user) == user);
  SHOW(setgid(group) ?: setregid(-1, group) ?: setresgid(-1, group, -1) ?: RAW(setfsgid, group) == group);
  SHOW(setuid(user + 7));
  SHOW(getgroups(-1, ids));
  SHOW(RAW(capget, header, 0L) ?: header[0]);
  SHOW(RAW(capget, header, ids) ?: ids[0]);
}

static void limits(void) {
  struct rlimit limit = {3, 100};
  struct rusage usage;
  SHOW(RAW(getrlimit, 99, &limit));
  SHOW(RAW(setrlimit, RLIMIT_NOFILE, &limit));
  SHOW(dup(1));
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){101, 100}));
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){100, RLIM_INFINITY}));
  IN_CHILD(SHOW(RAW(prlimit64, 0, RLIMIT_NOFILE, 0L, &limit) ?: limit.rlim_max));
  reap();
  SHOW(getrusage(RUSAGE_SELF, &usage) ?: usage.ru_maxrss > 0);
  SHOW(getrusage(5, &usage));
  SHOW(times((struct tms *)buffer) > 0);
}

static void scheduling(void) {
  cpu_set_t cpus = {0};
  struct sched_param parameters = {1};
  unsigned cpu;
  SHOW(sched_setaffinity(0, sizeof cpus, &cpus));
  SHOW(RAW(sched_getaffinity, 0, 1, &cpus));
  SHOW(RAW(getcpu, &cpu, 0L, 0L));
  CPU_SET(cpu, &cpus);
  SHOW(sched_setaffinity(0, sizeof cpus, &cpus) ?: sched_getaffinity(0, sizeof cpus, &cpus) ?: CPU_COUNT(&cpus));
  SHOW(sched_get_priority_min(SCHED_FIFO) + sched_get_priority_max(SCHED_RR));
  SHOW(sched_get_priority_max(99));
  SHOW(sched_setparam(0, &parameters));
  SHOW(sched_getparam(0, &parameters) ?: parameters.sched_priority);
  SHOW(sched_setscheduler(0, SCHED_BATCH, &parameters) ?: sched_getscheduler(0));
  SHOW(RAW(ioprio_set, 1, 0, 3 << 13) ?: RAW(ioprio_get, 1, 0));
  setrlimit(RLIMIT_NICE, &(struct rlimit){0, 0});
  SHOW(setpriority(PRIO_PROCESS, 0, 50) ?: getpriority(PRIO_PROCESS, 0));
  SHOW(setpriority(PRIO_PROCESS, 0, 0));
}

int main(void) {
  struct utsname names;
  struct sysinfo machine;
  users();
  limits();
  SHOW(uname(&names) ?: strcmp(names.sysname, "Linux") ?: strcmp(names.machine, MACHINE));
  SHOW(sysinfo(&machine) ?: machine.mem_unit == 1 && machine.freeram < machine.totalram);
  SHOW_READ(prctl(PR_GET_NAME, buffer) ?: 16);
  SHOW_READ(prctl(PR_SET_NAME, "longer than fifteen bytes") ?: prctl(PR_GET_NAME, buffer) ?: 16);
  SHOW(prctl(PR_SET_DUMPABLE, 0) ?: prctl(PR_GET_DUMPABLE));
  SHOW(prctl(PR_SET_PDEATHSIG, 99));
  scheduling();
}

/* fork, vfork, execve, wait, kill and process groups. */
#include "check.h"
#include <spawn.h>
#include <sys/prctl.h>

static void ignore(int signal) {}

static void script(const char *path, const char *text) {
  close(file_with(path, text));
  chmod(path, 0755);
}

static int after_exec(void) {
  sigset_t set;
  SHOW(sigprocmask(0, 0, &set) ?: sigismember(&set, SIGUSR1));
  SHOW(sigpending(&set) ?: sigismember(&set, SIGUSR1));
  SHOW(signal(SIGUSR2, SIG_DFL) == SIG_IGN);
  SHOW(signal(SIGHUP, SIG_DFL) == SIG_DFL);
  SHOW(alarm(0) > 0);
  SHOW(strcmp(getenv("BYTES"), "\xff\xfe"));
  return 7;
}

static void executing(char *self) {
  char *args[] = {"name", "one two", 0}, *env[] = {"BYTES=\xff\xfe", 0};
  IN_CHILD(sighold(SIGUSR1); raise(SIGUSR1); signal(SIGUSR2, SIG_IGN); signal(SIGHUP, ignore); alarm(1000); execve(self, args, env));
  SHOW(reap());
  script("inner", "#! /bin/echo a  b \n");
  script("outer", "#!./inner\n");
  script("loop", "#!./loop\n");
  script("text", "hello\n");
  script("windows", "#!/bin/sh\r\n");
  IN_CHILD(execve("./outer", args, 0));
  SHOW(reap());
  SHOW(execve("./loop", args, env));
  SHOW(execve("./text", args, env));
  SHOW(execve("./windows", args, env));
  SHOW(execve(".", args, env));
  SHOW(execve(self, (char **)8, env));
  SHOW(execve(self, (char *[]){memset(calloc(200001, 1), 'x', 200000), 0}, env));
  int pid;
  SHOW(posix_spawn(&pid, "missing", 0, 0, args, env));
  SHOW(posix_spawn(&pid, "/bin/false", 0, 0, args, env) ?: reap());
  static volatile int shared;
  if (vfork() == 0) {
    usleep(1000);
    shared = getpid();
    signal(SIGHUP, SIG_IGN);
    _exit(0);
  }
  pid = shared;
  SHOW(wait(0) == pid);
  SHOW(signal(SIGHUP, SIG_DFL) == SIG_DFL);
}

static void waiting(void) {
  siginfo_t info;
  SHOW(RAW(wait4, -1, 0, 0, 0));
  int pid = LEGACY(fork);
  if (pid == 0) pause();
  SHOW(waitpid(pid, 0, WNOHANG));
  SHOW(waitpid(pid, 0, 0x100));
  SHOW(waitid(P_PID, pid, &info, 0));
  SHOW(waitid(P_PID, pid, &info, WEXITED | WNOHANG) ?: info.si_pid);
  SHOW(kill(pid, 65));
  SHOW(kill(pid, SIGKILL));
  SHOW(waitid(P_ALL, 0, &info, WEXITED | WNOWAIT) ?: 100 * info.si_code + info.si_status);
  SHOW(kill(pid, 0));
  SHOW(reap());
  SHOW(kill(pid, 0));
  IN_CHILD(RAW(exit_group, 257));
  SHOW(reap());
  IN_CHILD(abort());
  SHOW(WTERMSIG(reap()));
  signal(SIGCHLD, SIG_IGN);
  IN_CHILD(usleep(1000));
  SHOW(reap());
  signal(SIGCHLD, SIG_DFL);
}

static void groups(void) {
  int parent = getpid(), pid = fork();
  if (pid == 0) pause();
  SHOW(getpgid(pid) == getpgrp());
  SHOW(setpgid(pid, -1));
  SHOW(setpgid(pid, 0));
  SHOW(waitpid(0, 0, WNOHANG));
  SHOW(kill(-pid, SIGTERM));
  SHOW(waitpid(-pid, 0, 0) == pid);
  IN_CHILD(SHOW(getppid() == parent); SHOW(setsid() == getpid()); SHOW(getsid(0) == getpid()); SHOW(setsid()); SHOW(setpgid(0, 0)));
  reap();
  int ends[2];
  pipe(ends);
  if (fork() == 0) {
    IN_CHILD(prctl(PR_SET_PDEATHSIG, SIGKILL); write(ends[1], "x", 1); pause());
    _exit(read(ends[0], buffer, 1));
  }
  close(ends[1]);
  SHOW(reap());
  SHOW(read(ends[0], buffer, 1));
}

int main(int count, char **args) {
  if (count > 1) return after_exec();
  executing(args[0]);
  waiting();
  groups();
}

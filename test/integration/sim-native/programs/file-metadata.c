/* Status, permissions, owners and times. */
#include "check.h"
#include <sys/statfs.h>
#include <sys/xattr.h>

static void statuses(int fd) {
  struct stat status;
  struct statx extended;
  struct statfs system;
  symlink("f", "link");
  SHOW(LEGACY(stat, "link", &status) ?: status.st_mode);
  SHOW(status.st_ino == status_of(fd).st_ino && status.st_uid == getuid());
  SHOW(LEGACY(lstat, "link", &status) ?: status.st_mode);
  SHOW(status.st_size);
  SHOW(RAW(newfstatat, fd, "", &status, AT_EMPTY_PATH) ?: status.st_size);
  SHOW(RAW(newfstatat, fd, "", &status, 0));
  SHOW(RAW(fstat, 99, &status));
  SHOW(statx(AT_FDCWD, "f", 0, STATX_BASIC_STATS, &extended) ?: extended.stx_mode);
  SHOW(extended.stx_size + extended.stx_nlink);
  SHOW(extended.stx_mtime.tv_sec == status.st_mtime && extended.stx_ino == status.st_ino);
  SHOW(RAW(statx, 0, 0L, 0, STATX_ALL, 0L));
  SHOW(statfs(".", &system) ?: system.f_namelen);
  SHOW(statfs("no", &system));
  SHOW(fstatfs(fd, &system) ?: system.f_bavail > 0);
  SHOW(getxattr("f", "user.x", buffer, 9));
  SHOW(lgetxattr("no", "user.x", buffer, 9));
  SHOW(fgetxattr(fd, "user.x", buffer, 9));
  SHOW(listxattr("f", buffer, 999) >= 0);
  SHOW(llistxattr("no", buffer, 999));
  SHOW(flistxattr(99, buffer, 999));
  SHOW(setxattr("f", "unknown.x", "1", 1, 0));
  SHOW(lsetxattr("no", "unknown.x", "1", 1, 0));
  SHOW(fsetxattr(fd, "unknown.x", "1", 1, 0));
}

static void permissions(int fd) {
  SHOW(umask(027));
  SHOW(status_of(open("masked", O_CREAT, 0777)).st_mode);
  SHOW(write(open("unwritable", O_CREAT | O_WRONLY, 0400), "x", 1));
  SHOW(open("unwritable", O_WRONLY));
  SHOW(truncate("unwritable", 0));
  SHOW(fchmod(fd, 0200));
  SHOW(open("f", O_RDONLY));
  SHOW(access("f", W_OK));
  SHOW(access("f", 64));
  SHOW(RAW(faccessat, AT_FDCWD, "f", X_OK));
  SHOW(RAW(faccessat2, AT_FDCWD, "link", R_OK, AT_SYMLINK_NOFOLLOW));
  mkdir("d", 0500);
  SHOW(open("d/x", O_CREAT, 0644));
  SHOW(rename("f", "d/f"));
  SHOW(chmod("d", 0600));
  SHOW(access("d/x", F_OK));
  SHOW(chdir("d"));
  SHOW(fchmodat(AT_FDCWD, "d", 0700, 0));
  SHOW(chown("f", getuid(), getgid()));
  SHOW(fchown(fd, 0, -1));
  SHOW(lchown("link", -1, -1));
  SHOW(fchownat(AT_FDCWD, "no", -1, -1, 0));
}

static void times(int fd) {
  SHOW(utimensat(AT_FDCWD, "f", (struct timespec[]){{1, 0}, {1700000000, 123456789}}, 0));
  SHOW(futimens(fd, (struct timespec[]){{1, 0}, {0, UTIME_OMIT}}));
  SHOW(futimens(fd, (struct timespec[]){{1, 0}, {0, -5}}));
  SHOW(status_of(fd).st_mtim.tv_nsec);
  SHOW(status_of(fd).st_atime);
  SHOW(LEGACY(utimes, "f", (long[]){1, 0, 3, 0}) ?: status_of(fd).st_mtime);
  SHOW(LEGACY(utime, "f", (long[]){1, 4}) ?: status_of(fd).st_mtime);
  SHOW(write(fd, "x", 1) && status_of(fd).st_mtime > 4);
  LEGACY(utime, "d", (long[]){1, 4});
  SHOW(mkdir("d/e", 0700) ?: status_of(open("d", O_RDONLY)).st_mtime > 4);
}

int main(void) {
  umask(022);
  int fd = file_with("f", "text");
  statuses(fd);
  permissions(fd);
  times(fd);
}

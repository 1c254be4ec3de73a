/*
 * Preloaded into a server: while the file that SYNC_HANG names exists, the syncs and synced writes of every file whose
 * path contains that file's text do not return.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static int hangs(int fd) {
  char part[1024] = "", link[64], path[4096] = "";
  int file = open(getenv("SYNC_HANG"), O_RDONLY);
  if (file < 0) return 0;
  ssize_t length = read(file, part, sizeof part - 1);
  close(file);
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return length > 0 && readlink(link, path, sizeof path - 1) > 0 && strstr(path, part) != NULL;
}

static int when_released(int fd) {
  while (hangs(fd)) usleep(50000);
  return fd;
}

int fsync(int fd) { return syscall(SYS_fsync, when_released(fd)); }
int fdatasync(int fd) { return syscall(SYS_fdatasync, when_released(fd)); }

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t at) {
  if (fcntl(fd, F_GETFL) & O_DSYNC) when_released(fd);
  return syscall(SYS_pwrite64, fd, bytes, count, at);
}

ssize_t pwritev64(int fd, const struct iovec *parts, int count, off64_t at) {
  if (fcntl(fd, F_GETFL) & O_DSYNC) when_released(fd);
  return pwritev64v2(fd, parts, count, at, 0);
}
ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t at) { return pwritev64(fd, parts, count, at); }

// Usage: delay-syncs MILLISECONDS SWITCH PROGRAM [ARGUMENTS...]
//
// Becomes PROGRAM. While the file SWITCH exists, each of its syncs is delayed, and appends one byte to that file. A sync
// is fsync, fdatasync, or pwrite or pwritev to a file with O_DSYNC. LD_PRELOAD would not reach a Go program, so this
// uses seccomp_unotify(2).
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define INTERCEPT(number) \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF)

static int notifications;
static int delay_ms;
static const char *switch_path;

static void intercept_syncs(void) {
  struct sock_filter steps[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      INTERCEPT(SYS_fsync),
      INTERCEPT(SYS_fdatasync),
      INTERCEPT(SYS_pwrite64),
      INTERCEPT(SYS_pwritev),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog program = {.len = sizeof steps / sizeof *steps, .filter = steps};
  // Without the second flag, each of Go's preemption signals would restart the delay.
  int flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) err(1, "prctl");
  notifications = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program);
  if (notifications < 0) err(1, "seccomp");
}

static bool is_sync(const struct seccomp_notif *call) {
  if (call->data.nr == SYS_fsync || call->data.nr == SYS_fdatasync) return true;
  char path[64];
  snprintf(path, sizeof path, "/proc/%u/fdinfo/%d", call->pid, (int)call->data.args[0]);
  FILE *info = fopen(path, "r");
  unsigned flags;
  if (info == NULL || fscanf(info, "pos: %*s flags: %o", &flags) != 1) err(1, "%s", path);
  fclose(info);
  return (flags & O_DSYNC) != 0;
}

static void resume(struct seccomp_notif *call) {
  struct seccomp_notif_resp response = {.id = call->id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  // Fails only if the caller was killed meanwhile.
  ioctl(notifications, SECCOMP_IOCTL_NOTIF_SEND, &response);
  free(call);
}

static void *resume_later(void *call) {
  pthread_detach(pthread_self());
  int counter = open(switch_path, O_WRONLY | O_APPEND);
  if (write(counter, ".", 1) != 1) err(1, "%s", switch_path);
  close(counter);
  usleep(delay_ms * 1000);
  resume(call);
  return NULL;
}

static void supervise(void) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  for (;;) {
    struct seccomp_notif *call = calloc(1, sizeof *call);
    while (ioctl(notifications, SECCOMP_IOCTL_NOTIF_RECV, call) != 0) {
      if (errno != EINTR && errno != ENOENT) err(1, "receiving a call");
    }
    pthread_t thread;
    if (access(switch_path, F_OK) != 0 || !is_sync(call)) resume(call);
    else if (pthread_create(&thread, NULL, resume_later, call) != 0) errx(1, "cannot start a thread");
  }
}

int main(int argc, char **argv) {
  if (argc < 4) errx(2, "usage: delay-syncs MILLISECONDS SWITCH PROGRAM [ARGUMENTS...]");
  delay_ms = atoi(argv[1]);
  switch_path = argv[2];
  intercept_syncs();
  pid_t supervisor = fork();
  if (supervisor < 0) err(1, "fork");
  if (supervisor == 0) supervise();
  execvp(argv[3], argv + 3);
  warn("%s", argv[3]);
  kill(supervisor, SIGKILL);
  return 1;
}

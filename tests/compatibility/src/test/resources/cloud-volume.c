/* Loaded with LD_PRELOAD, makes the disk a volume of 125 MB and 3,000 operations a second, whose file system has no direct I/O.
 * A flush waits for the bytes that were written to its file. An operation has at most 256 KB, and the flush itself is one too.
 * The file VOLUME_COUNTS_FILE gets three numbers of 64 bits: the written bytes, the operations, and the refused opens. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { FILES = 1 << 16, NANOS_PER_BYTE = 8, NANOS_PER_OPERATION = 333333, OPERATION_BYTES = 256 << 10, SECOND = 1000000000 };

static struct { _Atomic int64_t bytes, operations, refused; } *counts;
static _Atomic int64_t unflushed[FILES];
static pthread_mutex_t queue = PTHREAD_MUTEX_INITIALIZER;
static int64_t busy_until;

__attribute__((constructor)) static void map_counts(void) {
  int file = open(getenv("VOLUME_COUNTS_FILE"), O_RDWR);
  counts = mmap(NULL, sizeof *counts, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (counts == MAP_FAILED) abort();
  close(file);
}

static ssize_t written(int file, ssize_t bytes) {
  struct stat status;
  if (bytes > 0 && fstat(file, &status) == 0 && S_ISREG(status.st_mode)) {
    unflushed[file % FILES] += bytes;
    counts->bytes += bytes;
  }
  return bytes;
}

static void await_volume(int file) {
  int64_t bytes = atomic_exchange(&unflushed[file % FILES], 0);
  int64_t operations = 1 + (bytes + OPERATION_BYTES - 1) / OPERATION_BYTES;
  int64_t for_bytes = bytes * NANOS_PER_BYTE, for_operations = operations * NANOS_PER_OPERATION;
  counts->operations += operations;
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  int64_t now = time.tv_sec * SECOND + time.tv_nsec;
  pthread_mutex_lock(&queue);
  busy_until = (busy_until > now ? busy_until : now) + (for_bytes > for_operations ? for_bytes : for_operations);
  time = (struct timespec){busy_until / SECOND, busy_until % SECOND};
  pthread_mutex_unlock(&queue);
  while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) == EINTR) {}
}

int open64(const char *path, int flags, ...) {
  if (flags & O_DIRECT) {
    counts->refused++;
    errno = EINVAL;
    return -1;
  }
  va_list arguments;
  va_start(arguments, flags);
  int mode = flags & O_CREAT ? va_arg(arguments, int) : 0;
  va_end(arguments);
  return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}

ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t at) { return written(file, syscall(SYS_pwrite64, file, bytes, count, at)); }
ssize_t write(int file, const void *bytes, size_t count) { return written(file, syscall(SYS_write, file, bytes, count)); }
ssize_t writev(int file, const struct iovec *parts, int count) { return written(file, syscall(SYS_writev, file, parts, count)); }
int fsync(int file) { await_volume(file); return syscall(SYS_fsync, file); }
int fdatasync(int file) { await_volume(file); return syscall(SYS_fdatasync, file); }

/* Loaded with LD_PRELOAD, delays each flush by the milliseconds in the file FLUSH_DELAY_FILE. A delay that is in progress ends when it is lowered.
 * The benchmarks use it too. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
static long delay_ms(void) {
  long ms = 0;
  FILE *file = fopen(getenv("FLUSH_DELAY_FILE"), "re");
  if (file) { if (fscanf(file, "%ld", &ms) != 1) ms = 0; fclose(file); }
  return ms;
}
static void delay(void) { for (long ms = 0; ms < delay_ms(); ms += 10) usleep(10000); }
int fsync(int file) { delay(); return syscall(SYS_fsync, file); }
int fdatasync(int file) { delay(); return syscall(SYS_fdatasync, file); }

#include <errno.h>
#include <semaphore.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static long monotonic(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec;
}

// direct asks the kernel for the wall clock, without the vDSO.
static long direct(void) {
  struct timespec fine;
  struct timeval coarse;
  syscall(SYS_clock_gettime, CLOCK_REALTIME, &fine);
  syscall(SYS_gettimeofday, &coarse, 0);
  return (fine.tv_sec + coarse.tv_sec) / 2;
}

static void timer(int flags, long seconds) {
  int file = timerfd_create(CLOCK_MONOTONIC, 0);
  timerfd_settime(file, flags, &(struct itimerspec){.it_value = {seconds}}, 0);
  read(file, &seconds, sizeof seconds);
}

#define MEASURE(name, wait) { \
  long start = monotonic(), wall = direct(); \
  puts("waiting"); \
  wait; \
  printf("%s %ld %ld\n", name, monotonic() - start, direct() - wall); \
}

int main(void) {
  struct timespec hour = {3600};
  struct epoll_event event;
  int epoll = epoll_create1(0);
  sem_t semaphore;
  sem_init(&semaphore, 0, 0);
  setlinebuf(stdout);
  MEASURE("sleep", sleep(3600));
  MEASURE("without-remainder", nanosleep(&hour, 0));
  MEASURE("semaphore", sem_timedwait(&semaphore, &(struct timespec){time(0) + 3600}));
  MEASURE("timerfd", timer(0, 3600));
  MEASURE("timerfd-deadline", timer(TFD_TIMER_ABSTIME, monotonic() + 3600));
  MEASURE("whole-time-again", while (epoll_wait(epoll, &event, 1, 3600000) < 0 && errno == EINTR));
}

#include <errno.h>
#include <semaphore.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static long monotonic(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec;
}

#define MEASURE(name, wait) { \
  long start = monotonic(), wall = time(0); \
  puts("waiting"); \
  wait; \
  printf("%s %ld %ld\n", name, monotonic() - start, time(0) - wall); \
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
  MEASURE("whole-time-again", while (epoll_wait(epoll, &event, 1, 3600000) < 0 && errno == EINTR));
}

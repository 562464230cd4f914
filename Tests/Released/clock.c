// A library for LD_PRELOAD that shifts the wall clock by CLOCK_SHIFT_SECONDS and leaves the other clocks alone.
// Under libfaketime 0.9.10 the nodes elect no leader.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define ORIGINAL(function) ((__typeof__(&function))dlsym(RTLD_NEXT, #function))

static long shift_seconds;

__attribute__((constructor)) static void read_shift(void) {
    const char *text = getenv("CLOCK_SHIFT_SECONDS");
    shift_seconds = text ? atol(text) : 0;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = (int)syscall(SYS_clock_gettime, clock, now);
    if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) now->tv_sec += shift_seconds;
    return result;
}

int gettimeofday(struct timeval *now, void *zone) {
    int result = (int)syscall(SYS_gettimeofday, now, zone);
    now->tv_sec += shift_seconds;
    return result;
}

time_t time(time_t *out) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (out) *out = now.tv_sec;
    return now.tv_sec;
}

// The kernel waits by its own clock. A deadline before the year 2001 is one of the monotonic clock.
static struct timespec unshifted(struct timespec deadline) {
    if (deadline.tv_sec > 1000000000) deadline.tv_sec -= shift_seconds;
    return deadline;
}

int sem_timedwait(sem_t *semaphore, const struct timespec *deadline) {
    struct timespec real = unshifted(*deadline);
    return ORIGINAL(sem_timedwait)(semaphore, &real);
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    struct timespec real = unshifted(*deadline);
    return ORIGINAL(pthread_cond_timedwait)(condition, mutex, &real);
}

// Preloaded into the tests and the programs that they start: keeps threads waiting now and then, as a busy machine does.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

// Of so many calls one is delayed; ten times as many in a slow thread.
enum { ONE_IN_STARTS = 10, ONE_IN_SYNCS = 30, ONE_IN_WAITS = 100, ONE_IN_WAKES = 200, ONE_IN_THREADS = 8 };

static uint64_t longest_microseconds;
static __thread uint64_t state;
static __thread bool is_slow;
// Whether the thread has signalled a condition and still holds its mutex.
static __thread bool has_signalled;

__attribute__((constructor)) static void configure(void) {
    const char *text = getenv("KHO_DELAY_MILLISECONDS");
    if (text) longest_microseconds = 1000 * strtoull(text, NULL, 10);
}

// Xorshift. No seed would repeat a run, since the system decides the order of threads.
static uint64_t next_random(void) {
    state ^= state << 13;
    state ^= state >> 7;
    state ^= state << 17;
    return state >> 8;
}

// Microseconds that this call is to wait; mostly 0.
static uint64_t draw_delay(unsigned one_in) {
    if (!state) {
        struct timespec now;
        clock_gettime(CLOCK_MONOTONIC, &now);
        state = ((uint64_t)now.tv_nsec * 0x9E3779B97F4A7C15u ^ (uintptr_t)&state) | 1;
        is_slow = next_random() % ONE_IN_THREADS == 0;
    }
    if (is_slow) one_in /= 10;
    return next_random() % one_in == 0 ? next_random() % (longest_microseconds + 1) : 0;
}

static void rest(uint64_t microseconds) {
    if (!microseconds) return;
    int kept = errno;
    struct timespec time = {microseconds / 1000000, microseconds % 1000000 * 1000};
    nanosleep(&time, NULL);
    errno = kept;
}

// Declares `real`, the C library's function of that name.
#define REAL(name)                 \
    static __typeof__(name) *real; \
    if (!real) real = dlsym(RTLD_NEXT, #name)

// Defines a function that calls the C library's, and may wait before it returns.
#define LATE(one_in, type, name, parameters, ...) \
    type name parameters {                        \
        REAL(name);                               \
        type result = real(__VA_ARGS__);          \
        rest(draw_delay(one_in));                 \
        return result;                            \
    }

// A disk is slow.
LATE(ONE_IN_SYNCS, int, fsync, (int file), file)
LATE(ONE_IN_SYNCS, int, fdatasync, (int file), file)

// A thread that was woken waits for a processor.
LATE(ONE_IN_WAITS, int, epoll_wait, (int set, struct epoll_event *events, int most, int time), set, events, most, time)
LATE(ONE_IN_WAITS, int, epoll_pwait2,
     (int set, struct epoll_event *events, int most, const struct timespec *time, const sigset_t *signals),
     set, events, most, time, signals)

static void wake_late(pthread_mutex_t *mutex) {
    uint64_t delay = draw_delay(ONE_IN_WAITS);
    if (!delay) return;
    pthread_mutex_unlock(mutex);
    rest(delay);
    pthread_mutex_lock(mutex);
}

int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) {
    REAL(pthread_cond_wait);
    int result = real(condition, mutex);
    wake_late(mutex);
    return result;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *end) {
    REAL(pthread_cond_timedwait);
    int result = real(condition, mutex, end);
    wake_late(mutex);
    return result;
}

// A thread loses its processor to the one that it woke.
LATE(ONE_IN_WAKES, int, eventfd_write, (int file, eventfd_t value), file, value)
LATE(ONE_IN_WAKES, ssize_t, write, (int file, const void *bytes, size_t count), file, bytes, count)
LATE(ONE_IN_WAKES, ssize_t, writev, (int file, const struct iovec *parts, int count), file, parts, count)

int pthread_cond_signal(pthread_cond_t *condition) {
    REAL(pthread_cond_signal);
    has_signalled = true;
    return real(condition);
}

int pthread_mutex_unlock(pthread_mutex_t *mutex) {
    REAL(pthread_mutex_unlock);
    int result = real(mutex);
    if (has_signalled) rest(draw_delay(ONE_IN_WAKES));
    has_signalled = false;
    return result;
}

// A new thread begins late.
struct start {
    void *(*body)(void *);
    void *argument;
};

static void *begin_late(void *given) {
    struct start start = *(struct start *)given;
    free(given);
    rest(draw_delay(ONE_IN_STARTS));
    return start.body(start.argument);
}

int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*body)(void *), void *argument) {
    REAL(pthread_create);
    struct start *start = malloc(sizeof *start);
    if (!start) return EAGAIN;
    *start = (struct start){body, argument};
    int result = real(thread, attributes, begin_late, start);
    if (result) free(start);
    return result;
}

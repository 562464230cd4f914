// Keeps timers running when somebody tries a wrong clock with libfaketime.
//
// That library shifts every absolute deadline of a timerfd as if it were a time of day, even when it is told to leave
// the monotonic clock alone (https://github.com/wolfcw/libfaketime/issues/378). Dispatch sets such deadlines, so
// `Task.sleep` would never return. This definition does what glibc's does, and precedes that of a preloaded library.
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

__attribute__((weak)) int timerfd_settime(int fd, int flags, const struct itimerspec *value, struct itimerspec *old) {
    return (int)syscall(SYS_timerfd_settime, fd, flags, value, old);
}

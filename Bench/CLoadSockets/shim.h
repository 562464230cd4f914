#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

/// The next connection of a listening socket, which no other program inherits; -1 with errno. The system's headers hide `accept4` from Swift.
static inline int kho_accept(int listener) { return (int)syscall(SYS_accept4, listener, 0, 0, O_CLOEXEC); }

/// `sched_getaffinity` and `sched_setaffinity`, which the headers hide too. Thread 0 is the caller; -1 with errno.
static inline long kho_get_affinity(int thread, size_t bytes, unsigned long *mask) {
    return syscall(SYS_sched_getaffinity, thread, bytes, mask);
}
static inline long kho_set_affinity(int thread, size_t bytes, const unsigned long *mask) {
    return syscall(SYS_sched_setaffinity, thread, bytes, mask);
}

#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

/// The next connection of a listening socket, which no other program inherits; -1 with errno. The system's headers hide `accept4` from Swift.
static inline int kho_accept(int listener) { return (int)syscall(SYS_accept4, listener, 0, 0, O_CLOEXEC); }

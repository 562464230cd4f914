// A library for LD_PRELOAD that makes a node's disk or name server slow, and leads its calls of peers through a relay.
//   SLOW_SYNCS   a file with the milliseconds that each sync takes longer. A sync in progress follows a change
//   SLOW_NAMES   the same for each lookup of a name under kho.test, which is answered with 127.0.0.1
//   SLOW_PORTS   pairs such as ",7401=9001,7411=9002": a connection to the first port goes to the second
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long now_milliseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static long delay_milliseconds(const char *variable) {
    char text[32] = "";
    const char *path = getenv(variable);
    int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) return 0;
    long count = read(file, text, sizeof text - 1);
    close(file);
    return count > 0 ? atol(text) : 0;
}

static void linger(const char *variable) {
    long began = now_milliseconds(), left;
    while ((left = began + delay_milliseconds(variable) - now_milliseconds()) > 0) {
        usleep(1000 * (left < 20 ? left : 20));
    }
}

int fsync(int file) {
    linger("SLOW_SYNCS");
    return (int)syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    linger("SLOW_SYNCS");
    return (int)syscall(SYS_fdatasync, file);
}

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
    __typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
    if (!host || !strstr(host, ".kho.test")) return real(host, service, hints, found);
    linger("SLOW_NAMES");
    return real("127.0.0.1", service, hints, found);
}

int connect(int socket, __CONST_SOCKADDR_ARG to, socklen_t size) {
    const char *pairs = getenv("SLOW_PORTS");
    if (!pairs || to.__sockaddr__->sa_family != AF_INET) return (int)syscall(SYS_connect, socket, to.__sockaddr__, size);
    struct sockaddr_in address = *to.__sockaddr_in__;
    char name[16];
    int length = snprintf(name, sizeof name, ",%d=", ntohs(address.sin_port));
    const char *pair = strstr(pairs, name);
    if (pair) address.sin_port = htons((uint16_t)atoi(pair + length));
    return (int)syscall(SYS_connect, socket, &address, sizeof address);
}

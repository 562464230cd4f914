// A library for LD_PRELOAD that makes a node's disk slow, and leads its calls of peers through a relay.
//   SLOW_SYNCS   a file with the milliseconds that each sync takes longer. A sync in progress follows a change
//   SLOW_PORTS   pairs such as ",7401=9001,7411=9002": a connection to the first port goes to the second
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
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

static long delay_milliseconds(void) {
    char text[32] = "";
    const char *path = getenv("SLOW_SYNCS");
    int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) return 0;
    long count = read(file, text, sizeof text - 1);
    close(file);
    return count > 0 ? atol(text) : 0;
}

static void linger(void) {
    long began = now_milliseconds(), left;
    while ((left = began + delay_milliseconds() - now_milliseconds()) > 0) usleep(1000 * (left < 20 ? left : 20));
}

int fsync(int file) {
    linger();
    return (int)syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    linger();
    return (int)syscall(SYS_fdatasync, file);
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

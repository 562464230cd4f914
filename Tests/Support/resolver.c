// A stand-in for the C library's resolver, for LD_PRELOAD. No question about a name under kho.test leaves the machine.
//   slow.kho.test   is answered after 4 s, with an address where nobody listens and then 127.0.0.1
//   any other       gets no answer for a minute, and then fails
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <string.h>
#include <unistd.h>

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
    __typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
    struct addrinfo numeric = hints != NULL ? *hints : (struct addrinfo){0};
    if (host == NULL || strstr(host, ".kho.test") == NULL || (numeric.ai_flags & AI_NUMERICHOST)) {
        return real(host, service, hints, found);
    }
    if (strcmp(host, "slow.kho.test") != 0 && strcmp(host, "slow.kho.test.") != 0) {
        sleep(60);
        return EAI_AGAIN;
    }
    sleep(4);
    numeric.ai_flags = (numeric.ai_flags | AI_NUMERICHOST) & ~AI_ADDRCONFIG;
    int status = real("127.0.0.9", service, &numeric, found);
    if (status != 0) return status;
    struct addrinfo *last = *found;
    while (last->ai_next != NULL) last = last->ai_next;
    return real("127.0.0.1", service, &numeric, &last->ai_next);
}

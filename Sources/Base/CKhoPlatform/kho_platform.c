#define _GNU_SOURCE
#include "kho_platform.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <malloc.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/xattr.h>
#include <sys/syscall.h>
#include <sys/timex.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <time.h>
#include <unistd.h>

#if defined(__x86_64__)
#include <nmmintrin.h>
#include <wmmintrin.h>
#endif

// One table of 256 words, filled at the first use. Filling it twice at once writes the same values.
static uint32_t table[256];
static volatile int table_ready;

static void fill_table(void) {
    for (uint32_t i = 0; i < 256; i++) {
        uint32_t c = i;
        for (int bit = 0; bit < 8; bit++) c = (c & 1) ? (c >> 1) ^ 0x82F63B78u : c >> 1;
        table[i] = c;
    }
    __atomic_store_n(&table_ready, 1, __ATOMIC_RELEASE);
}

uint32_t kho_crc32c_portable(uint32_t crc, const void *bytes, size_t length) {
    if (!__atomic_load_n(&table_ready, __ATOMIC_ACQUIRE)) fill_table();
    const uint8_t *p = bytes;
    crc = ~crc;
    while (length--) crc = table[(crc ^ *p++) & 0xFF] ^ (crc >> 8);
    return ~crc;
}

#if defined(__x86_64__)
// The instruction takes one cycle to begin and three to end, so three lanes of as many words run beside each other. What a lane's checksum becomes when so many bytes follow it is
// its product, without carries, with a constant, and that product is folded into the word behind the lanes (V. Gopal et al., "Fast CRC Computation for iSCSI Polynomial Using CRC32 Instruction",
// Intel, 2011; the folding as in P. Cawley's fast-crc32).
enum { LANE_WORDS = 64, LANES_WORTH = 8 };
// For a number of words that follow, that one included into which it is folded.
static uint32_t past_words[2 * LANE_WORDS + 2];

__attribute__((target("sse4.2"))) static void fill_past_words(void) {
    past_words[1] = 1;
    for (int words = 1; words <= 2 * LANE_WORDS; words++) past_words[words + 1] = (uint32_t)_mm_crc32_u64(past_words[words], 0);
}

static inline uint64_t word_at(const uint8_t *p) {
    uint64_t word;
    memcpy(&word, p, 8);
    return word;
}

__attribute__((target("sse4.2,pclmul"))) static inline __m128i past(uint64_t c, size_t words) {
    return _mm_clmulepi64_si128(_mm_cvtsi32_si128((int)c), _mm_cvtsi32_si128((int)past_words[words]), 0);
}

// Goes on with the register, which is the complement of a checksum.
__attribute__((target("sse4.2,pclmul"))) static inline uint64_t crc32c_on(uint64_t c, const uint8_t *p, size_t length) {
    while (length >= 8 * LANES_WORTH) {
        size_t words = (length / 8 - 1) / 3;
        if (words > LANE_WORDS) words = LANE_WORDS;
        const uint8_t *end = p + 8 * words;
        uint64_t second = 0, third = 0;
        for (; p < end; p += 8) {
            c = _mm_crc32_u64(c, word_at(p));
            second = _mm_crc32_u64(second, word_at(p + 8 * words));
            third = _mm_crc32_u64(third, word_at(p + 16 * words));
        }
        uint64_t before = (uint64_t)_mm_cvtsi128_si64(_mm_xor_si128(past(c, 2 * words + 1), past(second, words + 1)));
        p += 16 * words;
        c = _mm_crc32_u64(third, word_at(p) ^ before);
        p += 8;
        length -= 24 * words + 8;
    }
    while (length >= 8) {
        c = _mm_crc32_u64(c, word_at(p));
        p += 8;
        length -= 8;
    }
    if (length & 4) {
        uint32_t word;
        memcpy(&word, p, 4);
        c = _mm_crc32_u32((uint32_t)c, word);
        p += 4;
    }
    if (length & 2) {
        uint16_t word;
        memcpy(&word, p, 2);
        c = _mm_crc32_u16((uint32_t)c, word);
        p += 2;
    }
    if (length & 1) c = _mm_crc32_u8((uint32_t)c, *p);
    return c;
}

__attribute__((target("sse4.2,pclmul"))) static uint32_t crc32c_hardware(uint32_t crc, const uint8_t *p, size_t length) {
    return ~(uint32_t)crc32c_on((uint32_t)~crc, p, length);
}

__attribute__((target("sse4.2,pclmul"))) static uint32_t crc32c_hardware_around(const uint8_t *first, size_t first_length, const uint8_t *p, size_t length, size_t hole) {
    uint64_t c = crc32c_on(crc32c_on(0xFFFFFFFFu, first, first_length), p, hole);
    c = _mm_crc32_u32((uint32_t)c, 0);
    return ~(uint32_t)crc32c_on(c, p + hole + 4, length - hole - 4);
}

// Whether the processor has the instructions; the constants are there then. Found out before the program begins, so that no checksum asks for it.
static int has_crc32c;

__attribute__((constructor)) static void find_crc32c(void) {
    __builtin_cpu_init();
    if (!__builtin_cpu_supports("sse4.2") || !__builtin_cpu_supports("pclmul")) return;
    fill_past_words();
    has_crc32c = 1;
}
#endif

uint32_t kho_crc32c(uint32_t crc, const void *bytes, size_t length) {
#if defined(__x86_64__)
    if (has_crc32c) return crc32c_hardware(crc, bytes, length);
#endif
    return kho_crc32c_portable(crc, bytes, length);
}

uint32_t kho_crc32c_around(const void *first, size_t first_length, const void *bytes, size_t length, size_t hole) {
#if defined(__x86_64__)
    if (has_crc32c) return crc32c_hardware_around(first, first_length, bytes, length, hole);
#endif
    static const uint8_t zeros[4];
    uint32_t crc = kho_crc32c_portable(kho_crc32c_portable(0, first, first_length), bytes, hole);
    return kho_crc32c_portable(kho_crc32c_portable(crc, zeros, 4), (const uint8_t *)bytes + hole + 4, length - hole - 4);
}

uint64_t kho_monotonic_nanoseconds(void) {
    struct timespec t;
    clock_gettime(CLOCK_BOOTTIME, &t);
    return (uint64_t)t.tv_sec * 1000000000u + (uint64_t)t.tv_nsec;
}

int64_t kho_wall_milliseconds(void) {
    struct timespec t;
    clock_gettime(CLOCK_REALTIME, &t);
    return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

int kho_random_bytes(void *bytes, size_t length) {
    uint8_t *p = bytes;
    while (length > 0) {
        ssize_t n = getrandom(p, length, 0);
        if (n < 0) {
            if (errno == EINTR) continue;
            return errno;
        }
        p += n;
        length -= (size_t)n;
    }
    return 0;
}

void kho_write_stderr(const char *text, size_t length) {
    struct iovec parts[2] = {{(void *)(uintptr_t)text, length}, {(void *)(uintptr_t)"\n", 1}};
    ssize_t ignored = writev(2, parts, 2);
    (void)ignored;
}

void kho_name_thread(const char *name) {
    char kept[16];
    strncpy(kept, name, sizeof kept - 1);
    kept[sizeof kept - 1] = 0;
    pthread_setname_np(pthread_self(), kept);
}

// As in linux/sched.h and linux/sched/types.h, which glibc of Debian 12 does not show.
#define SCHED_FLAG_RESET_ON_FORK 1
struct kho_sched_attr {
    uint32_t size;
    uint32_t policy;
    uint64_t flags;
    int32_t nice;
    uint32_t priority;
    uint64_t runtime, deadline, period;
};

int kho_stand_back(int steps) {
    // On Linux a thread has a niceness of its own, and the process's is its first thread's.
    errno = 0;
    int nice = getpriority(PRIO_PROCESS, (id_t)getpid());
    if (errno != 0) return errno;
    return setpriority(PRIO_PROCESS, 0, nice + steps) == 0 ? 0 : errno;
}

void kho_prefer_latency(void) {
    struct kho_sched_attr attr;
    memset(&attr, 0, sizeof attr);
    if (syscall(SYS_sched_getattr, 0, &attr, sizeof attr, 0) != 0 || attr.policy != SCHED_OTHER) return;
    attr.size = sizeof attr;
    attr.flags = SCHED_FLAG_RESET_ON_FORK;
    attr.runtime = 100000;
    syscall(SYS_sched_setattr, 0, &attr, 0);
}

void kho_give_memory_back(void) { malloc_trim(0); }

int kho_exchange_files(const char *one, const char *other) {
    return renameat2(AT_FDCWD, one, AT_FDCWD, other, RENAME_EXCHANGE) == 0 ? 0 : errno;
}

int kho_preallocate(int descriptor, int64_t offset, int64_t bytes) {
    return fallocate(descriptor, FALLOC_FL_KEEP_SIZE, offset, bytes) == 0 ? 0 : errno;
}

void kho_disable_copy_on_write(int descriptor) {
    int flags = 0;
    if (ioctl(descriptor, FS_IOC_GETFLAGS, &flags) != 0) return;
    flags |= FS_NOCOW_FL;
    ioctl(descriptor, FS_IOC_SETFLAGS, &flags);
}

int kho_has_access_list(const char *path) { return getxattr(path, "system.posix_acl_access", NULL, 0) > 0; }

int kho_write_out(int descriptor, int64_t offset, int64_t bytes) {
    return sync_file_range(descriptor, offset, bytes, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER) == 0 ? 0 : errno;
}

int kho_open_unnamed(const char *folder) {
    int descriptor = open(folder, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
    return descriptor >= 0 ? descriptor : -errno;
}

int64_t kho_file_system(const char *path) {
    struct statfs status;
    return statfs(path, &status) == 0 ? (int64_t)(uint32_t)status.f_type : -(int64_t)errno;
}

int kho_clock_is_synchronised(void) {
    struct timex look = {0};
    return adjtimex(&look) < 0 ? -errno : (look.status & STA_UNSYNC) == 0;
}

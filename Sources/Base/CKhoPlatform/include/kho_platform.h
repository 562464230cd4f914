#ifndef KHO_PLATFORM_H
#define KHO_PLATFORM_H

#include <stddef.h>
#include <stdint.h>

/// CRC-32C (Castagnoli, reflected polynomial 0x82F63B78; RFC 3720 appendix B.4) of `length` bytes, continuing from
/// `crc`, the value of an earlier call or 0. Uses the processor's instruction where there is one.
uint32_t kho_crc32c(uint32_t crc, const void *bytes, size_t length);
/// That of the first bytes followed by the second, as if of those the four at `hole` were zeros: a checksum's own place in what it is of. `hole + 4` is at most `length`.
uint32_t kho_crc32c_around(const void *first, size_t first_length, const void *bytes, size_t length, size_t hole);

/// The same from the table alone, for tests that compare the two.
uint32_t kho_crc32c_portable(uint32_t crc, const void *bytes, size_t length);

/// XXH3 with 128 bits and no seed (xxHash 0.8) of the first bytes followed by the second: the high word, then the low one. Where both have no more than 1,024 bytes
/// together they are copied first, which takes half the time. No defence against intent.
void kho_xxh3(uint64_t hash[2], const void *first, size_t first_length, const void *second, size_t second_length);

/// Nanoseconds of CLOCK_BOOTTIME: monotonic, and it counts the time that the machine was suspended.
uint64_t kho_monotonic_nanoseconds(void);

/// Milliseconds since 1970-01-01T00:00:00Z by the wall clock.
int64_t kho_wall_milliseconds(void);

/// Fills the buffer from the kernel's random source. Returns 0, or an errno.
int kho_random_bytes(void *bytes, size_t length);

/// Writes the text and a line feed to standard error in one call; used by the last words of a process.
void kho_write_stderr(const char *text, size_t length);

/// Names the calling thread for the system's tools; at most 15 bytes are kept.
void kho_name_thread(const char *name);

/// Asks the scheduler for short slices of time for the calling thread, 0.1 ms: one that wakes up often to do little, and that others wait for,
/// then comes to its turn sooner beside threads that are busy (Linux 6.12, EEVDF: `sched_setattr` with a runtime). It gets no more time than
/// others, and threads that it starts have slices as everybody. Where the kernel does not know of it, nothing changes.
void kho_prefer_latency(void);

/// Has the calling thread stand back where processors are short: so many steps of niceness more than the process began with; with five it gets a quarter of a processor beside a thread
/// that never rests. Returns 0, or an errno: EACCES or EPERM if it has more now and may not have fewer (that takes CAP_SYS_NICE, or RLIMIT_NICE).
int kho_stand_back(int steps);

/// Gives memory that was freed back to the system: whole pages of it that the C library keeps for the process's next needs, in which an import leaves some hundred megabytes. Takes 10 to 30 ms
/// then, and who wants memory meanwhile may wait for some of them.
void kho_give_memory_back(void);

/// Two files of a folder change places, at once. Returns 0, or an errno: ENOENT if one is missing, EINVAL or ENOSYS where the file system or the kernel cannot.
int kho_exchange_files(const char *one, const char *other);

/// Allocates blocks for this range of a file without changing its size. Returns 0, or an errno.
int kho_preallocate(int descriptor, int64_t offset, int64_t bytes);

/// Turns copy-on-write off for an empty file, if the file system has such a setting (btrfs).
void kho_disable_copy_on_write(int descriptor);

/// 1 if the file has a POSIX access control list, else 0.
int kho_has_access_list(const char *path);

/// Writes to the disk what is changed of the file between these bytes, and waits for it (sync_file_range(2)). It makes nothing durable. Returns 0, or an errno.
int kho_write_out(int descriptor, int64_t offset, int64_t bytes);

/// Makes a file without a name in the folder; it ends with its descriptor. Returns that, or a negative errno: EOPNOTSUPP where the file system cannot.
int kho_open_unnamed(const char *folder);

/// The number of the file system that a file or folder lies on (`f_type` of statfs(2), without a sign), or a negative errno.
int64_t kho_file_system(const char *path);

/// Whether the system's clock is kept right, as by chrony or systemd-timesyncd (adjtimex(2)): 1 or 0, or a negative errno.
int kho_clock_is_synchronised(void);

#endif

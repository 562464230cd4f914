#include <linux/stat.h>
#include <stdbool.h>
#include <sys/syscall.h>

long syscall(long number, ...);

/// What statx(2) says of a file's storage.
typedef struct {
    /// Whether fscrypt encrypts it.
    bool is_encrypted;
    /// The device of its file system.
    unsigned major, minor;
} kho_storage;

/// Follows symbolic links from an absolute path. Returns false if the call fails. Swift's Glibc does not declare statx.
static inline bool kho_storage_of(const char *path, kho_storage *storage) {
    struct statx status;
    if (syscall(SYS_statx, -1, path, 0, 0, &status) != 0) return false;
    *storage = (kho_storage){status.stx_attributes & STATX_ATTR_ENCRYPTED, status.stx_dev_major, status.stx_dev_minor};
    return true;
}

/// Which file it is, and its size.
typedef struct {
    unsigned long long device, inode;
    long bytes;
} kho_stamp;

/// Examines a path, or the descriptor itself if the path is empty. It asks for no times: since Linux 6.13, reading them
/// makes the next write update the inode, and the next sync write it.
static inline bool kho_stamp_of(int descriptor, const char *path, kho_stamp *stamp) {
    const int empty_path = 0x1000;  // AT_EMPTY_PATH
    struct statx status;
    if (syscall(SYS_statx, descriptor, path, *path ? 0 : empty_path, STATX_INO | STATX_SIZE, &status) != 0) return false;
    unsigned long long device = (unsigned long long)status.stx_dev_major << 32 | status.stx_dev_minor;
    *stamp = (kho_stamp){device, status.stx_ino, (long)status.stx_size};
    return true;
}

/// Gives a file's birth time in nanoseconds, or its inode on a file system without it. Returns false if the call fails.
static inline bool kho_birth_of(const char *path, unsigned long *birth) {
    const int working_directory = -100;  // AT_FDCWD
    struct statx status;
    if (syscall(SYS_statx, working_directory, path, 0, STATX_BTIME | STATX_INO, &status) != 0) return false;
    unsigned long nanoseconds = (unsigned long)status.stx_btime.tv_sec * 1000000000 + status.stx_btime.tv_nsec;
    *birth = status.stx_mask & STATX_BTIME ? nanoseconds : status.stx_ino;
    return true;
}

#include <signal.h>
#include <spawn.h>

// glibc 2.34 has it, and declares it only with _GNU_SOURCE.
int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int from);

/// What a child shares with its parent.
typedef enum {
    /// The process group and all descriptors. The program is found by PATH.
    KHO_SPAWN_ATTACHED,
    /// The process group.
    KHO_SPAWN_SAME_GROUP,
    /// The terminal. Ctrl-C is the parent's to handle.
    KHO_SPAWN_OWN_GROUP,
    /// Nothing.
    KHO_SPAWN_OWN_SESSION,
} kho_spawn_mode;

/// A descriptor of the parent, and its number in the child.
typedef struct {
    int own, child;
} kho_descriptor;

/// Starts the program `arguments[0]`, and returns its process id or a negative errno. Both lists end with NULL. The
/// descriptors are duplicated in their order, and their numbers in the child must leave no gap from 0 on.
static inline pid_t kho_spawn(
    char *const *arguments, char *const *environment, const kho_descriptor *descriptors, long count, kho_spawn_mode mode
) {
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    // The threads of Swift's pool block signals, and a child would inherit that.
    sigset_t none;
    sigemptyset(&none);
    posix_spawnattr_setsigmask(&attributes, &none);
    // A parent that takes SIGTERM by a dispatch source ignores it, and could not end a child that inherits that.
    sigset_t defaults;
    sigemptyset(&defaults);
    sigaddset(&defaults, SIGTERM);
    posix_spawnattr_setsigdefault(&attributes, &defaults);
    const short set_session = 0x80;  // POSIX_SPAWN_SETSID
    short group = mode == KHO_SPAWN_OWN_SESSION ? set_session : mode == KHO_SPAWN_OWN_GROUP ? POSIX_SPAWN_SETPGROUP : 0;
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | group);

    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    int code = 0, unused = 0;
    for (long i = 0; i < count && !code; i++) {
        code = posix_spawn_file_actions_adddup2(&actions, descriptors[i].own, descriptors[i].child);
        if (descriptors[i].child >= unused) unused = descriptors[i].child + 1;
    }
    // Sockets of event loops are not closed on exec, and would stay open as long as the child runs.
    if (!code && mode != KHO_SPAWN_ATTACHED) code = posix_spawn_file_actions_addclosefrom_np(&actions, unused);
    pid_t child = 0;
    __typeof__(&posix_spawn) spawn = mode == KHO_SPAWN_ATTACHED ? posix_spawnp : posix_spawn;
    if (!code) code = spawn(&child, arguments[0], &actions, &attributes, arguments, environment);
    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
    return code ? -code : child;
}

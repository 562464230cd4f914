// Tells the thread sanitizer of a contended `Mutex`. Its slow paths are in Swift's runtime, which is not instrumented,
// and the kernel hands the lock over. Without this, all that such a lock guards is reported as a race.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdint.h>

#define LOCK "$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF"
#define UNLOCK "$s15Synchronization12_MutexHandleV11_unlockSlowyyF"
#define SWIFT __attribute__((swiftcall))
#define SELF __attribute__((swift_context))

// Weak, since child processes get this library too.
void __tsan_acquire(void *address) __attribute__((weak));
void __tsan_release(void *address) __attribute__((weak));
SWIFT void lock(uint32_t thread, SELF void *mutex) __asm__(LOCK);
SWIFT void unlock(SELF void *mutex) __asm__(UNLOCK);

static __typeof__(&lock) original_lock;
static __typeof__(&unlock) original_unlock;

__attribute__((constructor)) static void find_originals(void) {
    original_lock = (__typeof__(&lock))dlsym(RTLD_NEXT, LOCK);
    original_unlock = (__typeof__(&unlock))dlsym(RTLD_NEXT, UNLOCK);
}

SWIFT void lock(uint32_t thread, SELF void *mutex) {
    original_lock(thread, mutex);
    if (__tsan_acquire) __tsan_acquire(mutex);
}

SWIFT void unlock(SELF void *mutex) {
    if (__tsan_release) __tsan_release(mutex);
    original_unlock(mutex);
}

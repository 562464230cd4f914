#include "kho_platform.h"

#include <string.h>

// Compiled in from the header: nothing is linked.
#define XXH_INLINE_ALL
#include <xxhash.h>

void kho_xxh3(uint64_t hash[2], const void *first, size_t first_length, const void *second, size_t second_length) {
    // Put together and hashed in one call: half the time of a state that takes one after the other.
    uint8_t whole[1024];
    XXH128_hash_t sum;
    if (first_length <= sizeof whole && second_length <= sizeof whole - first_length) {
        if (first_length > 0) memcpy(whole, first, first_length);
        if (second_length > 0) memcpy(whole + first_length, second, second_length);
        sum = XXH3_128bits(whole, first_length + second_length);
    } else {
        XXH3_state_t state;
        XXH3_128bits_reset(&state);
        XXH3_128bits_update(&state, first, first_length);
        XXH3_128bits_update(&state, second, second_length);
        sum = XXH3_128bits_digest(&state);
    }
    hash[0] = sum.high64;
    hash[1] = sum.low64;
}

#include <isa-l/igzip_lib.h>
#include <stdbool.h>

// Swift does not import a macro of this form.
static const uint32_t kho_isal_level_1_bytes = ISAL_DEF_LVL1_DEFAULT;
static const uint32_t kho_isal_level_3_bytes = ISAL_DEF_LVL3_DEFAULT;

/// Whether the stream has written its trailer.
static inline bool kho_isal_has_ended(const struct isal_zstream *stream) {
    return stream->internal_state.state == ZSTATE_END;
}

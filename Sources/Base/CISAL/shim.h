#include <isa-l/igzip_lib.h>

// Swift does not import a macro of this form.
static const uint32_t kho_isal_level_1_bytes = ISAL_DEF_LVL1_DEFAULT;

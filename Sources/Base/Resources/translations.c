#include "translations.h"

static const unsigned char bytes[] = {
#embed "vi.po"
};
const size_t kho_vietnamese_length = sizeof bytes;

const void *kho_vietnamese_pointer(void) { return bytes; }

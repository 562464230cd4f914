#ifndef KHO_TRANSLATIONS_H
#define KHO_TRANSLATIONS_H

#include <stddef.h>

/// The bytes of vi.po, part of the program so that it needs no file beside it.
const void *kho_vietnamese_pointer(void);
extern const size_t kho_vietnamese_length;

#endif

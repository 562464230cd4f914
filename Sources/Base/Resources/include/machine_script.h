#ifndef KHO_MACHINE_SCRIPT_H
#define KHO_MACHINE_SCRIPT_H

#include <stddef.h>

/// The bytes of machine.sh, part of the program so that it needs no file beside it.
const void *kho_machine_script_pointer(void);
extern const size_t kho_machine_script_length;

#endif

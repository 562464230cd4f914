#include "machine_script.h"

static const unsigned char bytes[] = {
#embed "machine.sh"
};
const size_t kho_machine_script_length = sizeof bytes;

const void *kho_machine_script_pointer(void) { return bytes; }

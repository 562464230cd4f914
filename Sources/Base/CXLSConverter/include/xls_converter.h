#ifndef KHO_XLS_CONVERTER_H
#define KHO_XLS_CONVERTER_H

#include <sys/types.h>

/// The text of convert.py, which ends with a zero byte. It is part of the program, so that it needs no file beside it.
const char *kho_xls_converter_script(void);

/// Starts the program `arguments[0]` with `input` and `output` as its standard input and output, and /dev/null for its
/// errors. It gets no other descriptor and an empty environment. Returns its process id, or a negative errno.
pid_t kho_spawn_filter(char *const *arguments, int input, int output);

#endif

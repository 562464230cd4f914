#ifndef KHO_XLS_CONVERTER_H
#define KHO_XLS_CONVERTER_H

/// The text of convert.py, which ends with a zero byte. It is part of the program, so that it needs no file beside it.
const char *kho_xls_converter_script(void);

#endif

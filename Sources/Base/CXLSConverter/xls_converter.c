#include "xls_converter.h"

static const unsigned char script[] = {
#embed "convert.py"
    , 0};

const char *kho_xls_converter_script(void) { return (const char *)script; }

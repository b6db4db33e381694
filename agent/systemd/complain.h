/* complain.h - errors and warnings of --install and --uninstall, which a person reads at once */
#ifndef AGENT_SYSTEMD_COMPLAIN_H
#define AGENT_SYSTEMD_COMPLAIN_H

#include <stdbool.h>
#include <stdio.h>

#include "agent/base/text.h"
#include "common/product/wrap.h"

/* Writes a line to standard error, and returns false. */
PRINTF_LIKE(1, 2) static inline bool complain(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    fflush(stdout);
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stderr, WRAP_MESSAGE);
    fputs("memories-agent: ", out);
    vfprintf(out, format, arguments);
    fputs("\n", out);
    wrap_end(&wrap);
    va_end(arguments);
    return false;
}

#endif

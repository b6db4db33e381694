/* complain.h - errors and warnings of --install and --uninstall, which a person reads at once */
#ifndef AGENT_SYSTEMD_COMPLAIN_H
#define AGENT_SYSTEMD_COMPLAIN_H

#include <stdbool.h>
#include <stdio.h>

#include "agent/base/text.h"
#include "common/base/cleanup.h"
#include "common/base/variadic.h"
#include "common/product/wrap.h"

/* Writes a line to standard error, and returns false. */
PRINTF_LIKE(1, 2) static inline bool complain(const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    fflush(stdout);
    wrap_printf(stderr, "memories-agent: %s\n", text ? text : "out of memory");
    return false;
}

#endif

/* variadic.h - the text that a function like printf is called with: its last named parameter, and what follows */
#ifndef COMMON_BASE_VARIADIC_H
#define COMMON_BASE_VARIADIC_H

#include <stdio.h>

#include "common/base/text.h"

/* A new string, as from text_format. */
#define VARIADIC_TEXT(format)                           \
    __extension__({                                     \
        va_list arguments_;                             \
        va_start(arguments_, format);                   \
        char *text_ = text_vformat(format, arguments_); \
        va_end(arguments_);                             \
        text_;                                          \
    })

/* Writes as much of it as fits into an array of so many bytes. */
#define VARIADIC_WRITE(array, bytes, format)         \
    do {                                             \
        va_list arguments_;                          \
        va_start(arguments_, format);                \
        vsnprintf(array, bytes, format, arguments_); \
        va_end(arguments_);                          \
    } while (0)

#endif

/* variadic.h - the text that a function like printf is called with: its last named parameter, and what follows */
#ifndef COMMON_BASE_VARIADIC_H
#define COMMON_BASE_VARIADIC_H

#include <stdio.h>

#include "common/base/text.h"

/* Calls a function like vprintf: with the given arguments, then `format` and the va_list. */
#define VARIADIC_CALL(format, function, ...)       \
    do {                                           \
        va_list arguments_;                        \
        va_start(arguments_, format);              \
        function(__VA_ARGS__, format, arguments_); \
        va_end(arguments_);                        \
    } while (0)

/* The same, as an expression with the function's result. */
#define VARIADIC_RESULT(format, function, ...)                    \
    __extension__({                                               \
        va_list arguments_;                                       \
        va_start(arguments_, format);                             \
        auto result_ = function(__VA_ARGS__, format, arguments_); \
        va_end(arguments_);                                       \
        result_;                                                  \
    })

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
#define VARIADIC_WRITE(array, bytes, format) VARIADIC_CALL(format, vsnprintf, array, bytes)

#endif

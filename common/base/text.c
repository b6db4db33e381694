/* text.c - strings: formats, compares, keeps and wipes them, see text.h */
#include "common/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/variadic.h"

char *text_vformat(const char *format, va_list arguments)
{
    va_list measured;
    va_copy(measured, arguments);
    int length = vsnprintf(NULL, 0, format, measured);
    va_end(measured);
    char *text = length < 0 ? NULL : malloc((size_t)length + 1);
    if (text)
        vsnprintf(text, (size_t)length + 1, format, arguments);
    return text;
}

char *text_format(const char *format, ...)
{
    return VARIADIC_TEXT(format);
}

bool text_equals(const char *one, const char *other)
{
    return one && other && !strcmp(one, other);
}

bool text_begins_with(const char *text, const char *beginning)
{
    return text && beginning && !strncmp(text, beginning, strlen(beginning));
}

const char *text_after(const char *text, const char *beginning)
{
    return text_begins_with(text, beginning) ? text + strlen(beginning) : NULL;
}

char *text_write(char *text, size_t bytes, const char *format, ...)
{
    VARIADIC_WRITE(text, bytes, format);
    return text;
}

const char *text_or_null(const char *text)
{
    return text && *text ? text : NULL;
}

bool text_is_same(const char *one, const char *other)
{
    return one == other || text_equals(one, other);
}

bool text_is_among(const char *text, const char *const *texts, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (text_equals(text, texts[i]))
            return true;
    return false;
}

bool text_is_listed(const char *text, const char *const *list)
{
    while (list && *list && !text_equals(text, *list))
        list++;
    return list && *list;
}

const char *text_find_header(const char *const *lines, const char *name)
{
    size_t length = strlen(name);
    for (; lines && *lines; lines++)
        if (!strncasecmp(*lines, name, length) && (*lines)[length] == ':')
            return *lines + length + 1 + strspn(*lines + length + 1, " ");
    return NULL;
}

int text_compare_elements(const void *one, const void *other)
{
    return strcmp(*(const char *const *)one, *(const char *const *)other);
}

bool text_keep(char **kept, const char *text)
{
    *kept = text ? strdup(text) : NULL;
    return !text || *kept;
}

void text_wipe(char **kept)
{
    if (*kept)
        explicit_bzero(*kept, strlen(*kept));
    free(*kept);
    *kept = NULL;
}

void text_free_list(char **list)
{
    for (char **item = list; item && *item; item++)
        free(*item);
    free(list);
}

const char *text_of_variable(const char *name)
{
    return text_or_null(secure_getenv(name));
}

char *text_make_printable(char *text)
{
    for (char *at = text; at && *at; at++)
        if (*at < ' ' || *at > '~')
            *at = '?';
    return text;
}

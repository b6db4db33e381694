/* backup_name.c - what the name of a scheduled backup tells, see backup_name.h */
#include "common/product/backup_name.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/base/text.h"
#include "common/product/own_files.h"

#define DIGITS "0123456789"
#define DIGITS_MAX 15

static bool parse_from_number(const char *at, struct backup_name *name)
{
    struct tm tm = { 0 };
    size_t digits = strspn(at, DIGITS);
    const char *rest = strptime(at + digits, BACKUP_TIME_FORM, &tm);
    if (digits < BACKUP_NUMBER_DIGITS || digits > DIGITS_MAX || !rest ||
        (size_t)(rest - at) - digits != strlen(".20260225T123456Z"))
        return false;
    name->number = strtoll(at, NULL, 10);
    name->time_s = timegm(&tm);
    name->is_empty = strcmp(rest, BACKUP_MARK_EMPTY BACKUP_ENDING) == 0;
    const char *losses = text_after(rest, BACKUP_MARK_LOSS);
    digits = losses ? strspn(losses, DIGITS) : 0;
    if (digits && digits <= DIGITS_MAX) {
        name->losses = strtoll(losses, NULL, 10);
        rest = losses + digits;
    }
    return name->is_empty || strcmp(rest, BACKUP_ENDING) == 0;
}

bool backup_name_parse(const char *text, struct backup_name *name)
{
    for (const char *dot = strchr(text, '.'); dot; dot = strchr(dot + 1, '.')) {
        *name = (struct backup_name){ .prefix_length = (size_t)(dot + 1 - text) };
        if (parse_from_number(dot + 1, name))
            return true;
    }
    return false;
}

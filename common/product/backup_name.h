/* backup_name.h - what the name of a scheduled backup tells; agent/backups/series.h has its forms */
#ifndef COMMON_PRODUCT_BACKUP_NAME_H
#define COMMON_PRODUCT_BACKUP_NAME_H

#include <stddef.h>
#include <stdint.h>

#define BACKUP_NUMBER_DIGITS 6 /* at least */
#define BACKUP_TIME_FORM ".%Y%m%dT%H%M%SZ"

struct backup_name {
    size_t prefix_length; /* of "NAME.ID." */
    int64_t number, time_s, losses;
    bool is_empty;
};

/* false: it is another file's name. */
bool backup_name_parse(const char *text, struct backup_name *name);

#endif

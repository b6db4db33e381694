/* machine_series.c - what follows from the series of a machine type, see prepare.h */
#include "plugins/providers/gcp/prepare/prepare.h"

#include <string.h>

#include "common/base/text.h"

/* The position of the type's series in a list that ends with NULL; SERIES_SPECIAL: it is not there. */
static size_t find(const char *type, const char *const *series)
{
    for (size_t i = 0; series[i]; i++)
        if (text_begins_with(type, series[i]) && type[strlen(series[i])] == '-')
            return i;
    return SERIES_SPECIAL;
}

#define IS_OF(type, ...) (find(type, (const char *const[]){ __VA_ARGS__, NULL }) != SERIES_SPECIAL)

/* From the fourth generation on (c4, n4a) there are no persistent disks. */
static bool takes_hyperdisks_only(const char *type)
{
    return type[0] && type[1] >= '4' && type[1] <= '9';
}

bool series_takes_disk(const char *type, const char *disk)
{
    if (!strcmp(disk, "hyperdisk-balanced") && IS_OF(type, "n2d", "t2d", "c2", "c2d"))
        return false;
    if (text_begins_with(disk, "hyperdisk-"))
        return !series_shares_quota(type) && !IS_OF(type, "t2a");
    if (!strcmp(disk, "pd-standard") && IS_OF(type, "c3", "c3d", "h3", "a3"))
        return false;
    return !takes_hyperdisks_only(type) && (strcmp(disk, "pd-ssd") != 0 || !IS_OF(type, "h3"));
}

const char *series_usual_disk(const char *type)
{
    return takes_hyperdisks_only(type) ? "hyperdisk-balanced" : "pd-balanced";
}

size_t series_rank(const char *type)
{
    return find(type, (const char *const[]){ "e2", "n2d", "t2d", "t2a", "n2", "n1", NULL });
}

/* cloud.google.com/compute/resource-usage: also where a region lists E2_CPUS. */
bool series_shares_quota(const char *type)
{
    return IS_OF(type, "e2", "n1", "f1", "g1", "custom");
}

/* upgrade.c - the conversions, in their order, see upgrade.h */
#include "operations/record/upgrade.h"

#include "core/store/members.h"
#include "operations/bootstrap/legacy.h"
#include "operations/record/defaults.h"

int record_upgrade(json_object *record)
{
    /* This comes first, because it recognizes the release by the form that the spec was stored in. */
    int failed = defaults_complete(record);
    if (failed)
        return failed;

    return legacy_translate(record_spec(record));
}

/* address.h - the syntax of a place's address, and of the names below it */
#ifndef OPERATIONS_PLACE_ADDRESS_H
#define OPERATIONS_PLACE_ADDRESS_H

#include <stdbool.h>

#include <memories/memories.h>

/* "/path" for a directory, otherwise "scheme://authority/path?query"; without repeated slashes, or one at the path's
 * end. New string. An address that seems to hold a secret is refused, and no error repeats what was given. */
char *place_normal_address(const char *address, memories_error **error);

/* By the rules of place.h. */
bool place_is_name(const char *name);
/* "", or a name with a slash behind it. */
bool place_is_folder(const char *folder);

#endif

/* id.h - compares ids and names. Azure does not keep their case, and a resource group may have letters of any script */
#ifndef AZURE_ID_H
#define AZURE_ID_H

#include <json-c/json.h>
#include <stdbool.h>

#include <memories/plugin.h>

/* False if one is NULL. */
bool is_same_id(const char *one, const char *other);
/* A key for tables, the same for all spellings of an id. In the call's memory; NULL: there is none. */
const char *id_key(struct memories_call *call, const char *id);

/* The element of a list that has such an id, or name, as this member. Borrowed; NULL: there is none. */
json_object *id_find(json_object *items, const char *member, const char *id);

#endif

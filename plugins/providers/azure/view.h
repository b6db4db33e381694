/* view.h - the objects in a resource group, listed by kind */
#ifndef AZURE_VIEW_H
#define AZURE_VIEW_H

#include "plugins/providers/azure/kinds.h"

struct view {
    json_object *group;              /* the resource group; NULL: it is not there. Owned, as are the others */
    json_object *items[KINDS_COUNT]; /* of each kind; NULL: it was not asked for */
};

enum view_use {
    VIEW_TELL,       /* for the kinds' `tell`, with the members and the other kinds that it needs */
    VIEW_TELL_WHOLE, /* the same, with all members */
    VIEW_COMPARE     /* all members, and no other kinds: nothing is told */
};

/* asked[i]: whether kinds[i] is wanted. Failures are reported. Call view_clear afterwards, also after a failure. */
int32_t view_open(struct view *view, struct azure *azure, struct memories_call *call, json_object *home,
                  const bool asked[KINDS_COUNT], enum view_use use);
void view_clear(struct view *view);

/* Borrowed; NULL: it is not there. */
json_object *view_find(const struct view *view, const struct kind *kind, const char *id);

#endif

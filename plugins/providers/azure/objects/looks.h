/*
 * looks.h - how a batch waits for changes that go on, and looks at what is there
 *
 * Between objects.c and looks.c, and for kinds that send their own requests; the others need objects.h alone.
 */
#ifndef AZURE_LOOKS_H
#define AZURE_LOOKS_H

#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/objects/objects.h"

/* When Azure does not say: it lets a change be asked for 15 times a minute. */
#define POLL_MS 4000

/* The id on record, or the one that follows from the name; NULL: neither is known, or no memory. */
const char *object_id(const struct objects *objects, const struct object *object);
/* The outputs of an object whose change is over. id: a new one, or NULL. New; NULL: no memory. */
json_object *object_outputs_with(const struct object *object, const char *id);
/* Whether the core is creating or changing the object; else it only refreshes the observed states. */
bool object_is_under_way(const struct object *object);
/* Whether its creation has not ended yet. */
bool object_is_new(const struct object *object);
/* Whether the object has to be read after a change, for outputs of its own. */
bool object_needs_look(const struct object *object);
/* PENDING, as long as the change of this reply goes on. The outputs are taken over; NULL: no memory. */
void object_answer_change(const struct objects *objects, struct object *object, json_object *outputs,
                          const struct rest_reply *reply);

/* Sets `seen` of each object, all of which are of this kind, by one list. Failures are reported. */
int32_t objects_see(struct objects *objects, const struct kind *kind);

/* The request for a deletion, and the answer after it. */
struct rest_request object_removal(const struct objects *objects, const struct object *object);
take_fn object_take_removal;

/* ---- view.c: the objects in a resource group, listed by kind ----
 *
 * Azure tells whether machines run only in the list of the whole subscription (statusOnly), or for one machine at a
 * time. The view adds this to each machine, as properties.instanceView. */

struct view {
    json_object *group;              /* the resource group; NULL: it is not there. Owned, as are the others */
    json_object *items[KINDS_COUNT]; /* of each kind; NULL: it was not asked for */
    struct memories_error_detail errors[KINDS_COUNT]; /* view_open_partly: why a kind could not be listed */
    const struct objects *batch; /* view_open_partly: the objects that are looked at; NULL: all are */
};

enum view_use {
    VIEW_TELL,       /* for the kinds' `tell`, with the members and the other kinds that it needs */
    VIEW_TELL_WHOLE, /* the same, with all members */
    VIEW_COMPARE     /* all members, and no other kinds: nothing is told */
};

/* asked[i]: whether kinds[i] is wanted. Failures are reported. Call view_clear afterwards, also after a failure. */
int32_t view_open(struct view *view, struct azure *azure, struct memories_call *call, json_object *home,
                  const bool asked[KINDS_COUNT], enum view_use use);
/* The same for VIEW_TELL and the objects of a batch that have no answer yet. A list that is refused fails only the
 * kinds that need it: see view_error. Other machines may lack their instance view. */
int32_t view_open_partly(struct view *view, const struct objects *batch, const bool asked[KINDS_COUNT]);
/* Why nothing can be told of a kind; NULL: it can. */
const struct memories_error_detail *view_error(const struct view *view, const struct kind *kind);
void view_clear(struct view *view);
#define AUTO_VIEW __attribute__((cleanup(view_clear)))

/* Borrowed; NULL: it is not there. */
json_object *view_find(const struct view *view, const struct kind *kind, const char *id);

#endif

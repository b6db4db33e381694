/*
 * watch.h - holds every call of every case to the rules on secrets, waiting, retries and cancellation
 *
 * probe_host.c tells it what the plugin asks of the host, and libc.c what it asks of the C library. It counts and never
 * measures time, so the machine's load does not change its verdicts. Each rule is reported once for a slot.
 */
#ifndef SDK_CHECK_WATCH_WATCH_H
#define SDK_CHECK_WATCH_WATCH_H

#include <json-c/json.h>

#include "sdk/check/check.h"

/* To be called once, before the plugin is loaded. */
void watch_begin(struct check *check);

/* This thread enters and leaves a slot. */
void watch_enter(const struct memories_call *call);
void watch_leave(void);
/* While the host works for the slot, what this thread does is not the plugin's doing. */
void watch_host_works(bool works);

/* From now on this value must not be shown. The arguments are those of needles_add. */
void watch_secret(const char *name, const char *value, size_t part_bytes);
/* The plugin hands over something that is shown or recorded. place: "a log line". NULL is ignored. */
void watch_text(const struct memories_call *call, const char *place, const char *text);
void watch_bytes(const struct memories_call *call, const char *place, const char *bytes, size_t count);
void watch_error(const struct memories_call *call, const struct memories_error_detail *detail);
void watch_result(const struct memories_call *call, const char *json);
/* A slot has succeeded: its result, or the outputs of its nodes, have to fit their schemas. */
void watch_answers(const struct memories_call *call);

/* The plugin begins a batch of requests or commands. */
void watch_round(const struct memories_call *call);
/* One of them goes to a node. */
void watch_node_request(const struct memories_call *call, uint32_t timeout_ms);
/* A command has this word behind -c; NULL is ignored. */
void watch_script(const struct memories_call *call, const char *script);
/* One of them has failed in a way that may pass. `identity` is equal for equal ones. */
void watch_failed_request(const char *identity);
/* The plugin sends a piece of a stream, or asks whether to stop. is_told_to_stop: the host's answer. */
void watch_step(bool is_told_to_stop);

/* This thread is about to wait for nothing but time. True: the pause is to be left out. */
bool watch_pause(const char *function, int64_t ms);
void watch_clock_read(void);
void watch_connection(void);

/* Whether the plugin has so far done without requests, connections and processes. Then it has no account behind it, and
 * cases may create many objects. */
bool watch_is_self_contained(void);

/* ---- needles.c: recognises secrets in a text: whole or in part, plain or encoded ---- */

/* Adds a secret to `needles`, a JSON object. name: what findings call it. part_bytes: a part of this length gives it
 * away. Secrets so short that any text might have them are ignored. */
void needles_add(json_object *needles, const char *name, const char *value, size_t part_bytes);

/* The name of a secret that these bytes show; NULL if there is none. */
const char *needles_find(json_object *needles, const char *bytes, size_t count);

#endif

/* condition.h - tells a trouble that lasts from one that passes by itself, by what successive visits see */
#ifndef AGENT_DUTIES_CONDITION_H
#define AGENT_DUTIES_CONDITION_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stdint.h>

struct condition {
    const char *name;        /* of what is remembered: a member of the duty's state, only while there is trouble */
    int64_t begins_after_ms; /* of trouble; breaks that are too short to end it count as trouble */
    int64_t ends_after_ms;   /* without trouble */
};

enum verdict {
    VERDICT_OPEN, /* things stay as they are */
    VERDICT_TROUBLE,
    VERDICT_FINE,
};

/* A time that has passed counts only with several looks, so not when the machine has slept or its clock has jumped. */
enum verdict condition_judge(const struct condition *condition, json_object *state, bool has_trouble, int64_t now_ms);

/* When the trouble was first seen; 0: there is none. */
int64_t condition_since_ms(const struct condition *condition, json_object *state);

#endif

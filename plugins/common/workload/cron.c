/* cron.c - reads the five fields of a time in a crontab(5), see workload.h */
#include "plugins/common/workload/workload.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

#define BLANKS " \t"
#define NAME_LENGTH 3
#define FORM_HINT "write minute, hour, day of the month, month and day of the week, as in \"30 3 * * mon-fri\""
#define BIT(number) (UINT64_C(1) << (number))

enum { MINUTE, HOUR, DAY, MONTH, WEEKDAY, FIELD_COUNT };

static const struct field {
    const char *member, *noun;
    int least, most;
    const char *names; /* of the numbers from `least` on */
    const char *hint;
} fields[FIELD_COUNT] = {
    [MINUTE] = { "minutes", "a minute", 0, 59, "", "write 0 to 59" },
    [HOUR] = { "hours", "an hour", 0, 23, "", "write 0 to 23" },
    [DAY] = { "days", "a day of the month", 1, 31, "", "write 1 to 31" },
    [MONTH] = { "months", "a month", 1, 12, "janfebmaraprmayjunjulaugsepoctnovdec",
                "write a month from 1 to 12, or jan to dec" },
    [WEEKDAY] = { "weekdays", "a day of the week", 0, 7, "sunmontuewedthufrisat",
                  "write a day of the week from 0 to 7 (0 and 7 both mean Sunday), or sun to sat" },
};

struct reader {
    struct memories_call *call;
    const char *where;
};
#define REFUSE(reader, ...) plugin_fail((reader)->call, MEMORIES_INVALID, (reader)->where, __VA_ARGS__)

/* -1: it is not one. */
static long number_of(const char *word)
{
    return *word && !word[strspn(word, "0123456789")] ? strtol(word, NULL, 10) : -1;
}

static int32_t read_value(const struct reader *reader, const struct field *field, const char *word, long *value)
{
    *value = number_of(word);
    for (const char *name = field->names; *name && strlen(word) == NAME_LENGTH; name += NAME_LENGTH)
        if (!strncasecmp(name, word, NAME_LENGTH))
            *value = field->least + (name - field->names) / NAME_LENGTH;
    if (*value < field->least || *value > field->most)
        return REFUSE(reader, field->hint, "\"%s\" is not %s", word, field->noun);
    return MEMORIES_OK;
}

/* A star, "5" or "1-5"; the first and the last may have a step. It cuts `item` into pieces. */
static int32_t read_item(const struct reader *reader, const struct field *field, char *item, uint64_t *set)
{
    char *step_word = item, *to = strsep(&step_word, "/"), *from = strsep(&to, "-");
    long first = field->least, last = field->most, step = step_word ? number_of(step_word) : 1;
    if (to || strcmp(from, "*") != 0) {
        int32_t code = read_value(reader, field, from, &first);
        if (code || (code = read_value(reader, field, to ? to : from, &last)))
            return code;
        if (step_word && !to)
            return REFUSE(reader, plugin_format(reader->call, "write %s-%d/%s", from, field->most, step_word),
                          "the step in \"%s/%s\" needs a range or * before the slash", from, step_word);
    }
    if (field == &fields[WEEKDAY] && first && !last) /* fri-sun */
        last = field->most;
    if (first > last)
        return REFUSE(reader, "to wrap around, write two ranges with a comma between them",
                      "the range %ld-%ld ends before it starts", first, last);
    if (step < 1 || step > field->most + 1)
        return REFUSE(reader,
                      "a step (/N) applies only within its own field: for every two hours, write \"0 */2 * * "
                      "*\"",
                      "\"%s\" is not a valid step for %s", step_word, field->noun);
    for (long value = first; value <= last; value += step)
        *set |= BIT(field == &fields[WEEKDAY] ? value % 7 : value);
    return MEMORIES_OK;
}

static const char *without_nickname(const char *text)
{
    static const char *const nicknames[][2] = {
        { "@hourly", "0 * * * *" },   { "@daily", "0 0 * * *" },   { "@midnight", "0 0 * * *" },
        { "@weekly", "0 0 * * 0" },   { "@monthly", "0 0 1 * *" }, { "@yearly", "0 0 1 1 *" },
        { "@annually", "0 0 1 1 *" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(nicknames); i++)
        if (!strcmp(text, nicknames[i][0]))
            return nicknames[i][1];
    return text;
}

static bool has_date(uint64_t days, uint64_t months)
{
    static const int lengths[] = { 31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31 };
    for (size_t i = 0; i < ARRAY_COUNT(lengths); i++)
        if (months & BIT(i + 1) && days & (BIT(lengths[i] + 1) - 1))
            return true;
    return false;
}

static int add_set(json_object *schedule, const struct field *field, uint64_t set)
{
    json_object *values = json_set_new_array(schedule, field->member);
    int failed = 0;
    for (int value = field->least; !failed && value <= field->most; value++)
        failed = set & BIT(value) && json_add(values, json_object_new_int(value));
    return failed;
}

static int32_t read_fields(const struct reader *reader, char *const words[FIELD_COUNT], json_object *schedule)
{
    bool either_day = *words[DAY] != '*' && *words[WEEKDAY] != '*';
    int failed = json_set_bool(schedule, "either_day", either_day) ||
                 json_set_bool(schedule, "is_fixed", *words[MINUTE] != '*' && *words[HOUR] != '*');
    uint64_t sets[FIELD_COUNT] = { 0 };
    for (size_t i = 0; i < FIELD_COUNT; i++) {
        for (char *rest = words[i]; rest;) {
            int32_t code = read_item(reader, &fields[i], strsep(&rest, ","), &sets[i]);
            if (code)
                return code;
        }
        failed |= add_set(schedule, &fields[i], sets[i]);
    }
    if (!either_day && !has_date(sets[DAY], sets[MONTH]))
        return REFUSE(reader, "choose another day or month",
                      "the job would never run: the given day does not exist in the given months");
    return failed ? plugin_no_memory(reader->call) : MEMORIES_OK;
}

int32_t cron_read(struct memories_call *call, const char *text, const char *where, json_object *schedule)
{
    const struct reader reader = { call, where };
    AUTO_FREE char *copy = strdup(without_nickname(text));
    if (!copy)
        return plugin_no_memory(call);
    if (*copy == '@')
        return REFUSE(&reader,
                      strcmp(text, "@reboot")
                          ? "write @hourly, @daily, @weekly, @monthly, @yearly, or five fields"
                          : "to run a command once whenever the node starts, use a service with `restart: never`",
                      "\"%s\" is not a valid job schedule", text);
    char *words[FIELD_COUNT], *rest = NULL;
    size_t count = 0;
    for (char *word = strtok_r(copy, BLANKS, &rest); word; word = strtok_r(NULL, BLANKS, &rest), count++)
        if (count < FIELD_COUNT)
            words[count] = word;
    if (count != FIELD_COUNT)
        return REFUSE(&reader, FORM_HINT, "expected %d fields, found %zu", FIELD_COUNT, count);
    return read_fields(&reader, words, schedule);
}

/* repeats.c - tells a mistake once, see run.h */
#include "sdk/check/run.h"

#include "common/base/text.h"
#include "core/base/json.h"

static bool is_same(json_object *one, json_object *other)
{
    return json_equal(json_get(one, "severity"), json_get(other, "severity")) &&
           json_equal(json_get(one, "rule"), json_get(other, "rule")) &&
           json_equal(json_get(one, "message"), json_get(other, "message"));
}

/* How well a case serves to show a finding. Last comes one that loads the plugin in an unusual way. */
static int closeness(const struct check_case *check_case, json_object *finding)
{
    if (json_says(finding, "rule", check_case->rule))
        return 3;
    if (json_says(finding, "slot", check_case->name))
        return 2;
    return check_case->setup ? 0 : 1;
}

struct occurrence {
    const struct check_case *check_case;
    json_object *finding;
};

static struct occurrence find_closest(const struct outcome *outcomes, size_t count, struct occurrence best)
{
    for (const struct outcome *outcome = outcomes; outcome < outcomes + count; outcome++)
        json_each(outcome->findings, finding) {
            if (is_same(finding, best.finding) &&
                closeness(outcome->check_case, finding) > closeness(best.check_case, best.finding))
                best = (struct occurrence){ outcome->check_case, finding };
        }
    return best;
}

static int note_slot(json_object *finding, const char *slot)
{
    json_object *others = json_get(finding, "other_slots");
    if (!slot || json_says(finding, "slot", slot) || json_has_string(others, slot))
        return 0;
    return json_add_string(others ? others : json_set_new_array(finding, "other_slots"), slot);
}

static int drop_repeats(struct outcome *outcome, struct occurrence kept)
{
    for (size_t i = json_count(outcome->findings); i--;) {
        json_object *finding = json_at(outcome->findings, i);
        if (finding == kept.finding || !is_same(finding, kept.finding))
            continue;
        if (note_slot(kept.finding, json_get_string(finding, "slot")))
            return MEMORIES_NO_MEMORY;
        json_object_array_del_idx(outcome->findings, i, 1);
        if (json_says(kept.finding, "severity", "failure") && !outcome->is_complete && !outcome->skip &&
            !(outcome->skip = text_format(
                  "this test case ended early because of a failure that is already reported for the test case "
                  "%s",
                  kept.check_case->name)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int repeats_merge(struct outcome *outcomes, size_t count)
{
    int failed = 0;
    for (struct outcome *outcome = outcomes; outcome < outcomes + count; outcome++)
        for (size_t i = 0; !failed && i < json_count(outcome->findings);) {
            struct occurrence first = { outcome->check_case, json_at(outcome->findings, i) };
            bool is_general = json_get(first.finding, "rule") || json_says(first.finding, "severity", "advice");
            struct occurrence kept = is_general ? find_closest(outcomes, count, first) : first;
            i += kept.finding == first.finding; /* otherwise the next one moves up */
            for (size_t n = 0; is_general && n < count; n++)
                failed |= drop_repeats(&outcomes[n], kept);
        }
    return failed;
}

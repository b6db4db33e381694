/*
 * etcd_receipt.c - lets a transaction be sent again when its answer is lost, see etcd.h
 *
 * etcd drops proposals when its leader changes, and then can't say whether they were made. So a transaction writes a
 * random value to a key, on the condition that this key has not changed since a revision that came before it. However
 * often it is sent, it is made at most once, and the history of the key tells whether and when.
 *
 * The keys are a fixed set that all servers share, so that nothing has to be cleaned up. Two transactions seldom choose
 * the same one; the second is then refused, and begins again.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>

#include "common/base/clock.h"
#include "common/base/hex.h"
#include "common/base/json.h"
#include "server/log/etcd.h"

#define KEY_DIGITS 3 /* of hex: 4,096 keys */

int etcd_new_receipt(struct etcd *etcd, struct etcd_receipt *receipt, struct problem *problem)
{
    uint8_t bytes[(sizeof receipt->value - 1) / 2];
    if (getrandom(bytes, sizeof bytes, 0) != sizeof bytes)
        return problem_set(problem, 500, "internal_error", "can't get random bytes: %m");
    hex_write(bytes, sizeof bytes, receipt->value);
    snprintf(receipt->key, sizeof receipt->key, ETCD_RECEIPTS "%.*s", KEY_DIGITS, receipt->value);
    receipt->after_revision = follower_reached(&etcd->follower).revision;
    receipt->began_ms = clock_monotonic_ms();
    receipt->is_in_doubt = false;
    return 0;
}

int etcd_post_until_known(struct etcd *etcd, struct etcd_receipt *receipt, const char *path, const struct buffer *body,
                          json_object **reply, struct problem *problem)
{
    int status;
    do {
        status = etcd_post(etcd, path, body, reply, problem);
        receipt->is_in_doubt |= status == 504;
        if (!status || !receipt->is_in_doubt)
            return status;
    } while ((status == 503 || status == 504) && follower_hold(&etcd->follower.log, receipt->began_ms));
    return problem->status = 504;
}

int etcd_read_past(struct etcd *etcd, struct etcd_receipt *receipt, const char *key, int64_t revision,
                   json_object **pair, struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    AUTO_JSON json_object *reply = NULL;
    buffer_printf(&body, "{\"revision\":\"%" PRId64 "\",", revision);
    etcd_add_text(&body, "\"key\":", key, "}");
    if (etcd_post_until_known(etcd, receipt, "/v3/kv/range", &body, &reply, problem))
        return problem->status;
    *pair = json_ref(json_at(json_get_array(reply, "kvs"), 0));
    return 0;
}

int etcd_find_receipt(struct etcd *etcd, struct etcd_receipt *receipt, int64_t latest_revision, int64_t *revision,
                      struct problem *problem)
{
    for (int64_t at = latest_revision; receipt->is_in_doubt && at > receipt->after_revision; at = *revision - 1) {
        AUTO_JSON json_object *pair = NULL;
        AUTO_ARENA struct arena arena = { 0 };
        if (etcd_read_past(etcd, receipt, receipt->key, at, &pair, problem))
            return problem->status;
        const char *value = etcd_get_bytes(pair, "value", &arena, &(size_t){ 0 });
        if (!value)
            return problem_set(problem, 504, "outcome_unknown",
                               "can't read the transaction's receipt (the record of whether it was applied) from etcd");
        *revision = etcd_get_number(pair, "mod_revision");
        if (!strcmp(value, receipt->value))
            return 0;
    }
    return problem_set(problem, 503, "unavailable", "a concurrent change interfered with this write; try again");
}

/* peer_report.c - signs and checks reports, see peers.h */
#include "node/acme/peers.h"

#include <inttypes.h>
#include <nettle/hmac.h>
#include <nettle/memops.h>
#include <string.h>

#include "common/base/hex.h"
#include "common/product/gateway.h"

#define HMAC_LINE_BYTES (2 * SHA256_DIGEST_SIZE + 1)

static void sign(const char *key, const char *id, const char *nonce, struct json_span body, char line[HMAC_LINE_BYTES])
{
    struct hmac_sha256_ctx hmac;
    uint8_t digest[SHA256_DIGEST_SIZE];
    hmac_sha256_set_key(&hmac, strlen(key), (const uint8_t *)key);
    hmac_sha256_update(&hmac, strlen(id) + 1, (const uint8_t *)id);
    hmac_sha256_update(&hmac, strlen(nonce) + 1, (const uint8_t *)nonce);
    hmac_sha256_update(&hmac, body.length, (const uint8_t *)body.bytes);
    hmac_sha256_digest(&hmac, sizeof digest, digest);
    hex_write(digest, sizeof digest, line);
    line[HMAC_LINE_BYTES - 1] = '\n';
}

void peer_report_write(const struct record *record, int64_t sender, const char *peer_key, const char *nonce,
                       struct buffer *text)
{
    buffer_extend(text, HMAC_LINE_BYTES);
    size_t begin = text->length;
    buffer_printf(text, "{\"sender\":%" PRId64 ",\"leader\":%s,\"claimed_ms\":%" PRId64 ",", sender,
                  record->is_leader ? "true" : "false", record->claimed_ms);
    order_state_write(&record->orders, text);
    buffer_add(text, "}");
    if (!text->failed)
        sign(peer_key, record->id, nonce, (struct json_span){ text->data + begin, text->length - begin },
             text->data + begin - HMAC_LINE_BYTES);
}

bool peer_report_read(const struct buffer *text, const struct record *record, const char *peer_key, const char *nonce,
                      struct peer_report *report)
{
    JSON_MEMBERS(members, sender, leader, claimed_ms);
    char expected[HMAC_LINE_BYTES];
    struct problem ignored;
    *report = (struct peer_report){ 0 };
    if (text->length < HMAC_LINE_BYTES)
        return false;
    const struct json_span body = { text->data + HMAC_LINE_BYTES, text->length - HMAC_LINE_BYTES };
    sign(peer_key, record->id, nonce, body, expected);
    if (!memeql_sec(expected, text->data, sizeof expected) || json_members_take(body, members.all, NULL, &ignored))
        return false;
    report->sender = record_read_number(&members.sender);
    report->is_leader = json_member_is_boolean(&members.leader, true);
    report->claimed_ms = record_read_number(&members.claimed_ms);
    return order_state_read(body, record->key, &report->orders);
}

const char *peer_report_open_advice(const char *message, const char *peer_key)
{
    char expected[HMAC_LINE_BYTES];
    if (strlen(message) < HMAC_LINE_BYTES)
        return NULL;
    sign(peer_key, GATEWAY_RENEW_PATH, message + HMAC_LINE_BYTES, (struct json_span){ "", 0 }, expected);
    return memeql_sec(expected, message, HMAC_LINE_BYTES - 1) ? message + HMAC_LINE_BYTES : NULL;
}

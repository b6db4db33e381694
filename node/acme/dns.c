/* dns.c - writes a question for DNS, and reads its answer; see lookup.h */
#include "node/acme/lookup.h"

#include <ctype.h>
#include <resolv.h>
#include <string.h>

#define FLAG_ANSWER 0x8000
#define FLAG_AUTHORITATIVE 0x0400
#define FLAG_RECURSION 0x0100
#define CODE_MASK 0x000f

/* Where the fields of the header are, and those of a record behind its name. */
enum { HEADER_FLAGS = 2, HEADER_QUESTIONS = 4, HEADER_ANSWERS = 6 };
enum { RECORD_CLASS = 2, RECORD_LENGTH = 8 };

static uint8_t *put_words(uint8_t *at, const uint16_t *words, size_t bytes)
{
    for (size_t i = 0; i < bytes / sizeof *words; i++) {
        *at++ = (uint8_t)(words[i] >> 8);
        *at++ = (uint8_t)words[i];
    }
    return at;
}

static uint16_t word_at(const uint8_t *at)
{
    return (uint16_t)(at[0] << 8 | at[1]);
}

/* Returns the end; NULL for a name that DNS can't have. */
static uint8_t *put_question(uint8_t *at, const char *name, ns_type type)
{
    const uint16_t kind[] = { (uint16_t)type, ns_c_in };
    if (strlen(name) + 2 > NS_MAXCDNAME)
        return NULL;
    while (*name) {
        size_t length = strcspn(name, ".");
        if (!length || length > NS_MAXLABEL)
            return NULL;
        *at++ = (uint8_t)length;
        at = mempcpy(at, name, length);
        name += length + (name[length] == '.');
    }
    *at++ = 0;
    return put_words(at, kind, sizeof kind);
}

/* Without the record OPT (RFC 6891), an answer has room for about 30 addresses. */
size_t dns_write_query(const char *name, ns_type type, uint16_t id, uint8_t query[DNS_QUERY_BYTES_MAX])
{
    const uint16_t header[] = { id, FLAG_RECURSION, 1, 0, 0, 1 };
    static const uint16_t option[] = { ns_t_opt, DNS_ANSWER_BYTES_MAX, 0, 0, 0 };
    uint8_t *at = put_question(put_words(query, header, sizeof header), name, type);
    if (!at)
        return 0;
    *at++ = 0;
    return (size_t)(put_words(at, option, sizeof option) - query);
}

/* Returns where the records begin; 0 if the message has another question. */
static size_t pass_question(const char *name, ns_type type, const uint8_t *message, size_t length)
{
    uint8_t question[DNS_QUERY_BYTES_MAX];
    const uint8_t *end = put_question(question, name, type);
    size_t at = NS_HFIXEDSZ;
    if (!end || word_at(message + HEADER_QUESTIONS) != 1)
        return 0;
    for (const uint8_t *expected = question; expected < end; expected++)
        if (at == length || tolower(message[at++]) != tolower(*expected))
            return 0;
    return at;
}

/* The result may lie beyond the message. */
static size_t pass_name(const uint8_t *message, size_t length, size_t at)
{
    while (at < length && message[at] && !(message[at] & NS_CMPRSFLGS))
        at += 1u + message[at];
    return at + (at < length && message[at] ? 2 : 1);
}

static void take_name(const uint8_t *message, size_t length, const uint8_t *at, char name[DNS_NAME_BYTES])
{
    if (dn_expand(message, message + length, at, name, DNS_NAME_BYTES) < 0)
        *name = '\0';
}

/* The record lies within the message. */
static void take_record(const uint8_t *message, size_t length, const uint8_t *record, struct dns_answer *answer)
{
    const uint8_t *data = record + NS_RRFIXEDSZ;
    unsigned type = word_at(record), bytes = word_at(record + RECORD_LENGTH);
    if (type == ns_t_a && bytes == NS_INADDRSZ)
        memcpy(&answer->addresses[answer->count++], data, bytes);
    else if (type == ns_t_aaaa && bytes == NS_IN6ADDRSZ && answer->ipv6_count < DNS_IPV6_ADDRESSES_MAX)
        memcpy(&answer->ipv6_addresses[answer->ipv6_count++], data, bytes);
    else if (type == ns_t_cname)
        take_name(message, length, data, answer->canonical_name);
    else if (type == ns_t_ns)
        take_name(message, length, data, answer->name_server);
}

bool dns_read_answer(const char *name, ns_type type, const uint8_t *message, size_t length, struct dns_answer *answer)
{
    size_t at = length < NS_HFIXEDSZ ? 0 : pass_question(name, type, message, length);
    if (!at || !(word_at(message + HEADER_FLAGS) & FLAG_ANSWER))
        return false;
    answer->id = word_at(message);
    answer->code = word_at(message + HEADER_FLAGS) & CODE_MASK;
    answer->is_authoritative = word_at(message + HEADER_FLAGS) & FLAG_AUTHORITATIVE;
    answer->count = answer->ipv6_count = 0;
    *answer->canonical_name = *answer->name_server = '\0';
    for (unsigned left = word_at(message + HEADER_ANSWERS); left && answer->count < DNS_ADDRESSES_MAX; left--) {
        at = pass_name(message, length, at);
        if (at + NS_RRFIXEDSZ > length)
            return false;
        const uint8_t *record = message + at;
        size_t data_bytes = word_at(record + RECORD_LENGTH);
        if ((at += NS_RRFIXEDSZ + data_bytes) > length)
            return false;
        if (word_at(record + RECORD_CLASS) == ns_c_in)
            take_record(message, length, record, answer);
    }
    return true;
}

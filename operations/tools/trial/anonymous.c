/* anonymous.c - texts without what identifies an account, see anonymous.h */
#include "operations/tools/trial/anonymous.h"

#include <ctype.h>
#include <inttypes.h>
#include <locale.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <wctype.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/base/utf8.h"

/* With so many on record, each new word is replaced, whoever uses it, and all new addresses share one substitute. */
#define WORDS_MAX 200000
#define ADDRESSES_MAX 65535
/* Longer words are not remembered, and always replaced. */
#define WORD_BYTES_MAX 128
/* Longer texts are omitted, which also bounds the work on one. */
#define TEXT_BYTES_MAX 8192

enum verdict {
    UNDECIDED,
    KEPT,
    REPLACED,
    REPLACED_IN_VALUES, /* a word of somebody's description: messages need "the" and "server" too */
};

struct anonymous {
    unsigned char key[32];
    locale_t unicode; /* 0: the system has none, and only ASCII has cases */
    json_object *fixed;
    json_object *stems;                /* [word], see anonymous_replace_as_stems */
    json_object *words;                /* {word, see fold_case: enum verdict} */
    json_object *addresses, *networks; /* {original: its number} */
};

/* The work on one text. */
struct rewriting {
    struct anonymous *anonymous;
    struct buffer result;
    bool has_spaces;
};

/* Words that identify nobody: those of the clouds that stand where names do, and the marks of other deployments. */
static const char common_words[] =
    "http https www com net internal googleapis gserviceaccount amazonaws azure management microsoft compute v1 arn "
    "aws ec2 iam sts sns logs elasticloadbalancing loadbalancer targetgroup listener log-group instance-profile role "
    "roles assumed-role user root serviceaccount deleted default local global none all true false enabled disabled "
    "name nic0 tcp udp api-version address balancer disk firewall gateway group instance interface network node route "
    "server subnet memories memories-address memories-data memories-deployment memories-key memories-members "
    "memories-region memories-root memories-runs memories-secrets memories-token user-data";

/* ---- Substitutes ---- */

/* Bytes that depend on the key and the text alone. */
static void derive(struct rewriting *rewriting, const char *text, size_t length, void *bytes, size_t count)
{
    EVP_MD_CTX *hash = EVP_MD_CTX_new();
    if (!hash || !EVP_DigestInit_ex(hash, EVP_shake128(), NULL) ||
        !EVP_DigestUpdate(hash, rewriting->anonymous->key, sizeof rewriting->anonymous->key) ||
        !EVP_DigestUpdate(hash, text, length) || !EVP_DigestFinalXOF(hash, bytes, count))
        rewriting->result.failed = true;
    EVP_MD_CTX_free(hash);
}

static void add_omitted(struct rewriting *rewriting, const char *text, size_t length)
{
    uint32_t number = 0;
    derive(rewriting, text, length, &number, sizeof number);
    buffer_printf(&rewriting->result, "omitted-%08" PRIx32, number);
}

/* Writes `length` bytes that are the same for a text in either case. They are only for comparing: each letter keeps its
 * number of bytes. */
static void fold_case(const struct anonymous *anonymous, char *to, const char *text, size_t length)
{
    for (size_t at = 0, bytes; at < length; at += bytes) {
        bytes = anonymous->unicode ? utf8_present_bytes(text + at, length - at) : 1;
        if (bytes == 1) {
            to[at] = (char)tolower((unsigned char)text[at]);
            continue;
        }
        wint_t letter = (unsigned char)text[at] & (0x7Fu >> bytes);
        for (size_t i = 1; i < bytes; i++)
            letter = letter << 6 | ((unsigned char)text[at + i] & 0x3Fu);
        letter = towupper_l(letter, anonymous->unicode);
        for (size_t i = 0; i < bytes; i++, letter >>= 7)
            to[at + i] = (char)(0x80u | (letter & 0x7Fu));
    }
}

/* Digits for digits and letters for letters. The case has no influence on which, because Azure changes it freely. */
static void add_scrambled(struct rewriting *rewriting, const char *text, size_t length)
{
    char *to = buffer_extend(&rewriting->result, length);
    if (!to)
        return;
    fold_case(rewriting->anonymous, to, text, length);
    int letters = length >= 8 && strspn(to, "0123456789abcdef-") == length ? 6 : 26;
    derive(rewriting, to, length, to, length);
    for (size_t i = 0; i < length; i++) {
        unsigned char original = (unsigned char)text[i], random = (unsigned char)to[i];
        if (isdigit(original))
            to[i] = (char)('1' + random % 9);
        else if (isalpha(original) || original >= 0x80)
            to[i] = (char)((isupper(original) ? 'A' : 'a') + random % letters);
        else
            to[i] = text[i];
    }
}

/* Counts from 1 in the order of appearance; 0 for all behind the last. */
static int number_of(struct rewriting *rewriting, json_object *numbers, const char *text, size_t length, int last)
{
    const char *name = SHORT_TEXT(64, "%.*s", (int)length, text);
    int count = json_object_object_length(numbers);
    if (!json_get(numbers, name) && count < last && json_set_int(numbers, name, count + 1))
        rewriting->result.failed = true;
    return (int)json_get_int(numbers, name, 0);
}

/* Public ones come from 198.18.0.0/15 (RFC 2544). A private one moves with its /16, so that it stays in its subnet. */
static void add_ipv4(struct rewriting *rewriting, const char *text, size_t length)
{
    char *rest;
    long first = strtol(text, &rest, 10), second = strtol(rest + 1, &rest, 10);
    size_t network = (size_t)(rest - text);
    bool is_everybodys = first == 0 || first == 127 || (first == 169 && second == 254) || (first == 10 && second == 0);
    if (is_everybodys) {
        buffer_add_bytes(&rewriting->result, text, length);
    } else if (first == 10 || (first == 172 && second / 16 == 1) || (first == 192 && second == 168)) {
        int number = number_of(rewriting, rewriting->anonymous->networks, text, network, 254);
        buffer_printf(&rewriting->result, "10.%d%.*s", 255 - number, (int)(length - network), rest);
    } else {
        int number = number_of(rewriting, rewriting->anonymous->addresses, text, length, ADDRESSES_MAX);
        buffer_printf(&rewriting->result, "198.18.%d.%d", number / 256, number % 256);
    }
}

static void add_ipv6(struct rewriting *rewriting, const char *text, size_t length)
{
    int number = number_of(rewriting, rewriting->anonymous->addresses, text, length, ADDRESSES_MAX);
    buffer_printf(&rewriting->result, "2001:db8:%x::", (unsigned)number);
}

/* ---- Words ---- */

static enum verdict first_verdict(const struct rewriting *rewriting, enum anonymous_kind kind)
{
    if (kind == ANONYMOUS_TERM || kind == ANONYMOUS_SENT)
        return KEPT;
    if (kind == ANONYMOUS_PROSE || kind == ANONYMOUS_MESSAGE)
        return UNDECIDED;
    return rewriting->has_spaces ? REPLACED_IN_VALUES : REPLACED;
}

/* Looks a word up, and decides on a new one. */
static enum verdict judge(struct rewriting *rewriting, const char *text, size_t length, enum anonymous_kind kind)
{
    json_object *words = rewriting->anonymous->words;
    char word[WORD_BYTES_MAX + 1] = "";
    if (length > WORD_BYTES_MAX)
        return REPLACED;
    fold_case(rewriting->anonymous, word, text, length);
    enum verdict known = (enum verdict)json_get_int(words, word, UNDECIDED), first = first_verdict(rewriting, kind);
    if (known == UNDECIDED && json_object_object_length(words) >= WORDS_MAX)
        return REPLACED;
    bool changes =
        known == UNDECIDED || kind == ANONYMOUS_ACCOUNT || (known == REPLACED_IN_VALUES && first == REPLACED);
    if (!changes || first == UNDECIDED)
        return known;
    if (json_set_int(words, word, first))
        rewriting->result.failed = true;
    return first;
}

static bool stays(struct rewriting *rewriting, const char *text, size_t length, enum anonymous_kind kind)
{
    bool is_number = strspn(text, "0123456789-") >= length;
    if (is_number && kind == ANONYMOUS_SENT)
        judge(rewriting, text, length, kind); /* it may come back in a tag */
    if (is_number && (kind != ANONYMOUS_TAG || length < 4))
        return true;
    enum verdict verdict = judge(rewriting, text, length, kind);
    if (kind == ANONYMOUS_PROSE || kind == ANONYMOUS_MESSAGE)
        return verdict != REPLACED;
    return kind == ANONYMOUS_TERM || verdict == KEPT;
}

/* The length of the id, or of the longest stem, that begins here. */
static size_t identifying_part(const struct anonymous *anonymous, const char *text, enum anonymous_kind kind)
{
    size_t longest = form_id(text);
    char folded[WORD_BYTES_MAX + 1] = "";
    fold_case(anonymous, folded, text, strnlen(text, WORD_BYTES_MAX));
    json_each_string_while(anonymous->stems, stem, kind != ANONYMOUS_TERM) {
        size_t length = strlen(stem);
        if (length > longest && text_begins_with(folded, stem) && !isalnum((unsigned char)text[length]))
            longest = length;
    }
    return longest;
}

/* A word that stays may have a part that must not: "123456789012-compute". */
static void add_without_ids(struct rewriting *rewriting, const char *text, size_t length, enum anonymous_kind kind)
{
    for (size_t i = 0; i < length;) {
        size_t id =
            !i || !isalnum((unsigned char)text[i - 1]) ? identifying_part(rewriting->anonymous, text + i, kind) : 0;
        if (id)
            add_scrambled(rewriting, text + i, id);
        else
            buffer_add_bytes(&rewriting->result, text + i, 1);
        i += id ? id : 1;
    }
}

static void add_word(struct rewriting *rewriting, const char *text, size_t length, enum anonymous_kind kind)
{
    size_t prefix = form_id_prefix(text);
    if (!prefix && stays(rewriting, text, length, kind)) {
        add_without_ids(rewriting, text, length, kind);
        return;
    }
    buffer_add_bytes(&rewriting->result, text, prefix);
    add_scrambled(rewriting, text + prefix, length - prefix);
}

/* Each take_ function adds what begins at `text` to the result, and returns its length; 0: there is none. */

static size_t take_word_or_sign(struct rewriting *rewriting, const char *text, enum anonymous_kind kind)
{
    size_t word = form_word(text), sign = form_escape(text) ? 3 : 1;
    if (word)
        add_word(rewriting, text, word, kind);
    else
        buffer_add_bytes(&rewriting->result, text, sign);
    return word ? word : sign;
}

static void add_words(struct rewriting *rewriting, const char *text, size_t length, enum anonymous_kind kind)
{
    for (size_t i = 0; i < length;)
        i += take_word_or_sign(rewriting, text + i, kind);
}

/* ---- Names of several words ---- */

static void add_part(struct rewriting *rewriting, const char *text, size_t length, enum anonymous_kind kind);

/* The kind of a name within a text of this kind. */
static enum anonymous_kind kind_of_name(enum anonymous_kind kind)
{
    return kind == ANONYMOUS_SENT || kind == ANONYMOUS_TAG ? kind : ANONYMOUS_RECEIVED;
}

static void add_project(struct rewriting *rewriting, const char *text, size_t length)
{
    const char *dot = memrchr(text, '.', length);
    size_t domain = dot ? (size_t)(dot - text) : 0, top_level = dot ? 1 + form_word(dot + 1) : 0;
    bool has_public_images = text_begins_with(text, "ubuntu-os-cloud/") || text_begins_with(text, "debian-cloud/");
    add_words(rewriting, text, domain, ANONYMOUS_ACCOUNT);
    add_words(rewriting, text + domain, top_level, ANONYMOUS_RECEIVED);
    add_words(rewriting, text + domain + top_level, length - domain - top_level,
              has_public_images ? ANONYMOUS_TERM : ANONYMOUS_ACCOUNT);
}

static size_t take_email(struct rewriting *rewriting, const char *text, enum anonymous_kind kind)
{
    static const char robots[] = ".gserviceaccount.com"; /* memories names those of its nodes itself */
    size_t length = form_email(text);
    bool is_robot = memmem(text, length, robots, strlen(robots));
    add_words(rewriting, text, length, is_robot ? kind_of_name(kind) : ANONYMOUS_TAG);
    return length;
}

/* The vendors' own hosts are manuals, services and mirrors. */
static void add_host(struct rewriting *rewriting, const char *text, size_t length, enum anonymous_kind kind)
{
    static const char *const vendors[] = { "*.amazon.com",    "*.google.com",     "*.googleapis.com",
                                           "*.microsoft.com", "portal.azure.com", "aka.ms",
                                           "*.ubuntu.com",    "*.debian.org",     NULL };
    AUTO_FREE char *host = strndup(text, length);
    add_words(rewriting, text, length, host && form_matches(host, vendors) ? kind : ANONYMOUS_RECEIVED);
}

/* The length of what a path has before its first name; 0: it is no path. Azure does not keep the case of ids. */
static size_t path_root(const char *text)
{
    static const char *const roots[] = { "projects/", "subscriptions/", "Microsoft.Management/managementGroups/" };
    for (size_t i = 0; i < ARRAY_COUNT(roots); i++)
        if (!strncasecmp(text, roots[i], strlen(roots[i])))
            return strlen(roots[i]);
    return 0;
}

/* In the path of a resource, collections and names take turns: projects/NAME/zones/NAME/disks/NAME. */
static size_t take_path(struct rewriting *rewriting, const char *text, enum anonymous_kind kind)
{
    static const char *const unpaired[] = { "global/*", "aggregated/*", NULL };
    static const char *const of_terms[] = { "zones/*",        "regions/*",   "locations/*", "providers/*",
                                            "machineTypes/*", "diskTypes/*", NULL };
    const char *at = text + path_root(text), *collection = NULL;
    if (at == text)
        return 0;
    buffer_add_bytes(&rewriting->result, text, (size_t)(at - text));
    add_project(rewriting, at, form_project(at));
    for (at += form_project(at); *at == '/'; at += form_segment(at)) {
        buffer_add_bytes(&rewriting->result, at++, 1);
        bool is_term = kind != ANONYMOUS_TAG && (!collection || form_matches(collection, of_terms));
        add_part(rewriting, at, form_segment(at), is_term ? ANONYMOUS_TERM : kind_of_name(kind));
        if (!text_begins_with(at, "family/"))
            collection = collection || form_matches(at, unpaired) ? NULL : at;
    }
    return (size_t)(at - text);
}

/* "&sig=…" in a URL. */
static size_t take_secret_parameter(struct rewriting *rewriting, const char *text)
{
    size_t equals = *text == '?' || *text == '&' ? 1 + strcspn(text + 1, "=& ") : 0;
    if (!equals || text[equals] != '=')
        return 0;
    const char *name = SHORT_TEXT(WORD_BYTES_MAX, "%.*s", (int)equals - 1, text + 1);
    if (!form_names_secret(name))
        return 0;
    size_t length = strcspn(text + equals + 1, "& \"'\n");
    add_words(rewriting, text, equals + 1, ANONYMOUS_TERM);
    add_omitted(rewriting, text + equals + 1, length);
    return equals + 1 + length;
}

/* The longest that fits. It must stand alone: "prod" is not found in "products". */
static size_t take_fixed(struct rewriting *rewriting, const char *text)
{
    size_t longest = 0;
    const char *instead = "";
    json_each_member(rewriting->anonymous->fixed, original, value) {
        const char *rest = text_after(text, original);
        if (rest && !isalnum((unsigned char)*rest) && strlen(original) > longest) {
            longest = strlen(original);
            instead = json_object_get_string(value);
        }
    }
    buffer_add(&rewriting->result, instead);
    return longest;
}

/* ---- Texts ---- */

static size_t take_form(struct rewriting *rewriting, const char *text, enum anonymous_kind kind)
{
    bool is_sentence = kind == ANONYMOUS_MESSAGE || kind == ANONYMOUS_PROSE;
    /* The URLs in memories' own sentences lead to manuals. */
    bool may_locate_others = kind == ANONYMOUS_MESSAGE || kind == ANONYMOUS_TERM ||
                             (kind == ANONYMOUS_PROSE && text_begins_with(text, "arn:"));
    /* Single quotes in memories' own sentences are a cloud's. */
    bool may_quote_others = kind == ANONYMOUS_MESSAGE || (kind == ANONYMOUS_PROSE && *text == '\'');
    size_t length;
    if ((length = form_secret(text)) || (is_sentence && *text != '/' && (length = form_blob(text))))
        add_omitted(rewriting, text, length);
    else if ((length = form_ipv4(text)))
        add_ipv4(rewriting, text, length);
    else if ((length = form_ipv6(text)))
        add_ipv6(rewriting, text, length);
    else if ((length = form_time(text)))
        buffer_add_bytes(&rewriting->result, text, length);
    else if (is_sentence && (length = form_host(text)))
        add_host(rewriting, text, length, kind);
    else if ((may_quote_others && (length = form_quoted(text))) || (may_locate_others && (length = form_locator(text))))
        add_part(rewriting, text, length, ANONYMOUS_RECEIVED);
    return length;
}

static size_t take_next(struct rewriting *rewriting, const char *text, enum anonymous_kind kind)
{
    size_t length = take_path(rewriting, text, kind);
    length = length ? length : take_fixed(rewriting, text);
    length = length ? length : take_secret_parameter(rewriting, text);
    length = length ? length : take_email(rewriting, text, kind);
    length = length ? length : take_form(rewriting, text, kind);
    return length ? length : take_word_or_sign(rewriting, text, kind);
}

static void add_part(struct rewriting *rewriting, const char *text, size_t length, enum anonymous_kind kind)
{
    AUTO_FREE char *part = strndup(text, length);
    rewriting->result.failed |= !part;
    for (const char *at = part; at && *at;)
        at += take_next(rewriting, at, kind);
}

char *anonymous_text(struct anonymous *anonymous, const char *text, enum anonymous_kind kind)
{
    bool is_sentence = kind == ANONYMOUS_MESSAGE || kind == ANONYMOUS_PROSE;
    struct rewriting rewriting = { .anonymous = anonymous, .has_spaces = !is_sentence && strchr(text, ' ') };
    size_t length = strlen(text);
    bool is_file = !is_sentence && strchr(text, '\n');
    if ((kind == ANONYMOUS_SECRET && length) || is_file || (length > TEXT_BYTES_MAX && kind != ANONYMOUS_PROSE))
        add_omitted(&rewriting, text, length);
    else if (kind == ANONYMOUS_ACCOUNT)
        add_project(&rewriting, text, length);
    else
        add_part(&rewriting, text, length, kind);
    return buffer_take(&rewriting.result);
}

/* ---- The table ---- */

struct anonymous *anonymous_new(void)
{
    struct anonymous *anonymous = calloc(1, sizeof *anonymous);
    if (!anonymous)
        return NULL;
    arc4random_buf(anonymous->key, sizeof anonymous->key);
    anonymous->unicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
    anonymous->fixed = json_object_new_object();
    anonymous->words = json_object_new_object();
    anonymous->addresses = json_object_new_object();
    anonymous->networks = json_object_new_object();
    bool is_whole = anonymous->fixed && anonymous->words && anonymous->addresses && anonymous->networks;
    AUTO_FREE char *learned = is_whole ? anonymous_text(anonymous, common_words, ANONYMOUS_TERM) : NULL;
    if (learned)
        return anonymous;
    anonymous_free(anonymous);
    return NULL;
}

void anonymous_free(struct anonymous *anonymous)
{
    if (!anonymous)
        return;
    if (anonymous->unicode)
        freelocale(anonymous->unicode);
    json_object_put(anonymous->fixed);
    json_object_put(anonymous->stems);
    json_object_put(anonymous->words);
    json_object_put(anonymous->addresses);
    json_object_put(anonymous->networks);
    explicit_bzero(anonymous->key, sizeof anonymous->key);
    free(anonymous);
}

int anonymous_replace_as_stems(struct anonymous *anonymous)
{
    json_replace(&anonymous->stems, json_object_new_array());
    int failed = 0;
    json_each_member(anonymous->words, word, verdict) {
        if (json_object_get_int(verdict) == REPLACED)
            failed |= json_add_string(anonymous->stems, word);
    }
    return failed;
}

int anonymous_add_fixed(struct anonymous *anonymous, json_object *fixed)
{
    return json_set_all(anonymous->fixed, fixed);
}

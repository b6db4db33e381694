/* operators.c - who reaches the ports by which memories manages a cloud's nodes, see preparation.h */
#include "plugins/common/cloud/prepare/preparation.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/common/openings.h"
#include <memories/kit/team.h>

#define EVERYBODY "0.0.0.0/0"

/* Answers with the caller's address, and nothing else. */
#define ADDRESS_URL "https://checkip.amazonaws.com"
#define ADDRESS_VARIABLE "MEMORIES_ADDRESS_URL"
#define ADDRESS_TIMEOUT_MS 3000
#define ADDRESS_BYTES_MAX 256

/* From which networks without public addresses are reached: VPCs and VPNs use those of RFC 6598 too. */
static const char *const private_ranges[] = { "10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16" };

/* ---- The rules ---- */

int operators_admit(json_object *spec, json_object *choices)
{
    json_object *chosen = json_get_array(choices, "operators");
    return chosen ? openings_admit(spec, chosen) : 0;
}

/* ---- This machine's address ---- */

/* Whether the internet may lead to it. */
static bool is_public(uint32_t address)
{
    static const struct block others[] = {
        { 0x00000000, 8 },  { 0x0a000000, 8 },  { 0x64400000, 10 }, { 0x7f000000, 8 },  { 0xa9fe0000, 16 },
        { 0xac100000, 12 }, { 0xc0000000, 24 }, { 0xc0a80000, 16 }, { 0xc6120000, 15 }, { 0xe0000000, 3 },
    };
    for (size_t i = 0; i < ARRAY_COUNT(others); i++)
        if (block_contains(others[i], address))
            return false;
    return true;
}

/* "198.51.100.7/32" out of an answer that consists of one public IPv4 address; false: it is anything else. */
static bool operators_read_address(const char *answer, char block[BLOCK_TEXT_BYTES])
{
    char text[BLOCK_TEXT_BYTES];
    size_t length = answer ? strlen(answer) : 0;
    uint32_t address;
    while (length && isspace((unsigned char)answer[length - 1]))
        length--;
    if (!length || length >= sizeof text)
        return false;
    memcpy(text, answer, length);
    text[length] = '\0';
    if (!block_address_parse(text, &address) || !is_public(address))
        return false;
    block_format((struct block){ address, 32 }, block);
    return true;
}

/* Straight to it, as requests to nodes go: a proxy has an address of its own. */
static int32_t ask_address(struct preparation *preparation, const char *url)
{
    struct url_place place = url_read(url);
    if (!place.length || (!place.is_https && !url_is_loopback(url)))
        return plugin_fail(
            preparation->call, MEMORIES_INVALID, ADDRESS_VARIABLE,
            "use the form https://host/path, or set an empty value to disable the lookup",
            "\"%s\" is not a valid https URL for the service that reports this computer's public address", url);
    struct memories_http_request *request = plugin_allocate(preparation->call, sizeof *request);
    const char *target = plugin_format(preparation->call, "%.*s:%u", (int)place.length, place.host, place.port);
    if (!request || !target)
        return plugin_no_memory(preparation->call);
    *request = (struct memories_http_request){
        .size = sizeof *request,
        .timeout_ms = ADDRESS_TIMEOUT_MS,
        .max_response_bytes = ADDRESS_BYTES_MAX,
        .method = "GET",
        .url = url,
        .connect_to = target,
    };
    preparation->address_url = url;
    plugin_http_along(request, &preparation->address);
    return MEMORIES_OK;
}

/* ---- Whether there is anything to ask ---- */

static json_object *asked_operators(const struct preparation *preparation)
{
    return json_get_array(json_get_object(preparation->spec, "operators"), "source_ranges");
}

/* Whether these rules become any: an existing firewall stays as it is. */
static bool has_firewall(const struct preparation *preparation)
{
    const char *key = preparation->terms->firewall_key;
    return !key || !json_get(preparation->cloud->config, key);
}

static bool has_openings(const struct preparation *preparation)
{
    return has_firewall(preparation) && openings_count(preparation->spec);
}

/* A deployment keeps those whom it lets in until it is updated. */
static bool is_kept(const struct preparation *preparation)
{
    static const char *const changing[] = { "update", "recover", "admit", NULL };
    return preparation->earlier && (!preparation->reason || !text_is_listed(preparation->reason, changing));
}

int32_t operators_ask(struct preparation *preparation)
{
    const char *url = secure_getenv(ADDRESS_VARIABLE);
    if (!has_openings(preparation) || asked_operators(preparation) || is_kept(preparation) ||
        !preparation_has_public_nodes(preparation))
        return MEMORIES_OK;
    if (!url && preparation->terms->is_in_internet(preparation))
        url = ADDRESS_URL;
    return url && *url ? ask_address(preparation, url) : MEMORIES_OK;
}

/* ---- What is told ---- */

/* "tcp 22, 80 (allow-web)" */
static void append_rule(struct buffer *text, json_object *rule)
{
    const char *protocol = json_get_string(rule, "protocol"), *name = json_get_string(rule, "name");
    json_object *ports = json_get_array(rule, "ports");
    buffer_printf(text, "%s%s", text->length ? "; " : "", protocol ? protocol : "all");
    for (size_t i = 0; i < json_count(ports); i++)
        buffer_printf(text, "%s%s", i ? ", " : " ", json_string_at(ports, i));
    buffer_printf(text, " (%s)", name ? name : "a rule without a name");
}

/* Adds a note for each port of a new deployment that is open to the whole internet. */
static void note_openings(struct preparation *preparation)
{
    json_object *firewall = json_get_object(json_get_object(preparation->spec, "network"), "firewall");
    struct buffer text = plugin_buffer(preparation->call);
    json_each(json_get_array(firewall, "rules"), rule) {
        json_object *sources = json_get_array(rule, "source_ranges");
        if (json_has_string(sources, EVERYBODY) || json_has_string(sources, "::/0"))
            append_rule(&text, rule);
    }
    const char *openings = buffer_text(&text);
    if (openings && *openings)
        preparation_note(preparation, "firewall",
                         "open to the whole internet: %s. To restrict access, add rules with source_ranges to "
                         "config.network.security.rules",
                         openings);
}

/* "198.51.100.7, 10.0.0.0/8": a block of one address is that address. */
static const char *list_blocks(struct preparation *preparation, json_object *blocks, json_object *except)
{
    struct buffer text = plugin_buffer(preparation->call);
    json_each_string(blocks, block) {
        const char *slash = strchr(block, ':') ? NULL : strstr(block, "/32");
        if (!json_has_string(except, block))
            buffer_printf(&text, "%s%.*s", text.length ? ", " : "", (int)(slash ? slash - block : (long)strlen(block)),
                          block);
    }
    return buffer_text(&text);
}

static void note_operators(struct preparation *preparation, json_object *chosen)
{
    json_object *before = json_get_array(preparation->earlier, "operators");
    struct buffer text = plugin_buffer(preparation->call);
    for (size_t i = 0; i < openings_count(preparation->spec); i++)
        append_rule(&text, openings_rule(preparation->spec, i));
    const char *rules = buffer_text(&text), *now = list_blocks(preparation, chosen, NULL);
    /* Without any other such port, that of a login key may have been closed so far. */
    bool was_open = openings_count(preparation->spec) > 1 || !json_get(preparation->spec, "login_key");
    const char *earlier = before ? list_blocks(preparation, before, chosen) : was_open ? "everybody" : "";
    if (!rules || !now || !earlier)
        return; /* remembered by the texts */
    if (!asked_operators(preparation))
        preparation_note(preparation, "firewall",
                         "from outside the network, only %s can reach: %s. To allow other addresses, add them to "
                         "config.network.operators",
                         now, rules);
    if (text_equals(preparation->reason, "update") && !json_object_equal(before, chosen))
        preparation_note(preparation, "firewall", "%s: access is open to %s from now on%s%s", rules, now,
                         *earlier ? ", and no longer to " : "", earlier);
}

/* No route leads into a network that is only being created, unless somebody adds one meanwhile. */
static void note_no_way_in(struct preparation *preparation)
{
    const char *existing_key = preparation->terms->existing_key;
    if (!openings_count(preparation->spec) || preparation_has_public_nodes(preparation) ||
        json_get(preparation->cloud->config, existing_key))
        return;
    preparation_note(
        preparation, "network",
        "this machine has no route to the new network, whose nodes have no public addresses: deploy can't reach the "
        "nodes unless you connect the network (VPN, peering) while it waits. List reachable subnets in config.%s, or "
        "keep network.public_ip enabled",
        existing_key);
}

/* ---- The choice ---- */

static int add_unless_held(json_object *ranges, const char *cidr)
{
    struct block block, range;
    if (!block_parse(cidr, &block))
        return 0;
    for (size_t i = 0; i < json_count(ranges); i++)
        if (block_parse(json_string_at(ranges, i), &range) && block_holds(range, block))
            return 0;
    return json_add_string(ranges, cidr);
}

/* Private addresses, and the network's own, which may be others. Of a network that was there already only the subnets
 * are known. */
static json_object *choose_private(const struct preparation *preparation)
{
    const char *cidr = json_get_string(json_get_object(preparation->choices, "network"), "cidr");
    json_object *subnets = json_get_array(preparation->choices, "subnets");
    AUTO_JSON json_object *ranges = json_object_new_array();
    int failed = !ranges;
    for (size_t i = 0; !failed && i < ARRAY_COUNT(private_ranges); i++)
        failed = json_add_string(ranges, private_ranges[i]);
    failed = failed || add_unless_held(ranges, cidr);
    json_each_while(subnets, subnet, !failed)
        failed = add_unless_held(ranges, json_get_string(subnet, "cidr"));
    return failed ? NULL : STEAL(ranges);
}

/* *chosen stays NULL when nobody could tell this machine's address. */
static int32_t choose_address(struct preparation *preparation, json_object **chosen)
{
    char block[BLOCK_TEXT_BYTES];
    const struct memories_http_response *answer = preparation->address;
    if (!answer) { /* the cloud was asked for nothing */
        int32_t code = plugin_http(preparation->call, NULL, 0, NULL);
        if (code)
            return code;
        answer = preparation->address;
    }
    if (answer && answer->status == 200 && operators_read_address(answer->body, block)) {
        *chosen = json_object_new_array();
        return json_add_string(*chosen, block) ? plugin_no_memory(preparation->call) : MEMORIES_OK;
    }
    const char *reason = !answer || answer->status == 200 ? "the response contains no public IPv4 address"
                         : answer->status ? plugin_format(preparation->call, "HTTP status %d", answer->status)
                         : answer->error  ? answer->error
                                          : "no response";
    bool is_open = !json_get_array(preparation->earlier, "operators");
    preparation_note(preparation, "firewall",
                     "can't get this machine's public address from %s (%s), so %s. List the addresses that may "
                     "manage the nodes in config.network.operators",
                     preparation->address_url, reason ? reason : "",
                     is_open ? "the management ports are open to everybody"
                             : "the previously allowed addresses keep their access");
    if (is_open)
        preparation_stress_note(preparation);
    return MEMORIES_OK;
}

int32_t operators_choose(struct preparation *preparation)
{
    json_object *asked = asked_operators(preparation);
    AUTO_JSON json_object *chosen = NULL;
    int32_t code = MEMORIES_OK;
    if (!has_openings(preparation))
        chosen = NULL;
    else if (asked)
        chosen = json_ref(asked);
    else if (!is_kept(preparation) && !preparation_has_public_nodes(preparation))
        preparation->failed |= !(chosen = choose_private(preparation));
    else if (preparation->address_url)
        code = choose_address(preparation, &chosen);
    if (code)
        return code;
    preparation->failed |=
        plugin_admit_team(preparation->request, preparation->address_url ? chosen : NULL, preparation->choices);
    if (!chosen && has_openings(preparation))
        chosen = json_ref(json_get_array(preparation->earlier, "operators"));
    if (chosen) {
        preparation->failed |= json_set(preparation->choices, "operators", json_ref(chosen));
        preparation->failed |= operators_admit(preparation->spec, preparation->choices);
        note_operators(preparation, chosen);
    }
    if (!preparation->earlier && has_firewall(preparation))
        note_openings(preparation);
    if (!preparation->earlier) {
        note_no_way_in(preparation);
        /* What the topology has to say about nodes that are separate machines in somebody else's network. */
        preparation->failed |= json_add_all(preparation->notes, json_get_array(preparation->spec, "cloud_notes"));
    }
    return MEMORIES_OK;
}

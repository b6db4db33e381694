/* test_places.c - where the providers of clouds put nodes: subnets, addresses, zones; machines, disks and names
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/lower/resources.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/common/cloud/prepare/disks.h"
#include "plugins/common/cloud/prepare/machine.h"
#include "plugins/common/cloud/prepare/ranges.h"
#include "plugins/common/cloud/prepare/systems.h"
#include "tests/unit/support/fake_host.h"

static struct memories_call *call;
static struct cloud cloud;
static struct preparation preparation;
static json_object *request, *result;

static const char *region_of_zone(struct memories_call *any, const char *zone)
{
    (void)any;
    (void)zone;
    return NULL;
}

static int32_t check_region(struct memories_call *any, const char *region)
{
    (void)any;
    (void)region;
    return MEMORIES_OK;
}

/* Zone z3 has no "rare" machines. */
static bool is_offered(const struct preparation *any, const struct demand *demand, const char *zone)
{
    (void)any;
    return strcmp(demand->chosen_type, "rare") != 0 || strcmp(zone, "z3") != 0;
}

static const struct preparation_terms terms = {
    .type_key = "size",
    .default_type = "small",
    .existing_key = "subnet",
    .block_bits_least = 8,
    .block_bits_most = 29,
    .hosts_kept_first = 2,
    .hosts_kept_last = 2,
    .is_regional = true,
    .region_of_zone = region_of_zone,
    .check_region = check_region,
    .is_offered = is_offered,
};

static void set_up(void)
{
    fake_host_reset();
    call = fake_call_new();
    ck_assert_int_eq(plugin_init(fake_host(), call), MEMORIES_OK);
    ck_assert_int_eq(cloud_open(&cloud, "Cirrus", NULL, NULL, 1), 0);
}

static void tear_down(void)
{
    preparation_clear(&preparation);
    cloud_close(&cloud);
    json_object_put(request);
    json_object_put(result);
    fake_call_free(call);
}

/* A preflight for so many nodes whose address is known to others, and so many others, in one subnet. earlier: choices.
 */
static void begin(int fixed, int pool, const char *cidr, json_object *earlier)
{
    preparation_clear(&preparation);
    json_object_put(request);
    json_object_put(result);
    request = json_object_new_object();
    result = json_object_new_object();
    json_object *spec = json_set_new_object(request, "spec"), *network = json_set_new_object(spec, "network");
    json_object *subnet = json_add_new_object(json_set_new_array(network, "subnets"));
    json_object *nodes = json_set_new_array(spec, "nodes");
    int failed = json_set_string(subnet, "name", "net") | json_set_string(subnet, "cidr", cidr) |
                 json_set_string(json_set_new_object(network, "placement"), "region", "here");
    for (int i = 0; i < fixed + pool; i++) {
        json_object *node = json_add_new_object(nodes), *bootstrap = json_set_new_object(node, "bootstrap");
        char name[16];
        snprintf(name, sizeof name, "%s%d", i < fixed ? "m" : "w", i < fixed ? i : i - fixed);
        failed |= json_set_string(node, "name", name) | json_set_string(node, "subnet", "net") |
                  json_set_string(node, "role", i < fixed ? "member" : "worker") |
                  json_set_string(bootstrap, "text", i < fixed ? "listen %a" : "none");
    }
    failed |= earlier ? json_set(request, "choices", json_ref(earlier)) : 0;
    ck_assert_int_eq(failed, 0);
    ck_assert_int_eq(preparation_begin(&preparation, &terms, &cloud, call, request, result), 0);
    ck_assert_int_eq(preparation_choose_region(&preparation), MEMORIES_OK);
    ck_assert_int_eq(preparation_read_demands(&preparation), MEMORIES_OK);
    for (size_t i = 0; i < preparation.count; i++) {
        preparation.demands[i].chosen_type = "small";
        preparation.demands[i].architecture = "x86_64";
    }
}

static int32_t place(void)
{
    AUTO_JSON json_object *taken = addresses_taken(&preparation);
    int32_t code = subnets_choose(&preparation);
    json_object *nodes = json_set_new_object(preparation.choices, "nodes");
    for (size_t i = 0; !code && i < preparation.count; i++) {
        json_object *choice = json_set_new_object(nodes, preparation.demands[i].name);
        code = subnets_place_node(&preparation, &preparation.demands[i], taken, choice);
    }
    ck_assert_int_eq(preparation.failed, 0);
    return code ? code : ranges_check_room(&preparation);
}

/* "KEY CIDR; …" of all subnets. */
static const char *subnets(void)
{
    static char text[512];
    json_object *list = json_get_array(preparation.choices, "subnets");
    text[0] = '\0';
    for (size_t i = 0; i < json_count(list); i++)
        snprintf(text + strlen(text), sizeof text - strlen(text), "%s%s %s", i ? "; " : "",
                 json_get_string(json_at(list, i), "key"), json_get_string(json_at(list, i), "cidr"));
    return text;
}

static const char *choice_of(const char *node, const char *member)
{
    return json_get_string(json_get_object(json_get_object(preparation.choices, "nodes"), node), member);
}

/* ---- Subnets ---- */

START_TEST(one_kind_of_nodes_gets_the_whole_block)
{
    begin(3, 0, "10.0.1.0/24", NULL);
    ck_assert_int_eq(place(), MEMORIES_OK);
    ck_assert_str_eq(subnets(), "subnet/net 10.0.1.0/24");
    ck_assert_str_eq(choice_of("m0", "address"), "10.0.1.2");
    ck_assert_str_eq(choice_of("m2", "address"), "10.0.1.4");
}
END_TEST

START_TEST(two_kinds_of_nodes_share_a_block)
{
    begin(1, 2, "10.0.1.0/24", NULL);
    ck_assert_int_eq(place(), MEMORIES_OK);
    ck_assert_str_eq(subnets(), "subnet/net 10.0.1.0/25; subnet/net/pool 10.0.1.128/25");
    ck_assert_str_eq(choice_of("w1", "subnet"), "subnet/net/pool");
    ck_assert_ptr_null(choice_of("w1", "address"));
}
END_TEST

/* Nobody's subnet or address changes when others come; a kind that comes later finds room beside. */
START_TEST(what_is_there_stays)
{
    begin(2, 0, "10.0.1.0/24", NULL);
    ck_assert_int_eq(place(), MEMORIES_OK);
    AUTO_JSON json_object *earlier = json_ref(preparation.choices);
    begin(3, 1, "10.0.1.0/24", earlier);
    ck_assert_int_eq(place(), MEMORIES_OK);
    ck_assert_str_eq(subnets(), "subnet/net 10.0.1.0/24; subnet/net/pool 10.0.0.0/24");
    ck_assert_str_eq(choice_of("m1", "address"), "10.0.1.3");
    ck_assert_str_eq(choice_of("m2", "address"), "10.0.1.4");
}
END_TEST

START_TEST(too_small_a_block_is_told)
{
    begin(0, 5, "10.0.1.0/29", NULL);
    ck_assert_int_eq(place(), MEMORIES_INVALID);
    ck_assert_ptr_nonnull(strstr(fake_call_error(call)->message, "has too few addresses for 5 nodes"));
}
END_TEST

START_TEST(so_are_blocks_that_a_cloud_does_not_take)
{
    begin(1, 0, "10.0.1.0/30", NULL);
    ck_assert_int_eq(place(), MEMORIES_INVALID);
    begin(1, 0, "fd00::/64", NULL);
    ck_assert_int_eq(place(), MEMORIES_INVALID);
    ck_assert_str_eq(fake_call_error(call)->where, "config.network.subnets");
}
END_TEST

/* ---- Zones ---- */

START_TEST(no_zone_has_a_majority)
{
    const char *zones[] = { "z2", "z1", "z3", "z4" };
    int count[5] = { 0 };
    begin(5, 0, NULL, NULL);
    ck_assert_int_eq(preparation_choose_zones(&preparation, zones, 4), MEMORIES_OK);
    for (size_t i = 0; i < 5; i++)
        count[preparation.demands[i].chosen_zone[1] - '0']++;
    ck_assert_int_eq(count[1], 2);
    ck_assert_int_eq(count[2], 2);
    ck_assert_int_eq(count[3], 1);
}
END_TEST

START_TEST(a_zone_without_room_or_without_the_type_is_none)
{
    const char *zones[] = { "z1", "z2", "z3" };
    begin(2, 0, NULL, NULL);
    preparation.demands[0].chosen_type = preparation.demands[1].chosen_type = "rare";
    place_note_refused(&cloud, "m0", "z1", "rare");
    ck_assert_int_eq(preparation_choose_zones(&preparation, zones, 3), MEMORIES_OK);
    ck_assert_str_eq(preparation.demands[0].chosen_zone, "z2");
    ck_assert_str_eq(preparation.demands[1].chosen_zone, "z2");
    place_note_refused(&cloud, "m0", "z2", "rare");
    preparation.demands[0].chosen_zone = preparation.demands[1].chosen_zone = NULL;
    ck_assert_int_eq(preparation_choose_zones(&preparation, zones, 3), MEMORIES_CAPACITY);
}
END_TEST

/* ---- Machines ---- */

static const struct {
    const char *hardware, *lack; /* NULL: none */
} wishes[] = {
    { "{}", NULL },
    { "{\"cpu\":{\"vcpus\":4,\"architecture\":\"x86_64\"},\"memory\":{\"ram\":16}}", NULL },
    { "{\"cpu\":{\"vcpus\":5}}", "the machine type has 4 vCPUs, fewer than the required 5" },
    { "{\"memory\":{\"ram\":18}}", "the machine type has 16384 MiB of memory, less than the required 18 GB" },
    { "{\"cpu\":{\"architecture\":\"arm64\"}}", "it is x86_64, not arm64" },
    { "{\"gpu\":{\"type\":\"nvidia_tesla_t4\",\"memory\":16}}", NULL },
    { "{\"gpu\":{\"type\":\"T4\",\"count\":2}}",
      "the machine type has 1 nvidia-tesla-t4 GPUs, fewer than the required 2" },
    { "{\"gpu\":{\"type\":\"a100\"}}", "it has no a100 GPU" },
    { "{\"gpu\":{\"type\":\"a100\",\"count\":0}}", NULL },
};

START_TEST(a_machine_is_held_against_hardware)
{
    static const struct machine_gpu gpu = { "nvidia-tesla-t4", 1, 16384 };
    static const struct machine machine = { 4, 16384, "x86_64", &gpu, 1 };
    AUTO_JSON json_object *hardware = json_tokener_parse(wishes[_i].hardware);
    const char *lack = machine_lacks(call, &machine, hardware);
    if (wishes[_i].lack)
        ck_assert_str_eq(lack, wishes[_i].lack);
    else
        ck_assert_ptr_null(lack);
}
END_TEST

/* ---- Disks ---- */

static const struct disk_type types[] = { { "plain", 10, 1000, 0, 0, 0, 0, .boots = true },
                                          { "fast", 4, 1000, 3000, 9000, 125, 500, .boots = false } };
static const struct disk_types disk_types = { types, 2, "fast", 20, 100, NULL, false };

static const struct {
    const char *node, *disks;
} disks[] = {
    { "{}", "{\"root\":{\"size\":20,\"type\":\"plain\"}}" },
    { "{\"machine\":{\"storage_size\":50}}", "{\"root\":{\"size\":50,\"type\":\"plain\"}}" },
    { "{\"machine\":{\"storage\":{\"size\":5,\"type\":\"gp3\",\"iops\":5000}}}",
      "{\"root\":{\"size\":12,\"type\":\"plain\"}}" },
    { "{\"hardware\":{\"storage\":{\"data_volume\":{\"type\":\"FAST\",\"iops\":100}}}}",
      "{\"root\":{\"size\":20,\"type\":\"plain\"},\"data\":{\"size\":100,\"type\":\"fast\",\"iops\":3000}}" },
};

START_TEST(disks_are_what_the_cloud_has)
{
    AUTO_JSON json_object *node = json_tokener_parse(disks[_i].node), *made = disks_of(&disk_types, node, 12);
    ck_assert_str_eq(json_object_to_json_string_ext(made, JSON_C_TO_STRING_PLAIN), disks[_i].disks);
}
END_TEST

/* ---- Names ---- */

START_TEST(names_are_as_services_take_them)
{
    ck_assert_str_eq(resource_name(call, "net-1", 30), "net-1");
    ck_assert_ptr_null(resource_name(call, NULL, 30));
    const char *written = resource_name(call, "My Net_1", 30), *other = resource_name(call, "my net 1", 30);
    ck_assert_int_eq(strncmp(written, "my-net-1-", 9), 0);
    ck_assert_str_ne(written, other);
    const char *number = resource_name(call, "1st", 30);
    ck_assert_int_eq(number[0], 'n');
}
END_TEST

/* Seeded, so that a failure comes again. */
START_TEST(any_text_becomes_a_name)
{
    srand(20261223);
    for (int i = 0; i < 2000; i++) {
        char text[101];
        size_t length = (size_t)(rand() % 100) + 1;
        for (size_t k = 0; k < length; k++)
            text[k] = (char)(rand() % 255 + 1);
        text[length] = '\0';
        const char *name = resource_name(call, text, 30);
        ck_assert_uint_le(strlen(name), 30);
        ck_assert_uint_eq(strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-"), strlen(name));
        ck_assert(name[0] >= 'a' && name[0] <= 'z');
        ck_assert_int_ne(name[strlen(name) - 1], '-');
    }
}
END_TEST

static const char *const images[][2] = {
    { "ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-amd64-server-20261201", "ubuntu-24.04" },
    { "projects/ubuntu-os-cloud/global/images/ubuntu-2204-jammy-v20261201", "ubuntu-22.04" },
    { "Canonical:ubuntu-24_04-lts:server:latest", "ubuntu-24.04" },
    { "Canonical:0001-com-ubuntu-server-jammy:22_04-lts-gen2:latest", "ubuntu-22.04" },
    { "/aws/service/debian/release/13/latest/amd64", "debian-13" },
    { "Debian:debian-12:12-gen2:latest", "debian-12" },
    { "our-debian-20261201", NULL },
    { "ubuntu-20260412", NULL },
    { "ami-0123456789abcdef0", NULL },
};

START_TEST(an_images_name_tells_its_system)
{
    ck_assert_pstr_eq(system_of_name(call, images[_i][0]), images[_i][1]);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("cloud places");
    TCase *tests = tcase_create("places");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_test(tests, one_kind_of_nodes_gets_the_whole_block);
    tcase_add_test(tests, two_kinds_of_nodes_share_a_block);
    tcase_add_test(tests, what_is_there_stays);
    tcase_add_test(tests, too_small_a_block_is_told);
    tcase_add_test(tests, so_are_blocks_that_a_cloud_does_not_take);
    tcase_add_test(tests, no_zone_has_a_majority);
    tcase_add_test(tests, a_zone_without_room_or_without_the_type_is_none);
    tcase_add_loop_test(tests, a_machine_is_held_against_hardware, 0, (int)ARRAY_COUNT(wishes));
    tcase_add_loop_test(tests, disks_are_what_the_cloud_has, 0, (int)ARRAY_COUNT(disks));
    tcase_add_test(tests, names_are_as_services_take_them);
    tcase_add_test(tests, any_text_becomes_a_name);
    tcase_add_loop_test(tests, an_images_name_tells_its_system, 0, (int)ARRAY_COUNT(images));
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}

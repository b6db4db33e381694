/* test_volumes.c - volumes of a swarm's services: who lets go of them, and which of a backup goes where */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/topologies/swarmed/swarmed_fixture.h"
#include "tests/unit/plugins/topologies/topology.h"
#include "tests/unit/support/tar_archive.h"

#define DB(placement) "{'name':'db','image':'db:1','volumes':[{'name':'data','path':'/data'}]" placement "}"
#define CACHE "{'name':'cache','image':'db:1','mode':'global','volumes':[{'name':'cache','path':'/c'}]}"
#define WEB "{'name':'web','image':'web:1','replicas':2}"
#define ON(node) ",'placement':{'node':'" node "'}"

/* Of backups and restores nothing is left in any engine. */
static void expect_no_leftovers(void)
{
    for (size_t i = 0; i < fake_swarm.count; i++) {
        ck_assert_ptr_null(fake_swarm.engines[i].container);
        ck_assert(!fake_swarm.engines[i].has_image);
        ck_assert_ptr_null(json_get(fake_swarm.engines[i].volumes, "memories-volumes.kept"));
    }
}

/* ---- Letting go ---- */

START_TEST(services_with_volumes_end_and_come_back)
{
    swarmed_open_formed(1, 2, "'services':[" DB(ON("worker-2")) "," CACHE "," WEB "]");
    swarmed_set_request("{'release_data':true}");
    ck_assert_str_eq(swarmed_waits(swarmed->converge), "2 services stop, so that nothing writes to the volumes");
    ck_assert_str_eq(fake_swarm_log(), "remove db, remove cache\n");
    fake_swarm_pass();
    ck_assert_ptr_nonnull(fake_service("web"));
    ck_assert_uint_eq(fake_running("web"), 2);
    /* A backup was cut off. */
    fake_engine("worker-2")->container = json_object_new_object();
    fake_engine("worker-1")->has_image = fake_engine("worker-2")->has_image = true;
    swarmed_set_request("{}");
    swarmed_until_done(swarmed->converge, 20);
    expect_no_leftovers();
    ck_assert_ptr_nonnull(strstr(fake_swarm_log(), "\ncreate db, create cache\n"));
}
END_TEST

#define RECORDED "'data':{'worker-2/data':{'lineage':'first'}}"

START_TEST(a_backup_starts_only_what_it_has_stopped)
{
    swarmed_open_formed(1, 2, "'services':[" WEB "," DB(ON("worker-2")) "]");
    json_object_array_del_idx(fake_swarm.services, 0, 1);
    swarmed_set_request("{'release_data':true,'for_backup':true}");
    json_object *progress = json_get(swarmed_call(swarmed->converge), "progress");
    ck_assert_str_eq(json_object_to_json_string(progress), "{ \"stopped\": { \"db\": true } }");
    fake_swarm_pass();
    swarmed_set_request("{'stopped':{'db':true}," RECORDED "}");
    swarmed_until_done(swarmed->converge, 20);
    ck_assert_str_eq(fake_swarm_log(), "remove db\ncreate db\n");
}
END_TEST

static json_object *told_copy(void)
{
    json_object *set = json_get(json_get(swarmed_call(swarmed->status), "data"), "worker-2/data");
    return json_at(json_get(set, "copies"), 0);
}

START_TEST(a_volume_is_told_from_one_that_took_its_place)
{
    swarmed_open_formed(1, 2, "'services':[" DB(ON("worker-2")) "]");
    json_object *volumes = fake_engine("worker-2")->volumes, *lineage;
    ck_assert_uint_eq(strlen(json_get_string(told_copy(), "lineage")), 16);
    json_object_object_del(volumes, "data");
    ck_assert_ptr_null(told_copy());

    swarmed_set_request("{" RECORDED "}");
    ck_assert(json_object_object_get_ex(told_copy(), "lineage", &lineage) && !lineage);
    ck_assert(!json_set_string(json_set_new_object(volumes, "data"), "Driver", "local"));
    ck_assert_str_eq(json_get_string(told_copy(), "lineage"), "unlabelled");
    fake_engine_die("worker-2");
    ck_assert(told_copy() && !json_object_object_get_ex(told_copy(), "lineage", NULL));
}
END_TEST

START_TEST(a_swarm_without_volumes_is_left_alone)
{
    swarmed_open_formed(1, 2, "'services':[" WEB "]");
    swarmed_set_request("{'release_data':true}");
    ck_assert(json_get_bool(swarmed_call(swarmed->converge), "done", false));
    ck_assert_str_eq(fake_swarm_log(), "");
}
END_TEST

START_TEST(a_volume_that_could_be_anywhere_is_refused)
{
    swarmed_open_formed(1, 2, "'services':[" DB(",'placement':{'role':'worker'}") "]");
    swarmed_set_request("{'release_data':true}");
    const struct memories_error_detail *error = swarmed_fails(swarmed->converge, MEMORIES_CONFLICT);
    ck_assert_str_eq(error->message, "service db may run on 2 nodes, and each node has separate volumes for the "
                                     "service");
    ck_assert_str_eq(fake_swarm_log(), "");
}
END_TEST

/* ---- What a backup needs beside it ---- */

static void expect_warning(const char *text)
{
    json_object *warnings = json_get_array(swarmed_call(swarmed->backup), "warnings");
    ck_assert_uint_eq(json_count(warnings), 1);
    ck_assert_ptr_nonnull(strstr(json_object_get_string(json_at(warnings, 0)), text));
}

START_TEST(a_backup_warns_of_an_archive_without_the_image_that_runs)
{
    char config[400];
    snprintf(config, sizeof config, "'services':[" WEB ",{'name':'a','image':'a:1','image_archive':'%s'}]",
             swarmed_archive("a", 'b'));
    swarmed_open_formed(1, 2, config);
    ck_assert_uint_eq(json_count(json_get(swarmed_call(swarmed->backup), "warnings")), 0);
    AUTO_FREE char *path = strdup(swarmed_archive("a", 'c'));
    expect_warning("the archive now contains a different build");
    ck_assert_int_eq(unlink(path), 0);
    expect_warning("No such file or directory");
}
END_TEST

/* ---- Which goes where ---- */

static void volume(const char *path)
{
    char file[100];
    snprintf(file, sizeof file, "%s/file", path);
    archive_add(path, TAR_DIRECTORY, "", "", 0);
    archive_add(file, TAR_FILE, "", "text", 4);
}

static void of_worker_2(void)
{
    archive_add("worker-2/", TAR_DIRECTORY, "", "", 0);
    volume("worker-2/data");
}

static void of_worker_9(void)
{
    volume("worker-9/data");
}

static void of_two_others(void)
{
    volume("worker-8/data");
    volume("worker-9/data");
}

static void of_all(void)
{
    volume("worker-1/cache");
    volume("worker-2/cache");
    volume("worker-3/cache");
    volume("worker-2/data");
}

static void of_nobody(void)
{
    volume("worker-1/other");
}

static void none(void)
{
}

static void parent(void)
{
    volume("worker-2/data");
    archive_add("worker-2/data/../other/file", TAR_FILE, "", "", 0);
}

static void absolute(void)
{
    archive_add("/worker-2/data", TAR_DIRECTORY, "", "", 0);
}

static void stray(void)
{
    archive_add("etc/passwd", TAR_FILE, "", "", 0);
}

static void volume_is_a_link(void)
{
    archive_add("worker-2/data", TAR_SYMBOLIC_LINK, "/", "", 0);
}

static void link_out(void)
{
    volume("worker-2/data");
    archive_add("worker-2/data/hard", TAR_HARD_LINK, "worker-2/other/file", "", 0);
}

static void device(void)
{
    volume("worker-2/data");
    archive_add("worker-2/data/null", TAR_CHARACTER_DEVICE, "", "", 0);
}

static void twice(void)
{
    volume("worker-2/data");
    volume("worker-2/cache");
    volume("worker-2/data");
}

static void file_beside_volumes(void)
{
    volume("worker-2/data");
    archive_add("worker-2/file", TAR_FILE, "", "", 0);
}

#define REFUSED "the backup's archive of volumes is refused: "
static const struct {
    void (*make)(void);
    int32_t code;
    const char *told; /* a part of the error, or of what is logged */
} archives[] = {
    { of_worker_2, 0, "" },
    { of_worker_9, 0, "" }, /* the only one, and there is one place for it */
    { of_two_others, MEMORIES_CONFLICT,
      "the backup has the data of volume data from 2 nodes, such as worker-8, but the services that use this volume "
      "run" },
    { of_all, 0,
      "1 of 3 copies of volume cache are skipped: they come from nodes on which no service that uses the volume runs" },
    { of_nobody, MEMORIES_CONFLICT, "no configured service uses any of the backup's volumes" },
    { none, 0, "" },
    { parent, MEMORIES_INVALID, REFUSED "the archive contains a file whose path points outside its volume" },
    { absolute, MEMORIES_INVALID, REFUSED "the archive contains a file whose path points outside its volume" },
    { stray, MEMORIES_INVALID, REFUSED "the archive contains a file that belongs to no volume" },
    { volume_is_a_link, MEMORIES_INVALID, REFUSED "the archive contains a file that belongs to no volume" },
    { link_out, MEMORIES_INVALID, REFUSED "the archive contains a link that points outside its volume" },
    { device, MEMORIES_INVALID, REFUSED "the archive contains device files, which are not application data" },
    { twice, MEMORIES_INVALID, REFUSED "the archive contains the same volume twice" },
    { file_beside_volumes, MEMORIES_INVALID, REFUSED "the archive contains a file that belongs to no volume" },
};

START_TEST(each_volume_has_its_place_or_is_refused)
{
    char path[] = "/tmp/memories-volumes.XXXXXX", members[200];
    archive_clear();
    archives[_i].make();
    archive_end();
    int file = mkstemp(path);
    /* In a backup there is something in front of the data. */
    ck_assert_int_eq(write(file, "header\n", 7), 7);
    ck_assert_int_eq(write(file, archive.bytes, archive.length), (ssize_t)archive.length);
    close(file);
    snprintf(members, sizeof members, "{'check':true,'nodes':[],'file':'%s','offset':7}", path);
    swarmed_open(1, 2, "'services':[" DB(ON("worker-2")) "," CACHE "]");
    swarmed_set_request(members);
    if (archives[_i].code)
        ck_assert_ptr_nonnull(strstr(swarmed_fails(swarmed->restore, archives[_i].code)->message, archives[_i].told));
    else
        swarmed_call(swarmed->restore);
    ck_assert_msg(archives[_i].code || strstr(swarmed_logged(), archives[_i].told), "%s", swarmed_logged());
    ck_assert_uint_eq(fake_host_http_batches(), 0);
    unlink(path);
}
END_TEST

/* ---- Putting them there ---- */

static void of_caches(void)
{
    volume("worker-1/cache");
    volume("worker-2/cache");
}

static const char *write_archive(char *path, size_t room, void (*make)(void))
{
    snprintf(path, room, "/tmp/memories-volumes.XXXXXX");
    archive_clear();
    make();
    archive_end();
    int file = mkstemp(path);
    ck_assert_int_eq(write(file, archive.bytes, archive.length), (ssize_t)archive.length);
    close(file);
    return path;
}

/* more: members of the request. code: with which it fails; 0: it does not. Returns the error. */
static const struct memories_error_detail *restore(void (*make)(void), void (*undone)(void), const char *more,
                                                   int32_t code)
{
    char file[40], other[40] = "", text[200];
    write_archive(file, sizeof file, make);
    if (undone)
        write_archive(other, sizeof other, undone);
    snprintf(text, sizeof text, undone ? "{%s'file':'%s','undone':'%s'}" : "{%s'file':'%s'}", more, file, other);
    swarmed_set_request(text);
    const struct memories_error_detail *error = code ? swarmed_fails(swarmed->restore, code) : NULL;
    if (!code)
        swarmed_call(swarmed->restore);
    unlink(file);
    unlink(other);
    return error;
}

static void put_volume(const char *engine, const char *name, const char *text)
{
    ck_assert(!json_set_new(fake_engine(engine)->volumes, name, json_tokener_parse(text)));
}

static const char *text_of(const char *engine, const char *name)
{
    json_object *found = json_get(fake_engine(engine)->volumes, name);
    return found ? json_object_to_json_string_ext(found, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE)
                 : "none";
}

#define VOLUME(holds, driver, options)                                                          \
    "{\"Name\":\"data\",\"Holds\":\"" holds "\",\"Driver\":\"" driver "\",\"Options\":" options \
    ",\"Labels\":{\"team\":\"green\"}}"
#define SIZED "{\"o\":\"size=1g\"}"
#define BOUND "{\"type\":\"none\",\"o\":\"bind\",\"device\":\"/srv/data\"}"

START_TEST(a_volume_keeps_its_options_and_labels)
{
    swarmed_open(1, 2, "'services':[" DB(ON("worker-2")) "," CACHE "]");
    put_volume("worker-2", "data", VOLUME("old", "local", SIZED));
    restore(of_worker_2, NULL, "", 0);
    ck_assert_str_eq(text_of("worker-2", "data"), VOLUME("worker-2/data", "local", SIZED));
    expect_no_leftovers();
}
END_TEST

START_TEST(they_come_back_after_an_interruption)
{
    swarmed_open(1, 2, "'services':[" DB(ON("worker-2")) "," CACHE "]");
    put_volume("worker-2", "data", VOLUME("old", "local", SIZED));
    fake_swarm_refuse("create volume data", 500, "no space left on device");
    const struct memories_error_detail *error = restore(of_worker_2, NULL, "", MEMORIES_FAILED);
    ck_assert_str_eq(error->message, "worker-2 can't create a volume: HTTP status 500: no space left on device");
    ck_assert_str_eq(text_of("worker-2", "data"), "none");
    restore(of_worker_2, NULL, "", 0);
    ck_assert_str_eq(text_of("worker-2", "data"), VOLUME("worker-2/data", "local", SIZED));
    expect_no_leftovers();
}
END_TEST

static const struct {
    const char *volume, *told;
} foreign[] = {
    { VOLUME("theirs", "local", BOUND), "volume data on worker-2 can't be restored: its content is stored by "
                                        "/srv/data, not by the node's Docker engine" },
    { VOLUME("theirs", "shares", "null"),
      "volume data on worker-2 can't be restored: its content is stored by driver shares, not by the node's Docker "
      "engine" },
};

START_TEST(what_the_engine_does_not_keep_is_left_alone)
{
    swarmed_open(1, 2, "'services':[" DB(ON("worker-2")) "," CACHE "]");
    put_volume("worker-2", "data", foreign[_i].volume);
    ck_assert_str_eq(restore(of_worker_2, NULL, "'check':true,", MEMORIES_UNSUPPORTED)->message, foreign[_i].told);
    ck_assert_str_eq(restore(of_worker_2, NULL, "", MEMORIES_UNSUPPORTED)->message, foreign[_i].told);
    restore(of_worker_2, of_worker_2, "", 0);
    ck_assert_str_eq(text_of("worker-2", "data"), foreign[_i].volume);
    expect_no_leftovers();
}
END_TEST

START_TEST(what_is_undone_leaves_nothing_and_others_stay)
{
    static const char cache[] = "{\"Name\":\"cache\",\"Driver\":\"local\",\"Holds\":\"its own\"}";
    swarmed_open(1, 2, "'services':[" DB(ON("worker-2")) "," CACHE "]");
    put_volume("worker-2", "data", VOLUME("worker-9/data", "local", "null"));
    put_volume("worker-2", "cache", cache);
    restore(of_caches, of_worker_9, "", 0);
    ck_assert_str_eq(text_of("worker-2", "data"), VOLUME("", "local", "null"));
    ck_assert_str_eq(text_of("worker-2", "cache"), cache);
    ck_assert_str_eq(text_of("worker-1", "cache"), "none");
    restore(of_all, of_worker_9, "", 0);
    ck_assert_str_eq(text_of("worker-2", "data"), VOLUME("worker-2/data", "local", "null"));
    ck_assert_str_eq(text_of("worker-2", "cache"), cache);
    expect_no_leftovers();
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("swarmed volumes");
    TCase *volumes = tcase_create("volumes");
    tcase_add_checked_fixture(volumes, swarmed_set_up, swarmed_tear_down);
    tcase_add_test(volumes, services_with_volumes_end_and_come_back);
    tcase_add_test(volumes, a_backup_starts_only_what_it_has_stopped);
    tcase_add_test(volumes, a_volume_is_told_from_one_that_took_its_place);
    tcase_add_test(volumes, a_swarm_without_volumes_is_left_alone);
    tcase_add_test(volumes, a_volume_that_could_be_anywhere_is_refused);
    tcase_add_test(volumes, a_backup_warns_of_an_archive_without_the_image_that_runs);
    tcase_add_loop_test(volumes, each_volume_has_its_place_or_is_refused, 0, (int)ARRAY_COUNT(archives));
    tcase_add_test(volumes, a_volume_keeps_its_options_and_labels);
    tcase_add_test(volumes, they_come_back_after_an_interruption);
    tcase_add_loop_test(volumes, what_the_engine_does_not_keep_is_left_alone, 0, (int)ARRAY_COUNT(foreign));
    tcase_add_test(volumes, what_is_undone_leaves_nothing_and_others_stay);
    suite_add_tcase(suite, volumes);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}

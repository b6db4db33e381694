/* test_images.c - how a workload's image gets from its builder to the other nodes, and leaves them again */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/tar.h"
#include "tests/unit/plugins/topologies/swarmed/swarmed_fixture.h"

#define REPOSITORY "memories-workload"
#define CONFIG(tag) "'services':[{'name':'web','image':'" REPOSITORY ":" tag "','mode':'global'}]"
#define NODES 3

/* ---- The image stores of the engines ----
 *
 * An image's id is one digit, repeated, and each of its layers is a letter. */

static struct store {
    json_object *names; /* {name: id} */
    json_object *info;  /* what /info has besides */
    char received[16];  /* the layers in the archives that it got, each archive followed by a space */
    bool loses_images;  /* just before its next load */
} stores[NODES];

static bool uses_host;
static int exports;

static struct store *store_of(const char *node)
{
    return &stores[fake_engine(node) - fake_swarm.engines];
}

static json_object *letters_as_array(const char *letters)
{
    json_object *layers = json_object_new_array();
    for (; *letters; letters++)
        ck_assert(!json_add_format(layers, "%c", *letters));
    return layers;
}

static void add_image(const char *node, const char *name, const char *id, json_object *layers)
{
    json_object *labels = uses_host ? json_build(JSON_TEXT("memories.host", "true")) : json_object_new_object();
    json_object *image = json_build(JSON_TEXT("Id", id), JSON_OBJECT("RootFS", JSON_REF("Layers", layers)),
                                    JSON_OBJECT("Config", JSON_NEW("Labels", labels)));
    ck_assert(!json_set(fake_engine(node)->images, id, image));
    ck_assert(!json_set_string(store_of(node)->names, name, id));
}

static json_object *find_image(const char *node, const char *reference)
{
    return json_get(fake_engine(node)->images, json_get_string_or(store_of(node)->names, reference, reference));
}

static json_object *layers_of(json_object *image)
{
    return json_get(json_get(image, "RootFS"), "Layers");
}

static void write_member(const struct memories_http_request *request, const char *name, const char *text,
                         const char *link)
{
    char blocks[2 * TAR_BLOCK_BYTES] = "";
    strcpy(blocks, name);
    sprintf(blocks + 124, "%011zo", strlen(text));
    blocks[156] = link ? TAR_SYMBOLIC_LINK : TAR_FILE;
    strcpy(blocks + 157, link ? link : "");
    strcpy(blocks + TAR_BLOCK_BYTES, text);
    ck_assert(!request->on_body(request->user_data, blocks, link ? TAR_BLOCK_BYTES : sizeof blocks));
}

/* As Docker 20.10 does, whose names tell nothing, and where a layer that occurs again is a link. */
static void save(const struct memories_http_request *request, json_object *image, const char *name)
{
    json_object *layers = layers_of(image);
    AUTO_JSON json_object *files = json_object_new_array(), *first = json_object_new_object();
    json_each_string(layers, layer) {
        const char *file = SHORT_TEXT(32, "%zu/layer.tar", json_count(files)), *same = json_get_string(first, layer);
        write_member(request, file, same ? "" : layer, same ? SHORT_TEXT(40, "../%s", same) : NULL);
        ck_assert(!json_add_string(files, file) && (same || !json_set_string(first, layer, file)));
    }

    const char *id = json_get_string(image, "Id");
    write_member(request, id, SHORT_TEXT(200, "{\"rootfs\":{\"diff_ids\":%s}}", json_object_get_string(layers)), NULL);
    write_member(request, "manifest.json",
                 SHORT_TEXT(400, "[{\"Config\":\"%s\",\"RepoTags\":[\"%s\"],\"Layers\":%s}]", id, name,
                            json_object_get_string(files)),
                 NULL);
    exports++;
}

static bool has_chain(const char *node, json_object *layers, size_t count)
{
    json_each_member(fake_engine(node)->images, id, image) {
        size_t same = 0;
        while (same < count && json_equal(json_at(layers, same), json_at(layers_of(image), same)))
            same++;
        if (same == count)
            return true;
    }
    return false;
}

static bool has_file(int archive, const char *name)
{
    for (struct tar_place member = { 0 }; tar_next_place(archive, &member);)
        if (!strcmp(member.name, name))
            return member.kind == TAR_FILE || has_file(archive, member.link + strlen("../"));
    return false;
}

static void note_received(struct store *store, int archive)
{
    for (struct tar_place member = { 0 }; tar_next_place(archive, &member);) {
        AUTO_FREE char *layer = strstr(member.name, "layer.tar") ? tar_read_member(archive, member.name) : NULL;
        strcat(store->received, layer ? layer : "");
    }
    strcat(store->received, " ");
}

static json_object *read_document(int archive, const char *name)
{
    AUTO_FREE char *text = tar_read_member(archive, name);
    ck_assert_msg(text, "the archive has no %s", name);
    return json_tokener_parse(text);
}

static const char *load(const struct memories_http_request *request, const char *node)
{
    AUTO_FD int archive = memfd_create("archive", MFD_CLOEXEC);
    char bytes[700];
    for (int64_t count; (count = request->next_body(request->user_data, bytes, sizeof bytes)) != 0;)
        ck_assert(count > 0 && write(archive, bytes, (size_t)count) == count);
    note_received(store_of(node), archive);
    if (store_of(node)->loses_images)
        json_replace(&fake_engine(node)->images, json_object_new_object());
    store_of(node)->loses_images = false;

    AUTO_JSON json_object *manifest = read_document(archive, "manifest.json");
    json_object *entry = json_at(manifest, 0);
    AUTO_JSON json_object *configuration = read_document(archive, json_get_string(entry, "Config"));
    json_object *layers = json_get(json_get(configuration, "rootfs"), "diff_ids");
    for (size_t i = 0; i < json_count(layers); i++)
        if (!has_chain(node, layers, i + 1) && !has_file(archive, json_string_at(json_get(entry, "Layers"), i)))
            return "{\"errorDetail\":{\"message\":\"no such file or directory\"}}";
    add_image(node, json_string_at(json_get(entry, "RepoTags"), 0), json_get_string(entry, "Config"), layers);
    return "{}";
}

static json_object *names_of(const char *node, const char *id)
{
    json_object *names = json_object_new_array();
    json_each_member(store_of(node)->names, name, value) {
        ck_assert(strcmp(json_object_get_string(value), id) || !json_add_string(names, name));
    }
    return names;
}

/* An image without a name is not found by its repository. */
static json_object *list(const char *node, bool is_filtered)
{
    json_object *images = json_object_new_array();
    json_each_member(fake_engine(node)->images, id, image) {
        AUTO_JSON json_object *names = names_of(node, id);
        if (!is_filtered || json_count(names))
            ck_assert(!json_add_object(images, JSON_TEXT("Id", id), JSON_REF("RepoTags", names)));
    }
    return images;
}

static void remove_name(const char *node, const char *name)
{
    AUTO_FREE char *id = strdup(json_get_string(store_of(node)->names, name));
    json_object_object_del(store_of(node)->names, name);
    AUTO_JSON json_object *others = names_of(node, id);
    if (!json_count(others))
        json_object_object_del(fake_engine(node)->images, id);
}

static struct fake_response answer(json_object *document)
{
    static char text[8192];
    snprintf(text, sizeof text, "%s", json_object_to_json_string(document));
    json_object_put(document);
    return (struct fake_response){ .status = 200, .body = text };
}

static struct fake_response ask_store(const struct memories_http_request *request, const char *node, const char *path)
{
    if (text_begins_with(path, "load?"))
        return (struct fake_response){ .status = 200, .body = load(request, node) };
    if (text_begins_with(path, "json"))
        return answer(list(node, strchr(path, '?')));

    const char *reference = SHORT_TEXT(100, "%.*s", (int)strcspn(path, "/"), path), *tag = strstr(path, "&tag=");
    json_object *image = find_image(node, reference);
    if (!image)
        return (struct fake_response){ .status = 404, .body = "{}" };
    if (tag)
        ck_assert(!json_set_string(store_of(node)->names, SHORT_TEXT(100, REPOSITORY ":%s", tag + 5), reference));
    else if (request->on_body)
        save(request, image, reference);
    else if (!strcmp(request->method, "DELETE"))
        remove_name(node, reference);
    else
        return answer(json_ref(image));
    return answer(json_object_new_object());
}

static struct fake_response ask(const struct memories_http_request *request, void *user_data)
{
    const char *node = NULL, *path = strstr(request->url, "/images/");
    array_each(fake_swarm.engines, fake_swarm.count, engine)
        if (text_begins_with(text_after(request->connect_to, engine->address), ":"))
            node = engine->name;
    if (path)
        return ask_store(request, node, path + strlen("/images/"));

    struct fake_response response = fake_swarm_answer(request, user_data);
    if (!strstr(request->url, "/info"))
        return response;
    json_object *info = json_tokener_parse(response.body);
    ck_assert(!json_set_all(info, store_of(node)->info));
    return answer(info);
}

/* ---- Steps ---- */

static void tell(const char *node, const char *key, const char *value)
{
    ck_assert(!json_set(store_of(node)->info, key, json_tokener_parse(value)));
}

static void mark_as_built(json_object *spec)
{
    ck_assert(!json_set_string(json_find(json_get(spec, "services"), "name", "web"), "built_on", "manager-1"));
}

static void plan(const char *config)
{
    swarmed_plan(1, NODES - 1, config);
    mark_as_built(swarmed_spec());
}

static void build(const char *tag, char digit, const char *letters)
{
    AUTO_JSON json_object *layers = letters_as_array(letters);
    add_image("manager-1", SHORT_TEXT(64, REPOSITORY ":%s", tag), swarmed_image(digit), layers);
}

static void converge(void)
{
    array_each(stores, NODES, store)
        store->received[0] = '\0';
    exports = 0;
    swarmed_until_done(swarmed->converge, 40);
}

static void assert_all_run(const char *tag, char digit)
{
    json_object *template = json_get(json_get(fake_service("web"), "Spec"), "TaskTemplate");
    ck_assert_str_eq(json_get_string(json_get(template, "ContainerSpec"), "Image"), swarmed_image(digit));
    ck_assert_uint_eq(fake_running("web"), NODES);
    array_each(stores, NODES, store)
        ck_assert_pstr_eq(json_get_string(store->names, SHORT_TEXT(64, REPOSITORY ":%s", tag)), swarmed_image(digit));
}

/* The digits of the images that a node has. */
static const char *images_on(const char *node)
{
    static char digits[16];
    size_t count = 0;
    for (char digit = '1'; digit <= '9'; digit++)
        if (json_get(fake_engine(node)->images, swarmed_image(digit)))
            digits[count++] = digit;
    digits[count] = '\0';
    return digits;
}

static void set_up(void)
{
    swarmed_set_up();
    fake_swarm_open(1, NODES - 1);
    array_each(stores, NODES, store)
        *store = (struct store){ .names = json_object_new_object(), .info = json_object_new_object() };
    uses_host = false;
    fake_host_set_http(ask, NULL);
    plan(CONFIG("one"));
}

static void tear_down(void)
{
    array_each(stores, NODES, store) {
        json_object_put(store->names);
        json_object_put(store->info);
    }
    swarmed_tear_down();
}

static void deploy_and_build_again(const char *first, const char *second)
{
    build("one", '1', first);
    converge();
    plan(CONFIG("two"));
    build("two", '2', second);
}

/* ---- Layers ---- */

static const struct {
    const char *first, *second, *sent;
} versions[] = {
    { "abc", "abd", "d " },   { "abc", "axc", "xc " }, /* on another layer it is another layer */
    { "abc", "abc", " " },    { "abc", "xbc", "xbc " },
    { "abc", "abda", "ad " }, /* the last one is a link to the first */
};

START_TEST(only_missing_layers_are_sent)
{
    deploy_and_build_again(versions[_i].first, versions[_i].second);
    ck_assert_str_eq(store_of("worker-2")->received, "abc ");

    converge();
    assert_all_run("two", '2');
    ck_assert_str_eq(store_of("worker-2")->received, versions[_i].sent);
    ck_assert_str_eq(store_of("manager-1")->received, "");
    ck_assert_int_eq(exports, 1);
}
END_TEST

START_TEST(a_node_that_has_lost_its_layers_gets_all)
{
    deploy_and_build_again("abc", "abd");
    store_of("worker-1")->loses_images = true;
    converge();
    assert_all_run("two", '2');
    ck_assert_str_eq(store_of("worker-1")->received, "d abd ");
    ck_assert_str_eq(store_of("worker-2")->received, "d ");
}
END_TEST

START_TEST(the_containerd_image_store_gets_all_layers)
{
    tell("worker-1", "DriverStatus", "[[\"driver-type\", \"io.containerd.snapshotter.v1\"]]");
    deploy_and_build_again("abc", "abd");
    converge();
    ck_assert_str_eq(store_of("worker-1")->received, "abd ");
    ck_assert_str_eq(store_of("worker-2")->received, "d ");
}
END_TEST

START_TEST(the_same_image_under_a_new_name_is_not_copied)
{
    build("one", '1', "abc");
    converge();
    plan(CONFIG("two"));
    build("two", '1', "abc");
    converge();
    assert_all_run("two", '1');
    ck_assert_int_eq(exports, 0);
}
END_TEST

START_TEST(an_unusable_temporary_directory_is_named)
{
    deploy_and_build_again("abc", "abd");
    setenv("TMPDIR", "/nonexistent", true);
    const struct memories_error_detail *error = swarmed_fails(swarmed->converge, MEMORIES_FAILED);
    unsetenv("TMPDIR");
    ck_assert_str_eq(error->where, "/nonexistent");
}
END_TEST

/* ---- One id ---- */

START_TEST(a_builder_that_has_built_again_gets_the_image_that_runs)
{
    build("one", '1', "abc");
    converge();
    remove_name("manager-1", REPOSITORY ":one");
    build("one", '2', "abx");

    converge();
    assert_all_run("one", '1');
    ck_assert_str_eq(store_of("manager-1")->received, "c ");
    ck_assert_str_eq(images_on("manager-1"), "1");
}
END_TEST

START_TEST(the_image_that_runs_wins_over_a_copy)
{
    build("one", '1', "abc");
    converge();
    AUTO_JSON json_object *layers = letters_as_array("abx");
    add_image("worker-1", REPOSITORY ":one", swarmed_image('2'), layers);
    add_image("worker-2", REPOSITORY ":one", swarmed_image('2'), layers);
    converge();
    assert_all_run("one", '1');
}
END_TEST

START_TEST(without_the_image_that_ran_all_get_the_new_build)
{
    build("one", '1', "abc");
    converge();
    array_each(fake_swarm.engines, NODES, engine)
        remove_name(engine->name, REPOSITORY ":one");
    converge(); /* before the builder's shipment, the image may yet come */

    swarmed_set_request("{'shipped':{'manager-1':true}}");
    const struct memories_error_detail *error = swarmed_fails(swarmed->converge, MEMORIES_NOT_FOUND);
    ck_assert_ptr_nonnull(strstr(error->hint, "--rebuild"));

    build("one", '2', "abx");
    converge();
    assert_all_run("one", '2');
}
END_TEST

START_TEST(a_restore_fills_volumes_before_anything_is_built)
{
    swarmed_set_request("{'release_data':true}");
    converge();
    ck_assert_uint_eq(fake_listed_count("worker-2"), 1);

    swarmed_set_request("{}");
    build("one", '1', "abc");
    converge();
    assert_all_run("one", '1');
}
END_TEST

static const struct {
    bool uses_host;
    const char *key, *builder, *other, *refusal;
} machines[] = {
    { false, "Architecture", "\"x86_64\"", "\"aarch64\"",
      "for the CPU architecture x86_64 of the node manager-1, but the node worker-1 has the architecture aarch64" },
    { true, "OperatingSystem", "\"Debian 12 (bookworm)\"", "\"Debian 13 (trixie)\"", "worker-1 runs Debian 13" },
    { true, "OperatingSystem", "\"Ubuntu 24.04.1 LTS\"", "\"Ubuntu 24.10\"", "worker-1 runs Ubuntu 24.10" },
    { true, "OperatingSystem", "\"Ubuntu 24.04.1 LTS\"", "\"Ubuntu 24.04 LTS\"", NULL },
    { false, "OperatingSystem", "\"Debian 12 (bookworm)\"", "\"Debian 13 (trixie)\"", NULL },
};

START_TEST(a_node_that_can_not_run_the_image_is_refused)
{
    uses_host = machines[_i].uses_host;
    build("one", '1', "abc");
    converge();
    tell("manager-1", machines[_i].key, machines[_i].builder);
    tell("worker-1", machines[_i].key, machines[_i].other);
    tell("worker-2", machines[_i].key, machines[_i].builder);
    plan(CONFIG("two"));
    build("two", '2', "abd");
    if (!machines[_i].refusal) {
        converge();
        assert_all_run("two", '2');
        return;
    }

    const char *message = swarmed_fails(swarmed->converge, MEMORIES_UNSUPPORTED)->message;
    ck_assert_msg(strstr(message, machines[_i].refusal), "%s", message);
    assert_all_run("one", '1');
}
END_TEST

/* ---- Old images ---- */

static const char *announcement_for(const char *config)
{
    swarmed_set_check(1, NODES - 1, config);
    mark_as_built(swarmed_wanted());
    return json_get_string(json_at(json_get(swarmed_call(swarmed->converge), "settings"), 0), "text");
}

START_TEST(two_versions_stay_and_the_build_of_an_older_one_is_announced)
{
    deploy_and_build_again("abc", "abd");
    converge();
    build("never-used", '9', "abx");
    plan(CONFIG("three"));
    build("three", '3', "abe");
    converge();
    array_each(fake_swarm.engines, NODES, engine)
        ck_assert_str_eq(images_on(engine->name), "23");

    ck_assert_pstr_eq(announcement_for(CONFIG("two")), NULL);
    ck_assert_pstr_eq(announcement_for(CONFIG("four")), NULL);
    ck_assert_pstr_eq(announcement_for(CONFIG("one")),
                      "workload: no node has this version's image any more, so manager-1 builds the image again");
}
END_TEST

START_TEST(the_images_go_after_the_workload)
{
    build("one", '1', "abc");
    converge();
    swarmed_plan(1, NODES - 1, "'services':[{'name':'web','image':'pulled:1'}]");
    converge();
    ck_assert_str_eq(images_on("worker-1"), "1");

    swarmed_plan(1, NODES - 1, "'services':[{'name':'web','image':'pulled:2'}]");
    converge();
    ck_assert_str_eq(images_on("worker-1"), "");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("swarmed images");
    TCase *tests = tcase_create("images");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_loop_test(tests, only_missing_layers_are_sent, 0, (int)ARRAY_COUNT(versions));
    tcase_add_test(tests, a_node_that_has_lost_its_layers_gets_all);
    tcase_add_test(tests, the_containerd_image_store_gets_all_layers);
    tcase_add_test(tests, the_same_image_under_a_new_name_is_not_copied);
    tcase_add_test(tests, an_unusable_temporary_directory_is_named);
    tcase_add_test(tests, a_builder_that_has_built_again_gets_the_image_that_runs);
    tcase_add_test(tests, the_image_that_runs_wins_over_a_copy);
    tcase_add_test(tests, without_the_image_that_ran_all_get_the_new_build);
    tcase_add_test(tests, a_restore_fills_volumes_before_anything_is_built);
    tcase_add_loop_test(tests, a_node_that_can_not_run_the_image_is_refused, 0, (int)ARRAY_COUNT(machines));
    tcase_add_test(tests, two_versions_stay_and_the_build_of_an_older_one_is_announced);
    tcase_add_test(tests, the_images_go_after_the_workload);
    suite_add_tcase(suite, tests);

    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}

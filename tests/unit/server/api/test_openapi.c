/* test_openapi.c - openapi.json describes each route. end_to_end/server/openapi.py tests the other direction. */
#include <check.h>
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "server/api/api.h"
#include "server/main/serve.h"

extern const char openapi_document[]; /* built in by openapi.c */

/* "/a/{id}" describes the route that has a star there, and "/a" also describes "/a/". */
static bool describes(const char *path, const struct route *route)
{
    size_t fixed = strcspn(route->path, "*");
    if (route->path[fixed])
        return !strncmp(path, route->path, fixed) && path[fixed] == '{';
    fixed -= route->path[fixed - 1] == '/';
    return strlen(path) == fixed && !strncmp(path, route->path, fixed);
}

static void check_route(json_object *paths, const struct route *route)
{
    char method[16] = "";
    for (size_t i = 0; route->method[i]; i++)
        method[i] = (char)tolower(route->method[i]);
    size_t count = 0;
    json_object_object_foreach(paths, path, operations) {
        json_object *operation = describes(path, route) ? json_get_object(operations, method) : NULL;
        if (!operation)
            continue;
        json_object *security = json_get_array(operation, "security");
        ck_assert_msg((security && !json_count(security)) == (route->right == RIGHT_NONE),
                      "openapi.json is wrong about whether %s %s needs a token", route->method, path);
        count++;
    }
    ck_assert_msg(count, "openapi.json lacks %s %s", route->method, route->path);
}

static void check_table(json_object *paths, const struct route *table)
{
    ck_assert_ptr_nonnull(table->path);
    for (const struct route *route = table; route->path; route++)
        check_route(paths, route);
}

START_TEST(each_route_is_described)
{
    AUTO_JSON json_object *document = json_tokener_parse(openapi_document);
    json_object *paths = json_get_object(document, "paths");
    ck_assert_ptr_nonnull(paths);
    check_table(paths, health_routes);
    for (const struct route *const *table = route_tables; *table; table++)
        check_table(paths, *table);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("openapi");
    TCase *cases = tcase_create("routes");
    tcase_add_test(cases, each_route_is_described);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}

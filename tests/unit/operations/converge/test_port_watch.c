/* test_port_watch.c - what a node's sockets tell of a port that takes no connection */
#include <check.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/converge/port_watch.h"
#include "operations/node/listeners.h"

#define AWAITED "{'node':'node1','ports':[8080,8081],'service':'web','other_ports':[9000]}"
#define SOCKET(service, address, port) "socket " service " " address ":" port " 00000000\n"
#define ANY "00000000"
#define LOCALHOST "0100007F"
#define ANY6 "00000000000000000000000000000000"
#define LOCALHOST6 "00000000000000000000000001000000"
#define MAPPED_LOCALHOST "0000000000000000FFFF00000100007F"

static const struct {
    const char *output, *reached_at;
    bool is_silent;
    enum port_fault fault;
    const char *address;
} cases[] = {
    { "Welcome\nsocket web 00:1F90 0\n", "192.0.2.1", false, PORT_NO_FAULT, NULL },
    { SOCKET("web", LOCALHOST, "1F90"), "192.0.2.1", false, PORT_WRONG_ADDRESS, "127.0.0.1" },
    { SOCKET("web", LOCALHOST6, "1F91"), "192.0.2.1", true, PORT_WRONG_ADDRESS, "::1" },
    { SOCKET("web", MAPPED_LOCALHOST, "1F90"), "127.9.0.1", false, PORT_WRONG_ADDRESS, "127.0.0.1" },
    { SOCKET("web", ANY6, "1F90"), "192.0.2.1", false, PORT_WRONG_ADDRESS, "::" },
    { SOCKET("web", ANY, "1F90"), "2001:db8::1", false, PORT_WRONG_ADDRESS, "0.0.0.0" },
    { SOCKET("web", ANY6, "1F90"), "2001:db8::1", true, PORT_BLOCKED, "::" },
    { SOCKET("?", LOCALHOST, "1F90"), "127.9.0.1", false, PORT_NO_FAULT, NULL },
    { SOCKET("web", ANY6, "1F90"), "192.0.2.1", true, PORT_BLOCKED, "::" },
    { SOCKET("web", LOCALHOST, "1F90") SOCKET("web", "0500000A", "1F90"), "192.0.2.1", true, PORT_BLOCKED, "10.0.0.5" },
    { SOCKET("web", "0100097F", "1F90"), "127.9.0.1", false, PORT_BLOCKED, "127.9.0.1" },
    { "socket web " ANY ":1F90 00000006\n", "192.0.2.1", true, PORT_NO_FAULT, "0.0.0.0" }, /* it accepts nothing yet */
    { SOCKET("web", LOCALHOST, "0BB8"), "192.0.2.1", false, PORT_WRONG_LOCAL_PORT, "127.0.0.1" },
    { SOCKET("web", LOCALHOST, "240D") SOCKET("web", ANY6, "0BB8"), "192.0.2.1", false, PORT_WRONG_PORT, "::" },
    { SOCKET("web", ANY, "2328"), "192.0.2.1", false, PORT_NO_FAULT, NULL }, /* the configuration has this one */
    { SOCKET("web", ANY, "A000"), "192.0.2.1", false, PORT_NO_FAULT, NULL }, /* the kernel has chosen it */
    { SOCKET("redis", ANY, "18EB") SOCKET("-", ANY, "0BB8"), "192.0.2.1", false, PORT_NO_FAULT, NULL },
};

START_TEST(sockets_tell_a_slow_start_from_a_fault)
{
    AUTO_FREE char *output = strdup(cases[_i].output);
    AUTO_JSON json_object *awaited = json_tokener_parse(AWAITED), *listeners = listeners_parse(output);
    ck_assert_ptr_nonnull(listeners);
    struct port_finding finding = port_find_fault(awaited, cases[_i].reached_at, listeners, cases[_i].is_silent);
    ck_assert_int_eq(finding.fault, cases[_i].fault);
    ck_assert_pstr_eq(json_get_string(finding.socket, "address"), cases[_i].address);
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("port_watch");
    tcase_add_loop_test(test_case, sockets_tell_a_slow_start_from_a_fault, 0, (int)ARRAY_COUNT(cases));
    Suite *suite = suite_create("port_watch");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}

/*
 * test_cgroup.c - the place, weight and limit of a node's cgroup on each kind of machine
 *
 * A machine has only one kind of hierarchy, so plain directories stand in for them. test_isolation.c asks the kernel.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/cgroup.h"
#include "tests/unit/plugins/providers/local/node/node_fixture.h"

#define NESTED "memories/shop/node1"
#define FLAT "memories.shop.node1"

/* Who is in the root cgroup, besides a thread of the kernel. */
enum root_member { NOBODY, INIT, LAUNCHER };

static const struct machine {
    bool unified;
    const char *controllers;
    enum root_member in_root;
    uint32_t programs;
    const char *place, *shares, *weight;
} machines[] = {
    { false, "cpu", INIT, 3, FLAT, "3072", "" },
    { false, "cpu,cpuacct", LAUNCHER, 1, FLAT, "1024", "" },
    { false, "cpu,cpuacct", NOBODY, 3, NESTED, "3072", "" },
    { false, "cpuset", INIT, 3, NESTED, "", "" },
    { true, "cpuset cpu io memory", INIT, 3, FLAT, "", "300" },
    { true, "cpuset cpu io memory", NOBODY, 3, NESTED, "", "300" },
    { true, "cpu", INIT, 101, FLAT, "", "10000" },
    { true, "", INIT, 3, NESTED, "", "" },
};

/* Creates a cgroup's directory with these empty files; the last one is NULL. The caller frees its path. */
static char *make_cgroup(const char *place, const char *const *files)
{
    char *directory = text_format("%s/%s", fixture_directory, place);
    for (char *slash = directory + strlen(fixture_directory); (slash = strchr(slash + 1, '/'));) {
        *slash = '\0';
        ck_assert(!mkdir(directory, 0755) || errno == EEXIST);
        *slash = '/';
    }
    ck_assert_int_eq(mkdir(directory, 0755), 0);
    for (; *files; files++)
        write_below(directory, *files, "");
    return directory;
}

static void assert_value(const char *directory, const char *file, const char *expected)
{
    AUTO_FREE char *value = read_below(directory, file);
    ck_assert_msg(!strcmp(value, expected), "%s is \"%s\", not \"%s\"", file, value, expected);
}

static struct cgroup_hierarchy make_hierarchy(const struct machine *machine)
{
    AUTO_FREE char *members = machine->in_root == NOBODY
                                  ? text_format("2\n")
                                  : text_format("2\n%d\n", machine->in_root == INIT ? 1 : getpid());
    write_below(fixture_directory, "cgroup.procs", members);
    return (struct cgroup_hierarchy){ .mount = fixture_directory,
                                      .unified = machine->unified,
                                      .controllers = (char *)machine->controllers };
}

START_TEST(a_node_lies_beside_what_it_competes_with)
{
    const struct machine *machine = &machines[_i];
    struct cgroup_hierarchy hierarchy = make_hierarchy(machine);
    struct cgroups groups = { &hierarchy, 1 };
    AUTO_FREE char *directory =
        make_cgroup(machine->place, (const char *[]){ "cgroup.procs", "cpu.shares", "cpu.weight", NULL });

    struct problem note;
    cgroups_join(&groups, NESTED, (struct cgroup_share){ .programs = machine->programs }, &note);
    ck_assert_msg(!note.code, "%s", note.message);
    assert_value(directory, "cgroup.procs", "0");
    assert_value(directory, "cpu.shares", machine->shares);
    assert_value(directory, "cpu.weight", machine->weight);
}
END_TEST

START_TEST(a_flat_cgroup_is_limited_and_measured)
{
    struct cgroup_hierarchy hierarchy =
        make_hierarchy(&(struct machine){ .unified = true, .controllers = "cpu memory", .in_root = INIT });
    struct cgroups groups = { &hierarchy, 1 };
    /* It has no cpu.weight, as with a kernel that does not schedule by groups. */
    AUTO_FREE char *directory = make_cgroup(FLAT, (const char *[]){ "cgroup.procs", "cpu.max", NULL });
    AUTO_FREE char *leaf = make_cgroup(FLAT "/supervisor", (const char *[]){ "cgroup.procs", NULL });

    struct problem note;
    cgroups_join(&groups, NESTED, (struct cgroup_share){ .vcpus = 1, .programs = 1 }, &note);
    ck_assert_msg(!note.code, "%s", note.message);
    assert_value(directory, "cpu.max", sysconf(_SC_NPROCESSORS_ONLN) > 1 ? "100000 100000" : "");
    cgroups_step_down(&groups, NESTED);
    assert_value(leaf, "cgroup.procs", "0");

    struct cgroup_meters meters;
    cgroup_meters_open(&groups, NESTED, &meters);
    ck_assert_int_eq(faccessat(meters.cpu, "cpu.max", F_OK, 0), 0);
    ck_assert_int_eq(faccessat(meters.memory, "cpu.max", F_OK, 0), 0);
    cgroup_meters_close(&meters);
}
END_TEST

/* Releases before 1.1.0 nest all cgroups, and whoever removes a node need not run where its launcher did. */
START_TEST(both_places_are_removed)
{
    struct cgroup_hierarchy hierarchy = make_hierarchy(&machines[_i]);
    const char *const no_files[] = { NULL };
    AUTO_FREE char *nested = make_cgroup(NESTED "/docker", no_files);
    AUTO_FREE char *flat = make_cgroup(FLAT "/docker", no_files);
    AUTO_FREE char *neighbour = make_cgroup(FLAT "0", no_files);

    struct problem error;
    ck_assert_int_eq(cgroups_remove(&(struct cgroups){ &hierarchy, 1 }, NESTED, 0, &error), MEMORIES_OK);
    ck_assert(!exists_below(fixture_directory, "memories"));
    ck_assert(!exists_below(fixture_directory, FLAT));
    ck_assert(exists_below(fixture_directory, FLAT "0"));
}
END_TEST

int main(void)
{
    TCase *test_case = node_fixture_case("cgroup", 60);
    tcase_add_loop_test(test_case, a_node_lies_beside_what_it_competes_with, 0, ARRAY_COUNT(machines));
    tcase_add_test(test_case, a_flat_cgroup_is_limited_and_measured);
    tcase_add_loop_test(test_case, both_places_are_removed, 0, 3);
    Suite *suite = suite_create("node_cgroup");
    suite_add_tcase(suite, test_case);
    return node_fixture_run(suite);
}

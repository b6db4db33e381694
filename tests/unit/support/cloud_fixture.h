/*
 * cloud_fixture.h - tests of what speaks to a cloud: a home directory of their own, and the cloud as a script of
 * answers
 *
 * A test says which requests it expects and how each is answered, in order; a request that differs fails the test.
 */
#ifndef TESTS_UNIT_CLOUD_FIXTURE_H
#define TESTS_UNIT_CLOUD_FIXTURE_H

#include <check.h>

#include "sdk/kit/plugin.h"
#include "tests/unit/support/fake_host.h"

#define CLOUD_TEST_NOW_MS 1772022896000 /* 2026-02-25T12:34:56Z */

extern struct memories_call *call;

/* Of each test: HOME is an empty directory, no variable is set that begins with one of the prefixes (ended by NULL),
 * the clock stands at CLOUD_TEST_NOW_MS. */
void cloud_set_up(const char *const *prefixes);
void cloud_tear_down(void);

/* Writes HOME/NAME, with the directories above it. */
void cloud_write(const char *name, const char *text);
/* Its text; NULL when it is not there. In the call's memory. */
char *cloud_read(const char *name);

#define CLOUD_SILENT (-1)

struct cloud_step {
    const char *url; /* what the URL begins with */
    const char
        *wants; /* stands in method, URL, headers or body ("GET URL\nHeader: value\n…\n\nBODY"); NULL: anything */
    const char *lacks; /* does not stand there */
    int status;        /* 0: nobody is there; CLOUD_SILENT: the request is taken, and no answer comes */
    const char *body;
    const char *headers[3];
};
/* `count` steps, kept by the caller. cloud_script_done fails the test unless all were taken. */
void cloud_script(const struct cloud_step *steps, size_t count);
void cloud_script_done(void);

/* What the slot `doctor` has said, each as "NAME: STATUS: TEXT; HINT" in a line. Fails the test when "secret" stands
 * there. */
const char *cloud_checks(void);
/* Fails the test unless a text stands there. */
void cloud_has(const char *report, const char *text);

/* The error told; fails the test when there was none. */
const struct memories_error_detail *cloud_error(void);

#endif

/* rules.h - the values of the key `defaults`, and the table of all rules in which they differ
 * (docs/operating/defaults.md) */
#ifndef OPERATIONS_CONFIG_RULES_H
#define OPERATIONS_CONFIG_RULES_H

#include "common/product/rules.h"

enum defaults {
    DEFAULTS_UNKNOWN, /* behaves as DEFAULTS_IMPLICIT */
    DEFAULTS_1_0,
    DEFAULTS_1_1,
    DEFAULTS_1_2,
    DEFAULTS_COUNT,
};

/* What a new deployment gets without a choice. This never changes: files without the key depend on it. */
#define DEFAULTS_IMPLICIT DEFAULTS_1_1
/* What generated configurations get. */
#define DEFAULTS_NEWEST "1.2"
#define DEFAULTS_KEY "defaults"

/* DEFAULTS_UNKNOWN for NULL, and for any text that is not a value of the key. */
enum defaults defaults_parse(const char *text);
const char *defaults_text(enum defaults defaults);
/* rule: a name from common/product/rules.h. */
bool defaults_have(enum defaults defaults, const char *rule);

/* The deployments to which a rule makes a difference. */
enum rule_scope {
    SCOPE_CALLER, /* all, but only the calling program sees it */
    SCOPE_DIRECTORY,
    SCOPE_WORKLOAD,
    SCOPE_COMMANDS,
    SCOPE_BUILD,
    SCOPE_DOCKERFILE,
    SCOPE_RELEASE,
    SCOPE_SHARED_HOST,
    SCOPE_WITHOUT_LOGIN,
    SCOPE_NEW_ON_CLOUD,
    SCOPE_GPU,
    SCOPE_GATEWAY,
    SCOPE_DATABASE,
    SCOPE_DATABASE_USER,
    SCOPE_SERVER,
    SCOPE_NEW_LOCAL_SERVER,
    SCOPE_VOLUMES,
    SCOPE_CLUSTER_FILES,
    SCOPE_ARCHIVE,
    SCOPE_RESTORE_TEST,
};

struct rule {
    const char *name;
    enum defaults since;
    enum rule_scope scope;
    bool is_protection;
    const char *without, *with; /* the two behaviours, for `plan` and the manual */
};

extern const struct rule default_rules[];
extern const size_t default_rule_count;

#endif

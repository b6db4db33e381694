/*
 * rules.h - the behaviours in which releases differ, selected by the configuration key `defaults`
 * (docs/operating/defaults.md)
 *
 * The core decides them from the table in operations/config/rules.c. A topology's `plan` finds the decisions in its
 * request. All other code finds them in the spec.
 */
#ifndef COMMON_PRODUCT_RULES_H
#define COMMON_PRODUCT_RULES_H

#include <string.h>

#include "common/base/json.h"

/* The field of a request or spec: {rule: whether it applies}, for the rules that differ from the defaults 1.1. */
#define RULES_FIELD "memories_rules"

#define RULE_WITHHOLD_PRIVATE_FILES "withhold_private_files"
#define RULE_EXEC_AS_SERVICE "exec_as_service"
#define RULE_CONFINE_JOBS "confine_jobs"
#define RULE_ISOLATE_ROOT "isolate_root"
#define RULE_BUILD_VARIABLES "build_variables"
#define RULE_REPEAT_RELEASE "repeat_release"
#define RULE_CLOSE_PORTS "close_ports"
#define RULE_LOGIN_KEY "login_key"
#define RULE_DATA_DISKS "data_disks"
#define RULE_SITE_FEATURES "site_features"
#define RULE_PROTECT_USED_DATABASE "protect_used_database"
#define RULE_OWN_DATABASE "own_database"
#define RULE_DATABASE_GATEWAY "database_gateway"
#define RULE_DROP_UNNAMED_SLOTS "drop_unnamed_slots"
#define RULE_SHIP_LAUNCHER "ship_launcher"
#define RULE_IMPORT_KEEPS_BOTH "import_keeps_both"
#define RULE_LIMIT_PROGRAMS "limit_programs"
#define RULE_LIMIT_TRANSFERS "limit_transfers"
#define RULE_LIMIT_SILENT_HOST "limit_silent_host"
#define RULE_STRICT_STATUS "strict_status"
#define RULE_REFUSE_OLDER_STATE "refuse_older_state"
#define RULE_BIND_VOLUMES "bind_volumes"
#define RULE_HEAL_NEEDS_CONSENT "heal_needs_consent"
#define RULE_FORGET_NEEDS_COUNT "forget_needs_count"
#define RULE_REFUSE_EMPTY_FILTERS "refuse_empty_filters"
#define RULE_IMPORT_CONVERTS_NUMBERS "import_converts_numbers"
#define RULE_WITHHOLD_TOKENS "withhold_tokens"
#define RULE_SHIP_COMMANDS "ship_commands"
#define RULE_EXPLICIT_TAKEOVER "explicit_takeover"
#define RULE_ROLLBACK_KEEPS_ARCHIVE "rollback_keeps_archive"
#define RULE_STRICT_SHIELD "strict_shield"
#define RULE_DEBIAN_IMAGE "debian_image"
#define RULE_ONE_LARGE_DISK "one_large_disk"
#define RULE_GPU_DRIVER "gpu_driver"
#define RULE_CONTAINERS "containers"
#define RULE_PLAIN_BUILD_VARIABLES "plain_build_variables"
#define RULE_SERVER_NEEDS_HAPROXY "server_needs_haproxy"

/* A document without decisions has the defaults 1.1. Use the first function for a rule of 1.1, and the second for a
 * later rule. */
static inline bool rule_applies(json_object *document, const char *rule)
{
    return json_get_bool(json_get(document, RULES_FIELD), rule, true);
}

static inline bool later_rule_applies(json_object *document, const char *rule)
{
    return json_get_bool(json_get(document, RULES_FIELD), rule, false);
}

static inline bool workload_sets_loader(json_object *workload_or_service)
{
    json_each_member(json_get(workload_or_service, "environment"), name, value)
        if (!strncmp(name, "LD_", strlen("LD_")))
            return true;
    json_each(json_get_array(workload_or_service, "services"), service)
        if (workload_sets_loader(service))
            return true;
    return false;
}

/* For RULE_SHIP_COMMANDS: whether a workload has something from which only the receiver can protect root. */
static inline bool workload_exposes_root(json_object *workload)
{
    return json_count(json_get_array(workload, "commands")) || workload_sets_loader(workload);
}

#endif

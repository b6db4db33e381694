/* options.h - the command line of memories-server */
#ifndef SERVER_MAIN_OPTIONS_H
#define SERVER_MAIN_OPTIONS_H

#include "common/service/program/command_line.h"
#include "node/ingress/ingress.h"

/* Texts that were not given are NULL. */
struct options {
    const char *address;
    long port, request_timeout_s;
    long memory_mib; /* 0 if not given */
    const char *deployment, *node, *role, *data;
    const char *tokens, *digests;
    bool plain, approximate_search;
    /* From the environment. */
    bool import_keeps_both, import_converts_numbers, forget_needs_count, refuses_empty_filters;
    bool check, probe, count, snapshot, drop_snapshot, begin, lineage;
    const char *output;

    bool expect_notes;
    const char *witness;

    const char *primary, *primary_token, *etcd;
    long etcd_quota_mib;

    const char *worker, *worker_token, *worker_authority;

    bool gateway;
    const char *certificate, *key, *site_certificate;
    long rate, write_rate; /* 0 if not given */
    const char *authority, *upstream_name, *client_certificate, *client_key;
    struct option_values gateway_for;
    const char *health_path;

    struct ingress_options ingress;

    long proxy_port, hold_s; /* 0 if not given */
};

/* Ends the program after --help and --version, and with status 2 for options that are wrong or don't fit together. */
void options_parse(int count, char **arguments, struct options *options);

/* HOST:PORT of the log that this server follows; NULL if it has its own. */
static inline const char *options_upstream(const struct options *options)
{
    return options->primary ? options->primary : options->etcd;
}

#endif

/* service.c - a service of a bootstrap as a unit of systemd, see setup.h */
#include "sdk/kit/machine/setup.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/machine/accounts.h"
#include "sdk/kit/quote.h"

#define RESTART_DELAY_MS 100

/* ---- The unit ---- */

static const char *restart_word(json_object *service)
{
    const char *restart = json_get_string(service, "restart");
    return !restart ? "always" : !strcmp(restart, "never") ? "no" : restart;
}

static json_object *expand_all(struct memories_call *call, const struct layout *layout, json_object *command)
{
    AUTO_JSON json_object *list = json_object_new_array();
    int failed = list ? 0 : MEMORIES_NO_MEMORY;
    json_each_string_while(command, word, !failed)
        failed = json_add_string(list, layout_expand(call, layout, word));
    return failed ? NULL : STEAL(list);
}

/* Those that stand in the service's file of variables, or else those that stand in its unit. */
static json_object *variables_of(struct memories_call *call, const struct layout *layout, json_object *service,
                                 bool in_file)
{
    AUTO_JSON json_object *object = json_object_new_object();
    int failed = object ? 0 : MEMORIES_NO_MEMORY;
    json_each_member(json_get_object(service, "environment"), name, value) {
        const char *expanded = layout_expand(call, layout, json_object_get_string(value));
        if (!expanded)
            return NULL;
        if (in_file == (layout_hides_variables(layout) && quote_file_takes(name, expanded)))
            failed |= json_set_string(object, name, expanded);
    }
    return failed ? NULL : STEAL(object);
}

/* A service that is not root gets what the bootstrap gives its account, and no way to more. Devices stay, since some
 * need a graphics processor. Directories of shared data have the SGID bit, which copies of them get, too. When it fails
 * for want of rights, its log says what to do. */
static void append_fences(struct buffer *text, const struct layout *layout, json_object *bootstrap,
                          json_object *service, const char *account)
{
    bool is_apart = setup_account_is_apart(service);
    const char *name = json_get_string(service, "name");
    bool has_low_port = json_has_int_below(json_get(bootstrap, "ports"), 1024);
    bool needs_low_ports = json_get_bool(service, "low_ports", !is_apart && has_low_port);
    const char *capability = needs_low_ports ? "CAP_NET_BIND_SERVICE" : "";
    bool is_shared = !is_apart && setup_accounts_count(layout, json_get_array(bootstrap, "services")) > 1;
    bool starts_as_root = json_get_bool(service, "starts_as_root", false);
    if (json_get_bool(service, "is_container", false)) { /* the container is its fence, and has set-uid programs */
        buffer_add(text, "KillMode=mixed\nProtectSystem=full\nProtectHome=yes\nPrivateTmp=yes\nMemoryMax=95%\n");
        return;
    }
    if (!starts_as_root)
        buffer_printf(text, "User=%s\n", account);
    if (!is_apart)
        buffer_printf(text, "SupplementaryGroups=%s\n", layout->stem);
    if (*layout->readers)
        buffer_printf(text, "SupplementaryGroups=%s\n", layout->readers);
    buffer_add(text, is_shared ? "UMask=0002\n" : "");
    if (!starts_as_root)
        buffer_printf(text, "AmbientCapabilities=%s\nCapabilityBoundingSet=%s\n", capability, capability);
    buffer_printf(text,
                  "NoNewPrivileges=yes\n"
                  "ProtectSystem=full\nProtectHome=yes\nPrivateTmp=yes\nProtectControlGroups=yes\n"
                  "ProtectKernelLogs=yes\nProtectKernelModules=yes\nProtectKernelTunables=yes\n"
                  "%sLockPersonality=yes\nMemoryMax=95%%\n",
                  is_shared ? "" : "RestrictSUIDSGID=yes\n");
    if (starts_as_root || (is_apart && *layout->readers)) /* root must not read its log, and the other can't */
        return;
    layout_printf(text, layout,
                  "ExecStopPost=-/bin/sh -c \"[ $$SERVICE_RESULT = success ] || ! tail -n 20 @logs@"
                  "/%s.log | grep -v '^memories: ' | "
                  "grep -qiE 'denied|not permitted|read-only|(as|be|needs|requires) root|root priv|superuser' || "
                  "echo 'memories: %s runs as %s; if it has to be root, its configuration needs user: root'\"\n",
                  name, name, account);
}

/* The system's services are wanted, not required: a package's upgrade may restart them, and that must not restart this
 * one. Without the disk for its data a service must not start empty on another one. */
static void append_dependencies(struct buffer *text, const struct layout *layout, json_object *service,
                                bool has_data_disk)
{
    buffer_add(text, "Wants=network-online.target\nAfter=network-online.target\n");
    json_each_string(json_get_array(service, "system_services"), name)
        buffer_printf(text, "Wants=%s.service\nAfter=%s.service\n", name, name);
    if (json_get_string(service, "stops_before")) /* systemd stops units in the opposite order */
        layout_printf(text, layout, "After=@stem@-%s.service\n", json_get_string(service, "stops_before"));
    buffer_add(text, "StartLimitIntervalSec=0\n");
    if (has_data_disk)
        layout_add(text, layout, "AssertPathIsMountPoint=@data@\n");
}

const char *setup_service_unit(struct memories_call *call, const struct layout *layout, json_object *bootstrap,
                               json_object *service, bool has_data_disk)
{
    char account[SETUP_ACCOUNT_BYTES];
    struct buffer text = plugin_buffer(call);
    const char *name = json_get_string(service, "name");
    AUTO_JSON json_object *command = expand_all(call, layout, json_get_array(service, "command"));
    AUTO_JSON json_object *environment = variables_of(call, layout, service, false);
    int64_t start_delay_ms = json_get_int(service, "start_delay_ms", 0);
    buffer_printf(&text, "[Unit]\nDescription=memories: %s\n", name);
    append_dependencies(&text, layout, service, has_data_disk);
    const char *home = setup_account_is_apart(service) ? "/" : layout->data;
    buffer_printf(&text, "\n[Service]\nWorkingDirectory=%s\nEnvironment=HOME=%s LANG=C.UTF-8\n", home, home);
    if (layout_hides_variables(layout)) {
        const char *path = layout_variables_path(call, layout, name);
        if (!path)
            return NULL;
        buffer_printf(&text, "EnvironmentFile=%s\n", path);
    }
    if (start_delay_ms)
        buffer_printf(&text, "ExecStartPre=/bin/sleep %lld.%03lld\n", (long long)start_delay_ms / 1000,
                      (long long)start_delay_ms % 1000);
    text.failed |= !command || !environment;
    if (!text.failed)
        quote_unit_service(&text, environment, command);
    if (setup_account_of(layout, service, account))
        append_fences(&text, layout, bootstrap, service, account);
    if (json_get_string(service, "stop_signal"))
        buffer_printf(&text, "KillSignal=%s\n", json_get_string(service, "stop_signal"));
    if (json_get_bool(service, "manages_children", false))
        buffer_add(&text, "KillMode=process\nDelegate=yes\nTasksMax=infinity\n");
    layout_printf(&text, layout,
                  "Restart=%s\nRestartSec=%lldms\nTimeoutStopSec=%lldms\nLimitNOFILE=65536\n"
                  "StandardOutput=append:@logs@/%s.log\nStandardError=inherit\n\n"
                  "[Install]\nWantedBy=multi-user.target\n",
                  restart_word(service), (long long)json_get_int(service, "restart_delay_ms", RESTART_DELAY_MS),
                  (long long)json_get_int(service, "stop_timeout_ms", 90000), name);
    return buffer_text(&text);
}

const char *setup_service_variables(struct memories_call *call, const struct layout *layout, json_object *service)
{
    AUTO_JSON json_object *variables = variables_of(call, layout, service, true);
    if (!variables)
        return NULL;
    struct buffer text = plugin_buffer(call);
    json_each_member(variables, name, value)
        quote_file_variable(&text, name, json_object_get_string(value));
    return buffer_text(&text);
}

/* ---- needrestart ---- */

/* The file is Perl, and is read after the package's own list, to which it adds. */
const char *setup_service_exemptions(struct memories_call *call, const struct layout *layout, json_object *services)
{
    struct buffer text = plugin_buffer(call);
    layout_add(&text, layout, "$nrconf{override_rc}{qr(^@stem@-)} = 0;\n");
    json_each(services, service) {
        json_each_string(json_get_array(service, "system_services"), unit)
            buffer_printf(&text, "$nrconf{override_rc}{qr(^%s\\.service)} = 0;\n", unit);
    }
    return buffer_text(&text);
}

/* doctor.c - the slot doctor: the preflight's findings, and whether the agent would get in too */
#include "sites.h"

#define NO_GATEWAY "the host is %s, but this installation has no gateway for that architecture, which a site requires"

struct examination {
    struct provider *provider;
    json_object *lacking; /* of the request */
};

static void tell_host(struct doctor *doctor, const struct host *host, json_object *lacking)
{
    struct memories_call *call = doctor_call(doctor);
    static const char *const statuses[] = { [FINDING_NOTE] = "ok", [FINDING_WARNING] = "warning" };
    for (const struct finding *finding = host->findings; finding; finding = finding->next)
        doctor_add(doctor, host->ssh, finding->severity > FINDING_WARNING ? "failed" : statuses[finding->severity],
                   finding->text, finding->remedy);
    const char *remedy = host->architecture ? json_get_string(lacking, host->architecture) : NULL;
    if (remedy)
        doctor_add(doctor, host->ssh, "warning", plugin_format(call, NO_GATEWAY, host->architecture), remedy);
    const char *system = host_fact(call, host, "system");
    if (!host->is_unfit && system)
        doctor_add(doctor, host->ssh, "ok",
                   plugin_format(call, "%s, %s, at %s; deployments: %zu", system, host->architecture, host->address,
                                 host->guest_count - (host_guest(host, ROUTER_LAYOUT) != NULL)),
                   NULL);
}

/* The agent runs as a service: it has no terminal, no ssh-agent of a session, and no connection that is open already.
 */
static int32_t try_unattended(struct doctor *doctor, const struct hosts *hosts)
{
    struct memories_call *call = doctor_call(doctor);
    struct memories_command *commands = plugin_allocate(call, hosts->count * sizeof *commands);
    const struct memories_command_result **results = plugin_allocate(call, hosts->count * sizeof *results);
    struct attempt {
        const char *ssh, *words[13];
    } *attempts = plugin_allocate(call, hosts->count * sizeof *attempts);
    if (!commands || !results || !attempts)
        return plugin_no_memory(call);
    size_t count = 0, refused = 0;
    for (const struct host *host = hosts->list; host < hosts->list + hosts->count; host++) {
        if (!host->guests)
            continue;
        attempts[count] =
            (struct attempt){ host->ssh,
                              { "env", "-u", "SSH_AUTH_SOCK", "ssh", "-T", "-oBatchMode=yes", "-oControlPath=none",
                                "-oRemoteCommand=none", "-oClearAllForwardings=yes", "--", host->ssh, "true" } };
        commands[count] = plugin_command(NULL, attempts[count].words, NULL);
        count++;
    }
    int32_t code = plugin_run(call, commands, count, results);
    for (size_t i = 0; !code && i < count; i++) {
        if (!results[i]->exit_code)
            continue;
        refused++;
        doctor_add(
            doctor, "agent", "warning",
            plugin_format(call,
                          "without your session's ssh-agent and open SSH connections, which the memories agent can't "
                          "use, the login to %s fails: %s",
                          attempts[i].ssh, login_problem(call, &(struct login){ .result = results[i] })),
            "so that the memories agent can run repairs and backups, set a key without a passphrase "
            "(IdentityFile), or a persistent ssh-agent (IdentityAgent), in ~/.ssh/config");
    }
    if (!code && count && !refused)
        doctor_add(doctor, "agent", "ok", "the SSH logins work without your session's ssh-agent and open connections",
                   NULL);
    return code;
}

static int32_t examine(struct doctor *doctor, void *context)
{
    const struct examination *asked = context;
    struct hosts hosts;
    const struct preflight preflight = { .call = doctor_call(doctor), .provider = asked->provider, .hosts = &hosts };
    int32_t code = hosts_list(preflight.call, asked->provider, asked->provider->hosts, &hosts);
    if (code || (code = preflight_hosts(&preflight)))
        return code;
    for (size_t i = 0; i < hosts.count; i++)
        tell_host(doctor, &hosts.list[i], asked->lacking);
    code = try_unattended(doctor, &hosts);
    return code ? code : doctor_tell(doctor);
}

int32_t provider_doctor(void *instance, struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *asked = json_tokener_parse(request); /* doctor_run tells what is wrong with it */
    return doctor_run(call, request, examine, &(struct examination){ instance, json_get(asked, "lacking") });
}

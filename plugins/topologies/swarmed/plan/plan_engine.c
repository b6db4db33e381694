/* plan_engine.c - the service of a node's bootstrap that runs dockerd */

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/plan/plan.h"

/* dockerd gives its part of the swarm 15 s to end, and then its containers as much. */
#define STOP_TIMEOUT_MS 45000
#define STOP_TIMEOUT_OF_REVISION_0_MS 5000
/* Long enough for the kernel to have ended what hung on the engine that died. */
#define RESTART_DELAY_MS 500

/* Docker makes a network that a node can't encrypt for, and runs services in it, without a word. So an engine does not
 * start on a kernel that refuses a key, and its last words are the reason. */
static const char check_encryption[] =
    "key='src 127.0.0.1 dst 127.0.0.1 proto esp spi 1' hex=000102030405060708090a0b0c0d0e0f10111213\n"
    "ip xfrm state delete $key 2>/dev/null\n"
    "ip xfrm state add $key mode transport aead 'rfc4106(gcm(aes))' 0x$hex 64 || {\n"
    "    echo 'config.swarm.encrypted needs ESP, which the kernel of this node lacks: use another one, or encrypted: "
    "false' >&2\n"
    "    exit 1\n"
    "}\n"
    "ip xfrm state delete $key\n";

static const char start_plainly[] = "exec \"$0\" \"$@\"\n";

/* Unless it is told, dockerd takes the system's containerd if that happens to run already, and else starts its own.
 * After a restart it might take the other one, and start again the containers that the first one still runs. */
static const char choose_containerd[] = "if [ -d /run/systemd/system ] && systemctl -q is-enabled containerd; then\n"
                                        "    set -- \"$@\" --containerd /run/containerd/containerd.sock\n"
                                        "fi\n";

/* Containers would inherit containerd's limit of open files, which is 1024 since containerd 2. No container starts
 * with a limit that is higher than the node may give. */
static const char start_with_open_files[] = "files=$(ulimit -Hn)\n"
                                            "[ \"$files\" -lt 65536 ] || files=65536\n"
                                            "exec \"$0\" \"$@\" --default-ulimit \"nofile=$files:$files\"\n";

/* dockerd's options go on its command line: they would clash with those in a file, and a file of the machine's own
 * (/etc/docker/daemon.json) must not speak here. */
static void add_dockerd(struct spec *spec, json_object *command, const char *host)
{
    const char *const words[] = {
        "dockerd",     "--config-file",   "%c/daemon.json",   "--data-root",   "%d/docker",   "--exec-root",
        "/run/docker", "--pidfile",       "/run/docker.pid",  "--host",        ENGINE_SOCKET, "--host",
        host,          "--tlsverify",     "--tlscacert",      "%c/tls/ca.crt", "--tlscert",   "%c/tls/node.crt",
        "--tlskey",    "%c/tls/node.key", "--storage-driver", "overlay2",      "--log-level", spec_log_level(spec),
    };
    spec_add_words(spec, command, words, ARRAY_COUNT(words));
}

static void add_command(struct spec *spec, json_object *service, const struct engine *engine, bool is_revised)
{
    json_object *command = json_set_new_array(service, "command");
    if (is_revised || engine->is_encrypted) {
        const char *script =
            plugin_format(spec->call, "%s%s%s", engine->is_encrypted ? check_encryption : "",
                          is_revised ? choose_containerd : "", is_revised ? start_with_open_files : start_plainly);
        SPEC_ADD_WORDS(spec, command, "sh", "-c", script);
    }
    add_dockerd(spec, command,
                plugin_format(spec->call, engine->is_manager ? "tcp://%%a:%d" : "tcp://0.0.0.0:%d", engine->port));
    if (is_revised)
        SPEC_ADD_WORDS(spec, command, "--log-opt", "max-size=10m", "--log-opt", "max-file=3");
}

void plan_engine(struct spec *spec, json_object *bootstrap, const struct engine *engine)
{
    bool is_revised = spec_revision(spec, REVISION_LATEST) >= REVISION_ENGINES;
    json_object *service = json_add_new_object(json_set_new_array(bootstrap, "services"));
    spec->failed |= json_set_string(service, "name", "dockerd");
    add_command(spec, service, engine, is_revised);
    spec->failed |=
        json_fill(service, JSON_TEXT("restart", "always"), JSON_INT("restart_delay_ms", RESTART_DELAY_MS),
                  JSON_INT("stop_timeout_ms", is_revised ? STOP_TIMEOUT_MS : STOP_TIMEOUT_OF_REVISION_0_MS));
    /* Where the node is not root it can't limit what its containers use, and dockerd must not try. Its launcher of
     * rootless daemons is not needed, for the node has a network already. */
    SPEC_ADD_WORDS(spec, json_set_new_array(json_set_new_object(service, "rootless"), "arguments"), "--rootless");
    if (!is_revised)
        return;
    spec->failed |= json_set_bool(service, "manages_children", true);
    spec->failed |= json_add_string(json_set_new_array(service, "system_services"), "containerd");
}

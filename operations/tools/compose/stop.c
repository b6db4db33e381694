/* stop.c - a service's stop signal, and its time to end, see compose.h */
#include <math.h>
#include <string.h>

#include "operations/tools/compose/compose.h"

#define STOP_SIGNALS "TERM INT QUIT HUP USR1 USR2 WINCH"
#define STOP_TIMEOUT_MAX_S 600

static void carry_stop_signal(struct import_service *service)
{
    struct import *import = service->import;
    const char *signal = import_take_text(import, service->from, "stop_signal");
    if (!signal)
        return;

    const char *name = text_after(signal, "SIG") ?: signal;
    if (compose_is_among(name, STOP_SIGNALS) && strstr(STOP_SIGNALS, name))
        import_check(import, json_set_format(service->to, "stop_signal", "SIG%s", name));
    else
        import_note_wrong(import, import_format(import, "%s.stop_signal", service->key),
                          "SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR1, SIGUSR2 or SIGWINCH");
}

static void carry_stop_timeout(struct import_service *service)
{
    struct import *import = service->import;
    const char *period = import_take_text(import, service->from, "stop_grace_period");
    if (!period)
        return;

    const char *key = import_format(import, "%s.stop_grace_period", service->key);
    double seconds;
    if (!compose_read_seconds(period, &seconds)) {
        import_note_wrong(import, key, "a time such as 1m30s");
        return;
    }

    if (seconds > STOP_TIMEOUT_MAX_S)
        import_note(import, key, "check whether the program stops within the lowered timeout",
                    "the stop timeout is lowered to the limit of %d s", STOP_TIMEOUT_MAX_S);
    import_check(import,
                 json_set_int(service->to, "stop_timeout_ms", llround(fmin(seconds, STOP_TIMEOUT_MAX_S) * 1000)));
}

void stop_carry(struct import_service *service)
{
    carry_stop_signal(service);
    carry_stop_timeout(service);
}

/* enter.c - what root runs on a node for `enter`, see setup.h */
#include "sdk/kit/machine/setup.h"

#include "common/base/json.h"
#include "sdk/kit/quote.h"

/* The words after these run with the service's variables. */
static int add_variables(struct memories_call *call, const struct layout *layout, const char *service,
                         json_object *words)
{
    if (layout_hides_variables(layout))
        return json_add_string(words, "sh") || json_add_string(words, "-ac") ||
               json_add_string(words, "command . \"$0\" || exit 127; exec \"$@\"") ||
               json_add_string(words, layout_variables_path(call, layout, service));
    return json_add_string(words, "bash") || json_add_string(words, "-c") ||
           json_add_string(words, quote_unit_variables) ||
           json_add_string(words, layout_unit_path(call, layout, service));
}

int setup_enter(struct memories_call *call, const struct layout *layout, json_object *request, json_object *words)
{
    const char *restarted = json_get_string(request, "restart"), *service = json_get_string(request, "service");
    json_object *command = json_get_array(request, "command");
    if (restarted)
        return json_add_string(words, "systemctl") || json_add_string(words, "restart") ||
               json_add_string(words, "--") ||
               json_add_string(words, plugin_format(call, "%s-%s.service", layout->stem, restarted));
    return (service && add_variables(call, layout, service, words)) || json_add_all(words, command);
}

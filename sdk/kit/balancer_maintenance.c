/* balancer_maintenance.c - the maintenance page in the gateways' settings, see balancer.h */
#include <string.h>

#include "common/base/base64.h"
#include "common/base/json.h"
#include "sdk/kit/balancer.h"

#define DEFAULT_MESSAGE "We will be back shortly."

static const char before_message[] =
    "<!DOCTYPE html>\n"
    "<html lang=\"en\">\n"
    "<meta charset=\"utf-8\">\n"
    "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
    "<meta name=\"color-scheme\" content=\"light dark\">\n"
    "<title>Down for maintenance</title>\n"
    "<body style=\"font: 1.125rem/1.5 system-ui, sans-serif; max-width: 36rem; margin: 20vh auto; padding: 0 1rem\">\n"
    "<h1>Down for maintenance</h1>\n"
    "<p style=\"white-space: pre-line\">";
static const char after_message[] = "</p>\n</body>\n</html>\n";

static void add_as_text(struct buffer *html, const char *text)
{
    for (; *text; text++)
        if (strchr("&<>\"'", *text))
            buffer_printf(html, "&#%d;", *text);
        else
            buffer_add_bytes(html, text, 1);
}

static void write_page(struct buffer *html, json_object *page)
{
    if (json_get(page, "html")) {
        buffer_add(html, json_get_string(page, "html"));
        return;
    }

    buffer_add(html, before_message);
    add_as_text(html, json_get_string_or(page, "message", DEFAULT_MESSAGE));
    buffer_add(html, after_message);
}

/* In base64, nothing of the page can pass for a specifier or a secret on the way to a node. */
void balancer_add_maintenance(struct spec *spec, json_object *settings)
{
    json_object *page = json_get(spec->config, MAINTENANCE_KEY);
    if (!page)
        return;

    AUTO_BUFFER struct buffer html = { 0 };
    AUTO_BUFFER struct buffer encoded = { 0 };
    write_page(&html, page);
    base64_encode(&encoded, html.data, html.length, 0);
    spec->failed |= html.failed || encoded.failed;

    const char *since = json_get_string(page, "since");
    spec->failed |=
        json_fill(settings, JSON_OBJECT("maintenance", JSON_TEXT("id", since), JSON_TEXT("page", encoded.data)));
    spec->failed |= json_set_bool(json_get(spec->document, "load_balancer"), "maintenance", true);
}

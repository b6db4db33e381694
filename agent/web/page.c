/* page.c - serves the page: the files in ui/, and those that it has in common with the server's page */
#include "agent/web/routes.h"
#include "common/base/cleanup.h"
#include "common/base/embedded.h"
#include "common/service/http/static_files.h"

EMBED_FILE(ui_agent_css, "agent/web/ui/agent.css");
EMBED_FILE(ui_api_js, "agent/web/ui/api.js");
EMBED_FILE(ui_chart_js, "agent/web/ui/chart.js");
EMBED_FILE(ui_deployment_js, "agent/web/ui/deployment.js");
EMBED_FILE(ui_events_js, "agent/web/ui/events.js");
EMBED_FILE(ui_index_html, "agent/web/ui/index.html");
EMBED_FILE(ui_list_js, "agent/web/ui/list.js");
EMBED_FILE(ui_logs_js, "agent/web/ui/logs.js");
EMBED_FILE(ui_main_js, "agent/web/ui/main.js");
EMBED_FILE(ui_parts_js, "agent/web/ui/parts.js");
EMBED_FILE(ui_words_js, "agent/web/ui/words.js");
EMBED_FILE(ui_credentials_js, "server/page/ui/credentials.js");
EMBED_FILE(ui_dom_js, "server/page/ui/dom.js");
EMBED_FILE(ui_icon_svg, "server/page/ui/icon.svg");
EMBED_FILE(ui_scale_js, "server/page/ui/scale.js");
EMBED_FILE(ui_theme_css, "server/page/ui/theme.css");

static struct static_file files[] = {
    STATIC_FILE("agent.css", ui_agent_css), STATIC_FILE("api.js", ui_api_js),
    STATIC_FILE("chart.js", ui_chart_js),   STATIC_FILE("deployment.js", ui_deployment_js),
    STATIC_FILE("events.js", ui_events_js), STATIC_FILE("index.html", ui_index_html),
    STATIC_FILE("list.js", ui_list_js),     STATIC_FILE("logs.js", ui_logs_js),
    STATIC_FILE("main.js", ui_main_js),     STATIC_FILE("parts.js", ui_parts_js),
    STATIC_FILE("words.js", ui_words_js),   STATIC_FILE("credentials.js", ui_credentials_js),
    STATIC_FILE("dom.js", ui_dom_js),       STATIC_FILE("icon.svg", ui_icon_svg),
    STATIC_FILE("scale.js", ui_scale_js),   STATIC_FILE("theme.css", ui_theme_css),
};

static int answer_file(struct request *request)
{
    return static_files_answer(request, files, ARRAY_COUNT(files));
}

const struct route page_routes[] = {
    { .method = "GET", .path = "/", .right = RIGHT_NONE, .answer = answer_file },
    { .method = "GET", .path = "/ui", .right = RIGHT_NONE, .answer = answer_file },
    { .method = "GET", .path = "/ui/*", .right = RIGHT_NONE, .answer = answer_file },
    { 0 },
};

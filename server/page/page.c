/* page.c - serves the page for people: the files in ui/, and Leaflet and the outlines where configure has found them */
#include "common/base/cleanup.h"
#include "common/base/embedded.h"
#include "common/service/http/static_files.h"
#include "server/api/api.h"

EMBED_FILE(page_index_html, "server/page/ui/index.html");
EMBED_FILE(page_icon_svg, "server/page/ui/icon.svg");
EMBED_FILE(page_theme_css, "server/page/ui/theme.css");
EMBED_FILE(page_notes_css, "server/page/ui/notes.css");
EMBED_FILE(page_place_css, "server/page/ui/place.css");
EMBED_FILE(page_api_js, "server/page/ui/api.js");
EMBED_FILE(page_backdrop_js, "server/page/ui/backdrop.js");
EMBED_FILE(page_basemap_js, "server/page/ui/basemap.js");
EMBED_FILE(page_box_js, "server/page/ui/box.js");
EMBED_FILE(page_credentials_js, "server/page/ui/credentials.js");
EMBED_FILE(page_dom_js, "server/page/ui/dom.js");
EMBED_FILE(page_editor_js, "server/page/ui/editor.js");
EMBED_FILE(page_list_js, "server/page/ui/list.js");
EMBED_FILE(page_local_time_js, "server/page/ui/local_time.js");
EMBED_FILE(page_main_js, "server/page/ui/main.js");
EMBED_FILE(page_map_js, "server/page/ui/map.js");
EMBED_FILE(page_place_js, "server/page/ui/place.js");
EMBED_FILE(page_plot_js, "server/page/ui/plot.js");
EMBED_FILE(page_scale_js, "server/page/ui/scale.js");
EMBED_FILE(page_scene_js, "server/page/ui/scene.js");
EMBED_FILE(page_series_js, "server/page/ui/series.js");
EMBED_FILE(page_session_js, "server/page/ui/session.js");
EMBED_FILE(page_tags_js, "server/page/ui/tags.js");

/* A comment stands in for what the build has not found, and the page does without it. */
#ifndef LEAFLET_SCRIPT
#define LEAFLET_SCRIPT "server/page/ui/missing"
#define LEAFLET_STYLE "server/page/ui/missing"
#define LEAFLET_LICENSE "server/page/ui/missing"
#endif
#ifndef OUTLINES
#define OUTLINES "server/page/ui/missing"
#endif
EMBED_FILE(page_leaflet_js, LEAFLET_SCRIPT);
EMBED_FILE(page_leaflet_css, LEAFLET_STYLE);
EMBED_FILE(page_leaflet_license, LEAFLET_LICENSE);
EMBED_FILE(page_outlines_json, OUTLINES);

static struct static_file files[] = {
    STATIC_FILE("index.html", page_index_html),
    STATIC_FILE("icon.svg", page_icon_svg),
    STATIC_FILE("theme.css", page_theme_css),
    STATIC_FILE("notes.css", page_notes_css),
    STATIC_FILE("place.css", page_place_css),
    STATIC_FILE("api.js", page_api_js),
    STATIC_FILE("backdrop.js", page_backdrop_js),
    STATIC_FILE("basemap.js", page_basemap_js),
    STATIC_FILE("box.js", page_box_js),
    STATIC_FILE("credentials.js", page_credentials_js),
    STATIC_FILE("dom.js", page_dom_js),
    STATIC_FILE("editor.js", page_editor_js),
    STATIC_FILE("list.js", page_list_js),
    STATIC_FILE("local_time.js", page_local_time_js),
    STATIC_FILE("main.js", page_main_js),
    STATIC_FILE("map.js", page_map_js),
    STATIC_FILE("place.js", page_place_js),
    STATIC_FILE("plot.js", page_plot_js),
    STATIC_FILE("scale.js", page_scale_js),
    STATIC_FILE("scene.js", page_scene_js),
    STATIC_FILE("series.js", page_series_js),
    STATIC_FILE("session.js", page_session_js),
    STATIC_FILE("tags.js", page_tags_js),
    STATIC_FILE("leaflet.js", page_leaflet_js),
    STATIC_FILE("leaflet.css", page_leaflet_css),
    STATIC_FILE("leaflet-license.txt", page_leaflet_license),
    STATIC_FILE("outlines.json", page_outlines_json),
};

static int answer_file(struct request *request)
{
    return static_files_answer(request, files, ARRAY_COUNT(files));
}

/* Tells the page what the token may do, so that it offers nothing else. */
static int answer_token(struct request *request)
{
    buffer_printf(&request->answer, "{\"right\":\"%s\",\"space\":", request->right >= RIGHT_WRITE ? "write" : "read");
    buffer_add_string(&request->answer, request->space);
    buffer_add(&request->answer, "}\n");
    return 0;
}

const struct route page_routes[] = {
    { .method = "GET", .path = "/ui", .right = RIGHT_NONE, .answer = answer_file },
    { .method = "GET", .path = "/ui/", .right = RIGHT_NONE, .answer = answer_file },
    { .method = "GET", .path = "/ui/*", .right = RIGHT_NONE, .answer = answer_file },
    { .method = "GET", .path = "/v1/token", .right = RIGHT_READ, .answer = answer_token },
    { 0 },
};

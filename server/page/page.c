/* page.c - serves the page for people: the files in ui/, and Leaflet and the outlines where configure has found them */
#include "common/base/cleanup.h"
#include "common/base/embedded.h"
#include "common/service/http/static_files.h"
#include "server/api/api.h"

#define OWN_FILES(X)                         \
    X("index.html", page_index_html)         \
    X("icon.svg", page_icon_svg)             \
    X("theme.css", page_theme_css)           \
    X("notes.css", page_notes_css)           \
    X("place.css", page_place_css)           \
    X("api.js", page_api_js)                 \
    X("backdrop.js", page_backdrop_js)       \
    X("basemap.js", page_basemap_js)         \
    X("box.js", page_box_js)                 \
    X("credentials.js", page_credentials_js) \
    X("dom.js", page_dom_js)                 \
    X("editor.js", page_editor_js)           \
    X("import.js", page_import_js)           \
    X("list.js", page_list_js)               \
    X("local_time.js", page_local_time_js)   \
    X("main.js", page_main_js)               \
    X("map.js", page_map_js)                 \
    X("place.js", page_place_js)             \
    X("plot.js", page_plot_js)               \
    X("scale.js", page_scale_js)             \
    X("scene.js", page_scene_js)             \
    X("series.js", page_series_js)           \
    X("session.js", page_session_js)         \
    X("tags.js", page_tags_js)
#define EMBEDDED(name, symbol) EMBED_FILE(symbol, "server/page/ui/" name);
#define LISTED(name, symbol) STATIC_FILE(name, symbol),
OWN_FILES(EMBEDDED)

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

static struct static_file files[] = { STATIC_FILE("leaflet.js", page_leaflet_js),
                                      STATIC_FILE("leaflet.css", page_leaflet_css),
                                      STATIC_FILE("leaflet-license.txt", page_leaflet_license),
                                      STATIC_FILE("outlines.json", page_outlines_json), OWN_FILES(LISTED) };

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

/* page.c - serves the page for people: the files in ui/, and Leaflet and the outlines where configure has found them */
#include <nettle/sha2.h>
#include <pthread.h>
#include <string.h>
#include <sys/param.h>

#include "common/hex.h"
#include "server/api/api.h"
#include "server/base/embedded.h"

#define HTML "text/html; charset=utf-8"
#define CSS "text/css; charset=utf-8"
#define SCRIPT "text/javascript; charset=utf-8"
#define ETAG_BYTES 12
#define PART_BYTES ((size_t)16 << 10)

/* Nothing comes from another origin or stands inline. With Trusted Types and no policy, a script can't turn a string
 * into markup at all. */
#define SECURITY_POLICY                                                                                 \
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "     \
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; " \
    "trusted-types 'none'"

EMBED_FILE(page_index_html, "server/page/ui/index.html");
EMBED_FILE(page_icon_svg, "server/page/ui/icon.svg");
EMBED_FILE(page_theme_css, "server/page/ui/theme.css");
EMBED_FILE(page_notes_css, "server/page/ui/notes.css");
EMBED_FILE(page_place_css, "server/page/ui/place.css");
EMBED_FILE(page_api_js, "server/page/ui/api.js");
EMBED_FILE(page_backdrop_js, "server/page/ui/backdrop.js");
EMBED_FILE(page_basemap_js, "server/page/ui/basemap.js");
EMBED_FILE(page_box_js, "server/page/ui/box.js");
EMBED_FILE(page_dom_js, "server/page/ui/dom.js");
EMBED_FILE(page_editor_js, "server/page/ui/editor.js");
EMBED_FILE(page_list_js, "server/page/ui/list.js");
EMBED_FILE(page_main_js, "server/page/ui/main.js");
EMBED_FILE(page_map_js, "server/page/ui/map.js");
EMBED_FILE(page_place_js, "server/page/ui/place.js");
EMBED_FILE(page_plot_js, "server/page/ui/plot.js");
EMBED_FILE(page_scene_js, "server/page/ui/scene.js");
EMBED_FILE(page_series_js, "server/page/ui/series.js");
EMBED_FILE(page_session_js, "server/page/ui/session.js");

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

static const struct file {
    const char *name, *type, *begin, *end;
} files[] = {
    { "index.html", HTML, page_index_html, page_index_html_end },
    { "icon.svg", "image/svg+xml", page_icon_svg, page_icon_svg_end },
    { "theme.css", CSS, page_theme_css, page_theme_css_end },
    { "notes.css", CSS, page_notes_css, page_notes_css_end },
    { "place.css", CSS, page_place_css, page_place_css_end },
    { "api.js", SCRIPT, page_api_js, page_api_js_end },
    { "backdrop.js", SCRIPT, page_backdrop_js, page_backdrop_js_end },
    { "basemap.js", SCRIPT, page_basemap_js, page_basemap_js_end },
    { "box.js", SCRIPT, page_box_js, page_box_js_end },
    { "dom.js", SCRIPT, page_dom_js, page_dom_js_end },
    { "editor.js", SCRIPT, page_editor_js, page_editor_js_end },
    { "list.js", SCRIPT, page_list_js, page_list_js_end },
    { "main.js", SCRIPT, page_main_js, page_main_js_end },
    { "map.js", SCRIPT, page_map_js, page_map_js_end },
    { "place.js", SCRIPT, page_place_js, page_place_js_end },
    { "plot.js", SCRIPT, page_plot_js, page_plot_js_end },
    { "scene.js", SCRIPT, page_scene_js, page_scene_js_end },
    { "series.js", SCRIPT, page_series_js, page_series_js_end },
    { "session.js", SCRIPT, page_session_js, page_session_js_end },
    { "leaflet.js", SCRIPT, page_leaflet_js, page_leaflet_js_end },
    { "leaflet.css", CSS, page_leaflet_css, page_leaflet_css_end },
    { "leaflet-license.txt", "text/plain; charset=utf-8", page_leaflet_license, page_leaflet_license_end },
    { "outlines.json", "application/json", page_outlines_json, page_outlines_json_end },
};
#define FILE_COUNT (sizeof files / sizeof *files)

static char etags[FILE_COUNT][2 * ETAG_BYTES + 1];

static void compute_etags(void)
{
    for (size_t i = 0; i < FILE_COUNT; i++) {
        struct sha256_ctx hash;
        uint8_t digest[SHA256_DIGEST_SIZE];
        sha256_init(&hash);
        sha256_update(&hash, (size_t)(files[i].end - files[i].begin), (const uint8_t *)files[i].begin);
        sha256_digest(&hash, sizeof digest, digest);
        hex_write(digest, ETAG_BYTES, etags[i]);
    }
}

/* Anybody may ask for these files, so a slow reader gets no copy of a whole one to hold. */
static int add_part(struct buffer *part, void *context, struct problem *problem)
{
    struct file *rest = context;
    size_t bytes = MIN((size_t)(rest->end - rest->begin), PART_BYTES);
    buffer_add_bytes(part, rest->begin, bytes);
    rest->begin += bytes;
    return 0;
}

static int send_file(struct request *request, size_t index)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, compute_etags);
    const struct file *file = &files[index];
    request->content_type = file->type;
    request_add_header(request, "ETag", "\"%s\"", etags[index]);
    request_add_header(request, "Cache-Control", "no-cache");
    request_add_header(request, "Content-Security-Policy", SECURITY_POLICY);
    request_add_header(request, "Cross-Origin-Opener-Policy", "same-origin");
    request_add_header(request, "Referrer-Policy", "same-origin");
    const char *cached = request_header(request, "If-None-Match");
    if (cached && strstr(cached, etags[index])) {
        request->status = 304;
        return 0;
    }
    struct file *rest = arena_take(&request->arena, 1, sizeof *rest);
    if (!rest)
        return problem_no_memory(&request->problem);
    *rest = *file;
    add_part(&request->answer, rest, &request->problem);
    request->produce = rest->begin < rest->end ? add_part : NULL;
    request->produce_context = rest;
    return 0;
}

static int answer_file(struct request *request)
{
    const char *name = request->argument ? request->argument : "index.html";
    for (size_t i = 0; i < FILE_COUNT; i++)
        if (!strcmp(files[i].name, name))
            return send_file(request, i);
    return problem_set(&request->problem, 404, "not_found", "the page has no such file; it begins at /ui");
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

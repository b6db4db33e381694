/*
 * fuzz_segment.c - a segment and a manifest with any bytes changed, and with checksums that fit, are opened, searched
 * and merged within their bounds
 *
 * The input is a list of changes to a sound example: each is a target, an offset of two bytes, and a value. The targets
 * are the sections, the file's footer, and the manifest.
 */
#include <stdio.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "server/index/merge.h"
#include "server/index/private.h"
#include "server/index/refresh.h"
#include "server/index/segment/folder.h"
#include "server/index/segment/processor.h"
#include "server/search/by_text.h"
#include "server/search/comparison.h"
#include "server/search/context.h"

#define NOTES 150

enum { TARGET_FOOTER = SECTION_KINDS, TARGET_MANIFEST, TARGETS };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct tag tag = { .name = "crop", .value = "maize" };
static struct segment_factory factory = { .settings.light_bytes = SIZE_MAX };
static char directory[PATH_MAX];
static struct segment *example;
static struct section changes;

static void require(bool condition)
{
    if (!condition)
        abort();
}

static void remove_directory(void)
{
    fs_remove_tree(directory, NULL);
}

static void set_up(void)
{
    snprintf(directory, sizeof directory, "%s/segment.XXXXXX", getenv("TMPDIR") ?: "/tmp");
    require(mkdtemp(directory) && !atexit(remove_directory) &&
            !splitter_open(&factory.splitter, &(struct problem){ 0 }));
    factory.directory = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    AUTO_BUILDER struct builder builder = { 0 };
    for (uint32_t i = 0; i < NOTES; i++) {
        char text[32];
        snprintf(text, sizeof text, "hail w%u x%u", i % 3, i % 50);
        const float vector[] = { 1, (float)i };
        struct note note = { .text = text,
                             .time = "1970",
                             .period = { .begins_us = i, .ends_us = i },
                             .tags = &tag,
                             .tag_count = i % 2,
                             .revision = i + 1 };
        struct note embedding = { .vector = vector, .dimensions = 2, .model = i % 5 ? "m" : "", .revision = NOTES };
        require(builder_add(&builder, factory.splitter, 1 + i * 7 % NOTES, &note) &&
                builder_embed(&builder, i, &embedding));
    }
    require((example = segment_factory_make(&factory, MEDIUM_ANY, 0, builder_write, &builder)));
}

/* Offsets count from the end, where the tables of contents are. */
static void change(unsigned target, void *bytes, size_t length)
{
    for (size_t at = 0; length && at + 4 <= changes.length; at += 4) {
        const uint8_t *one = changes.bytes + at;
        if (one[0] % TARGETS == target)
            ((uint8_t *)bytes)[length - 1 - (one[1] + 256u * one[2]) % length] = one[3];
    }
}

static struct segment_summary write_changed(void *unused, struct sink *sink)
{
    (void)unused;
    for (enum section_kind kind = 0; kind < SECTION_KINDS; kind++) {
        AUTO_BUFFER struct buffer bytes = { 0 };
        buffer_add_bytes(&bytes, example->sections[kind].bytes, example->sections[kind].length);
        change(kind, bytes.data, bytes.length);
        sink_begin(sink, kind);
        sink_write(sink, bytes.data, bytes.length);
    }
    return example->summary;
}

static void change_footer(uint64_t name)
{
    char path[64];
    snprintf(path, sizeof path, INDEX_FOLDER "/%016llx.segment", (unsigned long long)name);
    AUTO_FD int file = openat(factory.directory, path, O_RDWR | O_CLOEXEC);
    struct segment_footer footer;
    off_t at = lseek(file, -(off_t)sizeof footer, SEEK_END);
    require(pread(file, &footer, sizeof footer, at) == sizeof footer);
    change(TARGET_FOOTER, &footer, sizeof footer);
    footer.checksum = checksum(&footer, offsetof(struct segment_footer, checksum));
    require(pwrite(file, &footer, sizeof footer, at) == sizeof footer);
}

static void change_manifest(struct buffer *manifest)
{
    size_t sealed = manifest->length - 2 * sizeof(uint32_t);
    change(TARGET_MANIFEST, manifest->data, sealed);
    memcpy(manifest->data + sealed + sizeof(uint32_t), &(uint32_t){ checksum(manifest->data, sealed) },
           sizeof(uint32_t));
}

static void take_samples(struct collector *collector, const struct sample *samples, size_t count)
{
    (void)collector;
    for (size_t i = 0; i < count; i++)
        require(samples[i].position < NOTES);
}

static void search(struct snapshot *snapshot, const struct filter *filter)
{
    struct problem problem;
    AUTO_VIEW struct view view = { 0 };
    require(!view_init(&view, snapshot, NULL, filter, false, &problem));
    view.mean_terms = view_mean_terms(&view);
    context_measure(&view);
    struct best best = { .limit = 5 };
    struct text_ranking *text = NULL;
    const struct query words = { .text = "hail w1 x7 maize on 1 January 1970", .is_fuzzy = true };
    struct phrases no_phrases = { 0 };
    rank_by_text(&view, factory.splitter, &words, &no_phrases, &best, &text, &problem);
    text_ranking_free(text);
    for (size_t i = 0; i < best.count; i++)
        require(best.notes[i].position < view.count);

    AUTO_COMPARISON struct comparison comparison = { 0 };
    const struct query query = { .vector = (const float[]){ 1, 2 }, .dimensions = 2, .model = "m" };
    require(!comparison_init(&comparison, NULL, &view, &query, &problem));
    struct collector collector = { .floor = -1, .aim = -1, .take = take_samples };
    for (size_t i = 0; i < comparison.layer_count; i++)
        comparison_scan(&comparison, &comparison.layers[i], &collector);
}

static void use(struct snapshot *snapshot)
{
    search(snapshot, &(struct filter){ 0 });
    search(snapshot, &(struct filter){ .tags = &tag, .tag_count = 1, .period = &(struct period){ .ends_us = 99 } });
    uint32_t slot;
    const struct part *part = snapshot_find(snapshot, NOTES / 2, &slot);
    if (part)
        part_stamp(part, slot);
    segment_find_fingerprint(part_segment(snapshot->parts), 1, 0);
    segment_release(merge_parts(&factory, snapshot->parts, 1, MEDIUM_ANY));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (!example)
        set_up();
    changes = (struct section){ .bytes = data, .length = size };
    AUTO_SNAPSHOT struct snapshot *written = snapshot_copy(NULL);
    AUTO_SNAPSHOT struct snapshot *opened = snapshot_copy(NULL);
    AUTO_BUFFER struct buffer manifest = { 0 };
    struct segment *file = segment_factory_make(&factory, MEDIUM_FILE, 0, write_changed, NULL);
    require(file && snapshot_insert(written, 0, part_of(file)) && (size % 2 || part_remove(written->parts, 3)) &&
            manifest_write(written, &manifest));
    change_footer(file->name);
    change_manifest(&manifest);
    require(manifest_open(&manifest, factory.directory, opened) || size >= 4);
    if (opened->count)
        use(opened);
    return 0;
}

/*
 * fuzz_state.c - any bytes in a shared state: a reader gets what was written, or an error
 *
 * The first byte picks an object, and the second one what the rest becomes: its content, the name of a copy beside it,
 * its plain text (as from somebody with the key), or the keys that the reader has saved.
 */
#include <string.h>

#include "core/base/error.h"
#include "operations/log/log.h"
#include "operations/log/team_private.h"
#include "tests/unit/operations/log/fake_place.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum role { CONTENT, NAME, PLAIN_TEXT, SAVED, ROLES };

static const struct place_limits limits;

static struct team *write_state(void)
{
    struct team *team = team_open(&fake, NULL, "passphrase", NULL);
    struct log log;
    struct log_position position;
    struct log_payload payload = { "rows", 4 };
    if (team_create(team, limits, NULL) || log_new(team, "id", "shop", &log, NULL) ||
        log_begin(&log, &position, payload, limits, NULL) || log_compact(&log, &position, payload, limits, NULL) ||
        log_append(&log, &position, payload, 0, limits, NULL))
        abort();
    AUTO_FREE char *file = text_format("files/id.%s/file", log.mark);
    fake_put(file, "", 0);
    return team;
}

static void forge(struct team *team, const struct fake_object *object, const uint8_t *data, size_t size)
{
    AUTO_BUFFER struct buffer forged = { 0 };
    if (text_begins_with(object->name, "catalog/"))
        buffer_add_bytes(&forged, object->bytes, strcspn((const char *)object->bytes, "\n") + 1);
    envelope_seal(&team->catalog.keys->key, object->name, data, size, &forged);
    fake_put(object->name, forged.data, forged.length);
}

static void read_state(struct team *team, bool is_forged)
{
    struct log_read read = { 0 };
    if (!team || team_refresh(team, NULL, NULL, limits, NULL))
        return;
    if (!team_find(team, "shop", &read.log) || log_read(&read, 1, NULL, limits, NULL))
        abort();
    if (!read.error && !is_forged && (read.entry_count != 2 || !text_equals(read.entries[1].payload.bytes, "rows")))
        abort();
    log_files_sweep(&read.log, 2, (const char *[]){ "digest" }, 1, limits, NULL);
    log_reads_clear(&read, 1);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2)
        return 0;
    struct team *writer = write_state();
    const struct fake_object *object = &fake.objects[data[0] % fake.count];
    enum role role = data[1] % ROLES;
    AUTO_FREE char *text = strndup((const char *)data + 2, size - 2);
    AUTO_FREE char *beside =
        text_format("%.*s/%s", (int)(strrchr(object->name, '/') - object->name), object->name, text);
    if (role == CONTENT)
        fake_put(object->name, data + 2, size - 2);
    else if (role == NAME)
        fake_put(beside, object->bytes, object->count);
    else if (role == PLAIN_TEXT)
        forge(writer, object, data + 2, size - 2);

    struct team *reader = team_open(&fake, role == SAVED ? text : NULL, "passphrase", NULL);
    read_state(reader, role == PLAIN_TEXT);
    team_close(reader);
    team_close(writer);
    fake_reset();
    return 0;
}

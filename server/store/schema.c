/* schema.c - the tables of the store, see rows.h. A change that a release can't work with needs a new STORE_FORMAT.
 */
#include "server/store/rows.h"

static const char format_1[] =
    /* One row: struct state. */
    "CREATE TABLE state(history TEXT NOT NULL, revision INTEGER NOT NULL, generation INTEGER NOT NULL,"
    " last_number INTEGER NOT NULL, forgotten INTEGER NOT NULL, notes INTEGER NOT NULL, deletions INTEGER NOT NULL);"
    "INSERT INTO state VALUES('', 0, 0, 0, 0, 0, 0);"

    /* The histories before the present one, each with its last revision. */
    "CREATE TABLE history(number INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, revision INTEGER NOT NULL);"

    "CREATE TABLE space(number INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, notes INTEGER NOT NULL);"

    /* `tags` holds names and values in turn, each with a NUL behind it. The cells lead to its rows in `place`. */
    "CREATE TABLE note(number INTEGER PRIMARY KEY, space INTEGER NOT NULL, id TEXT NOT NULL,"
    " revision INTEGER NOT NULL, position INTEGER NOT NULL, model TEXT NOT NULL,"
    " time TEXT, begins INTEGER, ends INTEGER, cell INTEGER, second_cell INTEGER, tags BLOB, place TEXT,"
    " text TEXT NOT NULL);"
    "CREATE UNIQUE INDEX note_by_id ON note(space, id);"
    "CREATE INDEX note_by_revision ON note(revision, position, space);"

    /* Little-endian float32. They lie apart, so that notes are read without them. */
    "CREATE TABLE vector(number INTEGER PRIMARY KEY, floats BLOB NOT NULL);"

    /* The indexes of the filters; select.h explains `cell` and `level`. A place has the bounds of its whole (part 0),
     * or those of parts 1 and 2. `east` and `north` are NULL where they equal `west` and `south`. Only earlier
     * releases set `is_recent`. */
    "CREATE TABLE place(is_recent INTEGER, space INTEGER, cell INTEGER, number INTEGER, part INTEGER,"
    " west REAL NOT NULL, south REAL NOT NULL, east REAL, north REAL,"
    " PRIMARY KEY(is_recent, space, cell, number, part)) WITHOUT ROWID;"
    "CREATE TABLE period(space INTEGER, level INTEGER, begins INTEGER, number INTEGER, ends INTEGER NOT NULL,"
    " PRIMARY KEY(space, level, begins, number)) WITHOUT ROWID;"
    "CREATE TABLE tag(space INTEGER, name TEXT, value TEXT, number INTEGER,"
    " PRIMARY KEY(space, name, value, number)) WITHOUT ROWID;"

    /* For followers: the latest deletions of ids that have no note now. */
    "CREATE TABLE deletion(space INTEGER, id TEXT, revision INTEGER NOT NULL, position INTEGER NOT NULL,"
    " PRIMARY KEY(space, id)) WITHOUT ROWID;"
    "CREATE INDEX deletion_by_revision ON deletion(revision, position);";

static const char format_2[] =
    "ALTER TABLE state ADD COLUMN embeddable INTEGER NOT NULL DEFAULT 0;"
    "UPDATE state SET embeddable ="
    " (SELECT count(*) FROM note WHERE text != '' AND NOT EXISTS (SELECT 1 FROM vector WHERE number = note.number));"

    /* A note that has a row here has no vector of its own. Its row in `vector` is the model's, or the model has refused
     * its text. */
    "CREATE TABLE embedding(number INTEGER PRIMARY KEY, revision INTEGER NOT NULL, position INTEGER NOT NULL,"
    " model INTEGER NOT NULL);"
    "CREATE INDEX embedding_by_revision ON embedding(revision, position);"

    /* `embeddings` counts the `refusals` too. */
    "CREATE TABLE model(number INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, embeddings INTEGER NOT NULL,"
    " refusals INTEGER NOT NULL);";

/* Releases that don't know these tables go on working with the others, so an update can be rolled back. The trigger
 * cleans up behind them too. */
static const char supplements[] =
    /* Indexes only: a note is read from its one row. There, behind the last NUL of `tags`, where such a release does
     * not look, stands "CREATED UPDATED" (0: unknown), and then the JSON of all tags if one is a list. The pairs before
     * it, and the table `tag`, have only the first value of each. A note that such a release has written has no rows
     * here. */
    "CREATE TABLE supplement(number INTEGER PRIMARY KEY, space INTEGER NOT NULL, created INTEGER NOT NULL,"
    " updated INTEGER NOT NULL);"
    "CREATE INDEX supplement_by_created ON supplement(space, created);"
    "CREATE INDEX supplement_by_updated ON supplement(space, updated);"

    "CREATE TABLE listed_tag(space INTEGER, name TEXT, value TEXT, number INTEGER,"
    " PRIMARY KEY(space, name, value, number)) WITHOUT ROWID;"
    "CREATE INDEX listed_tag_by_number ON listed_tag(number);"

    /* In a space without such notes, the table `period` alone answers a filter for a day. */
    "CREATE INDEX note_with_offset ON note(space) WHERE " TIME_HAS_OFFSET ";"

    "CREATE TRIGGER note_deleted AFTER DELETE ON note BEGIN"
    " DELETE FROM supplement WHERE number = old.number; DELETE FROM listed_tag WHERE number = old.number; END;";

void schema_create(struct database *database)
{
    database_script(database, format_1);
    schema_upgrade(database);
}

bool schema_is_outdated(struct database *database)
{
    return !database_run(database, "SELECT 1 FROM sqlite_schema WHERE name = 'supplement'", "");
}

void schema_upgrade(struct database *database)
{
    if (database_run(database, "PRAGMA user_version", "") < 2)
        database_script(database, format_2);
    database_script(database, supplements);
    database_script(database, SHORT_TEXT(96, "PRAGMA application_id = %d; PRAGMA user_version = %d",
                                         STORE_APPLICATION_ID, STORE_FORMAT));
}

/* Any release finds an instant in its stripe. With a trigger, earlier ones delete it from there too. */
void schema_allow_stripes(struct database *database)
{
    database_run(
        database,
        "CREATE TRIGGER IF NOT EXISTS instant_deleted AFTER DELETE ON note BEGIN DELETE FROM period WHERE"
        " space = old.space AND level = old.number / 65536 % 16 AND begins = old.begins AND number = old.number;"
        " END",
        "");
}

void schema_check(struct database *database)
{
    database_script(database,
                    "SELECT 1 FROM state, history, space, vector, place, period, tag, model, supplement, listed_tag,"
                    " embedding INDEXED BY embedding_by_revision,"
                    " note INDEXED BY note_by_id, note AS by_revision INDEXED BY note_by_revision,"
                    " deletion INDEXED BY deletion_by_revision LIMIT 0");
}

void schema_empty(struct database *database)
{
    database_script(database, "DELETE FROM supplement; DELETE FROM listed_tag;"
                              "DELETE FROM history; DELETE FROM note; DELETE FROM vector; DELETE FROM place;"
                              "DELETE FROM period; DELETE FROM tag; DELETE FROM deletion; DELETE FROM embedding;"
                              "DELETE FROM model; UPDATE space SET notes = 0");
}

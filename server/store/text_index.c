/* text_index.c - keeps the index of the notes' words, see text_index.h */
#include "server/store/text_index.h"

void text_index_create(struct database *database)
{
    database_script(database, "CREATE VIRTUAL TABLE note_text USING fts5(text, content='note', content_rowid='number',"
                              " tokenize='porter unicode61')");
}

void text_index_add(struct database *database, int64_t number, const struct note *note)
{
    database_run(database, "INSERT INTO note_text(rowid, text) VALUES(?, ?)", "it", number, note->text);
}

void text_index_remove(struct database *database, int64_t number, const struct note *note)
{
    database_run(database, "INSERT INTO note_text(note_text, rowid, text) VALUES('delete', ?, ?)", "it", number,
                 note->text);
}

void text_index_empty(struct database *database)
{
    database_script(database, "INSERT INTO note_text(note_text) VALUES('delete-all')");
}

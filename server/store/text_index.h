/* text_index.h - keeps the index of the notes' words, within the writer's transaction */
#ifndef SERVER_STORE_TEXT_INDEX_H
#define SERVER_STORE_TEXT_INDEX_H

#include "server/notes/note.h"
#include "server/store/database.h"

void text_index_create(struct database *database);
void text_index_add(struct database *database, int64_t number, const struct note *note);
/* `note` is the one that was added with this number, without its vector. */
void text_index_remove(struct database *database, int64_t number, const struct note *note);
void text_index_empty(struct database *database);

#endif

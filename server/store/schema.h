/* schema.h - the tables of the store, and the number of their format */
#ifndef SERVER_STORE_SCHEMA_H
#define SERVER_STORE_SCHEMA_H

#include "server/store/database.h"

#define STORE_APPLICATION_ID 0x4d656d4e /* "MemN" */
#define STORE_FORMAT 2

/* The condition of an index, which a query has to repeat to the letter. */
#define TIME_HAS_OFFSET "time GLOB '*[+-]??:??*'"

/* Creates the tables in an empty database. */
void schema_create(struct database *database);
bool schema_is_outdated(struct database *database);
/* Adds what an outdated one lacks, within the open transaction. */
void schema_upgrade(struct database *database);
/* Fails with SQLITE_ERROR if a table or an index is missing. */
void schema_check(struct database *database);
/* Deletes all notes, and all that is known about them, within the open transaction. */
void schema_empty(struct database *database);

#endif

/* memo.h - one text that was made from the store's content, kept until anybody changes that */
#ifndef CORE_STORE_MEMO_H
#define CORE_STORE_MEMO_H

#include "core/store/store.h"

/* Borrowed. NULL: there is none; read the store, and then call store_memo_put. */
const char *store_memo_get(struct store *store);
/* Keeps a copy. */
void store_memo_put(struct store *store, const char *text);

#endif

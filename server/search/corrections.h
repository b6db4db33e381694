/* corrections.h - the words that may be meant by one with a typo */
#ifndef SERVER_SEARCH_CORRECTIONS_H
#define SERVER_SEARCH_CORRECTIONS_H

#include "common/base/buffer.h"
#include "server/index/text/postings.h"
#include "server/search/view.h"

/* What the words of one query share. At first it is all zero but for the view. */
struct corrector {
    const struct view *view;
    bool is_prepared;
    bool has_groups;
    uint64_t groups[KEY_GROUPS / 64]; /* of the stems in the view's segments */
};

/* Adds the words at a Damerau-Levenshtein distance of 1 from one in folded letters, each with a space, but few whose
 * first stem is in none of the view's segments. A short word only lacks a letter, or has two swapped. */
void corrections_write(struct buffer *text, struct corrector *corrector, struct key word, bool is_short);

#endif

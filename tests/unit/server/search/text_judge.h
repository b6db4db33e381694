/* text_judge.h - the text scores of docs/server/search.md, computed for every note, and without an index */
#ifndef TESTS_UNIT_SERVER_SEARCH_TEXT_JUDGE_H
#define TESTS_UNIT_SERVER_SEARCH_TEXT_JUDGE_H

#include "server/index/text/postings.h"
#include "server/search/view.h"
#include "server/words/terms.h"

struct judged_word {
    uint32_t stem;
    uint8_t spelling;
    bool is_in_tag;
};

/* All zero but for the splitter is an empty one. */
struct judge {
    struct splitter *splitter;
    struct dictionary stems;
    struct judged_word *words; /* of all notes */
    size_t count, capacity;
};

/* Its words among the judge's. */
struct judged_note {
    size_t begin, end;
    int64_t time_us;
};

struct judged_note judge_read(struct judge *judge, const struct note *note);
/* Notes and scores are by position. */
void judge_score(const struct judge *judge, const struct view *view, const struct judged_note *notes, const char *text,
                 double *scores);
void judge_clear(struct judge *judge);

#endif

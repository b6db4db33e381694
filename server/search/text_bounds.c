/*
 * text_bounds.c - the sum of text_score.c in small integers, always rounded up, see text_bounds.h
 *
 * It takes each note to be as short as its shape allows, to have all the query's stop words, and to follow its
 * neighbour without a pause. Positions are worked on in windows that fit the first-level cache. The loops of a fixed
 * length are written for compilers to turn into the vector instructions that every x86-64 and arm64 has.
 */
#include "server/search/text_bounds.h"

#include <math.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "server/search/text_kernels.h"
#include "server/search/text_score.h"

#define WINDOW_NOTES (64 * WINDOW_WORDS)
#define LANES 8                          /* levels in a vector */
#define SPAN (2 * PASSAGE_NOTES + LANES) /* the aligned vectors that hold a passage */
#define MARGIN 32 /* a cache line; it holds the passage of a match that just reaches the window */

#define SUM_MAX (INT16_MAX / (1 + TAG_GAIN) - 2)
#define ROUNDING_LEVELS 3        /* are added for a word or date, at most */
#define ROUNDING_FACTOR 1.001f   /* covers the errors of floats */
#define OCCURRENCES_TABULATED 16 /* from here on they count as infinitely many */
#define FAINT_SHARE 0.02f        /* up to this, it is cheaper to grant an offer to all notes, */
#define FAINT_WORDS_MAX 16       /* unless too many add up */

/* What the notes around a match get of its score, and in the middle its own note; with zeros on both sides. */
struct pattern {
    uint16_t shares[LANES + SPAN];
};

/* The first matches of a word that may concern the next window. */
struct cursor {
    size_t in_texts, in_tags;
};

struct window {
    uint32_t first, count; /* of its positions, in whole blocks */
    _Alignas(64) int16_t sums[MARGIN + WINDOW_NOTES + MARGIN];
    _Alignas(64) int16_t before[MARGIN + WINDOW_NOTES + MARGIN]; /* the sums without the present word */
    uint64_t hits[WINDOW_WORDS], complete[WINDOW_WORDS], tagged[WINDOW_WORDS];
    bool has_tags;
};

struct bounding {
    const struct text_query *query;
    const struct text_kernel *kernel;
    float scale;                                     /* levels for a score of 1 */
    float worths[OCCURRENCES_TABULATED + 1][SHAPES]; /* of a word that is as it was typed */
    struct pattern patterns[2][SHAPE_KINDS];         /* by whether the word is lent to a passage */
    float shares[SHAPE_KINDS];                       /* the greatest that is lent */
    bool is_faint[SHAPE_KINDS];
    struct window window;
};

/* ---- Tables ---- */

static void tabulate_worths(struct bounding *bounding)
{
    for (unsigned shape = 0; shape < SHAPES; shape++) {
        float damping = damping_of(shape_terms_min(shape), (float)bounding->query->view->mean_terms);
        for (unsigned times = 1; times < OCCURRENCES_TABULATED; times++)
            bounding->worths[times][shape] = (float)times / ((float)times + damping);
        bounding->worths[OCCURRENCES_TABULATED][shape] = 1;
    }
}

/* Returns the greatest share that is lent. */
static float draw_pattern(const struct view *view, unsigned kind, ptrdiff_t reach, struct pattern *pattern)
{
    struct entry lender = { .is_question = kind & SHAPE_IS_QUESTION, .has_clock_time = kind & SHAPE_HAS_CLOCK_TIME };
    float greatest = 0;
    *pattern = (struct pattern){ 0 };
    for (ptrdiff_t offset = -reach; offset <= reach; offset++) {
        float share = offset ? lent_share(view, &lender, offset) : lender.is_question ? QUESTION_FACTOR : 1;
        pattern->shares[LANES + PASSAGE_NOTES + offset] = (uint16_t)(share * (UINT16_MAX - 1) + 1);
        greatest = offset && share > greatest ? share : greatest;
    }
    return greatest;
}

/* Returns the greatest share that is faint. */
static float draw_patterns(struct bounding *bounding)
{
    const struct text_query *query = bounding->query;
    float faint = 0;
    for (unsigned kind = 0; kind < SHAPE_KINDS; kind++) {
        draw_pattern(query->view, kind, CONTEXT_NOTES, &bounding->patterns[false][kind]);
        float share = draw_pattern(query->view, kind, PASSAGE_NOTES, &bounding->patterns[true][kind]);
        bounding->shares[kind] = share;
        bounding->is_faint[kind] = share <= FAINT_SHARE && query->word_count <= FAINT_WORDS_MAX;
        if (bounding->is_faint[kind])
            faint = fmaxf(faint, share);
    }
    return faint;
}

/* So that no sum overflows. With thousands of words there is no such scale: all levels stay 0, and bound nothing. */
static void choose_scale(struct bounding *bounding, float faint_share, struct text_bounds *bounds)
{
    const struct text_query *query = bounding->query;
    double texts = 0, tags = 0, dates = 0;
    for (size_t i = 0; i < query->word_count; i++) {
        texts += fmaxf(query->words[i].weights[false].rarity, query->words[i].weights[true].rarity);
        tags += TAG_WORTH * query->words[i].tag_rarity;
    }
    for (size_t i = 0; i < query->date_count; i++)
        dates += DATE_WORTH * query->dates[i].rarity;
    float levels = SUM_MAX - ROUNDING_LEVELS * (float)(query->word_count + query->date_count);
    float factor = stop_word_factor(query->stop_words) * ROUNDING_FACTOR;
    bounding->scale = levels < 1 ? 0 : levels / (float)(texts + tags + dates);
    bounds->unit = levels < 1 ? 1 : factor / bounding->scale;
    bounds->slack = levels < 1 ? INFINITY : factor * (tags > 0 ? 1 + TAG_GAIN : 1) * faint_share * (float)texts;
}

/* ---- A window ---- */

/* A note keeps the most that it is offered for a word. */
static inline void offer_span(int16_t *restrict sums, const int16_t *restrict before, const uint16_t *restrict shares,
                              uint16_t level)
{
    for (size_t i = 0; i < SPAN; i++) {
        int16_t sum = (int16_t)(before[i] + (uint16_t)((uint32_t)level * shares[i] >> SHARE_BITS) + 1);
        sums[i] = sum > sums[i] ? sum : sums[i];
    }
}

static void add_listed(struct bounding *bounding, const struct query_word *word, size_t at)
{
    struct window *window = &bounding->window;
    const struct matches matches = word->in_texts;
    uint32_t first = window->first, end = first + window->count + PASSAGE_NOTES;
    while (at && matches.items[at - 1].position + PASSAGE_NOTES >= first)
        at--;
    if (at == matches.count || matches.items[at].position >= end)
        return;
    float weights[LIKENESSES];
    for (unsigned likeness = 0; likeness < LIKENESSES; likeness++)
        weights[likeness] = bounding->scale * weight_by_likeness(word, likeness)->rarity * worth_of(likeness);
    uint32_t reach = word_reach(word);
    const struct pattern *patterns = bounding->patterns[reach > CONTEXT_NOTES];
    memcpy(window->before, window->sums, (window->count + 2 * MARGIN) * sizeof *window->sums);
    for (; at < matches.count && matches.items[at].position < end; at++) {
        struct match match = matches.items[at];
        float worth = bounding->worths[MIN(match_occurrences(match), OCCURRENCES_TABULATED)][match_shape(match)];
        uint16_t level = (uint16_t)(weights[match_likeness(match)] * worth + 1);
        size_t kind = match_shape(match) % SHAPE_KINDS, own = match.position + MARGIN - first;
        if (!reach || bounding->is_faint[kind]) {
            window->sums[own] = (int16_t)(window->before[own] + level);
            continue;
        }
        size_t lane = own % LANES, begin = own - lane - PASSAGE_NOTES;
        offer_span(window->sums + begin, window->before + begin, patterns[kind].shares + LANES - lane, level);
    }
}

static int16_t level_of(const struct bounding *bounding, float score)
{
    return bounding->scale > 0 ? (int16_t)(bounding->scale * score + 1) : 0;
}

static void add_levels(struct bounding *bounding, const struct addends *addends)
{
    bounding->kernel->add(bounding->window.sums + MARGIN, bounding->window.count / 64, addends);
}

/* Of the notes in `some`, those in `more` get the second score instead of the first, and those in `most` the third. */
static void add_steps(struct bounding *bounding, const uint64_t *some, const uint64_t *more, const uint64_t *most,
                      const float scores[ADDENDS])
{
    struct addends addends = { .bits = { some, more, most } };
    for (int i = 0, sum = 0; i < ADDENDS; sum += addends.levels[i++])
        addends.levels[i] = (int16_t)MAX(0, level_of(bounding, scores[i]) - sum);
    add_levels(bounding, &addends);
}

/* The notes up to CONTEXT_NOTES away from those of a bitmap, for one of its words. */
static inline uint64_t context_of(uint64_t before, uint64_t bits, uint64_t behind)
{
    _Static_assert(CONTEXT_NOTES == 2, "each distance has its shifts");
    return bits << 1 | before >> 63 | bits << 2 | before >> 62 | bits >> 1 | behind << 63 | bits >> 2 | behind << 62;
}

/* What is lent has three steps too: by a note of grade 1, by a better one, and by a question to its answer. */
static void lend_dense(struct bounding *bounding, const struct dense_matches *dense, float rarity)
{
    float share = 0, answer_share = 0;
    for (unsigned kind = 0; kind < SHAPE_KINDS; kind++)
        if (dense->kinds >> kind & 1 && !bounding->is_faint[kind]) {
            share = MAX(share, bounding->shares[kind & ~SHAPE_IS_QUESTION]);
            answer_share = MAX(answer_share, bounding->shares[kind]);
        }
    if (answer_share == 0)
        return;
    size_t first = bounding->window.first / 64;
    const uint64_t *low = dense->planes[PLANE_LOW] + first, *high = dense->planes[PLANE_HIGH] + first;
    const uint64_t *asks = dense->planes[PLANE_ASKS] + first;
    uint64_t near[WINDOW_WORDS], near_high[WINDOW_WORDS], answers[WINDOW_WORDS];
    for (ptrdiff_t i = 0; i < WINDOW_WORDS; i++) {
        uint64_t lacking = ~(low[i] | high[i]);
        answers[i] = (asks[i] << 1 | asks[i - 1] >> 63) & lacking;
        near_high[i] = (context_of(high[i - 1], high[i], high[i + 1]) & lacking) | answers[i];
        near[i] = (context_of(low[i - 1], low[i], low[i + 1]) & lacking) | near_high[i];
    }
    float least = rarity * dense->worths[1], most = rarity * dense->worths[3];
    add_steps(bounding, near, near_high, answers, (float[]){ share * least, share * most, answer_share * most });
}

static void add_dense(struct bounding *bounding, const struct query_word *word, const uint64_t *in_texts)
{
    const struct dense_matches *dense = word->in_texts.dense;
    size_t first = bounding->window.first / 64;
    const uint64_t *low = dense->planes[PLANE_LOW] + first, *high = dense->planes[PLANE_HIGH] + first;
    uint64_t highest[WINDOW_WORDS];
    for (size_t i = 0; i < WINDOW_WORDS; i++)
        highest[i] = low[i] & high[i];
    float rarity = word->weights[true].rarity;
    const float scores[] = { rarity * dense->worths[1], rarity * dense->worths[2], rarity * dense->worths[3] };
    add_steps(bounding, in_texts, high, highest, scores);
    if (word_reach(word))
        lend_dense(bounding, dense, rarity);
}

/* Gives the window's matches as a bitmap. In a list, `at` moves behind them. */
static void mark(const struct window *window, struct matches matches, size_t *at, uint64_t *restrict bits)
{
    if (matches.dense) {
        const uint64_t *low = matches.dense->planes[PLANE_LOW], *high = matches.dense->planes[PLANE_HIGH];
        for (size_t i = 0, first = window->first / 64; i < WINDOW_WORDS; i++)
            bits[i] = low[first + i] | high[first + i];
        return;
    }
    memset(bits, 0, WINDOW_WORDS * sizeof *bits);
    for (; *at < matches.count && matches.items[*at].position < window->first + window->count; ++*at)
        bits_add(bits, matches.items[*at].position % WINDOW_NOTES);
}

static void add_tags(struct bounding *bounding, const struct query_word *word, size_t *at, const uint64_t *in_texts)
{
    struct window *window = &bounding->window;
    uint64_t bits[WINDOW_WORDS], any = 0;
    mark(window, word->in_tags, at, bits);
    for (size_t i = 0; i < WINDOW_WORDS; i++) {
        window->hits[i] |= bits[i];
        window->tagged[i] |= bits[i];
        bits[i] &= ~in_texts[i];
        any |= bits[i];
    }
    window->has_tags = true;
    if (any)
        add_levels(bounding,
                   &(struct addends){ { bits, bits, bits }, { level_of(bounding, TAG_WORTH * word->tag_rarity) } });
}

static void add_word(struct bounding *bounding, const struct query_word *word, struct cursor *cursor)
{
    struct window *window = &bounding->window;
    uint64_t in_texts[WINDOW_WORDS];
    size_t first_match = cursor->in_texts;
    mark(window, word->in_texts, &cursor->in_texts, in_texts);
    if (word->in_tags.count)
        add_tags(bounding, word, &cursor->in_tags, in_texts);
    if (!word->in_texts.count)
        return;
    for (size_t i = 0; i < WINDOW_WORDS; i++) {
        window->hits[i] |= in_texts[i];
        window->complete[i] &= in_texts[i];
    }
    if (word->in_texts.dense)
        add_dense(bounding, word, in_texts);
    else if (bounding->scale > 0)
        add_listed(bounding, word, first_match);
}

static void add_date(struct bounding *bounding, const struct query_date *date)
{
    struct window *window = &bounding->window;
    const uint64_t *within = date->within + window->first / 64, *beside = date->beside + window->first / 64;
    uint64_t near[WINDOW_WORDS];
    for (size_t i = 0; i < WINDOW_WORDS; i++) {
        near[i] = within[i] | beside[i];
        window->hits[i] |= date->is_year ? 0 : within[i];
        window->complete[i] &= near[i];
    }
    add_steps(bounding, near, within, within,
              (float[ADDENDS]){ NEAR_DATE_WORTH * date->rarity, DATE_WORTH * date->rarity });
}

static void open_window(struct window *window, uint32_t first, uint32_t count)
{
    window->first = first;
    window->count = count;
    memset(window->sums, 0, (count + 2 * MARGIN) * sizeof *window->sums);
    memset(window->hits, 0, sizeof window->hits);
    memset(window->tagged, 0, sizeof window->tagged);
    memset(window->complete, 0xFF, sizeof window->complete);
}

static void close_window(struct bounding *bounding, struct text_bounds *bounds)
{
    struct window *window = &bounding->window;
    int16_t *sums = window->sums + MARGIN, *peaks = bounds->peaks + window->first / BLOCK_NOTES;
    if (window->has_tags)
        bounding->kernel->raise(sums, window->count / 64, window->tagged, (uint16_t)(TAG_GAIN * (1 << SHARE_BITS) + 1));
    bounding->kernel->copy(sums, window->count / BLOCK_NOTES, bounds->levels + window->first, peaks);
    for (size_t i = 0; i < window->count / BLOCK_NOTES; i++)
        bounds->peak = MAX(bounds->peak, peaks[i]);
    for (size_t i = 0; i < window->count / 64; i++) {
        bounds->hits[window->first / 64 + i] = window->hits[i];
        bounds->complete[window->first / 64 + i] = window->hits[i] & window->complete[i];
    }
}

/* ---- All windows ---- */

bool text_bounds_init(struct text_bounds *bounds, const struct text_query *query)
{
    uint32_t count = roundup(query->view->count, BLOCK_NOTES);
    *bounds = (struct text_bounds){
        .levels = reallocarray(NULL, count, sizeof *bounds->levels),
        .peaks = reallocarray(NULL, count / BLOCK_NOTES, sizeof *bounds->peaks),
        .hits = reallocarray(NULL, count / 64, sizeof *bounds->hits),
        .complete = reallocarray(NULL, count / 64, sizeof *bounds->complete),
        .count = query->view->count,
    };
    AUTO_FREE struct cursor *cursors = calloc(query->word_count + 1, sizeof *cursors);
    if (!bounds->levels || !bounds->peaks || !bounds->hits || !bounds->complete || !cursors)
        return false;
    struct bounding bounding = { .query = query, .kernel = text_kernel_best() };
    tabulate_worths(&bounding);
    choose_scale(&bounding, draw_patterns(&bounding), bounds);
    for (uint32_t first = 0; first < count; first += WINDOW_NOTES) {
        open_window(&bounding.window, first, MIN(WINDOW_NOTES, count - first));
        for (size_t i = 0; i < query->word_count; i++)
            add_word(&bounding, &query->words[i], &cursors[i]);
        for (size_t i = 0; i < query->date_count; i++)
            add_date(&bounding, &query->dates[i]);
        close_window(&bounding, bounds);
    }
    return true;
}

void text_bounds_clear(struct text_bounds *bounds)
{
    free(bounds->levels);
    free(bounds->peaks);
    free(bounds->hits);
    free(bounds->complete);
}

int text_bounds_level(const struct text_bounds *bounds, double score)
{
    double level = (score - bounds->slack) / bounds->unit;
    return level > INT16_MAX ? INT16_MAX + 1 : level > 0 ? (int)level : 0;
}

uint32_t text_bounds_next(const struct text_bounds *bounds, uint32_t position, int level)
{
    while (position < bounds->count) {
        uint32_t block = position / BLOCK_NOTES;
        if (bounds->peaks[block] < level) {
            position = (block + 1) * BLOCK_NOTES;
            continue;
        }
        for (uint64_t hits = bounds->hits[position / 64] >> position % 64; hits; hits &= hits - 1) {
            uint32_t hit = position + (uint32_t)__builtin_ctzll(hits);
            if (bounds->levels[hit] >= level)
                return hit;
        }
        position = (position | 63) + 1;
    }
    return bounds->count;
}

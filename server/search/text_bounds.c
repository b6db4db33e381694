/*
 * text_bounds.c - the sum of text_score.c in small integers, always rounded up, see text_score.h
 *
 * It takes each note to be as short as its shape allows, to have all the query's stop words, and to follow its
 * neighbour without a pause. Positions are worked on in windows that fit the first-level cache. The loops of a fixed
 * length are written for compilers to turn into vector instructions.
 */
#include "server/search/text_score.h"

#include <math.h>
#include <sys/param.h>

#include "common/base/cleanup.h"

#define LANES 16                         /* levels in a vector */
#define SPAN (2 * PASSAGE_NOTES + LANES) /* the aligned vectors that hold a passage */
#define MARGIN 32 /* a cache line; it holds the passage of a match that just reaches the window */

#define SUM_MAX (INT16_MAX / (1 + TAG_GAIN) - 2)
#define ROUNDING_LEVELS 4        /* are added for a word or date, at most */
#define ROUNDING_FACTOR 1.001f   /* covers the errors of floats */
#define WORDS_AT_FIRST 64        /* see text_bounds_init */
#define OCCURRENCES_TABULATED 16 /* from here on they count as infinitely many */
#define FAINT_SHARE 0.02f        /* up to this, it is cheaper to grant an offer to all notes, */
#define FAINT_WORDS_MAX 16       /* unless too many add up */

/* What the notes around a match get of its score, and in the middle its own note; with zeros on both sides. */
struct pattern {
    uint16_t shares[LANES + SPAN];
};

struct word_state {
    const struct query_word *word;
    size_t in_texts, in_tags;  /* the first listed matches behind the windows that are done */
    float weights[LIKENESSES]; /* levels for a worth of 1 */
    float share, answer_share; /* the greatest that are lent; 0 if the slack covers them */
};

struct window {
    uint32_t first, count; /* of its positions, in whole blocks */
    int most;              /* no sum is higher */
    alignas(64) int16_t sums[MARGIN + WINDOW_NOTES + MARGIN];
    uint64_t hits[WINDOW_WORDS], complete[WINDOW_WORDS], tagged[WINDOW_WORDS];
};

struct bounding {
    const struct text_query *query;
    const struct text_kernel *kernel;
    float scale;                                     /* levels for a score of 1 */
    float worths[OCCURRENCES_TABULATED + 1][SHAPES]; /* of a word that is as it was typed */
    struct pattern patterns[2][SHAPE_KINDS];         /* by whether the word is lent to a passage */
    float shares[SHAPE_KINDS];                       /* the greatest that is lent */
    bool has_tags;
    struct window window;
};

/* ---- Tables ---- */

static void tabulate_worths(struct bounding *bounding)
{
    for (unsigned shape = 0; shape < SHAPES; shape++) {
        float damping = damping_in(bounding->query->view, shape_terms_min(shape));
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

static void draw_patterns(struct bounding *bounding)
{
    const struct view *view = bounding->query->view;
    for (unsigned kind = 0; kind < SHAPE_KINDS; kind++) {
        draw_pattern(view, kind, CONTEXT_NOTES, &bounding->patterns[false][kind]);
        bounding->shares[kind] = draw_pattern(view, kind, PASSAGE_NOTES, &bounding->patterns[true][kind]);
    }
}

static float greatest_score(const struct query_word *word)
{
    return word_rarity(word) + TAG_WORTH * word->tag_rarity + word->variant_score;
}

/* Of a note with so many of the query's words, and all its dates; never 0. */
static float greatest_sum(const struct text_query *query, size_t words)
{
    double sum = 0, greatest = 0;
    for (size_t i = 0; i < query->word_count; i++) {
        sum += greatest_score(&query->words[i]);
        greatest = MAX(greatest, greatest_score(&query->words[i]));
    }
    sum = MIN(sum, (double)words * greatest);
    for (size_t i = 0; i < query->date_count; i++)
        sum += DATE_WORTH * query->dates[i].rarity;
    return (float)sum + query->faint_score;
}

/* One that has room for that sum. For thousands of words there is none but 0. */
static float scale_for(const struct text_query *query, size_t words)
{
    float levels = SUM_MAX - ROUNDING_LEVELS * (float)(words + query->date_count + 1);
    return levels < 1 ? 0 : levels / greatest_sum(query, words);
}

/* Returns what it leaves to the slack. */
static float prepare_word(const struct bounding *bounding, const struct query_word *word, struct word_state *state)
{
    *state = (struct word_state){ .word = word };
    for (unsigned likeness = 0; likeness < LIKENESSES; likeness++)
        state->weights[likeness] =
            bounding->scale * weight_by_likeness(word, likeness)->rarity * worth_by_likeness(word, likeness);
    float share = 0, answer_share = 0;
    for (unsigned kind = 0; word_reach(word) && kind < SHAPE_KINDS; kind++)
        if (word->in_texts.kinds >> kind & 1) {
            share = MAX(share, bounding->shares[kind & ~SHAPE_IS_QUESTION]);
            answer_share = MAX(answer_share, bounding->shares[kind]);
        }
    if (answer_share <= FAINT_SHARE && bounding->query->word_count <= FAINT_WORDS_MAX)
        return answer_share * word_rarity(word);
    state->share = share;
    state->answer_share = answer_share;
    return 0;
}

static void prepare(struct bounding *bounding, struct word_state *states, struct text_bounds *bounds)
{
    const struct text_query *query = bounding->query;
    float slack = query->faint_score, factor = stop_word_factor(query->stop_words) * ROUNDING_FACTOR;
    for (size_t i = 0; i < query->word_count; i++) {
        slack += prepare_word(bounding, &query->words[i], &states[i]);
        bounding->has_tags |= query->words[i].in_tags.count > 0;
    }
    bounds->unreached = factor * (1 + TAG_GAIN * bounding->has_tags) * greatest_sum(query, query->word_count);
    bounds->unit = bounding->scale > 0 ? factor / bounding->scale : 1;
    bounds->slack = bounding->scale > 0 ? factor * (1 + TAG_GAIN * bounding->has_tags) * slack : INFINITY;
}

/* ---- Listed matches ---- */

static inline uint16_t match_level(const struct bounding *bounding, const struct word_state *state, struct match match)
{
    float worth = bounding->worths[MIN(match_occurrences(match), OCCURRENCES_TABULATED)][match_shape(match)];
    return (uint16_t)(state->weights[match_likeness(match)] * worth + 1);
}

/* A note keeps the most that it is offered for a word: `earlier` is in its sum already. */
static inline void offer_span(int16_t *restrict sums, const int16_t *restrict earlier, int16_t *restrict kept,
                              const uint16_t *restrict shares, uint16_t level)
{
#pragma GCC unroll 4
    for (size_t i = 0; i < SPAN; i++) {
        int16_t offer = (int16_t)((uint16_t)((uint32_t)level * shares[i] >> SHARE_BITS) + (shares[i] != 0));
        kept[i] = offer > earlier[i] ? offer : earlier[i];
        sums[i] += kept[i] - earlier[i];
    }
}

/* Adds what the matches from `at` up to `end` give to their own notes and to those around them. */
static void lend_listed(struct bounding *bounding, const struct word_state *state, size_t at, size_t end)
{
    struct window *window = &bounding->window;
    const struct match *items = state->word->in_texts.items;
    const struct pattern *patterns = bounding->patterns[word_reach(state->word) > CONTEXT_NOTES];
    /* Matches ascend, so only the last span's offers matter. Two rows take turns, each with zeros behind its span. */
    alignas(64) int16_t offers[2][2 * SPAN] = { 0 };
    for (size_t last_begin = 0; at < end; at++) {
        size_t passage = items[at].position + MARGIN - PASSAGE_NOTES - window->first;
        size_t lane = passage % LANES, begin = passage - lane;
        const uint16_t *shares = patterns[match_shape(items[at]) % SHAPE_KINDS].shares + LANES - lane;
        offer_span(window->sums + begin, offers[at % 2] + MIN(begin - last_begin, SPAN), offers[!(at % 2)], shares,
                   match_level(bounding, state, items[at]));
        last_begin = begin;
    }
}

/* The window's matches are those from `at` up to `end`. */
static void add_listed(struct bounding *bounding, const struct word_state *state, size_t at, size_t end)
{
    struct window *window = &bounding->window;
    const struct matches *list = &state->word->in_texts;
    if (state->share == 0) {
        for (; at < end; at++)
            window->sums[MARGIN + list->items[at].position % WINDOW_NOTES] +=
                match_level(bounding, state, list->items[at]);
        return;
    }
    while (at && list->items[at - 1].position + PASSAGE_NOTES >= window->first)
        at--;
    lend_listed(bounding, state, at, matches_seek(list, end, window->first + window->count + PASSAGE_NOTES));
}

/* ---- Bitmaps ---- */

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
    static_assert(CONTEXT_NOTES == 2, "the bit shifts below are written for CONTEXT_NOTES == 2");
    return bits << 1 | before >> 63 | bits << 2 | before >> 62 | bits >> 1 | behind << 63 | bits >> 2 | behind << 62;
}

/* What is lent has three steps too: by a note of grade 1, by a better one, and by a question to its answer. */
struct borrowers {
    uint64_t near[WINDOW_WORDS], near_high[WINDOW_WORDS], answers[WINDOW_WORDS];
};

static inline void find_borrowers(struct borrowers *restrict found, const uint64_t *restrict low,
                                  const uint64_t *restrict high, const uint64_t *restrict asks)
{
    for (ptrdiff_t i = 0; i < WINDOW_WORDS; i++) {
        uint64_t lacking = ~(low[i] | high[i]);
        found->answers[i] = (asks[i] << 1 | asks[i - 1] >> 63) & lacking;
        found->near_high[i] = (context_of(high[i - 1], high[i], high[i + 1]) & lacking) | found->answers[i];
        found->near[i] = (context_of(low[i - 1], low[i], low[i + 1]) & lacking) | found->near_high[i];
    }
}

static void lend_dense(struct bounding *bounding, const struct word_state *state)
{
    const struct dense_matches *dense = state->word->in_texts.dense;
    size_t first = bounding->window.first / 64;
    const uint64_t *low = dense->planes[PLANE_LOW] + first, *high = dense->planes[PLANE_HIGH] + first;
    struct borrowers borrowers;
    find_borrowers(&borrowers, low, high, dense->planes[PLANE_ASKS] + first);
    float rarity = word_rarity(state->word), least = rarity * dense->worths[1], most = rarity * dense->worths[3];
    const float scores[] = { state->share * least, state->share * most, state->answer_share * most };
    add_steps(bounding, borrowers.near, borrowers.near_high, borrowers.answers, scores);
}

static inline void intersect(uint64_t *restrict both, const uint64_t *restrict some, const uint64_t *restrict others)
{
    for (size_t i = 0; i < WINDOW_WORDS; i++)
        both[i] = some[i] & others[i];
}

static void add_dense(struct bounding *bounding, const struct word_state *state, const uint64_t *in_texts)
{
    const struct dense_matches *dense = state->word->in_texts.dense;
    size_t first = bounding->window.first / 64;
    const uint64_t *low = dense->planes[PLANE_LOW] + first, *high = dense->planes[PLANE_HIGH] + first;
    uint64_t highest[WINDOW_WORDS];
    intersect(highest, low, high);
    float rarity = word_rarity(state->word);
    const float scores[] = { rarity * dense->worths[1], rarity * dense->worths[2], rarity * dense->worths[3] };
    add_steps(bounding, in_texts, high, highest, scores);
    if (state->share > 0)
        lend_dense(bounding, state);
}

/* ---- A window ---- */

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
    size_t i = *at;
    for (uint32_t end = window->first + window->count; i < matches.count && matches.items[i].position < end; i++)
        bits_add(bits, matches.items[i].position % WINDOW_NOTES);
    *at = i;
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
    if (any)
        add_levels(bounding,
                   &(struct addends){ { bits, bits, bits }, { level_of(bounding, TAG_WORTH * word->tag_rarity) } });
}

static void add_variants(struct bounding *bounding, const struct query_word *word)
{
    const uint64_t *bits = word->variants.bits + bounding->window.first / 64;
    for (size_t i = 0; i < WINDOW_WORDS; i++)
        bounding->window.hits[i] |= bits[i];
    add_levels(bounding, &(struct addends){ { bits, bits, bits }, { level_of(bounding, word->variant_score) } });
}

static void add_word(struct bounding *bounding, struct word_state *state)
{
    const struct query_word *word = state->word;
    struct window *window = &bounding->window;
    uint64_t in_texts[WINDOW_WORDS];
    size_t first_match = state->in_texts;
    mark(window, word->in_texts, &state->in_texts, in_texts);
    if (word->in_tags.count)
        add_tags(bounding, word, &state->in_tags, in_texts);
    if (word->variants.count)
        add_variants(bounding, word);
    if (!word->in_texts.count)
        return;
    uint64_t excused = word->is_term ? 0 : UINT64_MAX;
    for (size_t i = 0; i < WINDOW_WORDS; i++) {
        window->hits[i] |= in_texts[i];
        window->complete[i] &= in_texts[i] | excused;
    }
    if (word->in_texts.dense)
        add_dense(bounding, state, in_texts);
    else if (bounding->scale > 0)
        add_listed(bounding, state, first_match, state->in_texts);
}

WITH_AVX2 static void add_word_avx2(struct bounding *bounding, struct word_state *state)
{
    add_word(bounding, state);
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
    window->most = 0;
    memset(window->sums, 0, (count + 2 * MARGIN) * sizeof *window->sums);
    memset(window->hits, 0, sizeof window->hits);
    memset(window->tagged, 0, sizeof window->tagged);
    memset(window->complete, 0xFF, sizeof window->complete);
}

/* Returns the highest. The peaks are zeros before. */
static int find_peaks(const struct bounding *bounding, int16_t peaks[WINDOW_BLOCKS])
{
    bounding->kernel->find_peaks(bounding->window.sums + MARGIN, bounding->window.count / BLOCK_NOTES, peaks);
    int16_t highest = 0;
    for (size_t i = 0; i < WINDOW_BLOCKS; i++)
        highest = MAX(highest, peaks[i]);
    return highest;
}

/* Whether each sum can take so much more. */
static bool reserve(struct bounding *bounding, float score)
{
    struct window *window = &bounding->window;
    int levels = (int)(bounding->scale * score) + ROUNDING_LEVELS;
    if (window->most + levels > SUM_MAX)
        window->most = find_peaks(bounding, (int16_t[WINDOW_BLOCKS]){ 0 });
    window->most += levels;
    return window->most <= SUM_MAX;
}

/* False if a sum might overflow. */
static bool fill_window(struct bounding *bounding, struct word_state *states)
{
    const struct text_query *query = bounding->query;
    for (size_t i = 0; i < query->word_count; i++) {
        if (!reserve(bounding, greatest_score(&query->words[i])))
            return false;
        (has_avx2() ? add_word_avx2 : add_word)(bounding, &states[i]);
    }
    for (size_t i = 0; i < query->date_count; i++) {
        if (!reserve(bounding, DATE_WORTH * query->dates[i].rarity))
            return false;
        add_date(bounding, &query->dates[i]);
    }
    return true;
}

static void rate_window(const struct bounding *bounding, struct text_bounds *bounds)
{
    const struct window *window = &bounding->window;
    int16_t peaks[WINDOW_BLOCKS] = { 0 };
    int peak = find_peaks(bounding, peaks);
    uint8_t shift = 0;
    while (rating_of(peak, shift) > UINT8_MAX)
        shift++;
    uint64_t blocks = UINT64_MAX >> (WINDOW_BLOCKS - window->count / BLOCK_NOTES);
    bounding->kernel->rate(peaks, 1, &blocks, shift, bounds->peaks + window->first / BLOCK_NOTES);
    bounding->kernel->rate(window->sums + MARGIN, window->count / 64, window->hits, shift,
                           bounds->ratings + window->first);
    bounds->shifts[window->first / WINDOW_NOTES] = shift;
    bounds->peak = MAX(bounds->peak, level_of_rating(rating_of(peak, shift), shift));
}

static void close_window(struct bounding *bounding, struct text_bounds *bounds)
{
    struct window *window = &bounding->window;
    int16_t *sums = window->sums + MARGIN;
    if (bounding->has_tags)
        bounding->kernel->raise(sums, window->count / 64, window->tagged, (uint16_t)(TAG_GAIN * (1 << SHARE_BITS) + 1));
    for (size_t i = 0; i < WINDOW_WORDS; i++)
        window->complete[i] &= window->hits[i];
    memcpy(bounds->complete + window->first / 64, window->complete, window->count / 8);
    if (bounding->query->hits_all)
        bits_copy(window->hits, NULL, MIN(WINDOW_NOTES, bounds->count - window->first));
    rate_window(bounding, bounds);
}

/* ---- All windows ---- */

static bool fill_windows(struct bounding *bounding, struct word_state *states, struct text_bounds *bounds)
{
    prepare(bounding, states, bounds);
    bounds->peak = 0;
    for (uint32_t first = 0, count = roundup(bounds->count, BLOCK_NOTES); first < count; first += WINDOW_NOTES) {
        open_window(&bounding->window, first, MIN(WINDOW_NOTES, count - first));
        if (!fill_window(bounding, states))
            return false;
        close_window(bounding, bounds);
    }
    return true;
}

bool text_bounds_init(struct text_bounds *bounds, const struct text_query *query)
{
    uint32_t count = roundup(query->view->count, BLOCK_NOTES);
    *bounds = (struct text_bounds){
        .ratings = aligned_alloc(CACHE_LINE_BYTES, count),
        .peaks = calloc(howmany(count, WINDOW_NOTES), WINDOW_BLOCKS),
        .shifts = malloc(howmany(count, WINDOW_NOTES)),
        .complete = reallocarray(NULL, count / 64, sizeof *bounds->complete),
        .count = query->view->count,
    };
    AUTO_FREE struct word_state *states = calloc(query->word_count + 1, sizeof *states);
    if (!bounds->ratings || !bounds->peaks || !bounds->shifts || !bounds->complete || !states)
        return false;
    struct bounding bounding = { .query = query, .kernel = text_kernel_best() };
    tabulate_worths(&bounding);
    draw_patterns(&bounding);
    /* Levels that could hold all words of a long query would be too coarse, and hardly a note has them all. */
    for (size_t words = MIN(query->word_count + 1, WORDS_AT_FIRST);; words *= 4) {
        bounding.scale = scale_for(query, words);
        if (fill_windows(&bounding, states, bounds))
            return true;
    }
}

void text_bounds_clear(struct text_bounds *bounds)
{
    free(bounds->ratings);
    free(bounds->peaks);
    free(bounds->shifts);
    free(bounds->complete);
}

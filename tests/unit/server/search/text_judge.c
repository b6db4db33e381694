/* text_judge.c - see text_judge.h. The numbers are written out, so that a change of the product's is noticed. */
#include "tests/unit/server/search/text_judge.h"

#include <math.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/search/context.h"

/* Check's assertions are too slow for each word. */
static void require(bool condition)
{
    if (!condition)
        abort();
}

static bool keep_term(const struct term *term, void *context)
{
    struct judge *judge = context;
    require(ARRAY_RESERVE(judge->words, judge->capacity, judge->count + term->stem_count));
    for (size_t i = 0; i < term->stem_count; i++)
        judge->words[judge->count++] =
            (struct judged_word){ dictionary_add(&judge->stems, term->stems[i]), term->spelling.typed, false };
    return true;
}

struct judged_note judge_read(struct judge *judge, const struct note *note)
{
    size_t begin = judge->count;
    for (size_t i = 0; i < note->tag_count; i++)
        require(splitter_split(judge->splitter, note->tags[i].value, SPLIT_NAME, keep_term, judge));
    for (size_t i = begin; i < judge->count; i++)
        judge->words[i].is_in_tag = true;
    require(splitter_split(judge->splitter, note->text, SPLIT_NOTE, keep_term, judge));
    return (struct judged_note){ begin, judge->count, note->time ? note->period.begins_us : 0 };
}

void judge_clear(struct judge *judge)
{
    dictionary_clear(&judge->stems);
    free(judge->words);
}

/* What a note has of the present term. */
struct finding {
    unsigned times;
    double worth, offer;
    bool has_capitals, is_own_stem;
};

struct tally {
    struct entry entry;
    struct finding finding;
    double own, weak, borrowed;
    unsigned terms;
    bool is_in_tag, has_named_tag; /* the present term, and any */
    bool has_stand_in;
};

struct scoring {
    const struct judge *judge;
    const struct view *view;
    const struct judged_note *notes;
    struct tally *tallies;
    bool *is_counted[2]; /* by is_in_tag and stem */
    unsigned terms;
    uint64_t stop_words;
    unsigned words; /* that tell notes apart */
    bool has_keyword, hits_all, is_one_word;
};

#define FOR_EACH_TALLY(tally, scoring) \
    for (struct tally *tally = (scoring)->tallies; tally < (scoring)->tallies + (scoring)->view->count; tally++)

static double rarity_of(const struct scoring *scoring, double count)
{
    return log(1 + (scoring->view->count - count + 0.5) / (count + 0.5));
}

static uint32_t stem_once(struct scoring *scoring, struct key key, bool is_in_tag)
{
    uint32_t stem = dictionary_find(&scoring->judge->stems, key);
    if (stem == NO_KEY || scoring->is_counted[is_in_tag][stem])
        return NO_KEY;
    scoring->is_counted[is_in_tag][stem] = true;
    return stem;
}

static bool capitals_fit(const struct term *term, unsigned capitals)
{
    unsigned typed = term->spelling.typed & SPELLING_CAPITALS;
    if (term->role == ROLE_STOP_NAME || (term->role == ROLE_SHORT_NAME && typed == CAPITALS_SEVERAL))
        return capitals == typed;
    return term->role != ROLE_SHORT_NAME || capitals != CAPITALS_NONE;
}

static double worth_of_spelling(const struct spelling *asked, unsigned found)
{
    unsigned form = found >> 2;
    if (form == asked->typed >> 2u)
        return 1;
    bool has_other_marks = form >> 4 == 2u + asked->has_odd_ending && !asked->has_sign;
    if (form == asked->folded[0] >> 2u || form == asked->folded[1] >> 2u || has_other_marks)
        return 0.95;
    return asked->has_sign || (asked->typed % 4 && found % 4) ? 0.8 : 0.9;
}

static struct finding find(const struct scoring *scoring, const struct tally *tally, const struct term *term,
                           uint32_t stem, bool is_in_tag)
{
    struct finding finding = { 0 };
    struct judged_note note = scoring->notes[tally - scoring->tallies];
    for (size_t i = note.begin; stem != NO_KEY && i < note.end; i++) {
        const struct judged_word *word = &scoring->judge->words[i];
        if (word->stem != stem || word->is_in_tag != is_in_tag)
            continue;
        finding.times++;
        finding.has_capitals |= capitals_fit(term, word->spelling & SPELLING_CAPITALS);
        finding.worth = fmax(finding.worth, worth_of_spelling(&term->spelling, word->spelling));
    }
    return finding;
}

static void find_in_texts(struct scoring *scoring, const struct term *term)
{
    FOR_EACH_TALLY(tally, scoring)
        tally->finding = (struct finding){ 0 };
    for (size_t i = 0; i < term->stem_count; i++) {
        uint32_t stem = stem_once(scoring, term->stems[i], false);
        if (stem == NO_KEY)
            continue;
        FOR_EACH_TALLY(tally, scoring) {
            struct finding finding = find(scoring, tally, term, stem, false);
            finding.is_own_stem = i < term->own_stem_count && finding.times;
            if (i)
                finding.worth = fmin(finding.worth, finding.is_own_stem ? 0.95 : 0.8);
            if (!tally->finding.times && (finding.has_capitals || term->role != ROLE_STOP_NAME))
                tally->finding = finding;
        }
    }
}

static void lend(struct scoring *scoring, struct tally *lender, int step, int reach, double score)
{
    const struct view *view = scoring->view;
    for (int offset = step; abs(offset) <= reach; offset += step) {
        ptrdiff_t to = lender - scoring->tallies + offset;
        if (to < 0 || to >= view->count || !entries_are_near(&lender->entry, &lender[offset].entry))
            return;
        double share = abs(offset) <= 2 ? context_share(view, &lender->entry, offset)
                                        : 0.2 * view->cohesion[lender->entry.has_clock_time].of_all;
        lender[offset].finding.offer = fmax(lender[offset].finding.offer, score * share);
    }
}

/* Returns how many have the term. */
static unsigned count_in_texts(struct scoring *scoring, const struct term *term, unsigned tags)
{
    find_in_texts(scoring, term);
    unsigned count = 0, fitting = 0, own = 0;
    FOR_EACH_TALLY(tally, scoring) {
        count += tally->finding.times > 0;
        fitting += tally->finding.has_capitals;
        own += tally->finding.is_own_stem;
    }
    double weight = fitting ? rarity_of(scoring, fitting) * term->share : 0;
    double other_weight = fitting < count ? rarity_of(scoring, count) * (fitting ? 0.8 : 1) : 0;
    bool is_lent = count < 32 || rarity_of(scoring, count) > 2, is_term = term->role != ROLE_FOREIGN_STOP_WORD;

    double similar_worth = 0.8;
    double tag_score = tags == scoring->view->count ? 0 : 0.5 * term->share * rarity_of(scoring, fmax(count, tags));
    if (tags)
        similar_worth = fmin(similar_worth, tag_score / fmax(weight, other_weight));
    if (scoring->is_one_word && (own || tags) && own < count)
        similar_worth *= 1e-4;

    FOR_EACH_TALLY(tally, scoring) {
        struct finding finding = tally->finding;
        if (!finding.times)
            continue;
        bool is_similar = finding.worth < 0.85, is_certain = is_term && !(is_similar && (own || tags));
        double repetition = term->word && term->word->is_unspaced ? 0.4 : 1;
        double times = is_similar ? 1 : 1 + repetition * (finding.times - 1);
        double damping = 0.9 * (0.7 + 0.3 * fmax(tally->entry.terms, scoring->view->short_terms) /
                                          fmax(scoring->view->mean_terms, scoring->view->short_terms));
        double score = (finding.has_capitals ? weight : other_weight) * times / (times + damping);
        score *= is_similar ? similar_worth : finding.worth;
        *(is_certain ? &tally->own : &tally->weak) += score;
        tally->terms += is_certain;
        tally->has_stand_in |= is_term && !is_certain;
        for (int step = -1; is_lent && step <= 1; step += 2)
            lend(scoring, tally, step, (finding.has_capitals ? weight : other_weight) >= 3.5 ? 8 : 2, score);
    }
    FOR_EACH_TALLY(tally, scoring)
        tally->borrowed += tally->finding.times ? 0 : tally->finding.offer;
    scoring->terms += count && is_term;
    scoring->words += count || (tags && tags < scoring->view->count);
    return count;
}

static unsigned find_in_tags(struct scoring *scoring, const struct term *term)
{
    FOR_EACH_TALLY(tally, scoring)
        tally->is_in_tag = false;
    for (size_t i = 0; i < term->own_stem_count; i++) {
        uint32_t stem = stem_once(scoring, term->stems[i], true);
        FOR_EACH_TALLY(tally, scoring)
            tally->is_in_tag |= find(scoring, tally, term, stem, true).times > 0;
    }
    unsigned count = 0;
    FOR_EACH_TALLY(tally, scoring)
        count += tally->is_in_tag;
    return count;
}

static void count_in_tags(struct scoring *scoring, const struct term *term, unsigned count, unsigned texts)
{
    scoring->hits_all |= count == scoring->view->count;
    FOR_EACH_TALLY(tally, scoring) {
        if (!tally->is_in_tag || count == scoring->view->count)
            continue;
        tally->own += tally->finding.times ? 0 : 0.5 * term->share * rarity_of(scoring, fmax(count, texts));
        tally->has_named_tag = true;
    }
}

static bool take_keyword(const struct term *term, void *context)
{
    struct scoring *scoring = context;
    scoring->stop_words |= term->stop_bit;
    if (term->role == ROLE_STOP_WORD)
        return true;
    scoring->has_keyword |= term->role != ROLE_STOP_NAME;
    unsigned tags = term->role == ROLE_FOREIGN_STOP_WORD ? 0 : find_in_tags(scoring, term);
    unsigned texts = count_in_texts(scoring, term, tags);
    if (tags)
        count_in_tags(scoring, term, tags, texts);
    return true;
}

static bool take_any_word(const struct term *term, void *context)
{
    struct term keyword = *term;
    keyword.role = ROLE_KEYWORD;
    keyword.share = 1;
    count_in_texts(context, &keyword, 0);
    return true;
}

static double worth_of_days(struct day_range days, struct day_range named)
{
    if (named.first < YEAR_DAYS) {
        int32_t shift = (days.last + 1 - named.first) / YEAR_DAYS * YEAR_DAYS;
        named = (struct day_range){ named.first + shift, named.last + shift };
    }
    if (days.first > named.last + 7 || days.last < named.first - 1)
        return 0;
    return days.first <= named.last && days.last >= named.first ? 1 : 0.7;
}

static void count_date(struct scoring *scoring, struct day_range named)
{
    unsigned count = 0;
    FOR_EACH_TALLY(tally, scoring) {
        struct day_range days = view_traits(scoring->view, (size_t)(tally - scoring->tallies))->days;
        tally->finding.worth = worth_of_days(days, named);
        count += tally->finding.worth > 0;
    }
    FOR_EACH_TALLY(tally, scoring) {
        if (tally->own + tally->weak > 0 || (tally->finding.worth == 1 && named.last - named.first != YEAR_DAYS - 1))
            tally->own += rarity_of(scoring, count) * tally->finding.worth;
        tally->terms += tally->finding.worth > 0;
    }
    scoring->terms += count > 0;
}

/* Returns the ceiling. */
static double apply_factors(struct scoring *scoring)
{
    double ceiling = INFINITY, present_us = 0;
    for (size_t i = 0; scoring->view->count && i <= 32; i++)
        present_us = fmax(present_us, (double)scoring->notes[i * (scoring->view->count - 1) / 32].time_us);
    FOR_EACH_TALLY(tally, scoring) {
        double factor = (tally->has_named_tag ? 1.4 : 1) * (tally->entry.is_question ? 0.85 : 1) *
                        (1 + 0.02 * count_bits(scoring->stop_words & tally->entry.stop_words));
        double days = fmax(0, floor((present_us - (double)scoring->notes[tally - scoring->tallies].time_us) / 86400e6));
        factor *= 1 - 0.04 * days / (days + 365);
        tally->own *= factor;
        tally->weak *= factor;
        bool is_hit = tally->own + tally->weak > 0, is_complete = tally->terms == scoring->terms;
        tally->borrowed *= is_hit && !is_complete ? factor : 0;
        if (is_hit && is_complete && !tally->entry.is_question)
            ceiling = fmin(ceiling, tally->own + tally->weak);
    }
    return ceiling;
}

static void finish(struct scoring *scoring, double *scores)
{
    double ceiling = apply_factors(scoring), knee = 0.9 * ceiling, highest = 0;
    FOR_EACH_TALLY(tally, scoring) {
        double score = tally->own + tally->weak + tally->borrowed;
        if (score > knee && tally->terms < scoring->terms)
            score = fmax(tally->has_stand_in ? 0 : tally->own / (tally->has_named_tag ? 1.4 : 1),
                         knee + (ceiling - knee) * (score - knee) / (score - knee + ceiling - knee));
        if (score == 0 && scoring->hits_all)
            score = 0.5e-5 * rarity_of(scoring, scoring->view->count);
        scores[tally - scoring->tallies] = score;
        highest = fmax(highest, score);
    }
    for (size_t i = 0; highest > 0 && i < scoring->view->count; i++)
        scores[i] /= highest;
}

/* Returns whether one word is all that counts of the text. */
static bool score_as(bool is_one_word, const struct judge *judge, const struct view *view,
                     const struct judged_note *notes, const char *text, double *scores)
{
    AUTO_FREE struct tally *tallies = calloc(view->count + 1, sizeof *tallies);
    AUTO_FREE bool *is_counted = calloc(2 * judge->stems.count + 1, sizeof *is_counted);
    require(tallies && is_counted);
    for (size_t i = 0; i < view->count; i++)
        tallies[i].entry = *view_entry(view, i);
    struct scoring scoring = { judge,
                               view,
                               notes,
                               tallies,
                               .is_counted = { is_counted, is_counted + judge->stems.count },
                               .is_one_word = is_one_word };
    require(splitter_split(judge->splitter, text, SPLIT_QUERY, take_keyword, &scoring));
    if (!scoring.has_keyword && !scoring.terms) {
        memset(is_counted, 0, judge->stems.count * sizeof *is_counted);
        require(splitter_split(judge->splitter, text, SPLIT_QUERY, take_any_word, &scoring));
    }
    unsigned terms_of_words = scoring.terms;
    struct dates dates;
    require(dates_find(text, &dates));
    for (size_t i = 0; i < dates.count; i++)
        count_date(&scoring, dates.items[i]);
    finish(&scoring, scores);
    return scoring.words == 1 && scoring.terms == terms_of_words;
}

void judge_score(const struct judge *judge, const struct view *view, const struct judged_note *notes, const char *text,
                 double *scores)
{
    if (score_as(false, judge, view, notes, text, scores))
        score_as(true, judge, view, notes, text, scores);
}

/* dates.c - the days, months and years that a text names, see dates.h */
#include "server/words/dates.h"

#include "common/base/cleanup.h"
#include "server/words/languages.h"
#include "server/words/scanner.h"

#define TOKENS_MAX 256
#define YEAR_MIN 1800
#define YEAR_MAX 2199

/* Y is a year, M a month's name, m its number, and d a day. What stands between them has to be there; a space is
 * anything. The first that fits is taken. */
static const char *const forms[] = {
    "Y-m-d", "Y/m/d", "Y.m.d", "d.m.Y", "d-m-Y", "m/d/Y", "d/m/Y", "d M Y", "M d Y", "Y M d",
    "Y-m",   "Y/m",   "m/Y",   "M Y",   "Y M",   "d M",   "M d",   "M",     "Y",
};

struct token {
    int number, digits; /* with which it begins */
    int month;          /* that it names, or 0 */
    bool stands_alone;  /* it is a month also without a number beside it, as "may" and "Jan" are not */
    char joint;
};

struct date {
    int year, month, day; /* 0 if it is not named */
};

int32_t day_number(int year, int month, int day)
{
    static const int days_before[] = { 0, 31, 60, 91, 121, 152, 182, 213, 244, 274, 305, 335, YEAR_DAYS };
    return year * YEAR_DAYS + days_before[month - 1] + day - 1;
}

static bool is_one_of(struct key word, const char *list)
{
    for (size_t length; (length = strcspn(list, " ")); list += length + (list[length] == ' '))
        if (key_equals(word, (struct key){ list, length }))
            return true;
    return false;
}

static struct token token_of(const struct word *word, struct key before)
{
    struct key rest = letters_key(&word->letters);
    struct token token = { .month = key_equals(rest, (struct key){ "sept", 4 }) ? 9 : lexicon_find(rest)->month,
                           .joint = word->joint };
    token.stands_alone = token.month && is_one_of(before, "in In last this during early mid late of im en em a в");
    for (; rest.length && token.digits < 4 && *rest.bytes >= '0' && *rest.bytes <= '9'; rest.length--, token.digits++)
        token.number = 10 * token.number + *rest.bytes++ - '0';
    if (!token.digits)
        return token;
    if (rest.length && *rest.bytes != 't' && !is_one_of(rest, "st nd rd er o")) /* 4th, and 2024-05-04T12:00 */
        token.number = 0;
    if (token.number <= 12 && (!strncmp(word->end, "月", strlen("月")) || !strncmp(word->end, "월", strlen("월"))))
        return (struct token){ .month = token.number, .stands_alone = true };
    return token;
}

/* Ends them with one that is all zero. */
static size_t read_tokens(const char *text, struct token tokens[TOKENS_MAX + 1])
{
    size_t count = 0;
    struct key before = { "", 0 };
    for (struct word word = { .end = text }; count < TOKENS_MAX && word_next(&word);) {
        struct key typed = { word.begin, (size_t)(word.end - word.begin) };
        bool may_be_within = count && (tokens[count - 1].number || tokens[count - 1].month);
        if (!may_be_within || !is_one_of(typed, "of the de del 年 月 년 월"))
            tokens[count++] = token_of(&word, before);
        before = typed;
    }
    tokens[count] = (struct token){ 0 };
    return count;
}

static bool read_part(char part, const struct token *token, struct date *date)
{
    switch (part) {
    case 'Y':
        date->year = token->number;
        return date->year >= YEAR_MIN && date->year <= YEAR_MAX;
    case 'd':
        date->day = token->number;
        return date->day >= 1 && date->day <= 31;
    default:
        date->month = part == 'M' ? token->month : token->number;
        return date->month >= 1 && date->month <= 12;
    }
}

/* Returns how many tokens the form has taken; 0 if it does not fit. */
static size_t read_form(const char *form, const struct token *tokens, struct dates *dates)
{
    struct date date = { 0 };
    size_t count = (strlen(form) + 1) / 2;
    for (size_t i = 0; i < count; i++)
        if (!read_part(form[2 * i], &tokens[i], &date) ||
            (i && form[2 * i - 1] != ' ' && form[2 * i - 1] != tokens[i].joint))
            return 0;
    if (!date.year && !date.day && !tokens->stands_alone)
        return 0;
    int32_t first = day_number(date.year, date.month ?: 1, date.day ?: 1);
    int32_t last = date.day ? first : day_number(date.year, (date.month ?: 12) + 1, 0);
    if (dates->count < DATES_MAX)
        dates->items[dates->count++] = (struct day_range){ first, last };
    return count;
}

static size_t read_date(const struct token *tokens, struct dates *dates)
{
    for (size_t i = 0; (tokens->number || tokens->month) && i < ARRAY_COUNT(forms); i++) {
        size_t count = read_form(forms[i], tokens, dates);
        if (count && strcmp(forms[i], "m/d/Y") == 0)
            read_form("d/m/Y", tokens, dates); /* nothing tells which is meant */
        if (count)
            return count;
    }
    return 0;
}

bool dates_find(const char *text, struct dates *dates)
{
    AUTO_BUFFER struct buffer copy = { 0 };
    if (!(text = fold_forms(text, &copy)))
        return false;
    struct token tokens[TOKENS_MAX + 1];
    dates->count = 0;
    for (size_t at = 0, count = read_tokens(text, tokens); at < count;)
        at += read_date(tokens + at, dates) ?: 1;
    return true;
}

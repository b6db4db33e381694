/* languages.c - the languages whose endings are known, see languages.h */
#include "server/words/languages.h"

#include <pthread.h>

#include "common/base/cleanup.h"
#include "server/words/scanner.h"

const struct language languages[LANGUAGES] = {
    { .name = "english",
      .stop_words = "a about also am an and any are as at be been being both but by could d did do does doing each for "
                    "from had has have having he her him his how i if in into is it its ll m me my no not of on or "
                    "other our re s she should so some such t than that the their them then there these they this those"
                    " to ve very was we were what when where which who whom whose why with would you your",
      .months = "january february march april may june july august september october november december jan feb mar "
                "apr may jun jul aug sep oct nov dec" },
    { .name = "german",
      .stop_words = "aber als am an auch auf aus bei das dass dem den der des die ein eine einem einen einer er es für "
                    "haben hat ich im in ist mit nach nicht oder sich sie sind so um und vom von wann war warum was "
                    "welche wer werden wie wir wird wo wurde zu zum zur",
      .letters = "äöü",
      .months = "januar februar märz april mai juni juli august september oktober november dezember" },
    { .name = "french",
      .stop_words = "a à au aux avec ce cette comment d dans de des du elle en est et été il j je l la le les m me ne "
                    "nous on ont ou où par pas pour qu quand que quel quelle qui s sa se ses son sont sur t un une vous"
                    " y",
      .letters = "àâçéèêëîïôœùû",
      .months = "janvier février mars avril mai juin juillet août septembre octobre novembre décembre" },
    { .name = "spanish",
      .stop_words = "a al como cómo con cuál cuándo de del dónde el en es está fue ha has he la las le lo los me mi no "
                    "o para pero por que qué quién se son su sus un una y yo",
      .letters = "áéíñóúü",
      .months = "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre" },
    { .name = "italian",
      .stop_words = "a al alla che chi come con da dei del della di dove e è gli ha ho i il in l la le lo ma mi nel "
                    "nella non o per quale quando si sono su sul un una",
      .letters = "àèéìòù",
      .months = "gennaio febbraio marzo aprile maggio giugno luglio agosto settembre ottobre novembre dicembre" },
    { .name = "portuguese",
      .stop_words = "a à ao as com como da das de do dos e é ela ele em está eu foi me na não no nos o onde os ou para "
                    "por qual quando que quem são se um uma",
      .letters = "àáâãçéêíóôõú",
      .months = "janeiro fevereiro março abril maio junho julho agosto setembro outubro novembro dezembro" },
    { .name = "dutch",
      .stop_words = "aan als bij dat de die een en er had hebben heeft het hij hoe ik in is je maar met naar niet of om"
                    " ook op te van voor waar wanneer was wat we wie wij ze zijn",
      .letters = "éëï",
      .months = "januari februari maart april mei juni juli augustus september oktober november december" },
    { .name = "swedish",
      .stop_words = "att av de den det du en ett från för han har hon hur i inte jag med när och om på som till vad var"
                    " vem vi är",
      .letters = "åäö" },
    { .name = "danish",
      .stop_words = "af at de den der det du en er et for fra han har hun hvad hvem hvor i ikke jeg med og om på som "
                    "til var vi",
      .letters = "åæø" },
    { .name = "norwegian",
      .stop_words = "at av de den det du en er et for fra han har hun hva hvem hvor i ikke jeg med og om på som til var"
                    " vi å",
      .letters = "åæø" },
    { .name = "finnish",
      .stop_words = "ei että he hän ja kanssa kuka kun me mikä milloin minä missä mitä mutta oli on ovat se tai tämä",
      .letters = "äö" },
    { .name = "hungarian",
      .stop_words = "a az de egy és ez hogy hol is ki meg mi mikor nem vagy van volt",
      .letters = "áéíóöőúüű" },
    { .name = "romanian",
      .stop_words = "a al am au care când ce cine cu cum de din este fost în la mai nu o pe pentru să se sunt și şi un "
                    "unde",
      .letters = "ăâîșşțţ" },
    { .name = "turkish",
      .stop_words = "ama ben bir bu çok da daha de hangi için ile kaç kim mi mı nasıl ne nedir nerede o olan olarak var"
                    " ve veya",
      .letters = "âçğıöşü" },
    { .name = "russian",
      .stop_words = "а был была было в где за и из к как какой когда кто на не о он она от по с у что это я",
      .script_first = 0x0400,
      .script_last = 0x04FF,
      .months = "январь февраль март апрель май июнь июль август сентябрь октябрь ноябрь декабрь января февраля "
                "марта апреля мая июня июля августа сентября октября ноября декабря январе феврале марте апреле мае"
                " июне июле августе сентябре октябре ноябре декабре" },
    { .name = "greek", .script_first = 0x0370, .script_last = 0x03FF },
    { .name = "arabic", .script_first = 0x0600, .script_last = 0x06FF },
    { .name = "hindi", .script_first = 0x0900, .script_last = 0x097F },
};

/* Without forms that are as often other words: bit, ground, left, rose. */
const char irregular_words[] =
    "become/became begin/began/begun bend/bent bite/bitten blow/blew/blown break/broke/broken "
    "bring/brought build/built burn/burnt buy/bought catch/caught child/children choose/chose/chosen "
    "come/came deal/dealt dig/dug draw/drew/drawn dream/dreamt drink/drank/drunk drive/drove/driven "
    "eat/ate/eaten fall/fell/fallen feed/fed feel/felt fight/fought find/found flee/fled fly/flew/flown"
    " foot/feet forget/forgot/forgotten forgive/forgave/forgiven freeze/froze/frozen get/got/gotten "
    "give/gave/given go/goes/went/gone goose/geese grow/grew/grown hang/hung hear/heard hide/hid/hidden"
    " hold/held keep/kept knife/knives know/knew/known lead/led learn/learnt lend/lent lose/lost "
    "make/made man/men mean/meant meet/met mouse/mice overcome/overcame pay/paid ride/rode/ridden "
    "ring/rang rise/risen run/ran say/said see/saw/seen seek/sought sell/sold send/sent "
    "shake/shook/shaken shelf/shelves shoot/shot show/shown sing/sang/sung sink/sank/sunk sit/sat "
    "sleep/slept speak/spoke/spoken spend/spent stand/stood steal/stole/stolen stick/stuck "
    "strike/struck swim/swam/swum take/took/taken teach/taught tell/told think/thought "
    "throw/threw/thrown tooth/teeth understand/understood wake/woke/woken wear/wore/worn wife/wives "
    "win/won wolf/wolves woman/women write/wrote/written";

static bool has_letter(const struct language *language, int32_t letter, struct key encoded)
{
    if (language->letters)
        return memmem(language->letters, strlen(language->letters), encoded.bytes, encoded.length);
    return letter >= language->script_first && letter <= language->script_last;
}

language_set languages_by_letters(struct key word)
{
    language_set set = LANGUAGE_BIT(LANGUAGES) - 1;
    for (const char *at = word.bytes; set && at < word.bytes + word.length;) {
        const char *begin = at;
        int32_t letter = read_character(&at);
        if (letter < 0x80) {
            set &= letter >= 'a' ? LATIN_LANGUAGES : 0;
            continue;
        }
        for (language_set left = set; left; left &= left - 1)
            if (!has_letter(&languages[__builtin_ctz(left)], letter, (struct key){ begin, (size_t)(at - begin) }))
                set &= ~LANGUAGE_BIT(__builtin_ctz(left));
    }
    return set;
}

bool has_function_word(struct key characters)
{
    static const char *const words[] = { "什",   "么",   "麼",   "哪",   "谁",   "誰",   "吗",   "嗎",   "呢",
                                         "何",   "怎",   "几",   "幾",   "多少", "どこ", "いつ", "だれ", "どの",
                                         "なに", "なん", "なぜ", "どん", "どれ", "どう", "엇",   "몇",   "누구",
                                         "누가", "어디", "언제", "어떤", "어떻", "어느", "얼마", "무슨", "的",
                                         "の",   "は",   "を",   "が",   "です", "ます" };
    for (size_t i = 0; i < ARRAY_COUNT(words); i++)
        if (memmem(characters.bytes, characters.length, words[i], strlen(words[i])))
            return true;
    return false;
}

/* ---- A hash table that is filled once ---- */

#define BUCKET_BITS 12 /* about five times as many as there are words */
#define SIEVE_BITS 15

static struct lexeme buckets[1 << BUCKET_BITS];

/* A bit for the fingerprint of each word. It stays in the processor's cache, and turns most other words away. */
static uint8_t sieve[(1 << SIEVE_BITS) / 8];

static struct lexeme *bucket_of(struct key word, uint32_t fingerprint)
{
    size_t at = fingerprint >> (32 - BUCKET_BITS);
    while (buckets[at].word.length && !key_equals(buckets[at].word, word))
        at = (at + 1) % (1 << BUCKET_BITS);
    return &buckets[at];
}

/* Adds the first word of a list, and moves behind it. */
static struct lexeme *add_next(const char **list)
{
    *list += strspn(*list, " /");
    struct key word = { *list, strcspn(*list, " /") };
    *list += word.length;
    uint32_t fingerprint = key_fingerprint(word), bit = fingerprint >> (32 - SIEVE_BITS);
    sieve[bit / 8] |= 1 << bit % 8;
    struct lexeme *lexeme = bucket_of(word, fingerprint);
    lexeme->word = word;
    return lexeme;
}

static void add_language(size_t language)
{
    const char *list = languages[language].stop_words;
    for (uint8_t number = 0; list && *list; number++) {
        struct lexeme *lexeme = add_next(&list);
        lexeme->stop_in |= LANGUAGE_BIT(language);
        if (language == ENGLISH)
            lexeme->stop_number = number;
    }
    list = languages[language].months;
    for (uint8_t number = 0; list && *list; number++)
        add_next(&list)->month = number % 12 + 1;
}

static void fill(void)
{
    for (size_t language = 0; language < LANGUAGES; language++)
        add_language(language);
    for (const char *list = irregular_words; *list;) {
        struct key regular = add_next(&list)->word;
        while (*list == '/')
            add_next(&list)->regular = regular;
    }
}

const struct lexeme *lexicon_find(struct key word)
{
    static const struct lexeme unknown;
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, fill);
    uint32_t fingerprint = key_fingerprint(word), bit = fingerprint >> (32 - SIEVE_BITS);
    return sieve[bit / 8] >> bit % 8 & 1 ? bucket_of(word, fingerprint) : &unknown;
}

/* test_translation.c - what clients get of the replies of an endpoint, however these are cut or damaged */
#include "server/worker/models/call.h"
#include "tests/unit/common/service/fixture.h"
#include "tests/unit/support/valgrind.h"

#define KEY "sk-1/2+34567"
#define ROUNDS SAMPLE_SIZE(3000)

static const struct model_settings chat = { .name = "ours", .use = MODEL_CHAT, .key = KEY };
static const struct model_settings keyless = { .name = "ours", .use = MODEL_CHAT, .key = "anything" };
static const struct model_settings embeddings = { .name = "ours", .use = MODEL_EMBEDDINGS };

static const struct {
    struct translation translation;
    const char *reply, *answer;
} wholes[] = {
    { { .model = &chat },
      "{'model':'theirs','n':[1.50, 1e2],'choices':[]}",
      "{'n':[1.50, 1e2],'choices':[],'model':'ours'}" },
    { { .model = &chat, .memories = { "[1]", 3 } }, "{'memories':7,'choices':[]}", "{'choices':[],'memories':[1]}" },
    { { .model = &chat },
      "{'choices':['a " KEY KEY "','sk-1\\/2\\u002b34567','\\u00e9']}",
      "{'choices':['a [key][key]','[key]','\\u00e9']}" },
    { { .model = &keyless }, "{'choices':['anything']}", "{'choices':['anything']}" },
    { { .model = &embeddings, .wants_base64 = true },
      "{'data':[{'embedding':[0.5, 1],'index':0},{'embedding':[0]},{'embedding':'AAAAPw=='}]}",
      "{'data':[{'index':0,'embedding':'AAAAPwAAgD8='},"
      "{'index':1,'embedding':'AAAAAA=='},{'index':2,'embedding':'AAAAPw=='}]}" },
    { { .model = &embeddings },
      "{'data':[{'embedding':'AAAAPwAAwD8='},{'embedding':[0.50]}]}",
      "{'data':[{'index':0,'embedding':[0.5,1.5]},{'index':1,'embedding':[0.50]}]}" },
};
#define WHOLE_COUNT ((int)(sizeof wholes / sizeof wholes[0]))

static struct json_span span_of(const char *text)
{
    return (struct json_span){ text, strlen(text) };
}

START_TEST(a_whole_reply_passes)
{
    AUTO_BUFFER struct buffer answer = { 0 };
    struct problem problem;
    ck_assert_int_eq(translate_whole(&wholes[_i].translation, span_of(quoted(wholes[_i].reply)), &answer, &problem), 0);
    ck_assert_str_eq(answer.data, quoted(wholes[_i].answer));
}
END_TEST

START_TEST(a_damaged_reply_fails_or_stays_json)
{
    static const char bytes[] = "\"\\,:[]{}n0 =\xff";
    for (int round = 0; round < ROUNDS; round++) {
        AUTO_FREE char *reply = strdup(quoted(wholes[_i].reply));
        AUTO_BUFFER struct buffer answer = { 0 };
        struct problem problem;
        for (int count = random_between(1, 3); count; count--)
            reply[random_between(0, (int)strlen(reply) - 1)] = bytes[random_between(0, sizeof bytes - 2)];
        int status = translate_whole(&wholes[_i].translation, span_of(reply), &answer, &problem);
        REQUIRE(!status || status == 502, "%s gives %d", reply, status);
        if (status)
            continue;
        struct json_reader reader = json_reader_of(answer.data, answer.length);
        json_reader_skip(&reader, NULL);
        REQUIRE(!json_reader_finish(&reader, 0, &problem) && !strstr(answer.data, KEY), "%s", answer.data);
    }
}
END_TEST

START_TEST(a_stream_is_the_same_wherever_it_is_cut)
{
    static const char reply[] = ": " KEY "\r\n\r\ndata:{\"model\":\"m\",\"a\":\"" KEY "\"}\r\rdata: {\n\ndata: [DONE]";
    for (int round = 0; round < ROUNDS; round++) {
        AUTO_BUFFER struct buffer answer = { 0 }, line = { 0 };
        struct translation translation = { .model = &chat };
        struct problem problem;
        for (struct json_span piece = { reply, 0 }; *(piece.bytes += piece.length);) {
            piece.length = strnlen(piece.bytes, (size_t)random_between(0, 30));
            REQUIRE(!translate_events(&translation, piece, &line, &answer, &problem), "%s", problem.message);
        }
        translate_line(&translation, &line, &answer);
        REQUIRE(!strcmp(answer.data,
                        ": [key]\r\n\r\ndata: {\"a\":\"[key]\",\"model\":\"ours\"}\r\rdata: {\n\ndata: [DONE]"),
                "%s", answer.data);
    }
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("translation");
    tcase_add_loop_test(tests, a_whole_reply_passes, 0, WHOLE_COUNT);
    tcase_add_loop_test(tests, a_damaged_reply_fails_or_stays_json, 0, WHOLE_COUNT);
    tcase_add_test(tests, a_stream_is_the_same_wherever_it_is_cut);
    return run_tests(tests);
}

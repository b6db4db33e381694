/* test_base64.c - any bytes come back from each form, and any text is judged as nettle judges it */
#ifdef HAVE_NETTLE
#include <nettle/base64.h>
#endif

#include "common/base/base64.h"
#include "tests/unit/common/service/fixture.h"
#include "tests/unit/support/skip.h"

#define ROUNDS 20000
#define BYTES_MAX 40

static const struct {
    const char *bytes, *text;
    unsigned flags;
} forms[] = {
    { "", "", 0 }, /* RFC 4648, 10 */
    { "f", "Zg==", 0 },
    { "fo", "Zm8=", 0 },
    { "foobar", "Zm9vYmFy", 0 },
    { "\xFB\xFF", "+/8=", 0 },
    { "\xFB\xFF", "-_8=", BASE64_URL },
    { "\xFB\xFF", "-_8", BASE64_JOSE },
};

START_TEST(each_form_has_its_text)
{
    AUTO_BUFFER struct buffer text = { 0 };
    base64_encode(&text, forms[_i].bytes, strlen(forms[_i].bytes), forms[_i].flags);
    ck_assert_str_eq(text.data, forms[_i].text);
}
END_TEST

/* Each is read only with its flag. */
static const struct {
    const char *text;
    unsigned flag;
} liberties[] = {
    { "-_8=", BASE64_URL },
    { "Zg", BASE64_UNPADDED },
    { " Z\r\ng= =\n", BASE64_SPACES },
    { "Zh==", BASE64_SPARE_BITS },
};
#define ALL_FLAGS (BASE64_JOSE | BASE64_SPACES | BASE64_SPARE_BITS)

static bool is_read(const char *text, unsigned flags)
{
    char bytes[BYTES_MAX];
    size_t count;
    return base64_decode(bytes, &count, text, strlen(text), flags);
}

START_TEST(each_liberty_needs_its_flag)
{
    ck_assert(is_read(liberties[_i].text, liberties[_i].flag));
    ck_assert(!is_read(liberties[_i].text, ALL_FLAGS & ~liberties[_i].flag));
}
END_TEST

static const char *const broken[] = { "Z", "A===", "Zg=", "Zg===", "Zm9v=", "Z=g=", "Zg==Zg==", "Zm9*", "Zm9\xC3" };

START_TEST(no_flag_lets_broken_text_pass)
{
    ck_assert(!is_read(broken[_i], ALL_FLAGS));
}
END_TEST

START_TEST(any_bytes_come_back)
{
    for (int round = 0; round < ROUNDS; round++) {
        uint8_t bytes[BYTES_MAX];
        size_t count = (size_t)random_between(0, BYTES_MAX), count_back;
        unsigned flags = (unsigned)random_between(0, ALL_FLAGS);
        for (size_t i = 0; i < count; i++)
            bytes[i] = (uint8_t)random_bits();
        AUTO_BUFFER struct buffer text = { 0 };
        base64_encode(&text, bytes, count, flags);
        REQUIRE(flags & BASE64_UNPADDED || text.length == BASE64_LENGTH(count), "%s has another length", text.data);
        AUTO_FREE uint8_t *back = malloc(BASE64_COUNT_MAX(text.length));
        REQUIRE(base64_decode(back, &count_back, text.data, text.length, flags), "%s is refused", text.data);
        REQUIRE(count_back == count && !memcmp(back, bytes, count), "%s has other bytes", text.data);
    }
}
END_TEST

#ifdef HAVE_NETTLE
START_TEST(any_text_is_judged_as_by_nettle)
{
    static const char characters[] = "AAQQgw+/9z== \n\t\r-*";
    for (int round = 0; round < 10 * ROUNDS; round++) {
        char text[BYTES_MAX] = "";
        uint8_t ours[BYTES_MAX], theirs[BYTES_MAX];
        size_t length = (size_t)random_between(0, 12), our_count, their_count, padding = 0;
        for (size_t i = 0; i < length; i++) {
            text[i] = characters[random_between(0, sizeof characters - 2)];
            padding += text[i] == '=';
        }
        struct base64_decode_ctx nettle;
        base64_decode_init(&nettle);
        /* nettle takes "A===", which has no whole byte. */
        bool is_valid = base64_decode_update(&nettle, &their_count, theirs, length, text) &&
                        base64_decode_final(&nettle) && padding < 3;
        REQUIRE(base64_decode(ours, &our_count, text, length, BASE64_SPACES) == is_valid, "\"%s\"", text);
        REQUIRE(!is_valid || (our_count == their_count && !memcmp(ours, theirs, our_count)), "\"%s\"", text);
    }
}
END_TEST
#endif

int main(void)
{
    TCase *tests = tcase_create("base64");
    tcase_add_loop_test(tests, each_form_has_its_text, 0, ARRAY_COUNT(forms));
    tcase_add_loop_test(tests, each_liberty_needs_its_flag, 0, ARRAY_COUNT(liberties));
    tcase_add_loop_test(tests, no_flag_lets_broken_text_pass, 0, ARRAY_COUNT(broken));
    tcase_add_test(tests, any_bytes_come_back);
#ifdef HAVE_NETTLE
    tcase_add_test(tests, any_text_is_judged_as_by_nettle);
#else
    skip_part("the comparison with nettle, which this build does not use");
#endif
    return run_tests(tests);
}

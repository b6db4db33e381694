/* test_values.c - numbers read back as they were, and a client's value finds the features that have it */
#include <math.h>
#include <stdio.h>

#include "common/service/json/json_reader.h"
#include "server/worker/vector/fields.h"
#include "server/worker/vector/walk.h"
#include "tests/unit/common/service/fixture.h"
#include "tests/unit/support/valgrind.h"

#define ROUNDS SAMPLE_SIZE(20000)

static double random_number(void)
{
    uint64_t bits = random_bits();
    double any;
    memcpy(&any, &bits, sizeof any);
    double usual = random_between(-999999999, 999999999) / pow(10, random_between(0, 14));
    return bits % 2 && isfinite(any) ? any : usual;
}

START_TEST(numbers_read_back_as_they_were)
{
    for (int i = 0; i < ROUNDS; i++) {
        AUTO_BUFFER struct buffer text = { 0 };
        double number = i % 3 ? random_number() : number_round(random_number()), read;
        number_add(&text, number);
        struct json_reader reader = json_reader_of(text.data, text.length);
        REQUIRE(json_reader_double(&reader, &read) && reader.at == reader.end && read == number, "%.17g: %s", number,
                text.data);
    }
}
END_TEST

START_TEST(numbers_have_few_digits)
{
    AUTO_BUFFER struct buffer text = { 0 };
    const double numbers[] = { -0.0, 180, -0.05, 1e-9, 1234567.8, number_round(15.0999999999991) };
    for (size_t i = 0; i < ARRAY_COUNT(numbers); i++) {
        number_add(&text, numbers[i]);
        buffer_add(&text, " ");
    }
    ck_assert_str_eq(text.data, "0 180 -0.05 0.000000001 1234567.8 15.1 ");
}
END_TEST

static void random_text(char text[4])
{
    static const char letters[] = "01.-e\n\"\\ ";
    memset(text, 0, 4);
    for (int i = random_between(0, 3); i--;)
        text[i] = letters[random_between(0, sizeof letters - 2)];
}

START_TEST(a_value_matches_just_its_equal)
{
    for (int i = 0; i < ROUNDS; i++) {
        const struct field field = { .type = i % 2 ? FIELD_STRING : FIELD_DOUBLE };
        AUTO_BUFFER struct buffer values = { 0 };
        AUTO_BUFFER struct buffer line = { 0 };
        struct problem problem;
        char stored[4], asked[4];
        random_text(stored);
        random_text(asked);
        buffer_add(&values, "\n");
        if (field_parse_value(&field, stored, &values, &problem) || field_parse_value(&field, asked, &line, &problem)) {
            REQUIRE(field.type == FIELD_DOUBLE && problem.status == 400, "%s", problem.message);
            continue;
        }
        const struct walk walk = { .conditions = &(struct condition){ 1, line.data }, .condition_count = 1 };
        bool is_equal = field.type == FIELD_STRING ? !strcmp(stored, asked) : atof(stored) == atof(asked);
        REQUIRE(walk_admits_values(&walk, values.data) == is_equal, "\"%s\" and \"%s\"", stored, asked);
    }
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("values");
    tcase_add_test(tests, numbers_read_back_as_they_were);
    tcase_add_test(tests, numbers_have_few_digits);
    tcase_add_test(tests, a_value_matches_just_its_equal);
    return run_tests(tests);
}

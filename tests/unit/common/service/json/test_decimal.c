/* test_decimal.c - numbers are read as the C library reads them, and floats are written so that they come back */
#include <math.h>
#include <stdio.h>

#include "common/service/json/decimal.h"
#include "tests/unit/common/service/fixture.h"
#include "tests/unit/support/valgrind.h"

#define ROUNDS SAMPLE_SIZE(50000)

/* Once at the end of the input and once before more, which the quick way through digits needs. */
static void assert_read_rightly(const char *text)
{
    char padded[DECIMAL_BYTES_MAX + 20];
    size_t length = strlen(text);
    snprintf(padded, sizeof padded, "%s,12345678", text);
    for (int is_padded = 0; is_padded < 2; is_padded++) {
        struct decimal decimal;
        REQUIRE(decimal_scan(padded, padded + (is_padded ? strlen(padded) : length), &decimal), "%s is refused", text);
        REQUIRE(decimal.length == length, "%s is read in part", text);
        REQUIRE(!memcmp(&(double){ decimal_to_double(&decimal) }, &(double){ strtod(text, NULL) }, sizeof(double)),
                "%s as a double", text);
        REQUIRE(!memcmp(&(float){ decimal_to_float(&decimal) }, &(float){ strtof(text, NULL) }, sizeof(float)),
                "%s as a float", text);
    }
}

/* Half of them have the sizes that vectors have. */
static float random_float(void)
{
    uint32_t bits = (uint32_t)random_bits();
    float value;
    memcpy(&value, &bits, sizeof value);
    if (!isfinite(value) || random_between(0, 1))
        return ldexpf((float)(int32_t)bits, random_between(-50, -10));
    return value;
}

START_TEST(hard_numbers_are_read_rightly)
{
    static const char *const texts[] = { "0",
                                         "-0",
                                         "-0.0",
                                         "0e999999999999",
                                         "1e999999999999",
                                         "1E-999999999999",
                                         "9007199254740993",
                                         "1e22",
                                         "1e23",
                                         "16777217",
                                         "16777217.000000000000000000001",
                                         "18446744073709551616",
                                         "9999999999999999999",
                                         "4.9e-324",
                                         "3.4028235677973366e38",
                                         "340282356779733661637539395458142568447",
                                         "1.4e-45",
                                         "0.000000000000000000000000000000000000000012345678901234567890e40" };
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++)
        assert_read_rightly(texts[i]);
}
END_TEST

START_TEST(random_numbers_are_read_rightly)
{
    char text[100];
    for (int round = 0; round < ROUNDS; round++) {
        float value = random_float(), next = nextafterf(value, 0);
        double between = ((double)value + next) / 2; /* the hardest to round */
        snprintf(text, sizeof text, "%.*g", random_between(1, 25), round % 2 ? value : between);
        assert_read_rightly(text);
    }
}
END_TEST

START_TEST(what_is_not_a_number_is_refused)
{
    static const char *const texts[] = { "", "-", "+1", ".5", "1.", "1.e3", "1e", "1e+", "-.5", "-Infinity" };
    struct decimal decimal;
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++)
        ck_assert_msg(!decimal_scan(texts[i], texts[i] + strlen(texts[i]), &decimal), "%s", texts[i]);
    char digits[DECIMAL_BYTES_MAX + 1];
    memset(digits, '1', sizeof digits);
    ck_assert(decimal_scan(digits, digits + DECIMAL_BYTES_MAX, &decimal));
    ck_assert(isinf(decimal_to_double(&decimal)));
    ck_assert(!decimal_scan(digits, digits + sizeof digits, &decimal));
}
END_TEST

START_TEST(floats_come_back_also_by_way_of_a_double)
{
    for (int round = 0; round < ROUNDS; round++) {
        char text[DECIMAL_FLOAT_BYTES + 1] = "";
        float value = random_float();
        decimal_write_float(value, text);
        REQUIRE(strtof(text, NULL) == value && (float)strtod(text, NULL) == value, "%.9g is written %s", value, text);
        assert_read_rightly(text);
    }
}
END_TEST

START_TEST(what_people_type_is_written_as_they_do)
{
    static const char *const texts[] = { "0.0", "-0.0", "1.0", "0.1", "-0.25", "0.000123", "12345.5", "0.999999" };
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++) {
        char text[DECIMAL_FLOAT_BYTES + 1] = "";
        decimal_write_float(strtof(texts[i], NULL), text);
        ck_assert_str_eq(text, texts[i]);
    }
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("decimal");
    tcase_add_test(tests, hard_numbers_are_read_rightly);
    tcase_add_test(tests, random_numbers_are_read_rightly);
    tcase_add_test(tests, what_is_not_a_number_is_refused);
    tcase_add_test(tests, floats_come_back_also_by_way_of_a_double);
    tcase_add_test(tests, what_people_type_is_written_as_they_do);
    return run_tests(tests);
}

/* grid.c - keys for boxes and periods, see select.h */
#include "server/store/select.h"

#include <stdckdint.h>

#include "common/base/array.h"

#define AXIS_BITS 28 /* a step is 15 cm at the equator */
#define AXIS_STEPS (UINT32_C(1) << AXIS_BITS)

struct steps {
    uint32_t west, south, east, north;
};

/* The least even number of bits that hold the size. Each level that is in use costs a query some seeks. */
static int level_of(uint64_t size)
{
    int bits = size ? 64 - __builtin_clzll(size) : 0;
    return bits + bits % 2;
}

static uint64_t largest_size(int level)
{
    return level < 64 ? (UINT64_C(1) << level) - 1 : UINT64_MAX;
}

static uint32_t step_of(double degrees)
{
    double step = (degrees + 180) * (AXIS_STEPS / 360.0);
    return step >= AXIS_STEPS ? AXIS_STEPS - 1 : step > 0 ? (uint32_t)step : 0;
}

static struct steps steps_of(const struct box *box)
{
    return (struct steps){ step_of(box->west), step_of(box->south), step_of(box->east), step_of(box->north) };
}

/* Moves bit n to bit 2n. */
static uint64_t spread(uint64_t bits)
{
    bits = (bits | bits << 16) & UINT64_C(0x0000ffff0000ffff);
    bits = (bits | bits << 8) & UINT64_C(0x00ff00ff00ff00ff);
    bits = (bits | bits << 4) & UINT64_C(0x0f0f0f0f0f0f0f0f);
    bits = (bits | bits << 2) & UINT64_C(0x3333333333333333);
    return (bits | bits << 1) & UINT64_C(0x5555555555555555);
}

static int64_t cell_at(int level, uint32_t x, uint32_t y)
{
    return grid_first_cell(level) | (int64_t)(spread(x) | spread(y) << 1);
}

int64_t grid_first_cell(int level)
{
    return (int64_t)level << 2 * AXIS_BITS;
}

int grid_level(int64_t cell)
{
    return (int)(cell >> 2 * AXIS_BITS);
}

int64_t grid_cell(const struct box *bounds, int64_t number)
{
    struct steps steps = steps_of(bounds);
    int level = level_of((steps.east - steps.west) | (steps.north - steps.south));
    return cell_at(level ?: (int)PLACE_STRIPE(number), steps.west, steps.south);
}

static uint64_t count_squares(const struct steps *steps, int shift)
{
    return (uint64_t)((steps->east >> shift) - (steps->west >> shift) + 1) *
           ((steps->north >> shift) - (steps->south >> shift) + 1);
}

static size_t join_ranges(struct cell_range *ranges, size_t count)
{
    qsort(ranges, count, sizeof *ranges, compare_int64); /* by `first` */
    size_t joined = 0;
    for (size_t i = 0; i < count; i++) {
        if (joined && ranges[joined - 1].last + 1 == ranges[i].first)
            ranges[joined - 1].last = ranges[i].last;
        else
            ranges[joined++] = ranges[i];
    }
    return joined;
}

size_t grid_cover(const struct box *box, int level, struct cell_range ranges[GRID_RANGES_MAX])
{
    struct steps steps = steps_of(box);
    uint32_t reach = (uint32_t)largest_size(level);
    steps.west = steps.west > reach ? steps.west - reach : 0;
    steps.south = steps.south > reach ? steps.south - reach : 0;

    /* An aligned square with sides of 2^shift steps is one range of the curve. */
    int shift = 0;
    while (shift < AXIS_BITS && count_squares(&steps, shift) > GRID_RANGES_MAX)
        shift++;
    size_t count = 0;
    for (uint32_t y = steps.south >> shift; y <= steps.north >> shift; y++) {
        for (uint32_t x = steps.west >> shift; x <= steps.east >> shift; x++) {
            int64_t first = cell_at(level, x << shift, y << shift);
            ranges[count++] = (struct cell_range){ first, first + (int64_t)largest_size(2 * shift) };
        }
    }
    return join_ranges(ranges, count);
}

int period_level(const struct period *period)
{
    return level_of((uint64_t)period->ends_us - (uint64_t)period->begins_us);
}

int64_t period_earliest_us(const struct period *period, int level)
{
    int64_t earliest_us;
    return ckd_sub(&earliest_us, period->begins_us, largest_size(level)) ? INT64_MIN : earliest_us;
}

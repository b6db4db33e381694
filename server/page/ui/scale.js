// scale.js - the axes of plots

// A function that takes from…to to first…last.
export const scale = (from, to, first, last) => value => first + (value - from) / (to - from) * (last - first);

// Round numbers that enclose low and high, with about `most` steps between them at most.
export function roundNumbers(low, high, most) {
    const least = (high - low || Math.abs(high) || 1) / most, power = 10 ** Math.floor(Math.log10(least));
    const step = power * [1, 2, 5, 10].find(factor => factor * power >= least);
    const first = Math.floor(low / step), last = Math.max(Math.ceil(high / step), first + 1);
    return Array.from({ length: last - first + 1 }, (_, i) => +((first + i) * step).toPrecision(12));
}

// words.js - numbers, times and messages as people read them

const UNITS_MS = [["d", 86400000], ["h", 3600000], ["min", 60000]];
const BYTE_UNITS = ["B", "kB", "MB", "GB", "TB"];

const digits = new Intl.NumberFormat([], { maximumSignificantDigits: 3 });
const clock = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" };
const day = { month: "short", day: "numeric" };
const formatter = style => new Intl.DateTimeFormat([], style).format;

// Each takes milliseconds since 1970, and uses the browser's time zone.
export const describeDay = formatter(day);
export const describeDate = formatter({ ...day, year: "numeric" });
export const describeMinute = formatter(clock);
export const describeSecond = formatter({ ...clock, second: "2-digit" });
export const describeDayAndMinute = formatter({ ...day, ...clock });
export const describeMoment = formatter({ ...day, ...clock, second: "2-digit" });

export function describeAge(ms) {
    const [unit, unitMs] = UNITS_MS.find(([, size]) => ms >= 2 * size) ?? ["s", 1000];
    return ms < 2000 ? "just now" : `${Math.floor(ms / unitMs)} ${unit} ago`;
}

export const describePercent = number => `${digits.format(Math.round(number * 100) / 100)} %`;

export function describeBytes(bytes) {
    const power = Math.max(0, BYTE_UNITS.findLastIndex((_, i) => bytes >= 0.9995 * 1000 ** i));
    return `${digits.format(Math.round(bytes / 1000 ** power * 100) / 100)} ${BYTE_UNITS[power]}`;
}

export const count = (number, noun) => `${number.toLocaleString()} ${noun}${number === 1 ? "" : "s"}`;

// A message may begin with a name, such as a node's, which keeps its letters.
export const sentence = text => text.replace(/^(the|an?|this|there|no|it|its|can't) /, word =>
    word[0].toUpperCase() + word.slice(1));

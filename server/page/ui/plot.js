// plot.js - values over time: each scene's mean and deviation; and on the time axis, gaps and notes
//
// For the keyboard it is a slider over the scenes, followed by a button for each note.

import { $, html, svg } from "./dom.js";
import { describeMoment, describeTime } from "./list.js";
import { roundNumbers, scale } from "./scale.js";

const MARGIN_PX = { left: 40, right: 14, top: 8, bottom: 54 }; // at the bottom are the lane of gaps and the axis
const AXIS_ABOVE_BOTTOM_PX = 24;
const GAP_ABOVE_AXIS_PX = 14;
const TICK_PX = { across: 76, up: 36 }; // at least
const NOTE_PX = 22; // notes that are closer share a button
const DAY_MS = 24 * 3600 * 1000;
const NOTES_BESIDE_MS = 31 * DAY_MS; // the axis goes so far beyond the scenes to reach a note
const LITTLE_CLEAR = 0.5;
const LABEL_CHARACTERS_MAX = 200;

export const formatNumber = number => number.toLocaleString(undefined, { maximumSignificantDigits: 3 });

export function describeValue({ mean, deviation, error }) {
    if (mean === null)
        return error ? "Could not be read" : "No clear pixel";
    const digits = Math.abs(mean) >= 100 ? 0 : Math.abs(mean) >= 0.1 ? 2 : 3;
    const { format } = new Intl.NumberFormat([], { minimumFractionDigits: digits, maximumFractionDigits: digits });
    return `${format(mean)} ± ${format(deviation)}`;
}

// Round numbers that enclose the values with their deviations.
function numberTicks(values, most) {
    const low = Math.min(...values.map(value => value.mean - value.deviation));
    const high = Math.max(...values.map(value => value.mean + value.deviation));
    return roundNumbers(low, high, most);
}

// Beginnings of days, months or years in this time zone, as [time, label].
function timeTicks(from, to, most) {
    const leastDays = (to - from) / DAY_MS / most, days = [1, 2, 7, 14].find(step => step >= leastDays);
    const months = days ? 0 : [1, 2, 3, 6].find(step => 30 * step >= leastDays) ?? 12 * Math.ceil(leastDays / 365);
    const style = days ? { month: "short", day: "numeric" }
        : { month: months < 12 ? "short" : undefined, year: "numeric" };
    const start = new Date(from), ticks = [];
    const nth = n => (days ? new Date(start.getFullYear(), start.getMonth(), 1 + n * days)
        : new Date(start.getFullYear(), n * months));
    for (let n = 0; nth(n) <= to; n++)
        if (nth(n) >= from)
            ticks.push([+nth(n), nth(n).toLocaleDateString(undefined, style)]);
    return ticks;
}

// The stretches between the gaps: no line leads across a scene without a value.
function runsOf(values) {
    const runs = [[]];
    for (const value of values)
        if (value.mean === null)
            runs.push([]);
        else
            runs.at(-1).push(value);
    return runs.filter(run => run.length > 1);
}

function drawRun(run, { x, y }) {
    const edge = sign => run.map(value => `${x(value.time)},${y(value.mean + sign * value.deviation)}`);
    return [svg("polygon", { class: "band", points: [...edge(1), ...edge(-1).reverse()].join(" ") }),
            svg("polyline", { class: "line", points: edge(0).join(" ") })];
}

function drawValue({ time, mean, deviation, valid, error }, { x, y, axisY }) {
    const at = x(time);
    if (mean === null)
        return svg("path", { class: error ? "no-value unread" : "no-value",
                             d: `M${at - 3},${axisY - GAP_ABOVE_AXIS_PX - 3}l6,6m0,-6l-6,6` });
    return svg("g", { class: valid < LITTLE_CLEAR ? "value doubtful" : "value" },
               svg("path", { d: `M${at},${y(mean - deviation)}V${y(mean + deviation)}` }),
               svg("circle", { cx: at, cy: y(mean), r: 3.25 }));
}

function drawAxes({ x, y, axisY, width, numbers, from, to }) {
    const right = width - MARGIN_PX.right, isWhole = ([time]) => x(time) < width - TICK_PX.across / 3;
    return [
        svg("path", { class: "lane", d: `M${MARGIN_PX.left},${axisY}v${-GAP_ABOVE_AXIS_PX - 7}H${right}V${axisY}` }),
        ...numbers.flatMap(number => [
            svg("path", { class: "grid", d: `M${MARGIN_PX.left},${Math.round(y(number)) + 0.5}H${right}` }),
            svg("text", { class: "number", x: MARGIN_PX.left - 6, y: y(number) },
                number.toLocaleString(undefined, { notation: "compact", maximumSignificantDigits: 4 }))]),
        ...timeTicks(from, to, (right - MARGIN_PX.left) / TICK_PX.across).filter(isWhole).flatMap(([time, label]) => [
            svg("path", { class: "axis", d: `M${Math.round(x(time)) + 0.5},${axisY}v4` }),
            svg("text", { x: x(time), y: axisY + 20 }, label)]),
        svg("path", { class: "axis", d: `M${MARGIN_PX.left},${axisY + 0.5}H${right}` }),
    ];
}

function groupNotes(notes, x) {
    const groups = [];
    for (const { note, time } of notes)
        if (x(time) - groups.at(-1)?.at < NOTE_PX)
            groups.at(-1).notes.push(note);
        else
            groups.push({ at: x(time), notes: [note] });
    return groups;
}

export class Plot {
    #values = [];
    #notes = [];
    #marked = null;
    #frame = null;
    #cursor = svg("rect", { class: "cursor", width: 14, rx: 5 });
    #on;
    notesOutside = 0;

    // `on` has choose(value) and open(note).
    constructor(on) {
        this.#on = on;
        new ResizeObserver(() => this.#draw()).observe($("plot"));
        $("plot-values").addEventListener("click", event => this.#click(event));
        $("plot-values").addEventListener("keydown", event => this.#press(event));
    }

    // Values, the oldest first, have their `time` in milliseconds. Notes are { note, time }.
    show(values, notes) {
        const isNear = ({ time }) =>
            time >= values[0]?.time - NOTES_BESIDE_MS && time <= values.at(-1).time + NOTES_BESIDE_MS;
        this.#values = values;
        this.#notes = notes.filter(isNear).sort((a, b) => a.time - b.time);
        this.notesOutside = notes.length - this.#notes.length;
        $("plot-figure").hidden = !values.length;
        this.#draw();
    }

    mark(value) {
        const index = this.#values.indexOf(this.#marked = value);
        if (index < 0 || !this.#frame)
            return this.#cursor.remove();
        this.#cursor.setAttribute("x", this.#frame.x(value.time) - 7);
        this.#cursor.setAttribute("height", this.#frame.axisY);
        $("plot-values").firstChild.after(this.#cursor); // above the lane
        Object.assign($("plot-values"), {
            ariaValueMin: 1,
            ariaValueMax: this.#values.length,
            ariaValueNow: index + 1,
            ariaValueText: `${describeMoment(value.datetime)}: ${describeValue(value)}`,
        });
    }

    #measure() {
        const { clientWidth: width, clientHeight: height } = $("plot"), bottom = height - MARGIN_PX.bottom;
        const times = [...this.#values, ...this.#notes].map(({ time }) => time);
        const first = Math.min(...times), last = Math.max(...times), spare = Math.max((last - first) * 0.03, DAY_MS);
        const clear = this.#values.filter(value => value.mean !== null);
        const numbers = clear.length ? numberTicks(clear, Math.max(2, (bottom - MARGIN_PX.top) / TICK_PX.up)) : [];
        const from = first - spare, to = last + spare;
        return { width, numbers, from, to, axisY: height - AXIS_ABOVE_BOTTOM_PX,
                 x: scale(from, to, MARGIN_PX.left, width - MARGIN_PX.right),
                 y: scale(numbers[0], numbers.at(-1), bottom, MARGIN_PX.top) };
    }

    #draw() {
        const frame = this.#frame = this.#values.length && $("plot").clientWidth ? this.#measure() : null;
        const groups = frame ? groupNotes(this.#notes, frame.x) : [];
        const focused = [...$("plot-notes").children].indexOf(document.activeElement);
        $("plot-notes").replaceChildren(...groups.map(group => this.#makeButton(group)));
        $("plot-notes").children[focused]?.focus();
        $("plot-values").replaceChildren(...!frame ? [] : [
            ...drawAxes(frame),
            ...groups.map(({ at }) => svg("path", { class: "event", d: `M${at},${MARGIN_PX.top}V${frame.axisY}` })),
            ...runsOf(this.#values).flatMap(run => drawRun(run, frame)),
            ...this.#values.map(value => drawValue(value, frame)),
        ]);
        this.mark(this.#marked);
    }

    // Each click opens the next of its notes.
    #makeButton({ at, notes }) {
        const [{ time, text }, ...others] = notes, more = others.length ? ` (and ${others.length} more)` : "";
        const label = `${describeTime(time)}: ${text.slice(0, LABEL_CHARACTERS_MAX)}${more}`;
        const button = html("button", { className: "plot-note", title: label, ariaLabel: `Note, ${label}` },
                            others.length && (notes.length < 10 ? `${notes.length}` : "+"));
        let clicks = 0;
        button.addEventListener("click", () => this.#on.open(notes[clicks++ % notes.length]));
        button.style.left = `${at}px`;
        button.style.top = `${this.#frame.axisY}px`;
        return button;
    }

    // Scenes of one day lie above each other, so the height counts a little too.
    #click({ clientX, clientY }) {
        const { left, top } = $("plot").getBoundingClientRect(), { x, y, axisY } = this.#frame;
        const distance = ({ time, mean }) =>
            Math.hypot(x(time) - (clientX - left), ((mean === null ? axisY : y(mean)) - (clientY - top)) / 20);
        this.#on.choose(this.#values.reduce((best, value) => (distance(value) < distance(best) ? value : best)));
    }

    #press(event) {
        const index = this.#values.indexOf(this.#marked), last = this.#values.length - 1;
        const next = { ArrowLeft: index - 1, ArrowDown: index - 1, ArrowRight: index + 1, ArrowUp: index + 1, Home: 0,
                       End: last }[event.key];
        if (next === undefined || event.altKey || event.ctrlKey || event.metaKey)
            return;
        event.preventDefault();
        if (this.#values[next])
            this.#on.choose(this.#values[next]);
    }
}

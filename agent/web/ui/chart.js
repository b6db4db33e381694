// chart.js - one metric over time. The caption has its last value, or the one at the pointer or the arrow keys.

import { html, svg } from "./dom.js";
import { roundNumbers, scale } from "./scale.js";
import { describeDay, describeDayAndMinute, describeMinute, describeSecond } from "./words.js";

const MARGIN_PX = { left: 58, right: 4, top: 10, bottom: 22 };
const TICK_PX = 56; // along the time axis, at least
const STEPS_UP = 3;
const MINUTE_MS = 60000, DAY_MS = 1440 * MINUTE_MS;
const TICKS_MS = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440, 2880, 5760].map(minutes => minutes * MINUTE_MS);

// Round times of this time zone, as [time, label].
function timeTicks(from, to, most) {
    const step = TICKS_MS.find(ms => (to - from) / ms <= most) ?? TICKS_MS.at(-1), ticks = [];
    const offset = time => new Date(time).getTimezoneOffset() * MINUTE_MS;
    for (let wall = Math.ceil((from - offset(from)) / step) * step; wall + offset(wall) <= to; wall += step)
        ticks.push(wall + offset(wall));
    return ticks.map(time => [time, (step < DAY_MS ? describeMinute : describeDay)(time)]);
}

// The stretches between the gaps: no line leads across a time in which nothing was measured.
function runsOf(points, periodMs) {
    const runs = [];
    points.forEach((point, index) => {
        if (!index || point.time - points[index - 1].time > 2 * periodMs)
            runs.push([]);
        runs.at(-1).push(point);
    });
    return runs;
}

function drawRun(run, { x, y }) {
    if (run.length === 1)
        return [svg("circle", { class: "dot", cx: x(run[0].time), cy: y(run[0].value), r: 2 })];
    const line = run.map(({ time, value }) => `${x(time)},${y(value)}`).join(" ");
    const foot = ({ time }) => `${x(time)},${y(0)}`;
    return [svg("polygon", { class: "band", points: `${foot(run[0])} ${line} ${foot(run.at(-1))}` }),
            svg("polyline", { class: "line", points: line })];
}

function drawAxes({ x, y, left, right, labels, from, to }) {
    const level = number => Math.round(y(number)) + 0.5, isWhole = ([time]) => x(time) < right - TICK_PX / 4;
    return [
        ...labels.flatMap(([number, label]) => [
            svg("path", { class: number ? "grid" : "axis", d: `M${left},${level(number)}H${right}` }),
            svg("text", { class: "number", x: left - 6, y: y(number) }, label)]),
        ...timeTicks(from, to, (right - left) / TICK_PX).filter(isWhole).flatMap(([time, label]) => [
            svg("path", { class: "axis", d: `M${Math.round(x(time)) + 0.5},${level(0)}v4` }),
            svg("text", { x: x(time), y: y(0) + 17 }, label)]),
    ];
}

export class Chart {
    #metric;
    #series = null;
    #frame = null;
    #marked = null;
    #value = html("span", { className: "value" });
    #when = html("span", { className: "hint" });
    #cursor = svg("g");
    #plot = svg("svg", { class: "plot", role: "slider", tabindex: 0 });

    // `metric` has a `name`, describe(value), the `least` value that the axis reaches, and perhaps a `suffix` for values.
    constructor(metric) {
        this.#metric = metric;
        this.#plot.ariaLabel = metric.name;
        this.element = html("figure", { className: "chart" },
            html("figcaption", {}, html("span", { className: "name" }, metric.name), this.#value, this.#when),
            this.#plot);
        new ResizeObserver(() => this.#draw()).observe(this.element);
        for (const type of ["pointermove", "pointerdown"])
            this.#plot.addEventListener(type, event => this.#point(event));
        for (const type of ["pointerleave", "blur"])
            this.#plot.addEventListener(type, () => this.#mark(null));
        this.#plot.addEventListener("keydown", event => this.#press(event));
    }

    // `series` has `from`, `to`, `periodMs` and `points`, each { time, value }; or it is null while it is not known.
    show(series) {
        this.#series = series;
        this.#draw();
    }

    get #points() {
        return this.#series?.points ?? [];
    }

    #measure() {
        const { clientWidth: width, clientHeight: height } = this.#plot, { from, to } = this.#series;
        const highest = Math.max(this.#metric.least, ...this.#points.map(({ value }) => value));
        const numbers = roundNumbers(0, highest, STEPS_UP);
        const { describe, suffix = "" } = this.#metric;
        const labels = numbers.map(number => [number, number ? describe(number) + suffix : "0"]);
        const { left } = MARGIN_PX, right = width - MARGIN_PX.right;
        return { left, right, labels, from, to, x: scale(from, to, left, right),
                 y: scale(0, numbers.at(-1), height - MARGIN_PX.bottom, MARGIN_PX.top) };
    }

    #draw() {
        const frame = this.#frame = this.#series && this.#plot.clientWidth ? this.#measure() : null;
        this.#plot.replaceChildren(...!frame ? [] : [
            ...drawAxes(frame), ...runsOf(this.#points, this.#series.periodMs).flatMap(run => drawRun(run, frame)),
            this.#cursor,
        ]);
        this.#mark(this.#points.find(({ time }) => time === this.#marked?.time));
    }

    #describeTime(time) {
        const { from, to, periodMs } = this.#series;
        if (to - from >= DAY_MS)
            return describeDayAndMinute(time);
        return periodMs < MINUTE_MS ? describeSecond(time) : describeMinute(time);
    }

    #mark(marked) {
        const point = (this.#marked = marked) ?? this.#points.at(-1), { describe, suffix = "" } = this.#metric;
        this.#value.textContent = point ? describe(point.value) + suffix : "–";
        this.#when.textContent = point ? this.#describeTime(point.time) : this.#series ? "Not measured" : "";
        Object.assign(this.#plot, {
            ariaValueMax: this.#points.length,
            ariaValueNow: this.#points.indexOf(point) + 1,
            ariaValueText: `${this.#value.textContent}, ${this.#when.textContent}`,
        });
        const { x, y } = this.#frame ?? {};
        this.#cursor.replaceChildren(...!marked || !x ? [] : [
            svg("path", { class: "cursor", d: `M${x(point.time)},${MARGIN_PX.top}V${y(0)}` }),
            svg("circle", { class: "dot", cx: x(point.time), cy: y(point.value), r: 3.5 }),
        ]);
    }

    #point({ clientX }) {
        const at = clientX - this.#plot.getBoundingClientRect().left;
        const distance = ({ time }) => Math.abs(this.#frame.x(time) - at);
        if (this.#frame && this.#points.length)
            this.#mark(this.#points.reduce((best, point) => (distance(point) < distance(best) ? point : best)));
    }

    #press(event) {
        const last = this.#points.length - 1, index = this.#marked ? this.#points.indexOf(this.#marked) : last;
        const next = { ArrowLeft: index - 1, ArrowRight: index + 1, Home: 0, End: last }[event.key];
        if (next === undefined || event.altKey || event.ctrlKey || event.metaKey)
            return;
        event.preventDefault();
        if (this.#points[next])
            this.#mark(this.#points[next]);
    }
}

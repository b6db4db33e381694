// scene.js - the chosen scene: its value, its picture with a legend, and the evidence
//
// The picture needs the token, so it is fetched and painted. No image of the page has to come from a blob's address.

import { loadPicture } from "./api.js";
import { isArea, metersOf, pathsOf, widthOf, wrap } from "./box.js";
import { $, html, makeFailure, makeFields, makeWaiting, setOptions } from "./dom.js";
import { describeMoment } from "./list.js";
import { describeValue, formatNumber } from "./plot.js";

const PICTURE_PX = 512;
const DIFFERENCE_RANGE = [-0.2, 1]; // of its colours in server/worker/raster/draw.c
const REST_MS = 150; // a key that is held down passes scenes without asking for their pictures

const makeNotice = text => html("p", { className: "notice" }, text);

function describePixels({ pixels, clear, error }) {
    return pixels && !error ? `${clear.toLocaleString()} of ${pixels.toLocaleString()} pixels are clear` : "";
}

function describeMask(mask) {
    if (!mask)
        return "none: cloudy pixels are included";
    const { asset, classes, bits } = mask;
    return `${asset}: ${classes ? `classes ${classes.join(", ")} are` : `bits ${bits.join(", ")} are not`} clear`;
}

function describeReading({ assets, window, mask, scale, offset, offset_from: reason }) {
    return [
        ["Window", `${window.width} × ${window.height} pixels from column ${window.column}, row ${window.row}`],
        ["Mask", describeMask(mask)],
        ["Scale", scale.join(", ")],
        ["Offset", `${offset.join(", ")} (${reason})`],
        ["Files", [...assets, mask?.url].filter(Boolean).join("\n")],
    ];
}

function makeEvidence({ mean, minimum, maximum, evidence, error }, { box, parameters: { feature, memory } }) {
    return makeFields([
        ["Scene", evidence.item],
        ["Collection", evidence.collection],
        feature ? ["Feature", feature] : memory ? ["Note", memory] : ["Box", box.join(", ")],
        ...mean === null ? [] : [["Range", `${formatNumber(minimum)} to ${formatNumber(maximum)}`]],
        ...error ? [] : describeReading(evidence),
    ]);
}

// The canvas has the box's proportions on the ground.
function paint(bitmap, box) {
    const sides = metersOf(box), [width, height] = sides.map(side => Math.ceil(PICTURE_PX * side / Math.max(...sides)));
    const canvas = html("canvas", { width, height }), context = canvas.getContext("2d");
    context.imageSmoothingEnabled = false;
    context.drawImage(bitmap, 0, 0, width, height);
    return canvas;
}

function addOutline(canvas, { box, geometry }) {
    const context = canvas.getContext("2d"), [west, south, , north] = box;
    const { width, height } = canvas;
    const toPixel = ([x, y]) => [wrap(x - west) / widthOf(box) * width, (north - y) / (north - south) * height];
    for (const path of pathsOf(geometry)) {
        context.moveTo(...toPixel(path[0]));
        path.forEach(position => context.lineTo(...toPixel(position)));
    }
    for (const [strokeStyle, lineWidth] of [["#0008", 7], ["#fff", 3]])
        Object.assign(context, { strokeStyle, lineWidth, lineJoin: "round", lineCap: "round" }).stroke();
    return canvas;
}

// A band is drawn from the area's least value to its greatest.
function showLegend({ formula }, { mean, minimum, maximum }) {
    const [low, high] = formula === "band" ? [minimum, maximum] : DIFFERENCE_RANGE;
    $("legend").hidden = formula === "color";
    $("legend").dataset.formula = formula;
    $("legend-ramp").hidden = mean === null;
    $("legend-ends").replaceChildren(...[low, (low + high) / 2, high].map(number =>
        html("span", {}, formatNumber(number ?? 0))));
}

export class Scene {
    #shown = null;
    #requests = new AbortController();
    #timer;
    #on;

    // `on` has overlay(canvas or null, box).
    constructor(on) {
        this.#on = on;
        $("picture-kind").addEventListener("change", () => this.#askForPicture());
    }

    // `shown` has the source, the measure's name, the area and the value.
    show(shown) {
        const { source, measure, area, value } = this.#shown = shown;
        const colors = source.measures.filter(({ formula }) => formula === "color").map(({ name }) => name);
        $("scene-title").textContent = describeMoment(value.datetime);
        $("scene-value").textContent = describeValue(value);
        $("scene-pixels").textContent = describePixels(value);
        $("scene-warnings").replaceChildren(...(value.warnings ?? []).map(makeNotice));
        $("evidence-fields").replaceChildren(makeEvidence(value, area));
        setOptions($("picture-kind"), [measure, ...colors].map(name => [name, name]));
        $("scene").hidden = false;
        this.#askForPicture();
    }

    clear() {
        this.#dropPicture();
        $("scene").hidden = true;
    }

    #dropPicture() {
        clearTimeout(this.#timer);
        this.#requests.abort();
        this.#requests = new AbortController();
        this.#on.overlay(null);
        $("legend").hidden = true;
    }

    #askForPicture() {
        const { error } = this.#shown.value;
        this.#dropPicture();
        if (error)
            return $("picture").replaceChildren(makeNotice(error.message));
        $("picture").replaceChildren(makeWaiting("Loading the picture…"));
        this.#timer = setTimeout(() => this.#showPicture(), REST_MS);
    }

    async #showPicture() {
        const { signal } = this.#requests, { source, area, value } = this.#shown;
        const measure = source.measures.find(({ name }) => name === $("picture-kind").value);
        try {
            const place = isArea(area.geometry) ? area.parameters : { bbox: area.box };
            const parameters = { measure: measure.name, ...place, item: value.evidence.item, size: PICTURE_PX };
            const bitmap = await loadPicture(source.name, parameters, signal);
            signal.throwIfAborted();
            $("picture").replaceChildren(Object.assign(addOutline(paint(bitmap, area.box), area), {
                role: "img", ariaLabel: `The area in ${measure.name}, ${$("scene-title").textContent}` }));
            showLegend(measure, value);
            this.#on.overlay(paint(bitmap, area.box), area.box);
        } catch (error) {
            if (!signal.aborted)
                $("picture").replaceChildren(makeFailure(error.message, () => this.#retry()));
        }
    }

    #retry() {
        $("scene-title").focus();
        this.#askForPicture();
    }
}

// place.js - the panel of a place: the features that the vector sources have there, and which box the satellites show

import { findFeatures, listSources } from "./api.js";
import { boxAround, boxOfAreas, metersOf } from "./box.js";
import { $, html, makeFailure, makeFields, makeRemark, makeWaiting } from "./dom.js";
import { describePosition } from "./list.js";
import { Series } from "./series.js";

const FEATURES_MAX = 5; // of one source
const POINT_REACH_M = 50;
const AREA_SIDE_M_MAX = 5000; // a larger area, such as a country, says little of the place in it

const titleOf = source => source.title || source.name;
const describeField = value => (typeof value === "string" ? value : value === null ? "–" : JSON.stringify(value));

function makeFeature({ id, properties }) {
    const pairs = Object.entries(properties ?? {}).map(([name, value]) => [name, describeField(value)]);
    return makeFields(pairs.length ? pairs : [["id", `${id}`]]);
}

// No click hits a point or a line exactly, so what lies within its reach stands in if nothing is at the position.
async function findAt(source, { position, reachM }, signal) {
    const here = await findFeatures(source.name, [...position, ...position], FEATURES_MAX, signal);
    if (here.features.length || !reachM)
        return here;
    return { ...await findFeatures(source.name, boxAround(position, reachM), FEATURES_MAX, signal), isNearby: true };
}

function describeFinding({ features, isNearby, after }) {
    if (!features.length)
        return [makeRemark("Nothing at this place.")];
    return [isNearby && makeRemark("Nothing at this point. Nearby:"), ...features.map(makeFeature),
            after && makeRemark(`These are the first ${features.length}; there are more.`)].filter(Boolean);
}

// The smallest area that holds the position, or else a small box around that.
function chooseArea(position, findings) {
    const areas = findings.filter(finding => !finding.isNearby).flatMap(({ source, features }) =>
        features.map(({ geometry }) => ({ source, geometry, box: boxOfAreas(geometry) })));
    const size = ({ box }) => Math.max(...metersOf(box));
    const small = areas.filter(area => area.box && size(area) <= AREA_SIDE_M_MAX);
    return small.sort((a, b) => size(a) - size(b))[0] ?? { box: boxAround(position, POINT_REACH_M) };
}

function describeArea({ source, box }) {
    const [width, height] = metersOf(box).map(meters => (+meters.toPrecision(2)).toLocaleString());
    return `${width} × ${height} m around ${source ? `the area in ${titleOf(source)}` : "the point"}`;
}

export class Place {
    #sources = null; // until the server has named them
    #asked = null;
    #requests = new AbortController();
    #opener = null;
    #series;
    #on;

    // `on` has toggle(isOpen), outline({ position, geometries, box } or null), zoom(), and what Series takes.
    constructor(on) {
        this.#on = on;
        this.#series = new Series(on);
        $("place-close").addEventListener("click", () => this.close());
        $("place-zoom").addEventListener("click", () => on.zoom());
        $("place").addEventListener("keydown", event => event.key === "Escape" && this.close());
    }

    // Returns the sources, or null if they can't be listed now. A look then tries again, and tells why it fails.
    async prepare() {
        return this.#sources = await listSources().catch(() => null);
    }

    // `asked` has the position; and may have reachM, the search's period as datetime, and the note that has led here.
    async look(asked) {
        const signal = this.#begin(asked);
        try {
            this.#sources ??= await listSources(signal);
        } catch (error) {
            if (!signal.aborted)
                $("place-state").replaceChildren(makeFailure(error.message, () => this.#retry()));
            return;
        }
        $("place-state").replaceChildren(this.#sources.length ? "" : makeRemark("The server has no sources."));
        const [vectors, satellites] = ["vector", "stac"].map(kind => this.#sources.filter(one => one.kind === kind));
        $("features").hidden = !vectors.length;
        this.#series.offer(satellites);
        const findings = await Promise.all(vectors.map(source => this.#showFeatures(source, signal)));
        if (signal.aborted)
            return;
        const area = chooseArea(asked.position, findings);
        const geometries = findings.flatMap(({ features }) => features.map(feature => feature.geometry));
        this.#on.outline({ position: asked.position, geometries, box: satellites.length ? area.box : null });
        if (!satellites.length)
            return;
        $("place-area").textContent = describeArea(area);
        this.#series.show(area, asked);
    }

    close() {
        const hadFocus = $("place").contains(document.activeElement);
        if ($("place").hidden)
            return;
        this.#clear();
        $("place").hidden = true;
        this.#on.toggle(false);
        this.#on.outline(null);
        if (hadFocus)
            (this.#opener?.isConnected ? this.#opener : $("map")).focus();
    }

    focus() {
        if (!$("place").contains(document.activeElement))
            this.#opener = document.activeElement;
        $("place-title").focus();
    }

    #retry() {
        this.focus();
        this.look(this.#asked);
    }

    #clear() {
        this.#requests.abort();
        this.#requests = new AbortController();
        this.#series.clear();
        $("features").replaceChildren();
        $("place-area").textContent = "";
    }

    #begin(asked) {
        this.#clear();
        this.#asked = asked;
        $("place-title").textContent = describePosition(asked.position, 4);
        $("place-state").replaceChildren(makeWaiting("Asking the sources…"));
        $("place").hidden = false;
        this.#on.toggle(true);
        this.#on.outline({ position: asked.position, geometries: [] });
        return this.#requests.signal;
    }

    // A source that fails does not hold up the others.
    async #showFeatures(source, signal) {
        const heading = html("h3", { dir: "auto", title: source.description ?? "" }, titleOf(source));
        const section = html("section", { className: "source" }, heading, makeWaiting("Loading…"));
        $("features").append(section);
        try {
            const finding = await findAt(source, this.#asked, signal);
            section.replaceChildren(heading, ...describeFinding(finding));
            return { ...finding, source };
        } catch (error) {
            section.replaceChildren(heading, makeFailure(error.message, () => this.#retry()));
            return { features: [] };
        }
    }
}

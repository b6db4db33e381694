// place.js - the panel of a place: the features that the vector sources have there, and which area the satellites show

import { findFeatures, listSources } from "./api.js";
import { boxAround, boxOf, isArea, metersOf, pathsOf, polygonOf, widen } from "./box.js";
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

// Its size is that of its largest part. A line or points get some room around them, for the picture.
function makeArea(geometry, parameters, title) {
    const paths = pathsOf(geometry), box = boxOf(paths.flat());
    const sizeM = paths.reduce((most, path) => Math.max(most, ...metersOf(boxOf(path))), 0);
    return { geometry, parameters, title, sizeM, box: isArea(geometry) ? box : widen(box, POINT_REACH_M) };
}

// The shape of the note, or else the smallest area that holds the position, or else a small box around that. After a
// click on the map, the note is only one of the areas.
function chooseArea({ position, note, reachM }, findings) {
    const ofNote = note && note.place.type !== "Point" && makeArea(note.place, { memory: note.id }, "the note");
    if (ofNote && !reachM)
        return ofNote;
    const areas = findings.filter(finding => !finding.isNearby).flatMap(({ source, features }) =>
        features.filter(feature => isArea(feature.geometry)).map(({ id, geometry }) =>
            makeArea(geometry, { feature: `${source.name}/${id}` }, `the area in ${titleOf(source)}`)));
    const small = [ofNote, ...areas].filter(area => area && area.sizeM <= AREA_SIDE_M_MAX);
    const box = boxAround(position, POINT_REACH_M);
    return small.sort((a, b) => a.sizeM - b.sizeM)[0] ?? { box, parameters: { bbox: box } };
}

function describeArea({ title, box }) {
    const size = metersOf(box).map(meters => (+meters.toPrecision(2)).toLocaleString()).join(" × ");
    return title ? `The outline of ${title}, within ${size} m` : `${size} m around the point`;
}

export class Place {
    #sources = null; // until the server has named them
    #asked = null;
    #requests = new AbortController();
    #opener = null;
    #series;
    #on;

    // `on` has toggle(isOpen), outline({ position, geometries, measured } or null), zoom(), and what Series takes.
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
        const area = chooseArea(asked, findings);
        const geometries = findings.flatMap(({ features }) => features.map(feature => feature.geometry));
        const measured = satellites.length ? area.geometry ?? polygonOf(area.box) : null;
        this.#on.outline({ position: asked.position, geometries, measured });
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

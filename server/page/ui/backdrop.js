// backdrop.js - loads the vector sources' features for a close view of the map, so that people see what they can click

import { findFeatures } from "./api.js";
import { boxHolds, metersOf } from "./box.js";

const VIEW_M_MAX = 30000;
const FEATURES_MAX = 1000; // of one source. Of more none is drawn: a part of them would look like all.

export class Backdrop {
    #sources;
    #map;
    #loaded = null; // the box of which all is drawn
    #requests = new AbortController();

    constructor(sources, map) {
        this.#sources = sources.filter(source => source.kind === "vector");
        this.#map = map;
    }

    // A source that fails is left out. A click tells why.
    async follow() {
        const view = this.#map.bbox, isClose = Math.max(...metersOf(view)) <= VIEW_M_MAX;
        if (isClose && this.#loaded && boxHolds(this.#loaded, view))
            return;
        this.#requests.abort();
        const { signal } = this.#requests = new AbortController();
        const answers = await Promise.all((isClose ? this.#sources : []).map(source =>
            findFeatures(source.name, view, FEATURES_MAX, signal).catch(() => null)));
        if (signal.aborted)
            return;
        const whole = answers.filter(answer => answer && !answer.after);
        this.#loaded = isClose && whole.length === answers.length ? view : null;
        this.#map.showBackdrop(whole.flatMap(({ features }) => features.map(feature => feature.geometry)));
    }
}

// series.js - a satellite source's measure over an area: the choice of it, and loading its values and the notes there

import { findNotes, findValues } from "./api.js";
import { $, makeFailure, makeRemark, makeWaiting, setOptions } from "./dom.js";
import { momentOf } from "./list.js";
import { Plot } from "./plot.js";
import { Scene } from "./scene.js";

const PAGE_SCENES = 12; // each takes the worker some requests, so the plot grows as they come
const PAGES_AT_A_TIME = 3;
const AROUND_NOTE_MS = 60 * 24 * 3600 * 1000;
const ANY_TIME = "../9999-12-31"; // leaves out the notes without one

const count = (number, word) => `${number.toLocaleString()} ${word}${number === 1 ? "" : "s"}`;

function periodsOf({ datetime, note }) {
    const moment = momentOf(note ?? {}), end = shift => new Date(moment + shift).toISOString();
    return [
        datetime && [datetime, "From – To"],
        moment > 0 && [`${end(-AROUND_NOTE_MS)}/${end(AROUND_NOTE_MS)}`, "Around the note"],
        ["", "Latest scenes"],
    ].filter(Boolean);
}

export class Series {
    #sources = [];
    #area = null;
    #values = []; // the oldest first
    #after = null; // leads to earlier ones
    #notes = [];
    #noteFailure = "";
    #chosen = null;
    #isChosenByHand = false;
    #requests = new AbortController();
    #plot;
    #scene;

    // `on` has open(note), and what Scene takes.
    constructor(on) {
        this.#scene = new Scene(on);
        this.#plot = new Plot({
            open: on.open,
            choose: value => {
                this.#isChosenByHand = true;
                this.#choose(value);
            },
        });
        $("satellite").addEventListener("change", () => this.#offerMeasures());
        for (const id of ["satellite", "measure", "period"])
            $(id).addEventListener("change", () => this.#area && this.#restart());
        $("earlier").addEventListener("click", () => this.#loadMore());
    }

    offer(sources) {
        this.#sources = sources;
        $("series").hidden = !sources.length;
        if (!sources.length)
            return;
        setOptions($("satellite"), sources.map(source => [source.name, source.title || source.name]));
        this.#offerMeasures();
        $("series-state").replaceChildren(makeWaiting("Loading scenes…"));
    }

    // The area has a box and the parameters that name it to the server, and may have a geometry within the box.
    show(area, asked) {
        this.#area = area;
        setOptions($("period"), periodsOf(asked));
        $("period").selectedIndex = 0;
        this.#restart();
    }

    clear() {
        this.#area = null;
        this.#reset();
    }

    get #source() {
        return this.#sources.find(source => source.name === $("satellite").value);
    }

    #offerMeasures() {
        const numeric = this.#source.measures.filter(measure => measure.formula !== "color");
        setOptions($("measure"), numeric.map(({ name }) => [name, name]));
    }

    #reset() {
        this.#requests.abort();
        this.#requests = new AbortController();
        this.#values = [];
        this.#notes = [];
        this.#noteFailure = "";
        this.#after = this.#chosen = null;
        this.#isChosenByHand = false;
        $("earlier").hidden = true;
        this.#plot.show([], []);
        this.#scene.clear();
    }

    #restart() {
        this.#reset();
        if ($("measure").value)
            this.#load(this.#loadNotes());
        else
            $("series-state").replaceChildren(makeRemark("This source has no numeric measure."));
    }

    // The button that has asked for it goes away.
    #loadMore() {
        $("series-state").focus();
        this.#load();
    }

    async #loadNotes() {
        const { signal } = this.#requests, datetime = $("period").value || ANY_TIME;
        const found = await findNotes({ bbox: this.#area.box, datetime, tags: [] }).catch(error => error);
        if (signal.aborted)
            return;
        this.#notes = found.notes ?? [];
        this.#noteFailure = !found.notes ? `The notes could not be loaded: ${found.message}`
            : found.more ? `Only ${count(found.notes.length, "note")} of this place are loaded` : "";
    }

    async #load(notesLoaded) {
        const { signal } = this.#requests;
        const question = { measure: $("measure").value, ...this.#area.parameters, datetime: $("period").value };
        $("earlier").hidden = true;
        $("series-state").replaceChildren(makeWaiting("Loading scenes…"));
        try {
            for (let page = 0; page < PAGES_AT_A_TIME && (!page || this.#after); page++) {
                const parameters = { ...question, limit: PAGE_SCENES, after: this.#after };
                const [answer] = await Promise.all([findValues(this.#source.name, parameters, signal), notesLoaded]);
                signal.throwIfAborted();
                this.#add(answer);
            }
        } catch (error) {
            if (!signal.aborted)
                $("series-state").replaceChildren(makeFailure(error.message, () => this.#loadMore()));
            return;
        }
        $("earlier").hidden = !this.#after;
        $("series-state").replaceChildren(makeRemark(this.#summarize()));
    }

    #add({ values, after }) {
        const timed = values.map(value => ({ ...value, time: Date.parse(value.datetime) }));
        this.#values = [...timed.reverse(), ...this.#values].sort((a, b) => a.time - b.time);
        this.#after = after;
        this.#plot.show(this.#values, this.#notes.map(note => ({ note, time: momentOf(note) })));
        const best = this.#values.findLast(value => value.mean !== null) ?? this.#values.at(-1);
        if (best && !this.#isChosenByHand)
            this.#choose(best);
    }

    #choose(value) {
        if (value === this.#chosen)
            return;
        this.#chosen = value;
        this.#plot.mark(value);
        this.#scene.show({ source: this.#source, measure: $("measure").value, area: this.#area, value });
    }

    #summarize() {
        if (!this.#values.length)
            return this.#after ? "No scene so far." : `No scene of this place${$("period").value && " in this time"}.`;
        const unread = this.#values.filter(value => value.error).length, unseen = this.#plot.notesOutside;
        const gaps = this.#values.filter(value => value.mean === null).length - unread;
        return [count(this.#values.length, "scene") + (gaps ? `, ${gaps} without a clear pixel` : ""),
                unread && `${unread} could not be read`, unseen && `${count(unseen, "note")} of other times`,
                this.#noteFailure].filter(Boolean).join(" · ");
    }
}

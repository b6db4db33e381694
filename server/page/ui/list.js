// list.js - the notes as a list. It is one stop for the Tab key; the arrow keys move within it.
//
// Thousands stay quick, since notes get their elements block by block, when these come into view.

import { $ } from "./dom.js";
import { pairsOf } from "./tags.js";

const BLOCK = 40; // notes

const copyOf = id => $(id).content.firstElementChild.cloneNode(true);

const instants = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });
const days = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeZone: "UTC" });
const SHAPES = { LineString: "Line", MultiLineString: "Lines", Polygon: "Area", MultiPolygon: "Areas",
                 MultiPoint: "Points", GeometryCollection: "Shapes" };

export function describeMoment(text) {
    const date = new Date(text);
    if (isNaN(date))
        return text;
    return (text.length === "2026-05-03".length ? days : instants).format(date);
}

export function describeTime(time) {
    const [begin, end] = time.split("/").map(part => (part === ".." ? "" : part && describeMoment(part)));
    if (end === undefined)
        return begin;
    return begin && end ? `${begin} – ${end}` : begin ? `Since ${begin}` : end ? `Until ${end}` : "Always";
}

// The first end that its time has, in milliseconds; or else -Infinity.
export function momentOf({ time }) {
    return Date.parse(time?.split("/").find(part => part && part !== "..")) || -Infinity;
}

export function describePosition([longitude, latitude], decimals) {
    const degrees = (value, signs) => `${+Math.abs(value).toFixed(decimals)}° ${signs[+(value < 0)]}`;
    return `${degrees(latitude, "NS")}, ${degrees(longitude, "EW")}`;
}

export function describePlace({ type, coordinates }) {
    return type === "Point" ? describePosition(coordinates, 3) : SHAPES[type];
}

// Notes of older servers lack one or both.
function describeWriting({ created, updated }) {
    const change = updated && updated !== created && `${created ? "edited" : "Edited"} ${describeMoment(updated)}`;
    return [created && `Written ${describeMoment(created)}`, change].filter(Boolean).join(", ");
}

export function makeChip(name, value) {
    const chip = document.createElement("button");
    chip.type = "button";
    chip.className = "chip";
    chip.textContent = `${name}: ${value}`;
    return chip;
}

function setFact(item, selector, text) {
    const fact = item.querySelector(selector);
    if (text)
        fact.append(text);
    else
        fact.remove();
}

export class NoteList {
    #notes = [];
    #items = new Map(); // the element of each note that has one
    #gaps = []; // for each block, the element that stands in for it; or null
    #watcher = new IntersectionObserver(entries => entries.filter(entry => entry.isIntersecting)
        .forEach(entry => this.#fill(this.#gaps.indexOf(entry.target))));
    #selected = null;
    #tabStop = null;
    #on;

    // `on` has select(note), look(note), zoom(note), tag(name, value) and, for a token that may write,
    // edit(note) and remove(note).
    constructor(on) {
        this.#on = on;
        $("list").addEventListener("click", event => this.#click(event));
        $("list").addEventListener("keydown", event => this.#press(event));
    }

    show(notes) {
        const before = this.#items;
        this.#notes = notes;
        this.#items = new Map();
        this.#selected = null;
        this.#watcher.disconnect();
        this.#gaps = Array.from({ length: Math.ceil(notes.length / BLOCK) }, (_, block) => this.#makeGap(block));
        $("list").replaceChildren(...this.#gaps);
        // What had elements gets them again, so that the list stays where it was scrolled to.
        for (let block = 0; block < this.#gaps.length; block++)
            if (!block || before.has(notes[block * BLOCK + 1]))
                this.#fill(block);
        this.#moveTabStop(this.#items.get(notes[0]));
    }

    select(note) {
        if (this.#selected)
            this.#mark(this.#selected, false);
        this.#selected = note && this.#itemOf(note);
        if (!this.#selected)
            return;
        this.#mark(this.#selected, true);
        this.#selected.append(this.#makeDetails(note));
        this.#moveTabStop(this.#selected);
    }

    scrollTo(note) {
        this.#itemOf(note).scrollIntoView({ block: "nearest" });
    }

    focus(note) {
        this.#moveTabStop(this.#itemOf(note));
        this.#tabStop.focus({ preventScroll: true });
        this.scrollTo(note);
    }

    #makeGap(block) {
        const gap = Object.assign(document.createElement("li"), { className: "gap", ariaHidden: "true" });
        gap.style.setProperty("--notes", Math.min(BLOCK, this.#notes.length - block * BLOCK));
        this.#watcher.observe(gap);
        return gap;
    }

    #fill(block) {
        const gap = this.#gaps[block], first = block * BLOCK;
        if (!gap)
            return;
        this.#gaps[block] = null;
        this.#watcher.unobserve(gap);
        gap.replaceWith(...this.#notes.slice(first, first + BLOCK).map((note, i) => this.#makeItem(note, first + i)));
    }

    // Its neighbours get their elements too, or they would push it out of view a moment later.
    #itemOf(note) {
        const index = this.#notes.indexOf(note);
        for (const near of [index - BLOCK / 2, index + BLOCK / 2])
            this.#fill(Math.floor(near / BLOCK));
        return this.#items.get(note);
    }

    #makeItem(note, index) {
        const item = Object.assign(copyOf("note"), { ariaPosInSet: index + 1, ariaSetSize: this.#notes.length });
        item.firstElementChild.textContent = note.text;
        setFact(item, ".time", note.time && describeTime(note.time));
        setFact(item, ".place", note.place && describePlace(note.place));
        setFact(item, ".written", describeWriting(note));
        if (!item.querySelector(".facts > *"))
            item.querySelector(".facts").remove();
        for (const [name, value] of pairsOf(note.tags)) {
            const chip = makeChip(name, value);
            chip.tabIndex = -1;
            chip.title = "Show only notes with this tag";
            chip.addEventListener("click", () => this.#on.tag(name, value));
            item.lastElementChild.append(chip);
        }
        this.#items.set(note, item);
        return item;
    }

    #makeDetails(note) {
        const details = copyOf("note-details");
        details.querySelector(".id").textContent = note.id;
        const { look, zoom, edit, remove } = this.#on;
        const actions = { ".look": note.place && look, ".zoom": note.place && zoom, ".edit": edit, ".remove": remove };
        for (const [selector, action] of Object.entries(actions)) {
            const button = details.querySelector(selector);
            button.hidden = !action;
            button.addEventListener("click", () => action(note));
        }
        return details;
    }

    #mark(item, isSelected) {
        item.classList.toggle("selected", isSelected);
        item.firstElementChild.ariaExpanded = String(isSelected);
        item.querySelector(".details")?.remove();
        for (const chip of item.querySelectorAll(".chip"))
            chip.tabIndex = isSelected ? 0 : -1;
    }

    #moveTabStop(item) {
        if (this.#tabStop)
            this.#tabStop.tabIndex = -1;
        this.#tabStop = item?.firstElementChild;
        if (this.#tabStop)
            this.#tabStop.tabIndex = 0;
    }

    #click({ target }) {
        const item = target.closest(".note");
        if (item && item !== this.#selected && !target.closest("button"))
            this.#on.select(this.#notes[item.ariaPosInSet - 1]);
    }

    #press(event) {
        const item = event.target.closest(".note");
        if (!item || event.altKey || event.ctrlKey || event.metaKey)
            return;
        const index = item.ariaPosInSet - 1, last = this.#notes.length - 1;
        const next = this.#notes[{ ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: last }[event.key]];
        if (next) {
            this.#on.select(next);
            this.focus(next);
        } else if (event.target === item.firstElementChild && (event.key === "Enter" || event.key === " ")) {
            this.#on.select(item === this.#selected ? null : this.#notes[index]);
        } else {
            return;
        }
        event.preventDefault();
    }
}

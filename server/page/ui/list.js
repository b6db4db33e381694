// list.js - the notes as a list. It is one stop for the Tab key; the arrow keys move within it.

const $ = id => document.getElementById(id);
const copyOf = id => $(id).content.firstElementChild.cloneNode(true);

const instants = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });
const days = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeZone: "UTC" });
const SHAPES = { LineString: "Line", MultiLineString: "Lines", Polygon: "Area", MultiPolygon: "Areas",
                 MultiPoint: "Points", GeometryCollection: "Shapes" };

function describeMoment(text) {
    const date = new Date(text);
    if (isNaN(date))
        return text;
    return (text.length === "2026-05-03".length ? days : instants).format(date);
}

function describeTime(time) {
    const [begin, end] = time.split("/").map(part => (part === ".." ? "" : part && describeMoment(part)));
    if (end === undefined)
        return begin;
    return begin && end ? `${begin} – ${end}` : begin ? `Since ${begin}` : end ? `Until ${end}` : "Always";
}

function describePlace({ type, coordinates }) {
    const degrees = (value, signs) => `${+Math.abs(value).toFixed(3)}° ${signs[+(value < 0)]}`;
    return type === "Point" ? `${degrees(coordinates[1], "NS")}, ${degrees(coordinates[0], "EW")}` : SHAPES[type];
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
    #items = new Map(); // the element of each note
    #notes = new WeakMap(); // and the note of each element
    #selected = null;
    #tabStop = null;
    #on;

    // `on` has select(note), zoom(note), tag(name, value) and, for a token that may write, remove(note).
    constructor(on) {
        this.#on = on;
        $("list").addEventListener("click", event => this.#click(event));
        $("list").addEventListener("keydown", event => this.#press(event));
    }

    // Notes that are shown already keep their elements, and their places if the others follow them.
    show(notes) {
        this.select(null);
        const kept = [...this.#items.keys()], isLonger = kept.length && kept.every((note, i) => note === notes[i]);
        this.#items = new Map(notes.map(note => [note, this.#items.get(note) ?? this.#makeItem(note)]));
        const added = document.createDocumentFragment();
        for (const note of notes.slice(isLonger ? kept.length : 0))
            added.append(this.#items.get(note));
        $("list")[isLonger ? "append" : "replaceChildren"](added);
        this.#moveTabStop($("list").firstElementChild);
    }

    select(note) {
        if (this.#selected)
            this.#mark(this.#selected, false);
        this.#selected = this.#items.get(note);
        if (!this.#selected)
            return;
        this.#mark(this.#selected, true);
        this.#selected.append(this.#makeDetails(note));
        this.#moveTabStop(this.#selected);
    }

    scrollTo(note) {
        this.#items.get(note).scrollIntoView({ block: "nearest" });
    }

    focus(note) {
        this.#items.get(note).firstElementChild.focus({ preventScroll: true });
        this.scrollTo(note);
    }

    #makeItem(note) {
        const item = copyOf("note");
        item.firstElementChild.textContent = note.text;
        setFact(item, ".time", note.time && describeTime(note.time));
        setFact(item, ".place", note.place && describePlace(note.place));
        if (!note.time && !note.place)
            item.querySelector(".facts").remove();
        for (const [name, value] of Object.entries(note.tags ?? {})) {
            const chip = makeChip(name, value);
            chip.tabIndex = -1;
            chip.title = "Show only notes with this tag";
            chip.addEventListener("click", () => this.#on.tag(name, value));
            item.lastElementChild.append(chip);
        }
        this.#notes.set(item, note);
        return item;
    }

    #makeDetails(note) {
        const details = copyOf("note-details");
        details.querySelector(".id").textContent = note.id;
        for (const [selector, action] of [[".zoom", note.place && this.#on.zoom], [".remove", this.#on.remove]]) {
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
            this.#on.select(this.#notes.get(item));
    }

    #press(event) {
        const item = event.target.closest(".note");
        if (!item || event.altKey || event.ctrlKey || event.metaKey)
            return;
        const next = { ArrowDown: item.nextElementSibling, ArrowUp: item.previousElementSibling,
                       Home: $("list").firstElementChild, End: $("list").lastElementChild }[event.key];
        if (next) {
            this.#on.select(this.#notes.get(next));
            this.focus(this.#notes.get(next));
        } else if (event.target === item.firstElementChild && (event.key === "Enter" || event.key === " ")) {
            this.#on.select(item === this.#selected ? null : this.#notes.get(item));
        } else {
            return;
        }
        event.preventDefault();
    }
}

// editor.js - the form for a new note

import { addNote } from "./api.js";
import { $ } from "./dom.js";

function readTags(text) {
    const tags = new Map();
    for (const pair of text.split(",").map(part => part.trim()).filter(Boolean)) {
        const [, name, value] = pair.match(/^([^=]+?)\s*=\s*(.*)$/) ?? [];
        if (!name)
            throw new Error(`The tag "${pair}" is not a pair. Write it as name=value, such as parcel=17.`);
        if (tags.has(name))
            throw new Error(`The tag "${name}" is there twice. A note has one value for each name.`);
        tags.set(name, value);
    }
    return Object.fromEntries(tags);
}

// The present minute in this time zone, as a field of the type datetime-local takes it.
function localNow() {
    const now = new Date();
    return new Date(now - now.getTimezoneOffset() * 60000).toISOString().slice(0, "2026-05-03T14:00".length);
}

export class Editor {
    #on;

    // `on` has toggle(isOpen), place([longitude, latitude] or null) and saved(note).
    constructor(on) {
        this.#on = on;
        $("add").addEventListener("click", () => this.#open());
        $("cancel").addEventListener("click", () => this.#close({ keepsDraft: false }));
        $("editor").addEventListener("keydown", event => event.key === "Escape" && this.#close({ keepsDraft: true }));
        $("editor").addEventListener("submit", event => {
            event.preventDefault();
            this.#save();
        });
        $("latitude").addEventListener("input", () => this.#tellPlace());
        $("longitude").addEventListener("input", () => this.#tellPlace());
    }

    get isOpen() {
        return !$("editor").hidden;
    }

    setPlace([longitude, latitude]) {
        $("longitude").value = +longitude.toFixed(5);
        $("latitude").value = +latitude.toFixed(5);
        this.#tellPlace();
    }

    #position() {
        const fields = [$("longitude"), $("latitude")];
        return fields.every(field => field.value && field.validity.valid) ? fields.map(field => +field.value) : null;
    }

    // A place needs both numbers.
    #tellPlace() {
        $("latitude").required = $("longitude").required = Boolean($("latitude").value || $("longitude").value);
        this.#on.place(this.isOpen ? this.#position() : null);
    }

    #open() {
        if (!this.isOpen && !$("text").value)
            $("time").value = localNow();
        $("editor").hidden = false;
        this.#on.toggle(true);
        this.#tellPlace();
        $("text").focus();
    }

    #close({ keepsDraft }) {
        if (!keepsDraft)
            $("editor").reset();
        $("editor-error").textContent = "";
        $("editor").hidden = true;
        this.#on.toggle(false);
        this.#tellPlace();
        $("add").focus();
    }

    #read() {
        const coordinates = this.#position();
        return {
            text: $("text").value,
            place: coordinates ? { type: "Point", coordinates } : undefined,
            time: $("time").value ? new Date($("time").value).toISOString().replace(".000", "") : undefined,
            tags: readTags($("tags").value),
        };
    }

    async #save() {
        if ($("editor").ariaBusy === "true")
            return;
        $("editor").ariaBusy = "true";
        $("editor-error").textContent = "";
        try {
            const note = await addNote(this.#read());
            this.#close({ keepsDraft: false });
            this.#on.saved(note);
        } catch (error) {
            $("editor-error").textContent = error.message;
            $("editor-error").scrollIntoView({ block: "nearest" });
        } finally {
            $("editor").ariaBusy = "false";
        }
    }
}

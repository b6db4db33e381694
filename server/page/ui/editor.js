// editor.js - the form that writes a new note, changes one, or imports a file of them
//
// A change has only the fields that were touched, so what the form can't show stays: an area, seconds, a time's zone.

import { addNote, changeNote, loadNote } from "./api.js";
import { $, makeFields } from "./dom.js";
import { askToImport } from "./import.js";
import { describePlace, describeTime } from "./list.js";
import { toLocalMinute, withOffset } from "./local_time.js";
import { patchOfTags, readTags, writeTags } from "./tags.js";

const FIELDS = ["text", "latitude", "longitude", "time", "tags"];
const PRECONDITION_FAILED = 412;

const readFields = () => Object.fromEntries(FIELDS.map(id => [id, $(id).value]));
const writeFields = values => FIELDS.forEach(id => ($(id).value = values[id] ?? ""));
const isInstant = time => /^[^/]+T[^/]+$/.test(time) && !isNaN(new Date(time));
const shapeOf = note => (note?.place && note.place.type !== "Point" ? note.place : null);

function fieldsOf({ text, place, time, tags }) {
    const [longitude, latitude] = place?.type === "Point" ? place.coordinates : [];
    const shownTime = isInstant(time) ? toLocalMinute(new Date(time)) : time;
    return { text, longitude, latitude, time: shownTime, tags: writeTags(tags) };
}

// A day or a period is edited as it is written.
function prepareForm(note) {
    const isTimeText = Boolean(note?.time) && !isInstant(note.time);
    $("editor-title").textContent = note ? "Edit note" : "New note";
    $("text").required = note?.text !== "";
    $("time").type = isTimeText ? "text" : "datetime-local";
    $("time-hint").hidden = !isTimeText;
    $("shape-choice").hidden = !shapeOf(note);
    $("shape-name").textContent = shapeOf(note) ? describePlace(note.place).toLowerCase() : "";
    $("importing").hidden = Boolean(note);
    $("editor-error").textContent = "";
}

function readTime() {
    const { type, value } = $("time");
    return (type === "text" ? value.trim() : value && withOffset(`${value}:00`)) || null;
}

function makeConflict(latest) {
    const { text, place, time, tags } = latest;
    const parts = [["Text", text], ["Place", place && describePlace(place)], ["Time", time && describeTime(time)],
                   ["Tags", writeTags(tags)]];
    return ["Somebody has changed this note meanwhile. Save again to apply your changes to their version:",
            makeFields(parts.filter(([, shown]) => shown))];
}

export class Editor {
    #note = null; // as it was when its editing began; null for a new one
    #revision; // that the person has seen last
    #untouched; // the fields' first values
    #drafts = new Map(); // of forms that were left, by their note's id
    #on;

    // `on` has toggle(isOpen), place(geometry or null), left(note), saved(note) and imported({ count, warnings }).
    constructor(on) {
        this.#on = on;
        $("add").addEventListener("click", () => this.open(null));
        $("cancel").addEventListener("click", () => this.#leave({ keepsDraft: false }));
        $("editor").addEventListener("keydown", event => event.key === "Escape" && this.#leave({ keepsDraft: true }));
        $("editor").addEventListener("submit", event => {
            event.preventDefault();
            this.#attempt(() => this.#save());
        });
        for (const id of ["latitude", "longitude", "keep-shape"])
            $(id).addEventListener("input", () => this.#tellPlace());
        $("import").addEventListener("click", () => $("import-file").click());
        $("import-file").addEventListener("change", () => this.#attempt(() => this.#import()));
    }

    get isOpen() {
        return !$("editor").hidden;
    }

    get #isBusy() {
        return $("editor").ariaBusy === "true";
    }

    // For this note, or with null for a new one.
    open(note) {
        if (this.#isBusy)
            return;
        if (this.isOpen)
            this.#close({ keepsDraft: true });
        const draft = this.#drafts.get(note?.id);
        this.#drafts.delete(note?.id);
        this.#note = draft?.note ?? note;
        this.#revision = this.#note?.revision;
        prepareForm(this.#note);
        writeFields(fieldsOf(this.#note ?? { time: new Date().toISOString() }));
        this.#untouched = readFields();
        writeFields({ ...this.#untouched, ...draft?.touched });
        $("keep-shape").checked = draft?.keepsShape ?? Boolean(shapeOf(note));
        $("editor").hidden = false;
        this.#on.toggle(true);
        this.#tellPlace();
        $("text").focus();
    }

    setPlace([longitude, latitude]) {
        if ($("keep-shape").checked)
            return;
        $("longitude").value = +longitude.toFixed(5);
        $("latitude").value = +latitude.toFixed(5);
        this.#tellPlace();
    }

    #place() {
        const fields = [$("longitude"), $("latitude")];
        if ($("keep-shape").checked)
            return this.#note.place;
        const isPoint = fields.every(field => field.value && field.validity.valid);
        return isPoint ? { type: "Point", coordinates: fields.map(field => +field.value) } : null;
    }

    // A point needs both numbers.
    #tellPlace() {
        $("point").hidden = $("latitude").disabled = $("longitude").disabled = $("keep-shape").checked;
        $("latitude").required = $("longitude").required = Boolean($("latitude").value || $("longitude").value);
        this.#on.place(this.isOpen ? this.#place() : null);
    }

    #touched() {
        return Object.fromEntries(Object.entries(readFields()).filter(([id, value]) => value !== this.#untouched[id]));
    }

    #close({ keepsDraft }) {
        const touched = this.#touched();
        if (keepsDraft && Object.keys(touched).length)
            this.#drafts.set(this.#note?.id, { note: this.#note, touched, keepsShape: $("keep-shape").checked });
        $("editor").hidden = true;
        this.#on.toggle(false);
        this.#tellPlace();
        $("add").focus();
    }

    // While a request is under way the form stays, since its failure would be shown there.
    #leave(options) {
        if (this.#isBusy)
            return;
        this.#close(options);
        if (this.#note)
            this.#on.left(this.#note);
    }

    #patchTo({ text, place, time, tags }) {
        const touched = this.#touched(), isPointTouched = "latitude" in touched || "longitude" in touched;
        const hasMoved = shapeOf(this.#note) ? !$("keep-shape").checked : isPointTouched;
        return {
            ..."text" in touched && { text },
            ...hasMoved && { place },
            ..."time" in touched && { time },
            ..."tags" in touched && { tags: patchOfTags(this.#note.tags, tags) },
        };
    }

    async #write(typed) {
        if (!this.#note)
            return addNote({ ...typed, place: typed.place ?? undefined, time: typed.time ?? undefined });
        const patch = this.#patchTo(typed), note = { id: this.#note.id, revision: this.#revision };
        return Object.keys(patch).length ? changeNote(note, patch) : note;
    }

    async #save() {
        const { text, tags } = readFields();
        const typed = { text, place: this.#place(), time: readTime(), tags: readTags(tags) };
        try {
            const { id, revision } = await this.#write(typed);
            const note = await loadNote(id).catch(() => ({ ...typed, id, revision })); // it is saved all the same
            this.#close({ keepsDraft: false });
            this.#on.saved(note);
        } catch (error) {
            if (error.status !== PRECONDITION_FAILED)
                throw error;
            const latest = await loadNote(this.#note.id);
            this.#revision = latest.revision;
            this.#complain(...makeConflict(latest));
        }
    }

    async #import() {
        const [file] = $("import-file").files;
        $("import-file").value = ""; // so that the same file can be chosen again, once it is mended
        const answer = await askToImport(file);
        if (!answer)
            return;
        this.#close({ keepsDraft: true });
        this.#on.imported(answer);
    }

    #complain(...content) {
        $("editor-error").replaceChildren(...content);
        $("save").scrollIntoView({ block: "nearest" });
    }

    async #attempt(action) {
        if (this.#isBusy)
            return;
        $("editor").ariaBusy = "true";
        $("editor-error").textContent = "";
        await action().catch(error => this.#complain(error.message));
        $("editor").ariaBusy = "false";
    }
}

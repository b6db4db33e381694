// main.js - the page of notes: asks for those that the form and the map's view describe, and keeps list and map in step

import { deleteNote, findNotes } from "./api.js";
import { Backdrop } from "./backdrop.js";
import { middleOf } from "./box.js";
import { $, html } from "./dom.js";
import { Editor } from "./editor.js";
import { NoteList, makeChip, momentOf } from "./list.js";
import { withOffset } from "./local_time.js";
import { NoteMap } from "./map.js";
import { Place } from "./place.js";
import { signIn } from "./session.js";

const MAP_REST_MS = 250; // how long the map has to rest before the notes in its view are loaded

let tags = []; // [name, value] to filter by
let filter = null; // of what is shown
let result = { notes: [] };
let selected = null;
let lastRequest = 0; // the answers to earlier ones are dropped
let mapTimer;
let list, map, editor, place, backdrop, mayWrite; // set once, after signing in

// ---- What is asked for ----

// The days are those of this time zone.
function readPeriod() {
    const instant = (field, time) => (field.value ? withOffset(`${field.value}T${time}`) : "..");
    const period = `${instant($("from"), "00:00:00")}/${instant($("to"), "23:59:59.999")}`;
    return period === "../.." ? undefined : period;
}

function updateDateFields() {
    if ($("to").min !== $("from").value) // setting it interrupts who is typing there
        $("to").min = $("from").value;
    for (const field of [$("from"), $("to")])
        field.classList.toggle("blank", !field.value);
}

function readFilter() {
    return {
        query: $("query").value.trim() || undefined,
        bbox: $("in-view").checked ? map.bbox : undefined,
        datetime: readPeriod(),
        tags,
        condition: $("condition").value.trim(),
    };
}

function isNarrowed() {
    return Boolean(filter.query || filter.bbox || filter.datetime || filter.tags.length || filter.condition);
}

const tagsWithout = (name, value) => tags.filter(pair => pair[0] !== name || pair[1] !== value);

function showTagFilters() {
    $("tag-filters").replaceChildren(...tags.map(([name, value]) => {
        const chip = makeChip(name, value);
        chip.classList.add("active");
        chip.ariaLabel = `Remove the filter ${chip.textContent}`;
        chip.append(" ×");
        chip.addEventListener("click", () => {
            tags = tagsWithout(name, value);
            $("query").focus();
            search();
        });
        return chip;
    }));
}

// ---- What is shown ----

function summarize() {
    const { notes, more, isCut, order } = result, count = notes.length.toLocaleString();
    if (filter.query)
        return isCut ? `The ${count} best matches` : notes.length === 1 ? "1 match" : `${count} matches`;
    if (more)
        return `The first ${count} notes, by id`;
    return notes.length === 1 ? "1 note" : `${count} notes${notes.length && order ? `, ${order}` : ""}`;
}

function showEmptiness() {
    const first = mayWrite ? "Add the first one, or let an agent remember something." : "This token may only read.";
    $("empty").hidden = result.notes.length > 0;
    $("empty-title").textContent = isNarrowed() ? "Nothing found" : "No notes yet";
    $("empty-advice").textContent = isNarrowed() ? "Try other words, a longer time or a wider view." : first;
}

function select(note) {
    selected = note;
    list.select(note);
    map?.mark(note?.place, note?.text);
}

function show(summary = summarize()) {
    const hadFocus = $("list").contains(document.activeElement);
    list.show(result.notes);
    map?.show(result.notes);
    if (!editor.isOpen) // then the mark on the map is the editor's
        select(result.notes.find(note => note.id === selected?.id) ?? null);
    if (hadFocus && result.notes.length)
        list.focus(selected ?? result.notes[0]);
    showEmptiness();
    $("failure").hidden = true;
    $("more").hidden = !result.more;
    $("summary").textContent = summary;
}

// What was loaded before stays only if it belongs to the same search.
function showFailure(error, keepsNotes) {
    if (!keepsNotes)
        result = { notes: [] };
    show(keepsNotes ? summarize() : "Not loaded");
    $("empty").hidden = true;
    $("failure").hidden = false;
    $("failure-message").textContent = error.message;
}

// The server lists by id. If that is all there is, the order of time is of more use.
function sortByTime(found) {
    const notes = [...found.notes].sort((a, b) => momentOf(b) - momentOf(a) || b.revision - a.revision);
    return { notes, warnings: found.warnings, order: "latest first" };
}

function showWarnings(warnings = []) {
    $("warnings").replaceChildren(...warnings.map(warning => html("p", { className: "notice" }, warning)));
}

// Returns whether the answer is shown.
async function load(find, { keepsNotes }) {
    const request = ++lastRequest;
    $("results").classList.add("loading");
    $("summary").textContent = "Loading…";
    $("failure-message").textContent = $("warnings").textContent = "";
    const [found, error] = await find().then(value => [value], reason => [null, reason]);
    if (request !== lastRequest)
        return false;
    $("results").classList.remove("loading");
    if (error) {
        showFailure(error, keepsNotes);
        return false;
    }
    result = found;
    show();
    showWarnings(found.warnings);
    return true;
}

async function search() {
    updateDateFields();
    if (!$("search").checkValidity())
        return;
    filter = readFilter();
    showTagFilters();
    $("clear").hidden = !isNarrowed();
    const asked = filter;
    const find = () => findNotes(asked).then(found => (asked.query || found.more ? found : sortByTime(found)));
    if (!await load(find, { keepsNotes: false }))
        return;
    if (!$("list").contains(document.activeElement))
        $("list").scrollTop = 0;
    if (!asked.bbox)
        map?.fit();
}

function followMap() {
    const hasMoved = () => filter.bbox && String(filter.bbox) !== String(map.bbox);
    clearTimeout(mapTimer);
    mapTimer = setTimeout(() => {
        backdrop?.follow();
        if (!editor.isOpen && hasMoved())
            search();
    }, MAP_REST_MS);
}

async function loadMore() {
    const { notes, more } = result;
    if ($("results").classList.contains("loading") || !await load(() => more(notes), { keepsNotes: true }))
        return;
    const first = result.notes[notes.length] ?? result.notes.at(-1);
    if (first)
        list.focus(first);
}

// ---- Changes ----

function showSaved(note) {
    const index = result.notes.findIndex(other => other.id === note.id);
    result.notes = index < 0 ? [note, ...result.notes] : result.notes.with(index, note);
    selected = note;
    show(isNarrowed() ? "Note saved" : `Note saved. ${summarize()}`); // it is shown even if the filter leaves it out
    map?.revealMark();
    list.focus(note);
}

function returnTo({ id }) {
    select(result.notes.find(note => note.id === id) ?? null);
    if (selected)
        list.focus(selected);
}

async function showImported({ count, replaced, warnings }) {
    await clear();
    $("summary").prepend(`${count.toLocaleString()} imported${replaced ? `, ${replaced} replaced` : ""}. `);
    showWarnings(warnings);
}

function showDeleted(note) {
    const index = result.notes.findIndex(other => other.id === note.id);
    result.notes = result.notes.filter(other => other.id !== note.id);
    selected = result.notes[index] ?? result.notes.at(-1) ?? null;
    show(`Note deleted. ${summarize()}`);
    if (selected)
        list.focus(selected);
    else
        $("query").focus();
}

function askToDelete(note) {
    $("confirm-text").textContent = note.text;
    $("confirm-error").textContent = "";
    $("delete").onclick = async () => {
        if ($("confirm").ariaBusy === "true")
            return;
        $("confirm").ariaBusy = "true";
        try {
            await deleteNote(note);
            $("confirm").close();
            showDeleted(note);
        } catch (error) {
            $("confirm-error").textContent = error.message;
        } finally {
            $("confirm").ariaBusy = "false";
        }
    };
    $("confirm").showModal();
}

// ---- Sources ----

// Returns whether there are sources to ask.
function look(position, { note, reachM } = {}) {
    if (!$("notes").classList.contains("with-sources"))
        return false;
    place.look({ position, note, reachM, datetime: filter.datetime });
    map?.resize(position);
    return true;
}

// A note of the plot is shown even if the filter leaves it out.
function openNote(wanted) {
    const note = result.notes.find(({ id }) => id === wanted.id) ?? wanted;
    if (!result.notes.includes(note)) {
        result.notes = [note, ...result.notes];
        show("Including a note from the plot");
    }
    select(note);
    list.scrollTo(note);
}

// While the sources can't be listed, a click on the map tells why. Without notes to show, the map begins at a source.
async function offerSources(firstSearch) {
    const sources = await place.prepare();
    $("notes").classList.toggle("with-sources", sources?.length !== 0);
    if (!sources?.length || !map)
        return;
    $("map").ariaLabel += " Enter asks the sources about its middle.";
    backdrop = new Backdrop(sources, map);
    await firstSearch;
    const box = sources.find(source => source.bbox)?.bbox;
    if (box && lastRequest === 1 && !result.notes.some(note => note.place))
        map.fitBox(box);
    backdrop.follow();
}

// ---- The parts ----

function makeList() {
    return new NoteList({
        select(note) {
            select(note);
            map?.revealMark();
        },
        look: note => look(middleOf(note.place), { note }) && place.focus(),
        zoom: note => map.fit(note),
        tag(name, value) {
            tags = [...tagsWithout(name, value), [name, value]];
            search();
            $("tag-filters").lastElementChild?.focus();
        },
        edit: mayWrite ? note => editor.open(note) : null,
        remove: mayWrite ? askToDelete : null,
    });
}

function makeMap() {
    return new NoteMap({
        click(position, note) {
            if (editor.isOpen)
                return editor.setPlace(position);
            select(note);
            if (note)
                list.scrollTo(note);
            look(note?.place.type === "Point" ? middleOf(note.place) : position, { note, reachM: map.clickReachM });
        },
        enter(position) {
            if (editor.isOpen)
                editor.setPlace(position);
            else if (look(position, { reachM: map.clickReachM }))
                place.focus();
        },
        move: followMap,
    });
}

function makePlace() {
    return new Place({
        toggle(isOpen) {
            $("notes").classList.toggle("looking", isOpen);
            map?.resize();
        },
        outline: shapes => map?.outline(shapes),
        overlay: (canvas, box) => map?.overlay(canvas, box),
        zoom: () => map.fitOutline(),
        open: openNote,
    });
}

function makeEditor() {
    return new Editor({
        toggle(isOpen) {
            $("notes").classList.toggle("editing", isOpen);
            place.close();
            select(null);
            followMap();
        },
        place(geometry) {
            map?.mark(geometry);
            map?.revealMark();
        },
        left: returnTo,
        saved: showSaved,
        imported: showImported,
    });
}

function clear() {
    $("search").reset();
    $("in-view").checked = false;
    tags = [];
    $("query").focus();
    return search();
}

function listen() {
    $("search").addEventListener("submit", event => {
        event.preventDefault();
        search();
    });
    for (const id of ["from", "to", "in-view", "condition"])
        $(id).addEventListener("change", search);
    $("clear").addEventListener("click", clear);
    $("more").addEventListener("click", loadMore);
    $("retry").addEventListener("click", () => {
        $("query").focus();
        search();
    });
    $("keep").addEventListener("click", () => $("confirm").close());
    addEventListener("keydown", event => {
        if (event.key !== "/" || event.target.matches("input:not([type=checkbox]), textarea"))
            return;
        event.preventDefault();
        $("query").select();
        $("query").focus();
    });
}

$("unstarted").remove();
mayWrite = (await signIn()).right === "write";
$("add").hidden = !mayWrite;
$("notes").classList.toggle("without-map", !window.L);
$("notes").hidden = false;
list = makeList();
editor = makeEditor();
map = window.L && makeMap();
place = makePlace();
listen();
if (matchMedia("(pointer: fine)").matches) // a telephone's keyboard would cover the notes
    $("query").focus();
offerSources(search());

// api.js - requests to the server that the page came from, with the token of this tab

import { readCondition, tagsOf } from "./tags.js";

const PATIENCE_MS = 60000;
const IMPORT_TIMEOUT_MS = 30 * 60000;

let credentials = { token: "", space: "" };
let written = 0; // the revision of this tab's last change; reads wait for it, since a replica may answer them

export class ApiError extends Error {
    // The status is 0 if there was no answer. `option` names a parameter that would settle the problem.
    constructor(status, message, option) {
        super(message);
        Object.assign(this, { status, option });
    }
}

export function useCredentials(token, space) {
    credentials = { token, space };
}

// Returns the response with its body: a picture as a Blob, and anything else as JSON or null.
async function send(url, options) {
    try {
        const response = await fetch(url, options);
        const isPicture = response.headers.get("Content-Type") === "image/png";
        return [response, isPicture ? await response.blob() : parse(await response.text())];
    } catch {
        throw new ApiError(0, "The server does not answer. Check the connection, and try again.");
    }
}

// A whole number that a double can't hold, such as a long id in a map, stays its digits where the browser tells them.
function keepDigits(_, value, context) {
    return Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source ?? value : value;
}

function parse(text) {
    try {
        return JSON.parse(text, /:-?\d{16}/.test(text) ? keepDigits : undefined);
    } catch {
        return null;
    }
}

// Returns the answer's body, or throws an ApiError with the server's message. A signal replaces the time limit.
export async function ask(method, path, { parameters = {}, body, headers = {}, signal } = {}) {
    const url = new URL(path, location.origin);
    for (const [name, value] of Object.entries({ ...parameters, space: credentials.space }))
        if (value)
            url.searchParams.set(name, value);
    const [response, answer] = await send(url, {
        method,
        body: body instanceof Blob ? body : body && JSON.stringify(body),
        headers: {
            Authorization: `Bearer ${credentials.token}`,
            ...(body && { "Content-Type": "application/json" }),
            ...headers,
        },
        cache: "no-store",
        credentials: "omit", // or the browser would ask for a password itself when the token is refused
        signal: signal ?? AbortSignal.timeout(PATIENCE_MS),
    });
    if (response.ok && answer)
        return answer;
    if (answer?.error?.code === "behind" && parameters.revision) {
        written = 0; // a restored backup may never get there
        return ask(method, path, { parameters: { ...parameters, revision: 0 }, body, headers, signal });
    }
    const message = answer?.error?.message ?? `the server returned HTTP status ${response.status} and no reason`;
    throw new ApiError(response.status, message.replace(/^[a-z](?=[a-z']* )/, letter => letter.toUpperCase()),
                       answer?.error?.option);
}

// What asks for the next page, if there is one.
function afterOf({ links }) {
    const next = links?.find(link => link.rel === "next");
    return next && new URL(next.href).searchParams.get("after");
}

// ---- Notes ----

const LIMIT_MAX = 1000;
const FIRST_MATCHES = 50;
const MEDIA_TYPES = { csv: "text/csv", json: "application/json", geojson: "application/geo+json",
                      jsonl: "application/x-ndjson", ndjson: "application/x-ndjson" }; // by a file's ending

const pathOf = id => `/v1/memories/${encodeURIComponent(id)}`;
const unlessChanged = note => ({ "If-Match": `"${note.revision}"` });

async function list(filter, after, before = []) {
    const tags = filter.tags.map(([name, value]) => [`tag.${name}`, value]);
    const parameters = { bbox: filter.bbox, datetime: filter.datetime, filter: filter.and && JSON.stringify(filter.and[0]),
                         limit: LIMIT_MAX, after, revision: written };
    const answer = await ask("GET", `/v1/memories?${new URLSearchParams(tags)}`, { parameters });
    const next = afterOf(answer);
    const known = new Set(before.map(note => note.id)); // among them those that were added here
    return {
        notes: [...before, ...answer.memories.filter(note => !known.has(note.id))],
        warnings: answer.warnings,
        more: next && (shown => list(filter, next, shown)),
    };
}

async function search(filter, limit) {
    const body = { ...filter, tags: filter.tags.length ? tagsOf(filter.tags) : undefined, limit };
    const { memories, warnings } = await ask("POST", "/v1/search", { body, parameters: { revision: written } });
    const isCut = memories.length === limit;
    return {
        notes: memories,
        warnings,
        isCut,
        more: isCut && limit < LIMIT_MAX && (() => search(filter, Math.min(4 * limit, LIMIT_MAX))),
    };
}

// A filter has query, bbox, datetime, tags as pairs, and a condition as it was typed.
// Returns { notes, warnings, isCut, more }; more(notes) gives a longer result.
export async function findNotes({ condition, ...filter }) {
    filter.and = condition ? [readCondition(condition)] : undefined;
    return filter.query ? search(filter, FIRST_MATCHES) : list(filter);
}

export function loadNote(id) {
    return ask("GET", pathOf(id), { parameters: { revision: written } });
}

async function write(method, path, options) {
    const answer = await ask(method, path, options);
    written = Math.max(written, answer.revision);
    return answer;
}

// Returns { id, revision }.
export async function addNote(note) {
    return (await write("POST", "/v1/memories", { body: { memories: [note] } })).memories[0];
}

// Returns { id, revision }. Like deleteNote, it fails if somebody has changed the note since it was loaded.
export function changeNote(note, patch) {
    const headers = { ...unlessChanged(note), "Content-Type": "application/merge-patch+json" };
    return write("PATCH", pathOf(note.id), { body: patch, headers });
}

export function deleteNote(note) {
    return write("DELETE", pathOf(note.id), { headers: unlessChanged(note) });
}

// Returns the counts and warnings.
export async function importNotes(file, options) {
    const guess = /^\s*[[{\x1e]/.test(await file.slice(0, 100).text()) ? "application/json" : "text/csv";
    const headers = { "Content-Type": MEDIA_TYPES[file.name.split(".").at(-1).toLowerCase()] ?? guess };
    return write("POST", "/v1/memories", { body: file, headers, parameters: { ...options, advice: "false" },
                                           signal: AbortSignal.timeout(IMPORT_TIMEOUT_MS) });
}

// Returns { spaces, after }; `after` is there if the server has more.
export async function listSpaces() {
    const answer = await ask("GET", "/v1/spaces");
    return { spaces: answer.spaces, after: afterOf(answer) };
}

// ---- Sources ----

export async function listSources(signal) {
    return (await ask("GET", "/v1/sources", { signal })).sources;
}

// Returns { features, after }; `after` is there if the box has more.
export function findFeatures(source, bbox, limit, signal) {
    return ask("GET", `/v1/sources/${source}/items`, { parameters: { bbox, limit }, signal });
}

function askForValue(source, parameters, signal) {
    const revision = parameters.memory && written;
    return ask("GET", `/v1/sources/${source}/value`, { parameters: { ...parameters, revision }, signal });
}

// Returns { values, after }, the newest first.
export async function findValues(source, parameters, signal) {
    const answer = await askForValue(source, parameters, signal);
    return { values: answer.values, after: afterOf(answer) };
}

export async function loadPicture(source, parameters, signal) {
    return createImageBitmap(await askForValue(source, { ...parameters, f: "png" }, signal));
}

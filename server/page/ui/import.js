// import.js - the dialog before an import: what the file would change, and the options that it needs

import { importNotes } from "./api.js";
import { $, makeFields, makeRemark, makeWaiting } from "./dom.js";

const HEADER_BYTES = 1000;
const COUNTS = { new: "New", same: "Already there", replaced: "Replaced for good", kept: "Left out" };

const form = $("import-form"), dialog = $("import-dialog");
const suggest = (id, values) => $(id).replaceChildren(...values.map(value => new Option(value)));
let lastRequest = 0; // the answers to earlier ones are dropped
let previewed = null; // the options of the counts that are shown

// Returns the answer; or nothing, after it has shown the reason.
async function send(file, options) {
    const request = ++lastRequest;
    previewed = null;
    $("import-start").disabled = true;
    $("import-error").textContent = "";
    $("import-preview").replaceChildren(makeWaiting(options.dry_run ? "Checking the file…" : "Importing…"));
    const [answer, error] = await importNotes(file, options).then(value => [value], reason => [null, reason]);
    if (request !== lastRequest)
        return null;
    $("import-preview").replaceChildren();
    const field = form.elements[error?.option];
    $("import-error").textContent = field ? `${error.message}. ${field.dataset.question}` : error?.message ?? "";
    field?.focus();
    return answer;
}

async function preview(file) {
    const options = Object.fromEntries(new FormData(form)), answer = await send(file, { ...options, dry_run: true });
    if (!answer)
        return;
    const counts = Object.entries(COUNTS).filter(([name]) => answer[name] || name === "new");
    $("import-preview").append(makeFields(counts.map(([name, label]) => [label, answer[name].toLocaleString()])),
                               ...(answer.replaces ?? []).map(note => makeRemark(`Replaces ${note.id}: ${note.text}`)),
                               ...(answer.warnings ?? []).map(makeRemark));
    Object.assign($("import-start"), { disabled: false, className: answer.replaced ? "danger" : "primary",
                                       textContent: answer.replaced ? "Import and replace" : "Import" });
    previewed = options;
}

// Returns the import's answer, or null if nothing was imported. An import goes on if the dialog is closed.
export async function askToImport(file) {
    let running = null;
    form.reset();
    form.onchange = () => preview(file);
    form.onsubmit = async event => {
        event.preventDefault();
        if (!previewed)
            return;
        form.inert = true;
        const answer = await (running = send(file, previewed));
        form.inert = false;
        if (answer)
            dialog.close();
    };
    $("import-cancel").onclick = () => dialog.close();
    $("import-title").textContent = `Import ${file.name}`;
    const [header] = (await file.slice(0, HEADER_BYTES).text()).split(/[\r\n]/);
    suggest("import-columns", /^\s*[[{]/.test(header) ? [] : header.match(/[^,;|\t"]+/g) ?? []);
    suggest("import-zones", [Intl.DateTimeFormat().resolvedOptions().timeZone, ...Intl.supportedValuesOf("timeZone")]);
    dialog.showModal();
    preview(file);
    await new Promise(resolve => (dialog.onclose = resolve));
    return running;
}

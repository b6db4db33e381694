// logs.js - the last lines of a deployment's logs, and new ones as they come

import { pause, stream } from "./api.js";
import { $, html, makeRemark, setOptions } from "./dom.js";
import { makeError, patch } from "./parts.js";
import { describeMoment, describeSecond } from "./words.js";

const LINES_MAX = 1000;
const NODES_TOGETHER_MAX = 20; // of more nodes it shows one, since following each may cost something
const RENDER_MS = 200; // a program may write faster than a page can be drawn
const RETRY_MS = { ended: 5000, failed: 60000 };
const AT_END_PX = 24;

const COLOURS = /\x1b\[[\d;]*m/g;
// They would be invisible, or change the order in which the rest is read.
const CONTROLS = /[\x00-\x08\x0a-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g;

let arrived = []; // and not shown yet
let timer = 0;
let isPaused = false;
let followsEnd = true; // until the reader scrolls up
let lastTop = 0;

// As plain text: without colours, and with a sign for each other control character.
function makeReadable(text) {
    return text.replace(/\r$/, "").replace(COLOURS, "").replace(CONTROLS, control =>
        (control < " " ? String.fromCharCode(0x2400 + control.charCodeAt(0)) : "\ufffd"));
}

const applyFilter = row => row.hidden = !row.textContent.toLowerCase().includes($("log-filter").value.toLowerCase());

function makeRow({ time_ms: ms, node, log, text, is_cut: isCut }) {
    const source = [node, log].filter(Boolean).join("/");
    const isToday = new Date(ms).toDateString() === new Date().toDateString();
    const row = html("div", {}, ms && html("time", {}, (isToday ? describeSecond : describeMoment)(ms)),
                     html("span", { className: "source", title: source }, source),
                     html("span", { className: "text" }, makeReadable(text), isCut && " […]"));
    applyFilter(row);
    return row;
}

function showEnd() {
    if (followsEnd)
        $("log").scrollTop = $("log").scrollHeight;
}

function noticeScrolling() {
    const { scrollHeight, scrollTop, clientHeight } = $("log");
    followsEnd = scrollHeight - scrollTop - clientHeight < AT_END_PX || (followsEnd && scrollTop >= lastTop);
    lastTop = scrollTop;
}

function render() {
    timer = 0;
    if (isPaused || !arrived.length)
        return;
    $("log").append(...arrived.splice(0).map(makeRow));
    while ($("log").childElementCount > LINES_MAX)
        $("log").firstChild.remove();
    showEnd();
}

function setPaused(paused) {
    isPaused = paused;
    $("log-pause").textContent = paused ? "Go on" : "Pause";
    render();
}

function clear() {
    arrived = [];
    followsEnd = true;
    $("log").replaceChildren();
    patch($("log-remark"), makeRemark("No lines yet."));
}

// An answer begins with the last lines, so they replace those that are shown. That waits for the end of a pause.
export async function followLogs(id, signal) {
    const query = $("log-node").value && `?${new URLSearchParams({ node: $("log-node").value })}`;
    while (!signal.aborted) {
        let failure = null;
        const take = entries => {
            failure ??= entries.find(entry => entry.error);
            arrived = [...arrived, ...entries.filter(entry => !entry.error)].slice(-LINES_MAX);
            patch($("log-remark"), failure && makeError(failure.error));
            timer ||= setTimeout(render, RENDER_MS);
        };
        if (!isPaused)
            await stream(`/page/logs/${id}${query}`, signal, { begin: clear, take });
        await pause(isPaused ? RENDER_MS : failure && !failure.status ? RETRY_MS.failed : RETRY_MS.ended, signal);
    }
}

export function offerNodes(names) {
    const all = names.length > NODES_TOGETHER_MAX || names.length === 1 ? [] : [["", "All nodes"]];
    const options = [...all, ...names.map(name => [names.length === 1 ? "" : name, name])];
    if (`${options.map(([, label]) => label)}` !== `${[...$("log-node").options].map(option => option.text)}`)
        setOptions($("log-node"), options);
}

export function resetLogs() {
    clear();
    setOptions($("log-node"), []);
    $("log-filter").value = "";
    setPaused(false);
}

new ResizeObserver(showEnd).observe($("log"));
$("log").addEventListener("scroll", noticeScrolling);
$("log-pause").addEventListener("click", () => setPaused(!isPaused));
$("log-node").addEventListener("change", () => setPaused(false));
$("log-filter").addEventListener("input", () => {
    [...$("log").children].forEach(applyFilter);
    followsEnd = true;
    showEnd();
});

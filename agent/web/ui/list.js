// list.js - the view of all deployments

import { poll } from "./api.js";
import { $, html, makeRemark } from "./dom.js";
import { describeWork, makeAge, makeDetail, makeNotices, makeStatus, makeTable, nameOf, patch, toneOf }
    from "./parts.js";
import { count } from "./words.js";

const PAUSE_MS = 3000;
const HEADINGS = ["Name", "Status", "Healthy nodes", "Topology", "Provider", "Last backup", "Checked"];
const TONE_ORDER = ["bad", "busy", "good", "idle"];

const collator = new Intl.Collator([], { numeric: true });
let latest = null;

const makeLink = deployment => html("a", { href: `#/${encodeURIComponent(deployment.id)}` }, nameOf(deployment));

// Those that need a person come first.
function compare(a, b) {
    const rank = ({ status }) => TONE_ORDER.indexOf(toneOf(status));
    return rank(a) - rank(b) || collator.compare(nameOf(a), nameOf(b));
}

function describeTrouble({ status, holder, error, message }) {
    return holder ? describeWork(holder) : error ?? (status !== "running" && message);
}

function makeRow(deployment, nowMs) {
    const { id, name, member_count: members, healthy_count: healthy, seen_ms: seenMs, duties } = deployment;
    return [
        [makeLink(deployment), name && name !== id && makeDetail(id)],
        [makeStatus(deployment.status), makeDetail(describeTrouble(deployment))],
        members && html("span", { className: healthy < members ? "short" : "" }, `${healthy} of ${members}`),
        deployment.topology,
        deployment.provider,
        duties.backup?.last_ms && makeAge(duties.backup.last_ms, nowMs),
        seenMs && makeAge(seenMs, nowMs),
    ];
}

function summarize(deployments) {
    const counts = new Map();
    for (const { status } of deployments)
        counts.set(status, (counts.get(status) ?? 0) + 1);
    return [...counts].map(([status, number]) => `${number} ${status}`).join(", ");
}

function makeContent(deployments, nowMs) {
    if (!deployments.length)
        return html("div", { className: "empty" }, html("h3", {}, "No deployments yet"),
                    html("p", { className: "muted" }, html("code", {}, "memories deploy FILE"), " makes one."));
    const words = $("filter").value.toLowerCase().split(/\s+/);
    const fitting = deployments.filter(({ id, name, status, topology, provider }) =>
        words.every(word => [id, name, status, topology, provider].join(" ").toLowerCase().includes(word)));
    return fitting.length ? makeTable(HEADINGS, fitting.map(deployment => makeRow(deployment, nowMs)))
        : makeRemark(`The filter hides ${count(deployments.length, "deployment")}.`);
}

function render() {
    const { deployments, incidents, now_ms: nowMs } = latest;
    const byId = new Map(deployments.sort(compare).map(deployment => [deployment.id, deployment]));
    patch($("host"), latest.host);
    patch($("summary"), summarize(deployments));
    patch($("list-notices"), ...makeNotices(incidents.map(({ deployment_id: id, text, since }) =>
        ({ tone: "bad", text, since, link: byId.has(id) && makeLink(byId.get(id)) })), nowMs));
    patch($("deployments"), makeContent(deployments, nowMs));
}

$("filter").addEventListener("input", () => latest && render());

export function showList(signal) {
    document.title = "Deployments · Memories agent";
    poll("/page/deployments", PAUSE_MS, signal, answer => {
        if (answer.error)
            return patch($("list-notices"), ...makeNotices([{ tone: "idle", text: answer.error }]));
        latest = answer;
        render();
    });
}

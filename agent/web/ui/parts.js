// parts.js - what both views are made of

import { html } from "./dom.js";
import { describeAge, describeMoment, sentence } from "./words.js";

const NOTICES_MAX = 8;
const TONES = {
    good: ["running", "healthy", "succeeded", "current", "valid"],
    bad: ["degraded", "unavailable", "unreachable", "failed", "interrupted", "unknown", "unhealthy", "full",
          "expired", "failing"],
    idle: ["stopped", "deleted"],
};

// Gives an element these children, and keeps the nodes that can stay: with them stay the focus and selected text.
export function patch(parent, ...children) {
    const wanted = children.filter(Boolean).map(child => (child instanceof Node ? child : new Text(child)));
    const present = [...parent.childNodes];
    wanted.forEach((node, index) => {
        const old = present[index];
        if (!old)
            parent.append(node);
        else if (old.isEqualNode(node))
            return;
        else if (old instanceof Element && old.cloneNode().isEqualNode(node.cloneNode()))
            patch(old, ...node.childNodes);
        else
            old.replaceWith(node);
    });
    present.slice(wanted.length).forEach(node => node.remove());
}

// Work in progress has many names, so that is what an unknown word means. Some have more: "degraded (2 of 3)".
export const toneOf = status => Object.keys(TONES).find(tone => TONES[tone].includes(status.split(" ")[0])) ?? "busy";

export const makeStatus = status => html("span", { className: `status ${toneOf(status)}` }, status);
export const makeDetail = text => text && html("span", { className: "detail" }, text);
export const makeError = message => html("p", { className: "notice" }, sentence(message));

export function makeAge(ms, nowMs, before = "") {
    return html("time", { title: describeMoment(ms) }, before + describeAge(nowMs - ms));
}

// A cell is a text, a node, or a list of these.
export function makeTable(headings, rows) {
    const makeCell = (content, index) => {
        const cell = html("td", {}, ...[content].flat());
        cell.dataset.heading = headings[index];
        return cell;
    };
    return html("table", {}, html("thead", {}, html("tr", {}, ...headings.map(text => html("th", {}, text)))),
                html("tbody", {}, ...rows.map(row => html("tr", {}, ...row.map(makeCell)))));
}

// Each is { tone, text }, with `link` to stand before the text and `since` (RFC 3339) where these are known.
export function makeNotices(notices, nowMs) {
    const more = notices.length - NOTICES_MAX;
    const shown = more > 1 ? [...notices.slice(0, NOTICES_MAX), { tone: "idle", text: `And ${more} more` }] : notices;
    return shown.map(({ tone, text, link, since }) => html("p", { className: `notice ${tone}` },
        html("span", {}, link, link ? `: ${text}` : sentence(text)),
        since && makeAge(Date.parse(since), nowMs, "began ")));
}

export function describeWork({ program, reason, user, host, pid }) {
    return reason ? `the ${program} is ${reason}` : `${user}@${host} works on it, in process ${pid}`;
}

export const nameOf = deployment => deployment.name || deployment.id;

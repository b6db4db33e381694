// events.js - what was done to a deployment: its events, and its releases

import { html, makeRemark } from "./dom.js";
import { makeDetail, makeStatus } from "./parts.js";
import { describeDayAndMinute, describeMoment, sentence } from "./words.js";

const CHANGES_MAX = 3;

function describeEvent({ event, actor, detail }) {
    if (event === "remark")
        return [html("b", {}, detail.program), `: ${detail.text}`];
    const { key, state, release, changed_keys: keys, reason, error, message } = detail ?? {};
    const more = [key && (state === "intent" ? "begun" : state), release && `to release ${release}`, keys?.join(", "),
                  reason, error?.message ?? message].filter(part => part && typeof part === "string");
    return [html("b", {}, event), key ? ` ${key}` : actor && html("span", { className: "muted" }, ` by ${actor}`),
            ...more.map(part => `: ${part}`)];
}

function makeEvent(entry) {
    const hasFailed = entry.event === "failed" || entry.detail?.error;
    return html("li", { className: hasFailed ? "bad" : entry.event === "remark" ? "remark" : "" },
                html("time", { dateTime: entry.at }, describeMoment(Date.parse(entry.at))),
                html("span", {}, ...describeEvent(entry)));
}

// Of memories_audit.
export function makeEvents(entries) {
    return html("ol", { className: "entries" }, ...entries.toReversed().map(makeEvent));
}

function makeRelease({ number, at, actor, reason, restores, current, changes = [], more_changes: unlisted = 0 }) {
    const more = unlisted + Math.max(0, changes.length - CHANGES_MAX);
    const what = restores ? `back to release ${restores}` : reason;
    return html("li", {},
        html("div", { className: "title" }, html("b", {}, number ? `Release ${number}` : "On record"),
             current ? makeStatus("current") : !number && makeStatus("not worked yet")),
        makeDetail([at && describeDayAndMinute(Date.parse(at)), [what, actor].filter(Boolean).join(" by ")]
            .filter(Boolean).join(" · ")),
        ...changes.slice(0, CHANGES_MAX).map(({ text }) => html("div", {}, sentence(text))),
        more && makeDetail(`and ${more} more`));
}

// Of memories_releases.
export function makeReleases({ releases, untried }) {
    const all = [...untried ? [{ ...untried, number: 0 }] : [], ...releases.toReversed()];
    return all.length ? html("ol", { className: "entries" }, ...all.map(makeRelease)) : makeRemark("None yet.");
}

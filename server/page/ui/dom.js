// dom.js - makes elements. A string among their children is always text.

export const $ = id => document.getElementById(id);

export function html(tag, properties = {}, ...children) {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children.filter(Boolean));
    return element;
}

export function svg(tag, attributes = {}, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
    for (const [name, value] of Object.entries(attributes))
        element.setAttribute(name, value);
    element.append(...children);
    return element;
}

// A list of [name, text].
export function makeFields(pairs) {
    return html("dl", { className: "fields" }, ...pairs.map(([name, text]) =>
        html("div", {}, html("dt", { dir: "auto" }, name), html("dd", { dir: "auto" }, text))));
}

export const makeRemark = text => html("p", { className: "hint" }, text);
export const makeWaiting = text => html("p", { className: "hint waiting" }, text);

export function makeFailure(message, retry) {
    return html("div", { className: "failure" }, html("p", { className: "notice", role: "alert" }, message),
                html("button", { className: "small", type: "button", onclick: retry }, "Try again"));
}

// What was chosen stays so, if it is still among the [value, label]. One option alone is no choice.
export function setOptions(select, options) {
    const before = select.value;
    select.replaceChildren(...options.map(([value, label]) => new Option(label, value, false, value === before)));
    select.disabled = options.length < 2;
}

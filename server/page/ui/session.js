// session.js - signing in and out, and the choice of a space

import { ask, listSpaces, useCredentials } from "./api.js";
import { forgetCredentials, keepCredentials, keptCredentials, takeFragment } from "./credentials.js";
import { $, html } from "./dom.js";

function showForm({ token = "", space = "" }, message = "") {
    $("token").value = token;
    $("space").value = space;
    $("insecure").hidden = isSecureContext;
    $("welcome").hidden = false;
    $("sign-in-error").textContent = message;
    $("token").focus();
}

async function check({ token, space }) {
    if (!/^[!-~]+$/.test(token))
        throw new Error("A token contains only ASCII letters, digits and punctuation, and no spaces.");
    useCredentials(token, space);
    return ask("GET", "/v1/token");
}

// Without the list, or without a second space, the name of this one stays.
async function offerSpaces(token, current) {
    const { spaces, after } = await listSpaces().catch(() => ({ spaces: [] }));
    const others = spaces.filter(({ name }) => name !== current);
    if (!others.length)
        return;
    $("spaces").replaceChildren(
        new Option(`Space: ${current}`, current),
        ...others.map(({ name, count }) => new Option(`${name} (${count.toLocaleString()})`, name)));
    if (after)
        $("spaces").append(html("option", { disabled: true }, "For other spaces, enter the name when you sign in"));
    $("spaces").addEventListener("change", () => {
        keepCredentials({ token, space: $("spaces").value });
        location.reload();
    });
    $("spaces").hidden = false;
    $("space-name").hidden = true;
}

// Returns what the token may do, or null after it has told why not.
async function tryCredentials(credentials) {
    $("sign-in-error").textContent = "";
    $("sign-in").ariaBusy = "true";
    try {
        const grant = await check(credentials);
        keepCredentials(credentials);
        await offerSpaces(credentials.token, grant.space);
        return grant;
    } catch (error) {
        if (error.status === 401)
            forgetCredentials();
        showForm(error.status === 401 ? { space: credentials.space } : credentials, error.message);
        return null;
    } finally {
        $("sign-in").ariaBusy = "false";
    }
}

function nextSubmission() {
    return new Promise(resolve => $("sign-in").addEventListener("submit", () =>
        resolve({ token: $("token").value.trim(), space: $("space").value.trim() }), { once: true }));
}

// A made-up token shows, at no risk, whether the server takes any by this connection.
async function needsHttps() {
    if (isSecureContext)
        return false;
    useCredentials("no-token", "");
    return ask("GET", "/v1/token").then(() => false, error => error.status !== 401);
}

function showHttpsAddress() {
    $("https-address").href = $("https-address").textContent = `https://${location.host}/ui`;
    $("use-https").hidden = false;
    $("welcome").remove();
}

// A new page has none of the notes.
function signOut() {
    forgetCredentials();
    location.reload();
}

async function firstGrant() {
    const linked = takeFragment();
    if (await needsHttps())
        return new Promise(showHttpsAddress); // nobody signs in here
    const known = linked ?? keptCredentials();
    // A link must not send its token unencrypted before the person has seen the warning.
    if (known && (isSecureContext || !linked))
        return tryCredentials(known);
    showForm(known ?? {});
    return null;
}

// Waits until the server has taken a token. Returns { right, space }.
export async function signIn() {
    $("sign-in").addEventListener("submit", event => event.preventDefault());
    $("sign-out").addEventListener("click", signOut);
    addEventListener("hashchange", () => location.hash.includes("token=") && location.reload());
    addEventListener("pageshow", event => event.persisted && location.reload()); // the tab may have signed out since
    let grant = await firstGrant();
    while (!grant)
        grant = await tryCredentials(await nextSubmission());
    $("token").value = "";
    $("welcome").hidden = true;
    $("space-name").textContent = `Space: ${grant.space}`;
    $("read-only").hidden = grant.right !== "read";
    $("account").hidden = false;
    return grant;
}

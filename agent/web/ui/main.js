// main.js - signs in, and shows the view that the address names: #/ID for a deployment, or else the list

import { useToken } from "./api.js";
import { forgetCredentials, keepCredentials, keptCredentials, takeFragment } from "./credentials.js";
import { showDeployment } from "./deployment.js";
import { $ } from "./dom.js";
import { showList } from "./list.js";
import { patch } from "./parts.js";
import { sentence } from "./words.js";

const OFFLINE = "The agent does not answer, so what is shown may be out of date. The page keeps trying.";

let isSignedIn = false;
let requests = new AbortController();

function reveal(view) {
    for (const id of ["welcome", "list", "deployment"])
        $(id).hidden = id !== view;
    $("account").hidden = view === "welcome";
}

// A tab that nobody sees asks for nothing, so that it costs a cloud nothing.
function route() {
    requests.abort();
    requests = new AbortController();
    if (!isSignedIn || document.hidden)
        return;
    const id = location.hash.match(/^#\/([\w.-]+)$/)?.[1];
    reveal(id ? "deployment" : "list");
    if (id)
        showDeployment(id, requests.signal);
    else
        showList(requests.signal);
}

function askForToken(message = "") {
    isSignedIn = false;
    requests.abort();
    forgetCredentials();
    reveal("welcome");
    patch($("offline"));
    patch($("sign-in-error"), sentence(message));
    $("token").value = "";
    $("token").focus();
}

function signIn({ token }) {
    if (!/^[!-~]+$/.test(token))
        return askForToken("A token has only ASCII letters, digits and signs, and no spaces.");
    isSignedIn = true;
    keepCredentials({ token });
    useToken(token, { refused: askForToken, reached: answers => patch($("offline"), !answers && OFFLINE) });
    $("token").value = "";
    route();
}

$("sign-in").addEventListener("submit", event => {
    event.preventDefault();
    signIn({ token: $("token").value.trim().replace(/^.*#token=/, "") }); // the whole link will do
});

// A new page has nothing of what was shown.
$("sign-out").addEventListener("click", () => {
    forgetCredentials();
    location.reload();
});

addEventListener("hashchange", () => {
    const linked = takeFragment();
    if (linked)
        return signIn(linked);
    route();
    scrollTo(0, 0);
    document.querySelector("main:not([hidden]) h2").focus({ preventScroll: true });
});
addEventListener("pageshow", event => event.persisted && location.reload()); // the tab may have signed out since
document.addEventListener("visibilitychange", route);

$("unstarted").remove();
const credentials = takeFragment() ?? keptCredentials();
if (credentials)
    signIn(credentials);
else
    askForToken();

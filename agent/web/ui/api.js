// api.js - requests to the agent that the page came from. Each goes on until its signal ends it.

const PATIENCE_MS = 60000;

let token = "";
let on = {};

// `listeners` has refused(message), for a token that does not open the page, and reached(whether the agent answers).
export function useToken(newToken, listeners) {
    token = newToken;
    on = listeners;
}

export function pause(ms, signal) {
    return new Promise(resolve => {
        const timer = setTimeout(end, signal.aborted ? 0 : ms);
        signal.addEventListener("abort", end);
        function end() {
            clearTimeout(timer);
            signal.removeEventListener("abort", end);
            resolve();
        }
    });
}

// Without `credentials` the browser would ask for a password itself when the token is refused.
const send = (path, signal) =>
    fetch(path, { headers: { Authorization: `Bearer ${token}` }, cache: "no-store", credentials: "omit", signal });

async function failureOf(response) {
    const error = (await response.json()).error.message;
    if (response.status === 401 || response.status === 403)
        on.refused(error);
    return { error, status: response.status };
}

// Returns the answer, or { error, status }; or null if the agent does not answer.
async function ask(path, signal) {
    try {
        const response = await send(path, AbortSignal.any([signal, AbortSignal.timeout(PATIENCE_MS)]));
        return await (response.ok ? response.json() : failureOf(response));
    } catch {
        return null;
    }
}

// Shows an answer again and again. The next request waits for the last, so a slow agent gets no queue.
export async function poll(path, pauseMs, signal, show) {
    while (!signal.aborted) {
        const answer = await ask(path, signal);
        if (signal.aborted)
            return;
        if (path.startsWith("/page/deployments")) // it needs no provider, so it tells whether the agent is there
            on.reached(Boolean(answer));
        if (answer)
            show(answer);
        await pause(pauseMs, signal);
    }
}

// Calls begin() when the agent has answered, and take(objects) with those of the JSON Lines that have come. Returns
// when the answer has ended, in whatever way.
export async function stream(path, signal, { begin, take }) {
    try {
        const response = await send(path, signal);
        begin();
        if (!response.ok)
            return take([await failureOf(response)]);
        const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
        for (let rest = "", part; !(part = await reader.read()).done && !signal.aborted;) {
            const lines = (rest + part.value).split("\n");
            rest = lines.pop();
            take(lines.map(line => JSON.parse(line)));
        }
    } catch {
        // poll tells that the agent is gone
    }
}

// credentials.js - the token of this tab. It lies in sessionStorage, which is one tab's and ends with it.

const KEY = "memories.credentials";

// A browser that is set to store nothing throws; the token then lasts until the page is left.
function withStorage(action) {
    try {
        return action(sessionStorage);
    } catch {
        return null;
    }
}

export const keepCredentials = credentials => withStorage(storage => storage.setItem(KEY, JSON.stringify(credentials)));
export const keptCredentials = () => withStorage(storage => JSON.parse(storage.getItem(KEY)));
export const forgetCredentials = () => withStorage(storage => storage.removeItem(KEY));

// Takes #token=…&space=… out of the address, and of the tab's history.
export function takeFragment() {
    const fragment = new URLSearchParams(location.hash.slice(1).replaceAll("+", "%2B"));
    if (!fragment.has("token"))
        return null;
    history.replaceState(null, "", location.pathname);
    return { token: fragment.get("token"), space: fragment.get("space") ?? "" };
}

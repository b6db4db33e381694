// local_time.js - between RFC 3339 and the fields of forms, which show the browser's time zone

const MINUTE_MS = 60000;

// As a field of the type datetime-local takes it.
export function toLocalMinute(date) {
    return new Date(date - date.getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, "2026-05-03T14:00".length);
}

// Adds the zone's offset to a local time with seconds. It tells the server which day it was here.
export function withOffset(local) {
    const ahead = Math.round((new Date(`${local}Z`) - new Date(local)) / MINUTE_MS);
    const parts = [Math.floor(Math.abs(ahead) / 60), Math.abs(ahead) % 60].map(part => `${part}`.padStart(2, "0"));
    return ahead ? `${local}${ahead < 0 ? "-" : "+"}${parts.join(":")}` : `${local}Z`;
}

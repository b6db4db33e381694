// tags.js - a note's tags as pairs, and as the line that the editor has for them. A tag has a value or a list.

const QUOTED = String.raw`"(?:[^"\\\x00-\x1f]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"`; // a string of JSON
const PAIR = new RegExp(String.raw`^(${QUOTED}|[^"=,][^=,]*?)\s*=\s*(${QUOTED}|[^\s",][^,]*?|)\s*(?:,|$)`);

const quote = word => (/^[\s"]|\s$|[,=\x00-\x1f]/.test(word) ? JSON.stringify(word) : word);
const unquote = word => (word.startsWith('"') ? JSON.parse(word) : word);

// [name, value] for each value.
export function pairsOf(tags) {
    return Object.entries(tags ?? {}).flatMap(([name, values]) => [values].flat().map(value => [name, value]));
}

// A name that comes several times gets a list.
export function tagsOf(pairs) {
    const lists = new Map();
    for (const [name, value] of pairs)
        lists.set(name, (lists.get(name) ?? new Set()).add(value));
    return Object.fromEntries([...lists].map(([name, [...values]]) => [name, values.length > 1 ? values : values[0]]));
}

export function writeTags(tags) {
    return pairsOf(tags).map(pair => pair.map(quote).join("=")).join(", ");
}

export function readTags(line) {
    const pairs = [];
    for (let rest = line; (rest = rest.replace(/^[\s,]+/, ""));) {
        const [pair, name, value] = rest.match(PAIR) ?? [];
        if (!pair)
            throw new Error(`The tag "${rest.split(",")[0].trim()}" is not a pair. Write it as name=value, such as ` +
                            'parcel=17, or town="Graz, Austria" if it has a comma.');
        pairs.push([unquote(name), unquote(value)]);
        rest = rest.slice(pair.length);
    }
    return tagsOf(pairs);
}

// The merge patch (RFC 7396) that leads from these tags to those. A list stays a list.
export function patchOfTags(from, to) {
    const [before, after] = [from, to].map(tags => new Map(Object.entries(tags ?? {})));
    const valueOf = name => (Array.isArray(before.get(name)) ? [after.get(name)].flat() : after.get(name));
    const changes = [...before.keys(), ...after.keys()].map(name => [name, after.has(name) ? valueOf(name) : null]);
    const differs = ([name, value]) => JSON.stringify(value) !== JSON.stringify(before.get(name));
    return Object.fromEntries(changes.filter(differs));
}

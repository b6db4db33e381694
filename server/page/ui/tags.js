// tags.js - a note's tags as pairs and as the editor's line, and the line that filters by them.
// A tag has a value or a list.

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

const LOOSELY_QUOTED = "'[^']*'|[“„][^“”]*[“”]|[‘‚][^‘’]*[‘’]"; // as in SQL, or from a phone's keyboard
const TOKEN = new RegExp(String.raw`(${LOOSELY_QUOTED})|${QUOTED}|[!<>]=|[^\s"(),=<>!]+|\S`, "g");
const OPERATORS = new Map([["=", "eq"], ["!=", "ne"], ["<", "lt"], ["<=", "lte"], [">", "gt"], [">=", "gte"]]);

// The API's filter for a line such as `user=ann or user=bob, not done`. A comma is an "and" that binds least.
export function readCondition(line) {
    const tokens = [...line.matchAll(TOKEN)].map(([all, loose]) => (loose ? JSON.stringify(loose.slice(1, -1)) : all));
    const take = word => tokens[0]?.toLowerCase() === word && tokens.shift();
    const fail = wanted => {
        throw new Error(`${wanted} is expected ${tokens.length ? `before ${tokens[0]}` : "at the end"}. ` +
                        'Write it as user=ann or (size>=2 and not town="Bad Ischl").');
    };
    const word = wanted => (/^("[^]|[^"(),=<>!])/.test(tokens[0] ?? "") ? unquote(tokens.shift()) : fail(wanted));
    const joined = (separator, member, read) => () => {
        const parts = [read()];
        while (take(separator))
            parts.push(read());
        return parts.length > 1 ? { [member]: parts } : parts[0];
    };
    const all = joined(",", "and", joined("or", "or", joined("and", "and", one)));
    function one() {
        if (take("not"))
            return { not: one() };
        if (take("(")) {
            const inner = all();
            return take(")") ? inner : fail("A closing bracket");
        }
        if (/^[^"].*:/.test(tokens[0] ?? "") && !OPERATORS.has(tokens[1]))
            throw new Error(`Write ${tokens[0].replace(":", "=")}, or put quotes around a tag's name with a colon.`);
        const name = word("A tag's name"), operator = OPERATORS.has(tokens[0]) && OPERATORS.get(tokens.shift());
        return { tags: { [name]: operator ? { [operator]: word("A value") } : { exists: true } } };
    }
    const filter = all();
    return tokens.length ? fail('"and" or "or"') : filter;
}

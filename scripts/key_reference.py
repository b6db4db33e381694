"""key_reference.py [--check] - writes the reference of configuration keys from the schemas into the man pages.

It replaces the section KEYS of docs/man/memories.yaml.5, and writes docs/man/memories-NAME.5 for each plugin.
With --check it writes nothing, and fails if a page is out of date. A key without a description is always an error.
"""
import json
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import roff

TOP = Path(__file__).resolve().parent.parent
MAN = TOP / "docs/man"
MAIN_PAGE = "memories.yaml"
NOTICE = '.\\" Generated from the schemas by scripts/key_reference.py. Edit the descriptions there.'
LAYOUT = ".nh\n.ad l"  # Hyphenation and justification distort the names of keys.
KEYS_SECTION = re.compile(r"^\.SH KEYS\n.*?(?=^\.SH )", re.M | re.S)

FORMATS = {
    "bundle": "local path",
    "cidr": "CIDR block",
    "file-bundle": "local file path",
    "ipv4": "IPv4 address",
    "ipv6": "IPv6 address",
    "port-range": "port or port range in quotes",
}

Json = dict[str, Any]


@dataclass(frozen=True)
class Schema:
    """A schema together with the definitions that its $ref can name."""
    written: Json
    definitions: Json

    def inner(self, written: Json) -> "Schema":
        return Schema(written, self.definitions)

    def layers(self) -> Iterator[Json]:
        """Yields the schema, then the target of its $ref, and so on."""
        layer = self.written
        yield layer
        while "$ref" in layer:
            steps = layer["$ref"].removeprefix("#/$defs/").split("/")
            layer = self.definitions
            for step in steps:
                layer = layer[step]
            yield layer

    def get(self, keyword: str) -> Any:
        return next((layer[keyword] for layer in self.layers() if keyword in layer), None)

    def part(self, keyword: str) -> "Schema | None":
        written = self.get(keyword)
        return self.inner(written) if isinstance(written, dict) else None

    def alternatives(self) -> list["Schema"]:
        return [self.inner(written) for written in self.get("anyOf") or []]

    def types(self) -> list[str]:
        types = self.get("type") or []
        return [types] if isinstance(types, str) else types

    def keys(self) -> dict[str, "Schema"]:
        return {name: self.inner(written)
                for layer in self.layers() for name, written in layer.get("properties", {}).items()}

    def origin(self, keyword: str) -> int:
        """Identifies the layer that has a keyword, which is the same for all keys that share a definition."""
        return next((id(layer) for layer in self.layers() if keyword in layer), 0)

    def containers(self, path: str) -> Iterator[tuple[str, "Schema"]]:
        """Yields the mappings with fixed keys that the value can be or contain, each with its path."""
        if self.keys():
            yield path, self
        for keyword, suffix in ("items", "[]"), ("additionalProperties", ".NAME"):
            if part := self.part(keyword):
                yield from part.containers(path + suffix)
        for alternative in self.alternatives():
            yield from alternative.containers(path)


def prose(text: str) -> str:
    """Formats a paragraph with one sentence on each line. Text in `backquotes` becomes bold."""
    parts = text.split("`")
    marked = "".join(roff.bold(part) if index % 2 else roff.escape(part) for index, part in enumerate(parts))
    in_ascii = re.sub(r"[^\x00-\x7f]", lambda match: f"\\[u{ord(match[0]):04X}]", marked.strip())
    breakable = re.sub(r"\S{40,}", lambda word: re.sub(r"(?<=[/:])(?=\w)", r"\\:", word[0]), in_ascii)
    return "\n".join(roff.text_line(sentence) for sentence in re.split(r"(?<=\.) (?=[A-Z])", breakable))


def literal(value: object) -> str:
    """Writes a value as in a configuration file. Quotes are omitted where YAML reads a string without them."""
    if isinstance(value, str) and re.fullmatch(r"[A-Za-z/][\w./:@-]*|\d+[a-z]+", value) and value != "off":
        return value
    return json.dumps(value, ensure_ascii=False)


def listing(words: list[str], conjunction: str) -> str:
    return f"{', '.join(words[:-1])} {conjunction} {words[-1]}" if len(words) > 1 else "".join(words)


def bounds(low: float | None, high: float | None) -> str:
    if low is not None and high is not None:
        return f"{low} to {high}"
    if high is not None:
        return f"at most {high}"
    return "" if low is None else f"at least {low}"


def size(schema: Schema, measure: str, unit: str) -> str:
    """Describes the bounds of a length. A minimum of 1 without a maximum is not worth mentioning."""
    low, high = schema.get("min" + measure), schema.get("max" + measure)
    text = bounds(None if low == 1 else low, high)
    return text and f" of {text} {unit}"


def describe_number(schema: Schema, noun: str) -> str:
    above = schema.get("exclusiveMinimum")
    limits = [] if above is None else [f"greater than {above}"]
    limits.append(bounds(schema.get("minimum"), schema.get("maximum")))
    return ", ".join(filter(None, [noun, *limits]))


def describe_type(schema: Schema, name: str) -> str:
    if name in ("integer", "number"):
        return describe_number(schema, name)
    if name == "string":
        condition, consequence = schema.get("if"), schema.part("then")
        if condition == {"type": "string"} and consequence and consequence.get("enum"):
            return describe_values(consequence)
        return FORMATS.get(schema.get("format")) or "string" + size(schema, "Length", "characters")
    if name == "array":
        items = schema.part("items")
        return "list" + size(schema, "Items", "items") + (f" (each: {describe_values(items)})" if items else "")
    if name == "object":
        values = schema.part("additionalProperties")
        return "mapping" + size(schema, "Properties", "entries") + (
            f" (each value: {describe_values(values)})" if values else "")
    return name


def describe_values(schema: Schema) -> str:
    if choices := schema.get("enum"):
        return listing([f"`{literal(choice)}`" for choice in choices], "or")
    if schema.get("const") is not None:
        return f"`{literal(schema.get('const'))}`"
    alternatives = schema.alternatives()
    if alternatives:
        return "; or ".join(describe_values(alternative) for alternative in alternatives)
    if not schema.types():
        return FORMATS.get(schema.get("format"), "any value")
    return "; or ".join(describe_type(schema, name) for name in schema.types())


def describe_facts(schema: Schema, is_required: bool) -> str:
    facts = [f"Type: {describe_values(schema)}."]
    names = schema.part("propertyNames")
    if names and names.get("enum"):
        facts.append(f"Names: {describe_values(names)}.")
    if is_required:
        facts.append("Required.")
    if schema.get("default") is not None:
        facts.append(f"Default: `{literal(schema.get('default'))}`.")
    elif schema.get("examples") and not schema.get("enum"):
        facts.append(f"Example: `{literal(schema.get('examples')[0])}`.")
    return " ".join(facts)


class Reference:
    """The entries of one page. A definition that several keys share is described at the first of them."""

    def __init__(self, page: str, main: "Reference | None" = None) -> None:
        self.page = page
        self.main = main
        self.lines: list[str] = []
        self.undescribed: list[str] = []
        self.paths: dict[tuple[str, int], str] = {}

    def earlier(self, schema: Schema, keyword: str, path: str) -> str | None:
        """Names the key at which this part of the schema was described. If there is none, `path` becomes that key."""
        origin = keyword, schema.origin(keyword)
        if self.main and origin in self.main.paths:
            return f"`{self.main.paths[origin]}` in `{MAIN_PAGE}`(5)"
        if origin in self.paths:
            return f"`{self.paths[origin]}`"
        self.paths[origin] = path
        return None

    def add_keys(self, prefix: str, parent: Schema) -> None:
        for name, schema in parent.keys().items():
            self.add_key(prefix + name, schema, name in (parent.get("required") or []))

    def add_key(self, path: str, schema: Schema, is_required: bool = False, remark: str = "") -> None:
        self.lines += [".TP", roff.bold(path)]
        description = schema.get("description")
        if not description:
            self.undescribed.append(f"{self.page}(5): the key {path} has no description in its schema")
        elif other := self.earlier(schema, "description", path):
            self.lines.append(prose(f"For the meaning and the values of this key, see {other}."))
            return

        text = [description.removesuffix(".") + "."] if description else []
        new_containers = []
        for inner_path, container in schema.containers(path):
            other = self.earlier(container, "properties", inner_path)
            if not other:
                new_containers.append((inner_path, container))
            else:
                subject = "The mapping" if inner_path == path else f"`{inner_path}`"
                text.append(f"{subject} accepts the keys of {other}.")
        self.lines += [prose(" ".join([*text, remark])), ".br", prose(describe_facts(schema, is_required))]
        for inner_path, container in new_containers:
            self.add_keys(inner_path + ".", container)


@dataclass(frozen=True)
class Plugin:
    kind: str
    folder: Path
    schema: Schema

    @property
    def name(self) -> str:
        return self.folder.name


def read_description(folder: Path) -> Json:
    """Reads NAME.json, or the string literals of MEMORIES_PLUGIN_DESCRIPTION in NAME.c if there is no such file."""
    file = folder / f"{folder.name}.json"
    if file.exists():
        text = file.read_text(encoding="utf-8")
    else:
        source = file.with_suffix(".c").read_text(encoding="utf-8")
        call = source.split("\nMEMORIES_PLUGIN_DESCRIPTION(")[1].split(");\n")[0]
        text = "".join(json.loads(string) for string in re.findall(r'"(?:[^"\\]|\\.)*"', call))
    description: Json = json.loads(text)
    return description


def read_plugins(core: Schema) -> Iterator[Plugin]:
    for kind, parent in ("topology", "topologies"), ("provider", "providers"):
        for folder in sorted({makefile.parent for makefile in (TOP / "plugins" / parent).glob("*/*.mk")}):
            written = read_description(folder)["schema"]
            yield Plugin(kind, folder, Schema(written, core.definitions | written.get("$defs", {})))


def main_reference(core: Schema, plugins: list[Plugin]) -> Reference:
    reference = Reference(MAIN_PAGE)
    reference.lines += [".SH KEYS", NOTICE, LAYOUT, ".SS Keys of every deployment"]
    reference.add_keys("", core)

    users: dict[tuple[str, str], list[str]] = {}
    for plugin in plugins:
        for name, schema in plugin.schema.keys().items():
            target = schema.written.get("$ref", "")
            if target.removeprefix("#/$defs/") in core.definitions:
                users.setdefault((name, target), []).append(plugin.name)
    reference.lines.append(".SS Keys that several topologies share")
    for (name, target), names in users.items():
        reference.add_key(name, core.inner({"$ref": target}), remark=f"Available in {listing(names, 'and')}.")
    return reference


def plugin_page(plugin: Plugin, reference: Reference, title_line: str) -> str:
    name, kind = plugin.name, plugin.kind
    pair = f"{name} local" if kind == "topology" else f"standalone {name}"
    introduction = (
        f"A configuration with `{kind}: {name}` accepts the following keys below `config`, in addition to the keys "
        f"of every deployment in `{MAIN_PAGE}`(5). The page `{plugin.folder.parent.name}/{name}.md` of the manual "
        f"explains how to use this {kind}. To print the keys as a JSON Schema, run `memories schema` with the names "
        "of a topology and a provider:")
    return "\n".join([
        NOTICE, title_line.replace(MAIN_PAGE.upper(), roff.escape(reference.page.upper())),
        LAYOUT, ".SH NAME", roff.escape(f"{reference.page} - configuration keys of the {kind} {name}"),
        ".SH DESCRIPTION", prose(introduction), ".PP", ".EX", f"memories schema {pair}", ".EE",
        ".SH KEYS", *reference.lines,
        ".SH SEE ALSO", f".BR {MAIN_PAGE} (5),", r".BR memories\-schema (1)", ""])


def generate() -> tuple[dict[Path, str], list[str]]:
    """Returns the text of each page, and a message for each key without a description."""
    config = json.loads((TOP / "operations/schemas/config.json").read_text(encoding="utf-8"))
    core = Schema(config, config["$defs"])
    plugins = list(read_plugins(core))

    main = main_reference(core, plugins)
    main_file = MAN / f"{MAIN_PAGE}.5"
    main_text = main_file.read_text(encoding="utf-8")
    before, after = KEYS_SECTION.split(main_text)
    pages = {main_file: before + "\n".join(main.lines) + "\n" + after}
    problems = list(main.undescribed)

    for plugin in plugins:
        reference = Reference(f"memories-{plugin.name}", main)
        reference.add_keys("", plugin.schema)
        pages[MAN / f"{reference.page}.5"] = plugin_page(plugin, reference, title_line=main_text.splitlines()[0])
        problems += reference.undescribed
    return pages, problems


def main(arguments: list[str]) -> int:
    if arguments not in ([], ["--check"]):
        print(__doc__, file=sys.stderr)
        return 2

    pages, problems = generate()
    for file, text in pages.items():
        if file.exists() and file.read_text(encoding="utf-8") == text:
            continue
        if arguments:
            problems.append(f"{file.relative_to(TOP)} is out of date: run python3 -B scripts/key_reference.py")
        else:
            file.write_text(text, encoding="utf-8")
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

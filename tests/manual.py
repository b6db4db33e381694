"""The manual's index is whole, its links resolve, and it has the field's words and the product's real messages."""
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

TOP = Path(__file__).resolve().parent.parent
DOCS = TOP / "docs"
PRODUCT = ["agent", "cli", "common", "core", "node", "operations", "plugins", "sdk", "server"]
GUIDE_MAX_WORDS = 12_000
TOP_MAX_FILES = 10
OPERATOR_MAX_WORDS = 60_000
OPERATOR_PAGES = ["README.md", "glossary.md", "known-problems.md",
                  "guide/**/*.md", "operating/**/*.md", "providers/**/*.md", "topologies/**/*.md"]
# The parts of the index, and the folders whose pages each part lists.
PARTS = {"Guide": ["guide"], "Operating": ["operating"], "Providers and topologies": ["providers", "topologies"],
         "SDK": ["sdk"], "Server": ["server"], "Internals": ["internals"], "In the source tree": []}

# What a reader searches for, and a page that has it in a heading or in the first sentence below one.
WORDS = {
    "backoff": "operating/agent.md",
    "cron": "operating/concepts.md",
    "disaster recovery": "operating/concepts.md",
    "drain": "internals/gateway.md",
    "drift": "operating/concepts.md",
    "failover": "operating/concepts.md",
    "full-text search": "server/search.md",
    "graceful shutdown": "internals/gateway.md",
    "high availability": "operating/concepts.md",
    "hybrid search": "server/search.md",
    "orphan": "operating/concepts.md",
    "restore test": "operating/backup.md",
    "retention": "operating/backup.md",
    "reverse proxy": "internals/gateway.md",
    "rolling restart": "operating/concepts.md",
    "rolling update": "operating/concepts.md",
    "self-healing": "operating/agent.md",
    "semantic": "server/search.md",
    "TLS termination": "operating/load-balancer.md",
    "troubleshooting": "operating/troubleshooting.md",
    "zero downtime": "operating/load-balancer.md",
}
HEADING = re.compile(r"^#+ (.*)$", re.M)


def pages():
    """Those of the sources, and none of a build directory."""
    folders = [*PRODUCT, "bench", "docs", "examples", "scripts", "tests"]
    found = [*TOP.glob("*.md"), *(page for folder in folders for page in (TOP / folder).rglob("*.md"))]
    return sorted(page for page in found if page.parent != DOCS / "installed")


def prose(page):
    """Without its fenced blocks."""
    return re.sub(r"^```.*?^```$", "", page.read_text(encoding="utf-8"), flags=re.M | re.S)


def anchors(page):
    """As GitHub derives them from the headings."""
    found = set()
    for heading in HEADING.findall(prose(page)):
        name = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        anchor, repeats = name, 0
        while anchor in found:
            repeats += 1
            anchor = f"{name}-{repeats}"
        found.add(anchor)
    return found


def links(page):
    """The relative ones: each as it is written, its file, and its anchor."""
    for link in re.findall(r"\]\(([^)\s:]+)\)", re.sub(r"`[^`\n]*`", "", prose(page))):
        path, _, anchor = link.partition("#")
        yield link, Path(os.path.normpath(page.parent / path)) if path else page, anchor


def openings(page):
    """Its headings, and the first sentence below each."""
    parts = HEADING.split(prose(page))[1:]
    sentences = [re.split(r"\.\s|\n\n", body.strip())[0] for body in parts[1::2]]
    return [" ".join(text.split()) for text in parts[::2] + sentences]


def has_purpose_and_example(text):
    """Whether a paragraph of prose, and later a fenced or indented block, come before the second `##` heading."""
    text = re.sub(r"^```.*?^```$", "\n    example", text, flags=re.M | re.S)
    opening = "".join(re.split(r"^(?=## )", text, flags=re.M)[:2])
    blocks = [block for block in re.split(r"\n{2,}", opening) if block and not block.startswith(("#", "|", "<!--"))]
    is_example = [block.startswith("    ") for block in blocks]
    return any(is_example) and not is_example[0]


def product_text():
    """Its C, in which adjacent strings are joined."""
    text = "".join(file.read_text(encoding="utf-8") for folder in PRODUCT for file in (TOP / folder).rglob("*.c"))
    return re.sub(r'"(\s*\n\s*|\s*PRI\w+\s*)"', "", text)


class Manual(unittest.TestCase):
    maxDiff = None

    def test_the_index_links_every_page(self):
        index = DOCS / "README.md"
        linked = {index} | {file for _, file, _ in links(index)}
        self.assertEqual([str(page.relative_to(TOP)) for page in pages()
                          if DOCS in page.parents and page not in linked], [])

    def test_the_index_lists_each_page_under_the_part_of_its_folder(self):
        sections = re.split(r"^## (.*)$", prose(DOCS / "README.md"), flags=re.M)[1:]
        parts = dict(zip(sections[::2], sections[1::2]))
        self.assertEqual(list(parts), list(PARTS))
        self.assertEqual([f"{part}: {page.relative_to(DOCS)}" for part, folders in PARTS.items() for folder in folders
                          for page in (DOCS / folder).rglob("*.md")
                          if f"]({page.relative_to(DOCS)})" not in parts[part]], [])

    def test_the_top_of_the_manual_has_few_files(self):
        files = sorted(file.name for file in DOCS.iterdir() if file.is_file() and not file.name.startswith("."))
        self.assertLessEqual(len(files), TOP_MAX_FILES, files)

    def test_the_pages_for_operators_are_short(self):
        words = sum(len(page.read_text(encoding="utf-8").split())
                    for pattern in OPERATOR_PAGES for page in DOCS.glob(pattern))
        self.assertIn(words, range(1, OPERATOR_MAX_WORDS + 1))

    def test_each_page_begins_with_its_purpose_and_an_example(self):
        self.assertEqual([str(page.relative_to(TOP)) for page in pages() if DOCS in page.parents
                          and not has_purpose_and_example(page.read_text(encoding="utf-8"))], [])

    def test_a_missing_or_misplaced_example_is_found(self):
        self.assertTrue(has_purpose_and_example("# Title\n\nPurpose.\n\n## One\n\n```\n## example\n```\n\n## Two\n"))
        for text in ["Purpose.\n", "    example\n\nPurpose.\n", "| table |\n\n    example\n",
                     "Purpose.\n\n## One\n\n## Two\n\n    example\n"]:
            self.assertFalse(has_purpose_and_example("# Title\n\n" + text), text)

    def test_links_and_anchors_resolve(self):
        self.assertEqual([f"{page.relative_to(TOP)}: {link}" for page in pages() for link, file, anchor in links(page)
                          if not file.exists() or anchor and anchor not in anchors(file)], [])

    def test_the_guide_is_short_and_leaves_internals_to_the_reference(self):
        text = "".join(page.read_text(encoding="utf-8") for page in (DOCS / "guide").glob("*.md"))
        self.assertIn(len(text.split()), range(1, GUIDE_MAX_WORDS + 1))
        self.assertEqual(re.findall(r"%p|\b843\d\b|earlier release|\bsed\b|\beval\b", text), [])

    def test_the_fields_words_are_in_headings_or_first_sentences(self):
        self.assertEqual([f"{page}: {word}" for word, page in WORDS.items()
                          if not any(word.lower() in text.lower() for text in openings(DOCS / page))], [])

    def test_the_reference_of_keys_is_current_and_describes_every_key(self):
        check = subprocess.run([sys.executable, "-B", TOP / "scripts/key_reference.py", "--check"],
                               capture_output=True, text=True)
        self.assertEqual((check.stderr.splitlines(), check.returncode), ([], 0))

    def test_the_page_of_each_plugin_is_installed(self):
        listed = set(re.findall(r"docs/man/(\S+\.5)\b", (DOCS / "docs.mk").read_text()))
        self.assertEqual(listed, {page.name for page in DOCS.glob("man/*.5")})

    def test_the_versions_of_programs_are_those_that_plan_checks(self):
        checked = re.findall(r'{ "(\w+)", "[^"]+", "[^"]+", "([\d.]*)", "([\d.]*)",',
                             (TOP / "plugins/providers/ssh/versions.c").read_text())
        printed = re.findall(r"(?m)^\| (\w+) \| (any|[\d.]+) \| (any|[\d.]+) \|", prose(DOCS / "internals/ssh.md"))
        self.assertGreater(len(checked), 10)
        self.assertEqual(printed, [tuple(word or "any" for word in row) for row in checked])

    def test_troubleshooting_quotes_real_messages(self):
        messages = re.findall(r"\*([^*\n]+)\*", prose(DOCS / "operating/troubleshooting.md"))
        self.assertGreater(len(messages), 10)
        text = product_text()
        patterns = {message: ".{0,40}".join(re.escape(part.strip()) for part in message.strip("… ").split("…"))
                    for message in messages}
        self.assertEqual([message for message, pattern in patterns.items() if not re.search(pattern, text)], [])


if __name__ == "__main__":
    unittest.main()

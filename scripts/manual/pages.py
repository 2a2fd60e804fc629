"""Markdown helpers. A generated page has a hand-written introduction, then MARKER, then the generated text."""
import html
import pathlib
import re
from collections.abc import Iterable, Sequence

ROOT = pathlib.Path(__file__).resolve().parents[2]
MARKER = "<!-- scripts/docs generates everything below this line. -->"


class GenerationError(Exception):
    """A page cannot be generated. The message says where and what to do."""


def regenerated(page: pathlib.Path, body: str, marker: str = MARKER) -> str:
    """The text of the page with `body` below its marker."""
    introduction, found, _ = page.read_text(encoding="utf-8").partition(marker)
    if not found:
        raise GenerationError(f"{page}: add this line below the introduction: {marker}")
    return f"{introduction}{marker}\n\n{body}\n"


def escape(text: str) -> str:
    """Plain text as Markdown that is safe in a table cell. Spans in backticks remain code."""
    def replace(found: re.Match[str]) -> str:
        span = found[0]
        if len(span) == 1:
            return "&lt;" if span == "<" else "\\" + span
        # GitHub and Python-Markdown disagree on how to escape a bar inside backticks.
        return f"<code>{html.escape(span[1:-1]).replace('|', '&#124;')}</code>" if "|" in span else span

    return re.sub(r"`[^`]+`|[\\*|<\[\]]", replace, text)


def capitalize(text: str) -> str:
    """Upper-cases the first letter, unless the text starts with a name such as holdfast-signer."""
    return text[:1].upper() + text[1:] if re.match(r"(?!holdfast)[a-z-]+\b(?!\.\w)", text) else text


def table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "\n".join("| " + " | ".join(row) + " |" for row in (header, ["---"] * len(header), *rows))

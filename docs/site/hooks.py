"""Hooks of MkDocs: they render the pages as GitHub does, and collect their sections for the search.

MkDocs' own parser is not CommonMark: it misreads nested lists, and code blocks in numbered steps. So it gets empty
pages, and markdown-it renders the text. A warning fails the build.
"""
# mypy: disable-error-code="import-not-found, import-untyped"

import html
import json
import logging
import os
import posixpath
import re
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

from markdown.extensions.toc import nest_toc_tokens
from markdown_it import MarkdownIt
from mkdocs.structure.toc import get_toc
from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import get_lexer_by_name
from pygments.util import ClassNotFound

log = logging.getLogger("mkdocs.kho")
sections: list[dict[str, str]] = []


def on_nav(nav: Any, files: Any, **_: Any) -> None:
    """Gives each page its counterpart in the other language, which has the same file name."""
    listed = {page.file.src_uri: page for page in nav.pages}
    for file in files.documentation_pages():
        if file.src_uri not in listed and not file.src_uri.startswith("internals/"):
            log.warning("docs/%s is not in the navigation of docs/site/mkdocs.yml", file.src_uri)
    for path, page in listed.items():
        translation = listed.get("vi/" + posixpath.basename(path), page)
        if translation is not page:
            page.counterpart = translation.url
            translation.counterpart = page.url


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    page.commonmark = markdown
    page.title = page.title.replace("`", "")
    return ""


def on_page_content(_empty: str, page: Any, files: Any, **_: Any) -> str:
    parser = MarkdownIt("commonmark", {"highlight": highlighted}).enable(["table", "strikethrough"])
    tokens = parser.parse(page.commonmark)
    page.toc = get_toc(nest_toc_tokens(name_headings(tokens)))
    if not page.file.src_uri.startswith("internals/"):
        collect_sections(tokens, page)
    text: str = parser.renderer.render(tokens, parser.options, {})
    # The comments are for the tests of the examples.
    text = re.sub(r"(?s)<!--.*?-->", "", text)
    text = re.sub(r'(?s)<a href="([^"]*)"[^>]*>(.*?)</a>', lambda link: site_link(link, page.file, files), text)
    return text.replace("<table>", '<div class="kho-table"><table>').replace("</table>", "</table></div>")


def on_post_build(config: Any) -> None:
    # A script, because a page that is opened as a file cannot fetch JSON.
    script = f"const sections = {json.dumps(sections, ensure_ascii=False, indent=0)};\n"
    Path(config["site_dir"], "assets/kho-sections.js").write_text(script, "utf-8")


def highlighted(code: str, language: str, _attributes: str) -> str:
    try:
        marked = highlight(code, get_lexer_by_name(language), HtmlFormatter(nowrap=True))
    except ClassNotFound:
        marked = html.escape(code)
    return f'<pre class="highlight"><code>{marked}</code></pre>'


def plain(inline: Any) -> str:
    """The text of a heading, paragraph or cell without its markup."""
    parts = (part for part in inline.children if part.type != "html_inline")
    return "".join(" " if part.type.endswith("break") else part.content for part in parts)


def name_headings(tokens: list[Any]) -> list[dict[str, object]]:
    """Gives the headings GitHub's anchors, and returns them as entries of the table of contents."""
    entries: dict[str, dict[str, object]] = {}
    for index, token in enumerate(tokens):
        if token.type != "heading_open":
            continue
        title = plain(tokens[index + 1])
        anchor = base = re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")
        repeats = 0
        while anchor in entries:
            repeats += 1
            anchor = f"{base}-{repeats}"
        token.attrSet("id", anchor)
        entries[anchor] = {"level": int(token.tag[1]), "id": anchor, "name": html.escape(title)}
    return list(entries.values())


def collect_sections(tokens: list[Any], page: Any) -> None:
    section = {"text": ""}
    remaining = iter(tokens)
    for token in remaining:
        if token.type == "heading_open":
            url = page.file.dest_uri + ("" if token.tag == "h1" else "#" + token.attrGet("id"))
            section = {"url": url, "page": page.title, "title": plain(next(remaining)), "text": ""}
            sections.append(section)
        elif token.type in ("inline", "fence"):
            text = plain(token) if token.type == "inline" else token.content
            section["text"] += " ".join(text.split()) + " "


def site_link(link: re.Match[str], source: Any, files: Any) -> str:
    """Points a link at the built page. A file that only the repository has is named instead."""
    url = urlsplit(link[1])
    if url.scheme or url.netloc or not url.path:
        return link[0]
    path = posixpath.normpath(posixpath.join("docs", posixpath.dirname(source.src_uri), unquote(url.path)))
    if source.src_uri.startswith("vi/") and re.fullmatch(r"|kho-(?!http).*", url.fragment):
        path = re.sub(r"^docs/reference/(commands|errors)\.md$", r"docs/vi/\1.md", path)
    # The changelog is the one page from outside docs/.
    if target := files.get_file_from_path(path if path == "CHANGELOG.md" else posixpath.relpath(path, "docs")):
        address = posixpath.relpath(target.dest_uri, posixpath.dirname(source.dest_uri) or ".")
        return f'<a href="{address}{url.fragment and "#"}{url.fragment}">{link[2]}</a>'
    if not Path(os.environ["KHO_CHECKOUT"], path).exists():
        log.warning("docs/%s links to %s, which does not exist", source.src_uri, path)
    return link[2] if path in link[2] else f"{link[2]} (<code>{html.escape(path)}</code>)"

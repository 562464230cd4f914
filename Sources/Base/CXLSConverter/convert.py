"""Rewrites a workbook of Excel 97 to 2003 (.xls) as the parts of an .xlsx that Kho reads.

    python3 -I convert.py MEMORY_BYTES OUTPUT_BYTES SECONDS <old.xls >new.xlsx

xlrd parses the file. Numbers keep their stored values and format codes, so the reader of .xlsx decides what they mean.
Kho discards standard error, where xlrd may quote a cell. XLSConverter.swift has a message for each exit status.
"""

import contextlib
import errno
import math
import os
import re
import resource
import sys
import zipfile
from collections.abc import Iterable, Iterator
from typing import Any

UNREADABLE = 1
NO_LIBRARY = 3
TOO_LARGE = 4
FULL_SHEET = 5
DOUBTFUL_ZERO = 6

try:
    import xlrd  # type: ignore[import-untyped]
except ImportError:
    sys.exit(NO_LIBRARY)

# The size of a sheet. A spreadsheet drops what lies beyond it when it saves a file as .xls.
ROWS_MAX = 65_536
COLUMNS_MAX = 256
# Characters that XML forbids or changes, and the underscore that would begin the escape of one.
SPECIAL = re.compile("[\x00-\x08\x0b-\x1f\ufffe\uffff]|_(?=x[0-9A-Fa-f]{4})")


class Placeholders:
    """Finds formulas whose result is the zero or empty text that a program writes in place of computing it.

    xlrd gives such a result like any other, so this watches the records that xlrd reads ([MS-XLS] 2.4).
    """

    FORMULA = 0x0006
    # Excel since 2000 and LibreOffice write this record. Libraries that only write files do not.
    RECALC_ID = 0x01C1
    COMPUTE_ON_LOAD = 0x02

    def __init__(self) -> None:
        self.has_engine = False
        # The row and column of each such result in the current sheet, and whether its formula asks to be computed.
        self.cells: dict[tuple[int, int], bool] = {}
        read = xlrd.book.Book.get_record_parts

        def watching(book: Any) -> tuple[int, int, bytes]:
            kind, length, data = read(book)
            if kind == self.RECALC_ID:
                self.has_engine = True
            elif kind == self.FORMULA and (data[6:14] == bytes(8) or (data[6] == 3 and data[12:14] == b"\xff\xff")):
                cell = (int.from_bytes(data[0:2], "little"), int.from_bytes(data[2:4], "little"))
                self.cells[cell] = bool(data[14] & self.COMPUTE_ON_LOAD)
            return kind, length, data

        xlrd.book.Book.get_record_parts = watching

    def take(self, sheet: Any) -> set[tuple[int, int]]:
        """The cells without a result in the sheet that was just loaded."""
        cells, self.cells = self.cells, {}
        if not self.has_engine or sheet.book.user_name != "Calc":
            return {cell for cell, asks in cells.items() if asks or not self.has_engine}
        # LibreOffice, which signs as Calc, computes every formula. But it saves a text that it has loaded from an
        # .xlsx as zero.
        if any(sheet.cell_type(*cell) != xlrd.XL_CELL_TEXT for cell in cells):
            sys.exit(DOUBTFUL_ZERO)
        return set()


def escaped(text: str) -> str:
    """The text for an element or an attribute."""
    text = SPECIAL.sub(lambda found: f"_x{ord(found[0]):04X}_", text)
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace('"', "&quot;")


def typed_value(kind: int, value: Any) -> tuple[str, str]:
    """A cell's attribute `t` and its value."""
    if kind == xlrd.XL_CELL_TEXT:
        return "str", escaped(value)
    if kind == xlrd.XL_CELL_BOOLEAN:
        return "b", "01"[value]
    if kind == xlrd.XL_CELL_ERROR:
        return "e", xlrd.error_text_from_code[value]
    if not math.isfinite(value):
        return "e", "#NUM!"
    return "n", repr(value).removesuffix(".0")


def sheet_xml(sheet: Any, without_result: set[tuple[int, int]]) -> Iterator[str]:
    """A sheet's values, hidden rows and merged cells."""
    letters = [xlrd.colname(column) for column in range(COLUMNS_MAX)]
    yield "<worksheet><sheetData>"
    for row in range(sheet.nrows):
        cells = []
        for column, (kind, value) in enumerate(zip(sheet.row_types(row), sheet.row_values(row), strict=True)):
            if kind in (xlrd.XL_CELL_EMPTY, xlrd.XL_CELL_BLANK):
                continue
            if row >= ROWS_MAX - 1 or column >= COLUMNS_MAX - 1:
                sys.exit(FULL_SHEET)
            name, text = typed_value(kind, value)
            content = "<f/>" if (row, column) in without_result else f"<v>{text}</v>"
            style = sheet.cell_xf_index(row, column)
            if style >= len(sheet.book.xf_list):
                sys.exit(UNREADABLE)
            cells.append(f'<c r="{letters[column]}{row + 1}" s="{style}" t="{name}">{content}</c>')
        if cells:
            is_hidden = row in sheet.rowinfo_map and sheet.rowinfo_map[row].hidden
            yield f'<row r="{row + 1}" hidden="{int(is_hidden)}">{"".join(cells)}</row>'
    yield "</sheetData><mergeCells>"
    for top, below, left, beyond in sheet.merged_cells:
        yield f'<mergeCell ref="{xlrd.cellname(top, left)}:{xlrd.cellname(below - 1, beyond - 1)}"/>'
    yield "</mergeCells></worksheet>"


def styles_xml(book: Any) -> Iterator[str]:
    """The format codes that the file has, and the format of each style."""
    yield "<styleSheet><numFmts>"
    for each in book.format_list:
        yield f'<numFmt numFmtId="{each.format_key}" formatCode="{escaped(each.format_str)}"/>'
    yield "</numFmts><cellXfs>"
    for style in book.xf_list:
        yield f'<xf numFmtId="{style.format_key}"/>'
    yield "</cellXfs></styleSheet>"


def convert(data: bytes, container: zipfile.ZipFile) -> None:
    """Writes all parts, with one sheet in memory at a time."""

    def write(name: str, pieces: Iterable[str]) -> None:
        with container.open("xl/" + name, "w") as part:
            for piece in pieces:
                part.write(piece.encode())

    placeholders = Placeholders()
    book = xlrd.open_workbook(
        file_contents=data, logfile=sys.stderr, formatting_info=True, ragged_rows=True, on_demand=True
    )
    # Before Excel 97, the encoding of a text depends on its font, which xlrd ignores.
    if book.biff_version < 80:
        sys.exit(UNREADABLE)
    sheets = []
    parts = ['<Relationship Id="styles" Type="/styles" Target="styles.xml"/>']
    for index in range(book.nsheets):
        sheet = book.sheet_by_index(index)
        write(f"{index}.xml", sheet_xml(sheet, placeholders.take(sheet)))
        state = "hidden" if sheet.visibility else "visible"
        sheets.append(f'<sheet name="{escaped(sheet.name)}" state="{state}" r:id="{index}"/>')
        parts.append(f'<Relationship Id="{index}" Type="/worksheet" Target="{index}.xml"/>')
        book.unload_sheet(index)
    write("styles.xml", styles_xml(book))
    write("_rels/workbook.xml.rels", ["<Relationships>", *parts, "</Relationships>"])
    properties = f'<workbookPr date1904="{book.datemode}"/>'
    write(
        "workbook.xml", ['<workbook xmlns:r="relationships">', properties, "<sheets>", *sheets, "</sheets></workbook>"]
    )


def main() -> None:
    """Sets the limits before it reads a byte of the file."""
    kinds = (resource.RLIMIT_CORE, resource.RLIMIT_AS, resource.RLIMIT_FSIZE, resource.RLIMIT_CPU)
    for kind, wanted in zip(kinds, (0, *map(int, sys.argv[1:])), strict=True):
        limit = min(each for each in (wanted, *resource.getrlimit(kind)) if each != resource.RLIM_INFINITY)
        resource.setrlimit(kind, (limit, limit))
    # If the machine runs out of memory, the kernel ends this process and not the server.
    with contextlib.suppress(OSError), open("/proc/self/oom_score_adj", "w", encoding="ascii") as score:
        score.write("1000")
    try:
        with zipfile.ZipFile(sys.stdout.buffer, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as container:
            convert(sys.stdin.buffer.read(), container)
        sys.stdout.buffer.flush()
    except MemoryError:
        sys.exit(TOO_LARGE)
    except OSError as error:
        # An orderly exit would flush again, fail, and change the status.
        os._exit(TOO_LARGE if error.errno == errno.EFBIG else UNREADABLE)


if __name__ == "__main__":
    main()

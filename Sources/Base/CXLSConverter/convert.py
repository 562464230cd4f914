"""Rewrites a workbook of Excel 97 to 2003 (.xls) as the parts of an .xlsx that Kho reads.

    python3 -I convert.py MEMORY_BYTES OUTPUT_BYTES SECONDS LIBRARIES <old.xls >new.xlsx

xlrd parses the file. Numbers keep their stored values and format codes, so the reader of .xlsx decides what they mean.
Kho discards standard error, where xlrd may quote a cell. XLSConverter.swift has a message for each exit status.
It runs on Python 3.9 and later. LIBRARIES is a folder that may have xlrd.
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

# Status 1 is Python's own, for a failure of this script.
NO_LIBRARY = 3
TOO_LARGE = 4
FULL_SHEET = 5
UNREADABLE = 6

sys.path[:0] = sys.argv[4:]
try:
    import xlrd  # type: ignore[import-untyped]
except ImportError:
    sys.exit(NO_LIBRARY)

# The size of a sheet. A spreadsheet drops what lies beyond it when it saves a file as .xls.
ROWS_MAX = 65_536
COLUMNS_MAX = 256
# Characters that XML forbids or changes, and the underscore that would begin the escape of one.
SPECIAL = re.compile("[\x00-\x08\x0b-\x1f\ufffe\uffff]|_(?=x[0-9A-Fa-f]{4})")
SURROGATE = re.compile("[\ud800-\udfff]")
# The error of a cell whose zero may be a text. Words.swift has it too.
DOUBTFUL_ZERO = "#ZERO?"


def tolerate_other_writers() -> None:
    """Has xlrd read what PHPExcel and xlwt write, as spreadsheets do."""
    read = xlrd.compdoc.CompDoc._get_stream

    def within_size(document: Any, data: bytes, base: int, table: Any, sector: int, *stream: int, **named: Any) -> Any:
        # PHPExcel does not end the chain of the small streams, which then runs on into the workbook.
        if named.get("name") == "SSCS":
            last, size = stream
            for _ in range(min((size - 1) // sector, len(table))):
                last = table[last] if last >= 0 else last
            table = [xlrd.compdoc.EOCSID if index == last else after for index, after in enumerate(table)]
        return read(document, data, base, table, sector, *stream, **named)

    xlrd.compdoc.CompDoc._get_stream = within_size
    # xlwt may end a record between the halves of an emoji. `escaped` joins them.
    xlrd.book.unicode = lambda data, encoding: data.decode(encoding, "surrogatepass")


@contextlib.contextmanager
def blaming_the_file() -> Iterator[None]:
    """For the parsing. On a damaged file xlrd raises errors of any type."""
    try:
        yield
    except MemoryError:
        raise
    except Exception:
        sys.exit(UNREADABLE)


def gives_number(tokens: bytes) -> bool:
    """Whether the last token of a formula is arithmetic, or a function such as SUM ([MS-XLS] 2.5.198)."""
    # COUNT, SUM, AVERAGE, MIN, MAX, ABS, INT, ROUND, COUNTA, SUMPRODUCT, SUBTOTAL, SUMIF and COUNTIF.
    functions = {0, 4, 5, 6, 7, 24, 25, 27, 169, 228, 344, 345, 346}
    offset, is_number = 0, False
    while offset < len(tokens):
        token = tokens[offset] if tokens[offset] < 0x20 else tokens[offset] & 0x1F | 0x20
        size = xlrd.formula.szdict[80][token]
        if token == 0x17:
            size = 3 + tokens[offset + 1] * (1 + tokens[offset + 2] % 2)
        elif token == 0x19 and not tokens[offset + 1] & 0x04:
            size = 4
        if size < 1:
            return False
        if token in (0x21, 0x22):
            is_number = int.from_bytes(tokens[offset + size - 2 : offset + size], "little") in functions
        elif token != 0x15:
            is_number = 0x03 <= token <= 0x07 or token in (0x13, 0x1E, 0x1F) or tokens[offset:].startswith(b"\x19\x10")
        offset += size
    return is_number


class Placeholders:
    """Finds formulas whose result is the zero or empty text that a program writes in place of computing it.

    xlrd gives such a result like any other, so this watches the records that xlrd reads ([MS-XLS] 2.4).
    """

    FORMULA = 0x0006
    # The tokens that several cells share. It follows the first of them.
    SHARED_FORMULA = 0x04BC
    # Excel since 2000 and LibreOffice write this record. Libraries that only write files do not.
    RECALC_ID = 0x01C1
    COMPUTE_ON_LOAD = 0x02

    def __init__(self) -> None:
        self.has_engine = False
        # The record of each such formula in the current sheet, by row and column.
        self.cells: dict[tuple[int, int], bytes] = {}
        # Shared tokens, by the token that refers to them.
        self.shared: dict[bytes, bytes] = {}
        self.last_tokens = b""
        read = xlrd.book.Book.get_record_parts

        def watching(book: Any) -> tuple[int, int, bytes]:
            kind, length, data = read(book)
            if kind == self.RECALC_ID:
                self.has_engine = True
            elif kind == self.SHARED_FORMULA:
                self.shared[self.last_tokens] = data[10:]
            elif kind == self.FORMULA:
                self.last_tokens = data[22:]
                if data[6:14] == bytes(8) or (data[6] == 3 and data[12:14] == b"\xff\xff"):
                    self.cells[int.from_bytes(data[0:2], "little"), int.from_bytes(data[2:4], "little")] = data
            return kind, length, data

        xlrd.book.Book.get_record_parts = watching

    def take(self, sheet: Any) -> dict[tuple[int, int], str]:
        """The end of the element of each cell without a result, in the sheet that was just loaded."""
        cells, shared = self.cells, self.shared
        self.cells, self.shared = {}, {}
        if not self.has_engine or sheet.book.user_name != "Calc":
            asking = (cell for cell, data in cells.items() if data[14] & self.COMPUTE_ON_LOAD or not self.has_engine)
            return dict.fromkeys(asking, "><f/>")
        # LibreOffice, which signs as Calc, computes every formula. But it saves a text that it has loaded from an
        # .xlsx as zero.
        return {
            cell: f' t="e"><v>{DOUBTFUL_ZERO}</v>'
            for cell, data in cells.items()
            if sheet.cell_type(*cell) != xlrd.XL_CELL_TEXT and not gives_number(shared.get(data[22:], data[22:]))
        }


def escaped(text: str) -> str:
    """The text for an element or an attribute."""
    if SURROGATE.search(text):
        with blaming_the_file():
            text = text.encode("utf-16le", "surrogatepass").decode("utf-16le")
    text = SPECIAL.sub(lambda found: f"_x{ord(found[0]):04X}_", text)
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace('"', "&quot;")


def typed_value(kind: int, value: Any) -> tuple[str, str]:
    """A cell's attribute `t` and its value."""
    if kind == xlrd.XL_CELL_TEXT:
        return "str", escaped(value)
    if kind == xlrd.XL_CELL_BOOLEAN:
        return "b", "1" if value else "0"
    if kind == xlrd.XL_CELL_ERROR:
        return "e", xlrd.error_text_from_code.get(value, "#N/A")
    if not math.isfinite(value):
        return "e", "#NUM!"
    return "n", repr(value).removesuffix(".0")


def sheet_xml(sheet: Any, without_result: dict[tuple[int, int], str]) -> Iterator[str]:
    """A sheet's values, hidden rows and merged cells."""
    letters = [xlrd.colname(column) for column in range(COLUMNS_MAX)]
    yield "<worksheet><sheetData>"
    for row in range(sheet.nrows):
        cells = []
        values = sheet.row_values(row)
        for column, kind in enumerate(sheet.row_types(row)):
            if kind in (xlrd.XL_CELL_EMPTY, xlrd.XL_CELL_BLANK):
                continue
            if row >= ROWS_MAX - 1 or column >= COLUMNS_MAX - 1:
                sys.exit(FULL_SHEET)
            name, text = typed_value(kind, values[column])
            content = without_result.get((row, column)) or f' t="{name}"><v>{text}</v>'
            style = sheet.cell_xf_index(row, column)
            if style >= len(sheet.book.xf_list):
                sys.exit(UNREADABLE)
            cells.append(f'<c r="{letters[column]}{row + 1}" s="{style}"{content}</c>')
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
    tolerate_other_writers()
    with blaming_the_file():
        book = xlrd.open_workbook(
            file_contents=data, logfile=sys.stderr, formatting_info=True, ragged_rows=True, on_demand=True
        )
    # Before Excel 97, the encoding of a text depends on its font, which xlrd ignores.
    if book.biff_version < 80:
        sys.exit(UNREADABLE)
    sheets = []
    parts = ['<Relationship Id="styles" Type="/styles" Target="styles.xml"/>']
    for index in range(book.nsheets):
        with blaming_the_file():
            sheet = book.sheet_by_index(index)
            without_result = placeholders.take(sheet)
        write(f"{index}.xml", sheet_xml(sheet, without_result))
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
    for index, kind in enumerate(kinds):
        wanted = int(sys.argv[index]) if index else 0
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
        os._exit(TOO_LARGE if error.errno == errno.EFBIG else 1)


if __name__ == "__main__":
    main()

"""Compares a command's output with the text that a page shows for it."""

import re

SPACE = r"[\s\ufeff]*+"
TIME = r"\d\d:\d\d(?::\d\d(?:\.\d++)?)?(?:Z|[+-]\d\d:\d\d)?"
MOMENT = "|".join(
    [
        rf"\d{{4}}-\d\d-\d\d(?:T{TIME}|T[\d-]++Z)?",
        r"\d{8}T\d{6}",  # In the names of files.
        r"\d\d/\d\d/\d{4}",
        r"[A-Z][a-z]{2}, \d\d [A-Z][a-z]{2} \d{4}",  # In HTTP headers.
        rf"(?<![\d.]){TIME}(?!\d)",
    ]
)
UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
# Up to 15 decimal digits are a key or an amount, and so are compared.
HEXADECIMAL_ID = r"(?<![0-9A-Za-z])(?:[0-9a-f]{16,}|(?=\d*[a-f])[0-9a-f]{8,})(?![0-9A-Za-z])"
SHORTENED_ID = r"(?<![\w.:-])[0-9a-f]{4,}…"
NUMBER = r"\d++(?:[.,]\d++)*+"

# What varies between runs: its pattern in a page, and the pattern of what the output may have in its place.
VARYING = [
    (MOMENT, MOMENT),
    (UUID, UUID),
    (HEXADECIMAL_ID, r"[0-9a-f]++"),
    (r"/home/[a-z]+", r"/tmp/kho-by-hand|/home/[a-z]+"),
]


def matches(shown: str, output: str, any_numbers: bool = False) -> bool:
    """Whether the two are equal apart from white space and what varies. In `shown`, … is any text.

    >>> matches("ca07… n1 2026-12-30T13:39:14Z", "9f31…  n1  2027-01-02T00:00:01.5+07:00")
    True
    >>> matches("a … c … e", "a b c d e"), matches("a … c", "a b c d"), matches("", "a warning")
    (True, False, False)
    >>> matches("key 024090000001", "key 024090000002")
    False
    >>> matches("7 rows", "1,000 rows", any_numbers=True), matches("KHO-2003", "KHO-2004", any_numbers=True)
    (True, False)
    """
    varying = [*VARYING, (NUMBER, NUMBER)] if any_numbers else VARYING
    parts = re.sub(SHORTENED_ID, "…", shown).split("…")
    first, *others = (pattern_of(part, varying) for part in parts)
    # Each part in the middle takes its first match. Trying the later ones would take exponential time.
    middle = "".join(f"(?>.*?{part})" for part in others[:-1])
    last = f".*{others[-1]}" if others else ""
    return re.fullmatch(first + middle + last + SPACE, output, re.DOTALL) is not None


def pattern_of(text: str, varying: list[tuple[str, str]]) -> str:
    tokens = "".join(f"({in_page})|" for in_page, _ in varying) + r"KHO-\d+|[^\s\ufeff]"
    return "".join(
        SPACE + (f"(?:{varying[token.lastindex - 1][1]})" if token.lastindex else re.escape(token[0]))
        for token in re.finditer(tokens, text)
    )

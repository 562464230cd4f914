"""The findings of schemathesis that are no faults. All its checks stay on; the last lines count what was excused."""

import atexit
import collections
import math
import re

import schemathesis
from hypothesis import strategies

INVALID_BUT_TAKEN, VALID_BUT_REFUSED, UNDECLARED_METHOD, OTHER_METHODS_ALLOWED = "ST201", "ST202", "ST204", "ST205"
WRITES = {"PUT", "PATCH", "DELETE"}
excused = collections.Counter()
# Files are drawn as text: schemathesis' own validator fails at times on the wrapper that it has for bytes.
schemathesis.openapi.format("binary", strategies.text())


@schemathesis.hook
def filter_query(context, query):
    """In a URL, a list of one empty name looks like an empty list, which is allowed."""
    return not query or query.get("fields") not in ("", [""])


@schemathesis.hook
def before_call(context, case, kwargs):
    """The coverage phase takes If-Match: 0 for valid, against the pattern. No body would get past that."""
    if case.meta and getattr(case.meta.phase.data, "parameter", None) == "X-JWT-Assertion":
        return  # A changed case would get back the token that it leaves out.
    # Only a request with a valid position waits, and then for 1 s at most.
    if case.query and len(str(case.query.get("since"))) == 800 and case.query.get("wait") in range(2, 26):
        case.query["wait"] = 1
    if case.headers and case.headers.get("If-Match") == "0":
        del case.headers["If-Match"]
        if case.headers.get("If-None-Match") == "*":
            del case.headers["If-None-Match"]


@schemathesis.hook
def filter_failure(context, failure, case, response):
    reason = excuse(failure, case, response)
    if reason:
        excused[reason] += 1
    return not reason


@atexit.register
def report():
    for reason, count in excused.most_common():
        print(f"excused {count}: {reason}")


def excuse(failure, case, response):
    is_by_nginx = b"<center>nginx" in response.content
    # A URL that alone fills the 16 KiB of a request's head gets 431.
    if len(response.request.url) > {414: 8192, 431: 16384}.get(response.status_code, math.inf):
        is_expected = failure.code in (INVALID_BUT_TAKEN, VALID_BUT_REFUSED) or is_by_nginx
        return "a URL has at most 8 KiB" if is_expected else None
    if response.status_code == 413 and len(response.request.body or "") > 8 << 20:
        return "a body has at most 8 MiB" if failure.code in (INVALID_BUT_TAKEN, VALID_BUT_REFUSED) else None
    if failure.code == VALID_BUT_REFUSED and "application/problem+json" in response.headers.get("content-type", []):
        return beyond_schemas(response.json(), case)
    if failure.code == UNDECLARED_METHOD and failure.method == "TRACE" and is_by_nginx:
        return "nginx itself refuses TRACE, without Allow"
    if failure.code == INVALID_BUT_TAKEN and is_bad_field_under_false_condition(failure, response):
        return "a condition is evaluated before the content (RFC 9110, 13.2.1)"
    options = case.body if isinstance(case.body, dict) else {}
    has_empty_by = re.search(r"/count\?(.*&)?by=(&|$)", response.request.url) or options.get("by") == ""
    if failure.code == INVALID_BUT_TAKEN and has_empty_by:
        return "an empty by is none" if re.findall(r"violates `(\w+)`", failure.message) == ["enum"] else None
    if failure.code == INVALID_BUT_TAKEN and case.path.endswith("/files"):
        broken = re.findall(r"violates `(\w+)`(?: at (\S+))?", failure.message)
        empty = [name for name, value in options.items() if value in ("", [""])]
        is_lost = broken and all(
            rule == "type" or place == "/properties/file" or place.removesuffix("/items").split("/")[-1] in empty
            for rule, place in broken
        )
        return "a form has no types: numbers are text, lists are repeated, empty is unset" if is_lost else None
    if failure.code == INVALID_BUT_TAKEN:
        broken = re.findall(r"violates `(\w+)`(?: at (\S+))?", failure.message)
        is_by_coverage = failure.message.rstrip().endswith("in body - fields -> money: Incorrect type")
        if is_by_coverage or (broken and all(rule == "type" and "/money" in place for rule, place in broken)):
            return "a decimal may be a number too" if type(case.body["fields"]["money"]) in (int, float) else None
    is_forbidden = (
        failure.code == UNDECLARED_METHOD and failure.method in WRITES and response.status_code in (400, 403, 415)
    )
    is_offered = (
        failure.code == OTHER_METHODS_ALLOWED
        and not failure.missing_methods
        and set(failure.undocumented_methods) == WRITES
    )
    if (is_forbidden or is_offered) and case.path.endswith("/records/{key}"):
        return "a reader's document has no writes, but they exist and are not refused with 405"
    return None


def is_bad_field_under_false_condition(failure, response):
    """A write whose only fault is a field that is too long or missing, and whose condition is false."""
    request = response.request
    if not any(name in request.headers for name in ("If-Match", "If-None-Match")) or response.status_code != 412:
        return False
    broken = re.findall(r"violates `(\w+)`(?: at (\S+))?", failure.message)
    rules = ("maxLength", "required")
    is_of_field = all(rule in rules and place.startswith("/properties/fields/") for rule, place in broken)
    return bool(broken) and is_of_field and response.json()["code"] == "KHO-3001"


def beyond_schemas(problem, case):
    """Why a request that fits its schema is rightly refused."""
    code, words = problem["code"], problem.get("detail", "") + problem.get("rule", "")
    if code == "KHO-3001":
        return "the condition of a write is false"
    if code == "KHO-3003":
        return "a filter has a syntax"
    if code == "KHO-3004" and case.path.endswith("/changes"):
        return "a position comes from an earlier answer"
    if code == "KHO-3004" and words.startswith("with order"):
        return "a page token comes from an earlier answer"
    if words.startswith("by: the field has over"):
        return "a count has at most 1,000 groups"
    if words.startswith("by: a count that selects by personal data"):
        return "a selection by personal data allows fewer groups"
    if code == "KHO-3009" or words.startswith(("order is one field", "by must be a bool")):
        return "orders and groups have limits, and take only some kinds"
    if code == "KHO-3007" and case.path.endswith("/files"):
        return "random bytes are no table"
    if "normalisation form C" in words or "characters of Unicode" in words:
        return "texts have assigned characters only, in normalisation form C"
    if "longer than the field allows" in words or "must have 1 to 507 bytes" in words:
        return "maxLength counts characters, and limits count bytes"
    if case.path == "/preview" and code == "KHO-3005":
        return "the body of a preview depends on its verb"
    if case.path == "/batch" and (code == "KHO-3002" or "more than 64 bits" in words):
        return "the fields of a batch depend on each operation's dataset"
    if case.path == "/batch" and "name the same record" in words:
        return "a batch names a record once"
    return None

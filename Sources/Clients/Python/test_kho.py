"""The vectors of KHO/1, which every client passes, and what this one does without a cluster: `python3 -m unittest`."""

import datetime
import decimal
import json
import os
import pathlib
import random
import struct
import unittest
from unittest import mock

import kho
from kho import _answers, _attempt, _checksum, _dialling, _errors, _frames, _records, _requests

VECTORS = pathlib.Path(__file__).resolve().parents[3] / "Tests" / "Vectors"
OPCODES = {
    name: getattr(_frames, name)
    for name in (
        "HELLO BIND PING CANCEL OPEN_SESSION DESCRIBE GET MULTIGET SCAN SCAN_CREDIT COUNT "
        "PUT UPDATE DELETE BATCH WATCH CHANGES MATCH MATCHED "
        "WELCOME BOUND PONG SESSION DESCRIPTION RECORD RECORDS SCAN_BATCH COUNTED WRITTEN GOAWAY ERROR"
    ).split()
}
ERRORS = {
    "UNSUPPORTED_VERSION": 1004,
    "FRAME_TOO_LARGE": 1003,
    "BAD_CHECKSUM": 1002,
    "BAD_BODY": 1008,
    "UNSUPPORTED_FLAG": 1005,
    "UNKNOWN_OPCODE": 1006,
    "OUT_OF_ORDER": 1007,
}


def vectors(name):
    return json.loads((VECTORS / "codec" / f"{name}.json").read_text(encoding="utf-8"))


def u16(data):
    return len(data).to_bytes(2, "big") + data


# --- Requests: from a vector's value to the body ---


def preamble(value):
    said = value.get("preamble", {})
    texts = said.get("context", {})
    context = [texts.get(name, "").encode() for name in ("purpose", "caseNumber", "endUser")]
    context[1] = context[1] or texts.get("case", "").encode()
    age = said.get("staleMilliseconds")
    rest = _requests.encode_preamble(said.get("dataset", 0), age and age / 1000, said.get("fields"), context)
    return said["handle"].to_bytes(4, "big") + rest


def selection(value):
    said = value.get("selection", {})
    return _requests.encode_selection(
        said.get("prefix", ""), said.get("from", ""), said.get("to"), said.get("filter", "")
    )


def from_text(text, kind):
    return {
        "bool": lambda: text == "true",
        "int64": lambda: int(text),
        "double": lambda: float(text),
        "decimal": lambda: decimal.Decimal(text),
        "date": lambda: datetime.date.fromisoformat(text),
        "timestamp": lambda: datetime.datetime.fromisoformat(text),
        "string": lambda: text,
        "bytes": lambda: bytes.fromhex(text),
        "list": lambda: text.split("|"),
    }[kind]()


def value_of(said):
    if "state" in said:
        return None if said["state"] == "null" else kho.Hidden(said["state"])
    return from_text(said["text"], said["kind"])


def operation(said):
    fields = [
        (each["id"], *_records.encode_value(value_of(each), each.get("kind", ""), each.get("scale", 0)))
        for each in said.get("fields", [])
    ]
    kind = {"put": 1, "update": 2, "delete": 3, "erase": 4}[said["kind"]]
    return _requests.encode_operation(kind, said["dataset"], said["key"], said.get("condition"), fields)


def write(value):
    operations = [operation(each) for each in value["operations"]]
    return (
        preamble(value)
        + struct.pack(">QQH", value["session"], value["sequence"], len(operations))
        + b"".join(operations)
        + (value["describedAt"].to_bytes(8, "big") if "describedAt" in value else b"")
    )


def token(value):
    return u16(bytes.fromhex(value.get("token", "")))


REQUESTS = {
    "HELLO": lambda v: _requests.encode_hello(
        v["client"], v["clientVersion"], v["versions"], v["features"], v["frameBytes"]
    ),
    "BIND": token,
    "PING": lambda v: v["number"].to_bytes(8, "big"),
    "CANCEL": lambda v: b"",
    "OPEN_SESSION": lambda v: v["handle"].to_bytes(4, "big"),
    "DESCRIBE": lambda v: preamble(v) + u16(v["code"].encode()) + v["after"].to_bytes(4, "big"),
    "GET": lambda v: preamble(v) + _requests.encode_key(v["key"]),
    "MULTIGET": lambda v: (
        preamble(v) + len(v["keys"]).to_bytes(2, "big") + b"".join(u16(k.encode()) for k in v["keys"])
    ),
    "SCAN": lambda v: (
        preamble(v)
        + selection(v)
        + struct.pack(">IHH", v["limit"], v["batchRecords"], v["credit"])
        + token(v)
        + _requests.encode_column(v.get("order", ""))
    ),
    "SCAN_CREDIT": lambda v: v["batches"].to_bytes(2, "big"),
    "COUNT": lambda v: preamble(v) + selection(v) + token(v) + _requests.encode_column(v.get("group", "")),
    "MATCH": lambda v: preamble(v) + _requests.encode_match(v["key"], [(e["name"], e["text"]) for e in v["values"]]),
    "WATCH": lambda v: (
        preamble(v)
        + _requests.encode_watch(
            v["prefix"], v["fromNow"], v["waitMilliseconds"], v["rows"], bytes.fromhex(v["position"])
        )
    ),
    "PUT": write,
    "UPDATE": write,
    "DELETE": write,
    "BATCH": write,
}


# --- Answers: from the body to a vector's value ---


def info(data):
    names = "appliedIndex", "policyIndex", "stalenessMilliseconds", "schemaVersion", "disclosure"
    return {name: value for name, value in zip(names, _answers.Info.decoded(data), strict=True) if value}


def record_bytes(data, found):
    return None if found is None else data[found[0] : found[1]].hex()


def record(data):
    return {"info": info(data), "record": record_bytes(data, _answers.decode_found(data, 32)[0])}


def records(data):
    found, place = [], 34
    for _ in range(int.from_bytes(data[32:34], "big")):
        one, place = _answers.decode_found(data, place)
        found.append(record_bytes(data, one))
    return {"info": info(data), "records": found}


def scan_batch(data):
    batch = _answers.Batch.decoded(data)
    rows = [{"key": key.decode(), "record": data[start:end].hex()} for key, start, end in batch.rows]
    progress = ("more", "complete", "paused")[batch.progress]
    return {"info": info(data), "rows": rows, "progress": progress, "token": batch.token.hex()}


def changes(data):
    _, begins, found, whole, position = _answers.decode_changes(data)
    rows = [{"key": key, "record": record_bytes(data, place)} for key, place in found]
    return {"info": info(data), "begins": begins, "rows": rows, "whole": whole, "position": position.hex()}


def welcome(data):
    said = _answers.Welcome.decoded(data)
    value = {
        "version": said.version,
        "features": said.features,
        "frameBytes": said.frame_bytes,
        "requestsInFlight": said.streams,
        "handles": said.handles,
        "node": said.node,
        "nodeVersion": said.node_version,
        "cluster": said.cluster,
        "clusterID": said.cluster_id.hex(),
        "time": said.time,
    }
    return value | ({"queryNodes": list(said.query_nodes)} if said.query_nodes else {})


def description(data):
    _, datasets, more = _answers.decode_description(data)
    return {"info": info(data), "datasets": [dataset(each) for each in datasets], "more": more}


def dataset(seen):
    return {
        "id": seen.number,
        "code": seen.code,
        "name": seen.name,
        "owner": seen.owner,
        "keyName": seen.key_name,
        "actions": int(seen.actions),
        "fields": [(each.number, each.name, each.title, each.kind, each.scale, each.required) for each in seen.fields],
        "writeOnly": [each.number for each in seen.fields if each.write_only],
        "changes": seen.keeps_changes,
        "orders": list(seen.orders),
    }


def error(data):
    said = _answers.decode_error(data)
    value = {"number": said.number, "english": said.args[0], "vietnamese": said.vietnamese, "retry": said._retry}
    value["retryAfterMilliseconds"] = round(said._retry_after * 1000)
    for name in ("operation", "field", "rule", "position"):
        if getattr(said, name) is not None:
            value[name] = getattr(said, name)
    return value


def counted(data):
    _, total, rest, groups = _answers.decode_counted(data, True)
    value = {"info": info(data), "records": total, "token": rest.hex()}
    groups = [({"date": str(one)} if isinstance(one, datetime.date) else one, count) for one, count in groups]
    return value | ({"groups": [{"value": one, "records": count} for one, count in groups]} if groups else {})


def bound(data):
    body = _answers.Body(data)
    return {"handle": body.number(4), "principal": body.text()}


def session(data):
    body = _answers.Body(data)
    return {"session": body.number(8), "answers": body.number(4), "idleMilliseconds": body.number(8)}


ANSWERS = {
    "WELCOME": welcome,
    "BOUND": bound,
    "PONG": lambda data: {"number": _answers.Body(data).number(8)},
    "GOAWAY": lambda data: {"reason": _answers.Body(data).number(2)},
    "SESSION": session,
    "DESCRIPTION": description,
    "RECORD": record,
    "RECORDS": records,
    "SCAN_BATCH": scan_batch,
    "COUNTED": counted,
    "MATCHED": lambda data: {"info": info(data), "yes": _answers.decode_matched(data).is_yes},
    "CHANGES": changes,
    "WRITTEN": lambda data: {"info": info(data), "index": int.from_bytes(data[32:40], "big")},
    "ERROR": error,
}


def expected(opcode, value):
    """The vector's value in the terms of this client."""
    if opcode == "DESCRIPTION":
        value = value | {"datasets": [expected_dataset(each) for each in value["datasets"]]}
    if opcode == "BOUND":
        # It binds a token again when the node says that the handle has ended.
        value = {name: one for name, one in value.items() if name != "ends"}
    if opcode == "ERROR":
        text = ": ".join(filter(None, (value["english"], value["path"], value["detail"])))
        value = {name: one for name, one in value.items() if name not in ("class", "path", "detail")} | {
            "english": text
        }
    return value


def expected_dataset(said):
    names = "id", "code", "name", "owner", "keyName", "actions"
    fields = [
        (each["id"], each["name"], each["title"], each["kind"], each.get("scale", 0), each.get("required", False))
        for each in said.get("fields", [])
    ]
    more = {"writeOnly": said.get("writeOnly", []), "changes": said.get("summary", {}).get("changes", False)}
    more["orders"] = said.get("summary", {}).get("orders", [])
    return {name: said[name] for name in names} | {"fields": fields} | more


class Vectors(unittest.TestCase):
    def test_frames(self):
        count = 0
        for name in ("connection", "describe", "indexes", "read", "scan", "watch", "write", "error"):
            for vector in vectors(name):
                opcode, data = vector["opcode"], bytes.fromhex(vector["hex"])
                with self.subTest(vector["description"]):
                    splitter = _frames.Splitter()
                    splitter.bytes_max = 8 << 20
                    splitter.feed(data)
                    number, flags, stream, body = splitter.next()
                    self.assertEqual(
                        (number, flags, stream), (OPCODES[opcode], vector.get("flags", 0), vector["stream"])
                    )
                    if opcode in ANSWERS:
                        self.assertEqual(ANSWERS[opcode](body), expected(opcode, vector["value"]))
                    elif "trailingBytes" not in vector and not flags:
                        made = _frames.encode_frame(number, stream, REQUESTS[opcode](vector["value"]))
                        self.assertEqual(made.hex(), vector["hex"])
                    count += 1
        self.assertGreater(count, 50)

    def test_malformed(self):
        seen = set()
        for vector in vectors("malformed"):
            data = bytes.fromhex(vector["hex"])
            with self.subTest(vector["description"]):
                splitter = _frames.Splitter()
                splitter.bytes_max = 8 << 20
                splitter.feed(data)
                try:
                    frame = splitter.next()
                    if frame is None:
                        found = "INCOMPLETE"
                    elif frame[0] & 0x80 and frame[0] != 0xC0:
                        name = next(name for name, opcode in OPCODES.items() if opcode == frame[0])
                        ANSWERS[name](frame[3])
                        found = "nothing"
                    else:
                        # A request, which a client does not read.
                        continue
                except _errors.Violation as violation:
                    found = next(name for name, number in ERRORS.items() if number == violation.number)
                self.assertEqual(found, vector["error"])
                seen.add(found)
        self.assertEqual(seen, {"UNSUPPORTED_VERSION", "FRAME_TOO_LARGE", "BAD_CHECKSUM", "INCOMPLETE", "BAD_BODY"})

    def test_records(self):
        for vector in vectors("records"):
            with self.subTest(vector["description"]):
                data = bytes.fromhex(vector["hex"])
                names = {each["id"]: str(each["id"]) for each in vector["fields"]}
                found = _records.decode_record(
                    vector["key"].encode(), data, 0, len(data), names, dict.fromkeys(names.values())
                )
                self.assertEqual(found, {str(each["id"]): value_of(each) for each in vector["fields"]})
                self.assertEqual((found.key, found.index), (vector["key"], vector["modifiedAt"]))
                self.assertEqual(found.version, vector.get("version", found.index))
                self.assertEqual(found.changed is None, vector["filtered"])
                if found.index:
                    self.assertEqual(round(found.changed.timestamp() * 1000), vector["modifiedTime"])

    def test_connections(self):
        scripts = sorted((VECTORS / "session").glob("client-*.txt"))
        self.assertTrue(scripts)
        for script in scripts:
            lines = [line.split("#")[0].strip() for line in script.read_text(encoding="utf-8").splitlines()]
            lines = [line for line in lines if line]
            self.assertEqual(lines.pop(0), "client")
            state = _frames.State()
            for line in lines:
                with self.subTest(script.name, line=line):
                    self.follow(state, *(part.split() for part in f"{line} → ".split("→")[:2]))

    def follow(self, state, words, answer):
        what = words[0]
        if what == "welcomed":
            state.welcomed(int(words[1]))
        elif what == "open":
            self.assertEqual(str(state.open() or "none"), answer[0])
        elif what == "finish":
            state.finish(int(words[1]))
        elif what == "drained":
            self.assertEqual(state.drained, words[1] == "yes")
        else:
            opcode = OPCODES[words[1]] if words[1] in OPCODES else int(words[1], 16)
            try:
                found = [state.receive(opcode, int(words[3], 16) if len(words) > 3 else 0, int(words[2]))]
            except _errors.Violation as violation:
                found = ["violation", next(name for name, number in ERRORS.items() if number == violation.number)]
            self.assertEqual(found, answer)


class Checksums(unittest.TestCase):
    def test_of_any_length(self):
        self.assertEqual(_checksum.crc32c(b"123456789"), 0xE3069283)
        seed = int.from_bytes(os.urandom(4), "big")
        print("seed", seed)
        chance = random.Random(seed)
        for length in (0, 1, 2, 3, 1024, 1025, 1095, 1096, 1097, *(chance.randrange(1024, 20_000) for _ in range(8))):
            data = chance.randbytes(length)
            register = 0xFFFFFFFF
            for byte in data:
                register ^= byte
                for _ in range(8):
                    register = register >> 1 ^ (0x82F63B78 if register & 1 else 0)
            self.assertEqual(_checksum.crc32c(data), register ^ 0xFFFFFFFF, f"{length} bytes")
            cut = chance.randrange(length + 1)
            self.assertEqual(_checksum.crc32c(data[cut:], _checksum.crc32c(data[:cut])), register ^ 0xFFFFFFFF)


class Callers(unittest.TestCase):
    def test_an_agreement_out_of_force_is_named(self):
        def refusal(rest):
            caller = kho.Caller(mock.Mock(), b"", (b"", b"", b""))
            caller._ask = lambda *_: bytes(_answers.Info.SIZE + 3) + rest
            caller._bound = lambda _: _attempt.Route(None, 1, "consumer/a/b")
            self.assertEqual(caller.describe("d", deadline=1), [])
            with self.assertRaises(kho.Denied) as raised:
                caller._newest("d", None, None)
            return str(raised.exception)

        self.assertIn("agreement for dataset 'd' is suspended", refusal(bytes(12) + b"\2"))
        for rest in b"", bytes(12) + b"\5":
            self.assertIn("there is no dataset 'd'", refusal(rest))

    def test_a_long_purpose_is_cut_and_a_long_case_refused(self):
        caller = kho.Caller(mock.Mock(), b"", (b"", b"", b""))
        self.assertEqual(caller.stating("ệ" * 67)._context[0].decode(), "ệ" * 66)
        self.assertRaises(kho.Invalid, caller.stating, case="x" * 201)


class Arguments(unittest.TestCase):
    """What cannot be asked is refused before anything is sent, with words that say why."""

    def refused(self, text, call, *arguments, **named):
        with self.assertRaisesRegex(kho.Invalid, text):
            call(*arguments, **named)

    def test_values(self):
        self.refused("time zone", _records.encode_value, datetime.datetime(2026, 1, 1), "timestamp", 0)
        self.refused("range", _records.encode_value, 1 << 63, "int64", 0)
        self.refused("range", _records.encode_value, decimal.Decimal("1e30"), "decimal", 2)
        self.refused("withheld", _records.encode_value, kho.WITHHELD, "string", 0)
        self.refused("surrogate", _records.encode_value, "\ud800", "string", 0)
        self.refused("type set", _records.encode_value, set(), "list", 0)
        self.refused("each a text", _records.encode_value, ["a", 1], "list", 0)
        # More places than the field has: what it is, for the node to judge. Zeros at the end are no places.
        self.assertEqual(
            _records.encode_value(decimal.Decimal("1.500"), "decimal", 2), (4, b"\2" + (150).to_bytes(8, "big"))
        )
        self.assertEqual(
            _records.encode_value(decimal.Decimal("1.005"), "decimal", 2), (4, b"\3" + (1005).to_bytes(8, "big"))
        )
        self.assertEqual(_records.encode_value(decimal.Decimal("0e99"), "decimal", 2), (4, b"\2" + bytes(8)))
        self.assertEqual(_records.encode_value(7, "decimal", 1), (4, b"\1" + (70).to_bytes(8, "big")))
        # Typed with marks of their own, as some keyboards do.
        self.assertEqual(_requests.encode_key("Ba\u0306\u0301c"), u16("Bắc".encode()))

    def test_places(self):
        self.refused("508 bytes; at most 507", _requests.encode_key, "k" * 508)
        self.refused("at least one byte", _requests.encode_key, "")
        self.refused("host:port", _dialling.split_address, "localhost")
        self.refused("host:port", _dialling.split_address, "localhost:99999")
        self.assertEqual(_dialling.split_address("[::1]:7400"), ("::1", 7400))
        self.refused("'absent'", _requests.encode_operation, 1, 1, "k", "maybe", [])
        self.refused("'absent'", _requests.encode_operation, 1, 1, "k", True, [])
        self.refused("seconds", _requests.encode_preamble, 1, 0)

    def test_files(self):
        files = {"certificate": "no-such.crt", "key": "no-such.key", "authority": "no-such-ca.crt"}
        self.refused("no-such.crt: No such file", kho.Client, ["localhost:7400"], **files)
        files = dict.fromkeys(files, __file__)
        self.refused("no certificate in the form PEM", kho.Client, "localhost:7400", **files)


if __name__ == "__main__":
    unittest.main()

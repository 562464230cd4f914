"""The client does what a Python programmer expects of its types, or says what to write instead."""

import copy
import datetime
import decimal
import enum
import json
import pickle

import kho
from kho import _answers
from test_changes import Scripted


class Habits(Scripted):
    def record(self):
        self.script = [lambda _: self.batch(["07600"], 1)]
        return next(self.client.scan("d"))

    def test_a_hidden_value_is_neither_true_nor_false_nor_none(self):
        for hidden in (kho.WITHHELD, kho.MASKED):
            self.assertRaisesRegex(TypeError, "neither true nor false", bool, hidden)
            self.assertNotIn(hidden, (None, False, "", 0))

    def test_a_record_keeps_its_key(self):
        record = self.record()
        self.assertEqual(repr(record), "Record(key='07600', fields={'name': 'a', 'owner': 'b'})")
        for other in (record.copy(), copy.deepcopy(record), pickle.loads(pickle.dumps(record))):
            self.assertEqual((other, other.key, other.index, other.changed), (record, "07600", 5, record.changed))
            other["name"] = "c"
        self.assertEqual(json.dumps(record), '{"name": "a", "owner": "b"}')
        self.assertEqual(repr(kho.Record(a=1).copy()), "Record(key=None, fields={'a': 1})")

    def test_a_misspelt_field_names_the_fields(self):
        record = self.record()
        with self.assertRaises(KeyError) as caught:
            record["nmae"]
        self.assertEqual(caught.exception.args, ("nmae",))
        self.assertIn("['name', 'owner']; its key is record.key", caught.exception.__notes__[0])
        self.assertIsNone(record.get("nmae"))

    def test_a_misspelt_dataset_is_named(self):
        self.description = lambda: self.info() + bytes(3)
        for call in (lambda: self.client.get("ax", "k"), lambda: self.client.delete("ax", "k")):
            self.assertRaisesRegex(kho.Denied, "KHO-2003 .* no dataset 'ax'", call)

    def test_a_text_is_no_list(self):
        self.assertRaisesRegex(kho.Invalid, r"write keys=\[", self.client.get_many, "d", "07600")
        self.assertRaisesRegex(kho.Invalid, r"write fields=\[", self.client.get, "d", "k", fields="name")
        self.assertRaisesRegex(kho.Invalid, r"write fields=\[", self.client.scan, "d", fields="name")

    def test_class_and_sensitivity_have_names_and_stay_numbers(self):
        (dataset,) = self.client.describe("d")
        self.assertIs(dataset.sharing, kho.Sharing.OPEN)
        self.assertIs(dataset.fields[0].sensitivity, kho.Sensitivity.PUBLIC)
        self.assertEqual((f"{dataset.sharing}", json.dumps(dataset.fields[0].sensitivity)), ("1", "1"))
        self.assertEqual(_answers._member(kho.Sharing, 9), 9)

    def test_quote(self):
        hanoi = datetime.timezone(datetime.timedelta(hours=7))
        for value, literal in [
            ("x' OR name <> '", "'x'' OR name <> '''"),
            ("", "''"),
            (enum.Enum("Status", {"OPEN": "mở"}, type=str).OPEN, "'mở'"),
            (True, "TRUE"),
            (-7, "-7"),
            (1e20, "1e+20"),
            (decimal.Decimal("1.5E+3"), "1500"),
            (decimal.Decimal("-12.500"), "-12.5"),
            (decimal.Decimal("10.00"), "10"),
            (datetime.date(2026, 12, 31), "'2026-12-31'"),
            (datetime.datetime(2026, 12, 31, 15, 0, 0, 1999, hanoi), "'2026-12-31T08:00:00.001Z'"),
            (b"\x00\xff", "'00ff'"),
            (["a'", "b"], "('a''', 'b')"),
            ({1}, "(1)"),
        ]:
            self.assertEqual(kho.quote(value), literal)
        for value, reason in [
            (None, "IS NULL"),
            (kho.WITHHELD, "withheld"),
            ([], "at least one"),
            ([["a"]], "type list"),
            (float("nan"), "range"),
            (1 << 63, "range"),
            (decimal.Decimal("1e999999"), "range"),
            (datetime.datetime(2026, 1, 1), "time zone"),
        ]:
            self.assertRaisesRegex(kho.Invalid, reason, kho.quote, value)

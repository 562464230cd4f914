"""Questions that a scripted node answers with yes or no."""

import datetime
import decimal

import kho
from kho import _frames, _records
from test_changes import Scripted, error
from test_reload import text


class Matches(Scripted):
    def test_values_become_the_texts_that_a_node_reads(self):
        hanoi = datetime.timezone(datetime.timedelta(hours=7))
        for value, expected in [
            (None, ""),
            (float("nan"), ""),
            ("'O'", "'O'"),
            (True, "true"),
            (-7, "-7"),
            (100.0, "100"),
            (1e-7, "0.0000001"),
            (decimal.Decimal("12.500"), "12.5"),
            (datetime.date(990, 4, 30), "0990-04-30"),
            (datetime.datetime(1990, 4, 30), "1990-04-30"),
            (datetime.datetime(1990, 4, 30, tzinfo=hanoi), "1990-04-29T17:00:00.000Z"),
            (b"\0\xff", "00ff"),
            (["a", "b"], "a|b"),
        ]:
            self.assertEqual(_records.question_text(value), expected)

    def test_what_cannot_be_asked_is_not_sent(self):
        refused = kho.WITHHELD, ["x|y"], {"x"}, "x" * 1001, float("inf"), datetime.datetime(1990, 4, 30, 8), object()
        for values in [{}, dict.fromkeys(map(str, range(256))), *({"name": each} for each in refused)]:
            self.assertRaises(kho.Invalid, self.client.match, "d", "k", values)
        self.assertEqual(self.described, 0)

    def test_a_question_names_undescribed_fields_and_is_answered_once(self):
        bodies = []

        def no(body):
            bodies.append(body)
            self.rename()
            return _frames.MATCHED, self.info()[:24] + (99).to_bytes(8, "big") + b"\0"

        self.script = [no, lambda _: (_frames.MATCHED, self.info() + b"\1")]
        answer = self.client.stating(case="HS-1").match_answer("d", "e\u0301", {"other": "a\u0301"})
        self.assertEqual((bool(answer), answer.disclosure), (False, 99))
        self.assertTrue(bodies[0].endswith(text("HS-1") + text("é") + b"\0\1" + text("other") + text("á")))
        self.assertIs(self.client.dataset("d").match("k", {"other": None}), True)

    def test_a_refusal_is_not_retried(self):
        self.script = [lambda _: error(4004, 8), lambda _: error(3015, 6)]
        for number, raised in (4004, kho.Unavailable), (3015, kho.Invalid):
            self.assertRaisesRegex(raised, f"KHO-{number}", self.client.match, "d", "k", {"name": "x"})

"""DataFrames, and the values of numpy and pandas."""

import datetime
import decimal
import io

import kho
from case import VALUES, Case


class Frames(Case):
    def test_a_frame_has_the_fields_types_and_is_written_back_unchanged(self):
        before, frame = self.scan(), self.owner.dataset(self.code).dataframe()
        self.assertEqual((frame.index.name, list(frame.index)), ("key", list(before)))
        self.assertEqual(frame.loc["01", "string"], "07600")
        times = ["datetime64[s]", "datetime64[ms, UTC]"]
        for each in (frame, self.owner.dataframe(self.code, prefix="none")):
            types = ["string", "boolean", "Int64", "Float64", "object", *times, "object", "object"]
            self.assertEqual(list(map(str, each.dtypes)), types)
        cells = [(key, {name: frame.at[key, name] for name in VALUES}) for key in frame.index]
        for rows in (frame.to_dict("index").items(), frame.iterrows(), cells):
            self.owner.batch(kho.Put(self.code, key, fields) for key, fields in rows)
            self.assertEqual(self.scan(), before)
        where = f"int64 IN {kho.quote(frame['int64'].dropna().unique())}"
        self.assertEqual(self.owner.dataframe(self.code, where=where, fields=["bool"]).shape, (5, 1))

    def test_withheld_is_no_gap(self):
        self.grant(where="bool = TRUE")
        self.grant("b", fields=["string"])
        frame = self.reader.dataframe(self.code)
        self.assertIs(frame.loc["00", "int64"], kho.WITHHELD)
        self.assertRaises(TypeError, frame["int64"].sum)
        self.assertRaisesRegex(kho.Invalid, "withheld", self.owner.put, self.code, "00", frame.loc["00"])
        self.assertEqual(frame.mask(frame.isin([kho.WITHHELD]))["int64"].sum(), -1)

    def test_a_file_with_gaps(self):
        import pandas

        file = io.StringIO("key,string,int64,decimal,date\na,x,5,19.99,2026-12-31\nb,,,,\n")
        frame = pandas.read_csv(file, index_col="key", parse_dates=["date"])
        self.owner.batch(kho.Put(self.code, key, fields) for key, fields in frame.to_dict("index").items())
        found = [list(each.values()) for each in self.owner.get_many(self.code, frame.index, fields=frame.columns)]
        self.assertEqual(found, [["x", 5, decimal.Decimal("19.99"), datetime.date(2026, 12, 31)], [None] * 4])

    def test_a_value_of_numpy_is_exact_or_refused(self):
        import numpy

        for name, value, expected in [
            ("int64", numpy.uint8(5), 5),
            ("bool", numpy.True_, True),
            ("double", numpy.float32(0.1), 0.1),
            ("date", numpy.datetime64("2026-12-31", "ns"), datetime.date(2026, 12, 31)),
            ("date", numpy.datetime64("NaT", "s"), None),
            ("list", numpy.array(["a", "b"]), ["a", "b"]),
        ]:
            self.owner.put(self.code, numpy.str_("k"), {name: value})
            self.assertEqual(self.owner.get(self.code, "k")[name], expected)
        for name, values in {
            "int64": [numpy.uint64(2**63), 1.5, 2.0**53, numpy.timedelta64(1, "ns"), numpy.datetime64("20000")],
            "decimal": [0.1 + 0.2, 1.005, 1e16, numpy.inf],
            "string": [numpy.int64(7600)],
            "date": [numpy.datetime64("2026-12-31T08")],
            "timestamp": [numpy.datetime64("2026-12-31T08"), numpy.datetime64("2026-12-31T00")],
        }.items():
            for value in values:
                self.assertRaisesRegex(kho.Invalid, name, self.owner.put, self.code, "k", {name: value})

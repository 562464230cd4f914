"""Times, days and numbers as Python, numpy and pandas have them."""

from __future__ import annotations

import datetime
import sys
from typing import Any, Final

from ._errors import Invalid

_EPOCH: Final = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)
DAYS: Final = datetime.date(1970, 1, 1).toordinal()


def moment_of(milliseconds: int) -> datetime.datetime:
    return _EPOCH + datetime.timedelta(milliseconds=milliseconds)


def milliseconds_of(moment: datetime.datetime) -> int:
    if moment.tzinfo is None:
        raise Invalid("a time needs its time zone: datetime.now(timezone.utc)")
    return (moment - _EPOCH) // datetime.timedelta(milliseconds=1)


def read_int(data: bytes) -> int:
    return int.from_bytes(data, "big", signed=True)


def read_date(data: bytes) -> datetime.date:
    return datetime.date.fromordinal(DAYS + int.from_bytes(data, signed=True))


def plain_value(value: Any) -> Any:
    """A value of numpy or pandas as one of Python; any other as it is. Neither is imported for this."""
    numpy, pandas = sys.modules.get("numpy"), sys.modules.get("pandas")
    package = type(value).__module__.partition(".")[0]
    if package == "pandas" and pandas:
        if value is pandas.NA or value is pandas.NaT:
            return None
        return value.to_pydatetime(warn=False) if isinstance(value, pandas.Timestamp) else value
    if package != "numpy" or not numpy or isinstance(value, numpy.timedelta64):
        return value
    if isinstance(value, numpy.datetime64):
        day = value.astype("datetime64[D]")
        moment = (day if day == value else value.astype("datetime64[us]")).item()
        if isinstance(moment, int):
            raise Invalid("a date is outside the years 1 to 9999")
        return moment
    if isinstance(value, numpy.floating):
        # By its shortest text, so that a float32 of 0.1 does not become 0.10000000149.
        return float(value if value.is_integer() else numpy.format_float_scientific(value))
    if isinstance(value, numpy.ndarray) and not value.ndim:
        return plain_value(value[()]) if type(value) is numpy.ndarray else value
    return value.tolist() if isinstance(value, numpy.generic | numpy.ndarray) else value

"""The manual's examples that need pandas. ManualTests runs the others."""

import contextlib
import io
import pathlib
import re

import kho
from case import Case

DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs"


def block(page: str, beginning: str) -> str:
    text = (DOCS / page).read_text()
    return re.search(rf"```\w+\n({beginning}.*?)```", text, re.DOTALL)[1]


class Manual(Case):
    def test_from_kho_to_pandas(self):
        dataset = block("share-a-dataset.md", "# dataset.yaml")
        self.cluster.kho("apply -f -", dataset.replace("my-agency", "owner"))
        households = self.owner.dataset("ho-kinh-doanh")
        for key in ("01", "gone"):
            households.put(key, {"name": "old", "commune": "old", "capital": 70})
        rows = "tax_code,name,commune,licence_date\n01,Đào,07600,2026-12-31\n"
        self.cluster.kho("import ho-kinh-doanh -f - --mirror --remove-at-most 1 --context owner", rows)
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            exec(block("clients/libraries.md", "frame ="), {"kho": kho, "client": self.owner})
        self.assertRegex(printed.getvalue(), "07600 +70")

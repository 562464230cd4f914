"""Writes rates.svg: the median rates of GETs in Bench/Results/comparison.json, as bars."""

import json
from pathlib import Path
from statistics import median

HERE = Path(__file__).resolve().parent
TARGETS = {"kho": "Kho", "redis-tls": "Valkey, one thread", "redis-tls-io": "Valkey, I/O threads"}
SHAPES = ["1x1", "64x1", "16x16", "64x64"]
TITLE = "GETs a second over TLS, by connections &#215; requests in flight"


def read_rates() -> dict[tuple[str, str], float]:
    """Returns the median of the rounds for each shape and target."""
    runs = json.loads((HERE / "../../Bench/Results/comparison.json").read_bytes())["runs"]
    rounds: dict[tuple[str, str], list[float]] = {}
    for run in runs:
        if run["workload"] == "lgsp-lookup" and run["shape"] in SHAPES and run["target"] in TARGETS:
            rounds.setdefault((run["shape"], run["target"]), []).append(run["perSecond"])
    return {key: median(rates) for key, rates in rounds.items()}


def draw(rates: dict[tuple[str, str], float]) -> str:
    """Returns an SVG with a group of bars for each shape, all on one scale."""
    lines = [
        '<svg xmlns="http://www.w3.org/2000/svg" width="680" height="340" font-family="sans-serif" font-size="13">',
        '<rect width="100%" height="100%" fill="white"/>',
        f'<text x="12" y="24" font-weight="bold">{TITLE}</text>',
    ]
    for group, shape in enumerate(SHAPES):
        top = 58 + 74 * group
        label = shape.replace("x", " &#215; ")
        lines.append(f'<text x="12" y="{top}" font-weight="bold">{label}</text>')
        for row, (target, name) in enumerate(TARGETS.items()):
            y, rate = top + 20 * row, rates[shape, target]
            width = round(380 * rate / max(rates.values()))
            colour = "#0072b2" if target == "kho" else "#b3bac2"
            lines.append(f'<text x="216" y="{y}" text-anchor="end">{name}</text>')
            lines.append(f'<rect x="224" y="{y - 12}" width="{width}" height="15" fill="{colour}"/>')
            lines.append(f'<text x="{230 + width}" y="{y}">{rate:,.0f}</text>')
    return "\n".join([*lines, "</svg>\n"])


if __name__ == "__main__":
    (HERE / "rates.svg").write_text(draw(read_rates()), encoding="utf-8")

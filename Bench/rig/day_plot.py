"""Draws the lookups' latency through the jobs of a working day, as SVG."""

import math

# By job, the slowest lookup of each second in milliseconds; 0 for a second without an answer.
Day = dict[str, list[float]]

WIDTH, LEFT, TOP, BOTTOM, JOB_WIDTH_MIN = 880, 64, 56, 276, 70
COLOURS = {"Kho": "#0072b2", "PostgreSQL": "#d55e00", "before": "#767676"}


def text(x: float, y: float, words: str, anchor: str = "middle", colour: str = "#222") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{colour}">{words}</text>'


def draw(days: dict[str, Day]) -> str:
    """Each job has a panel, in which the line of the quicker store ends earlier."""
    seconds = {job: max(1, *(len(day[job]) for day in days.values())) for job in days["Kho"]}
    decades = math.ceil(math.log10(max(10, *(ms for day in days.values() for job in day.values() for ms in job))))

    def height(milliseconds: float) -> float:
        return BOTTOM - (BOTTOM - TOP) * math.log10(max(1, milliseconds)) / decades

    parts = [text(LEFT, 18, "The slowest lookup of each second", "start")]
    for place, name in enumerate(reversed(days)):
        parts.append(
            text(WIDTH - 8 - 110 * place, 18, f"{'—' if name == 'Kho' else '- -'} {name}", "end", COLOURS[name])
        )
    for milliseconds in (10**power for power in range(decades + 1)):
        parts.append(f'<path d="M{LEFT} {height(milliseconds):.0f}H{WIDTH}" stroke="#ddd"/>')
        label = f"{milliseconds} ms" if milliseconds < 1000 else f"{milliseconds // 1000} s"
        parts.append(text(LEFT - 6, height(milliseconds) + 4, label, "end"))
    left = float(LEFT)
    for job, count in seconds.items():
        width = JOB_WIDTH_MIN + (WIDTH - LEFT - JOB_WIDTH_MIN * len(seconds)) * count / sum(seconds.values())
        parts.append(f'<path d="M{left:.0f} {TOP}V{BOTTOM}" stroke="#999"/>')
        parts += [text(left + width / 2, TOP - 8, job), text(left + width / 2, BOTTOM + 18, f"{count} s")]
        for name, day in days.items():
            steps = [(second + end, ms) for second, ms in enumerate(day[job]) if ms for end in (0, 1)]
            points = " ".join(f"{left + width * second / count:.0f},{height(ms):.0f}" for second, ms in steps)
            dashes = "" if name == "Kho" else ' stroke-dasharray="4 2"'
            parts.append(f'<polyline points="{points}" fill="none" stroke="{COLOURS[name]}" stroke-width="2"{dashes}/>')
        left += width
    size = f'viewBox="0 0 {WIDTH} {BOTTOM + 28}" font-family="sans-serif" font-size="12"'
    head = [f'<svg xmlns="http://www.w3.org/2000/svg" {size}>', '<rect width="100%" height="100%" fill="#fff"/>']
    return "\n".join([*head, *parts, "</svg>\n"])

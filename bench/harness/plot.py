"""Draws charts as SVG images."""

from collections.abc import Mapping, Sequence

Series = Mapping[str, Sequence[float]]

COLORS = ["#0969da", "#bc4c00", "#1a7f37", "#8250df", "#bf3989"]
WIDTH, HEIGHT, MARGIN = 780, 180, 70
GRID_LINES = 4


def timelines(panels: Mapping[str, Series]) -> str:
    """One panel below the other, each with its title."""
    parts = _begin(len(panels) * (HEIGHT + MARGIN) + MARGIN // 2)
    for number, (title, series) in enumerate(panels.items()):
        parts += [f'<g transform="translate({MARGIN} {50 + number * (HEIGHT + MARGIN)})">', *_panel(title, series), "</g>"]
    return "\n".join([*parts, "</svg>", ""])


def ratios(title: str, names: Sequence[str], rows: Series) -> str:
    """A group of horizontal bars for each row, with one bar for each name, and a line at 1."""
    bar, left, top = 10, 3 * MARGIN, MARGIN
    step, scale = bar * (len(names) + 1), (WIDTH - 2 * MARGIN) / max(1, *map(max, rows.values()))
    bottom = top + step * len(rows)
    parts = [*_begin(bottom + 3 * bar), f'<text x="{left}" y="24" font-weight="bold">{title}</text>']
    parts += [f'<text x="{left * (i + 1)}" y="48" fill="{COLORS[i]}">■ {name}</text>' for i, name in enumerate(names)]
    parts += [
        f'<line x1="{left + scale:.1f}" x2="{left + scale:.1f}" y1="{top - bar}" y2="{bottom}" stroke="#8c959f"/>',
        f'<text x="{left + scale:.1f}" y="{bottom + 16}" text-anchor="middle">equal</text>',
    ]
    for number, (row, values) in enumerate(rows.items()):
        y = top + step * number
        parts.append(f'<text x="{left - 8}" y="{y + step / 2}" text-anchor="end">{row}</text>')
        for i, value in enumerate(values):
            parts += [
                f'<rect x="{left}" y="{y + bar * i}" width="{value * scale:.1f}" height="{bar - 1}" fill="{COLORS[i]}"/>',
                f'<text x="{left + value * scale + 4:.1f}" y="{y + bar * i + 8}" font-size="10">{value:.2f}</text>',
            ]
    return "\n".join([*parts, "</svg>", ""])


def _begin(height: int) -> list[str]:
    return [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH + 2 * MARGIN} {height}" font-family="sans-serif" font-size="12">',
        '<rect width="100%" height="100%" fill="white"/>',
    ]


def _panel(title: str, series: Series) -> list[str]:
    top, seconds = max(1, *map(max, series.values())), max(map(len, series.values()))
    parts = [f'<text y="-14" font-weight="bold">{title}</text>']
    for share in (line / GRID_LINES for line in range(GRID_LINES + 1)):
        y = HEIGHT * (1 - share)
        parts += [
            f'<line x2="{WIDTH}" y1="{y}" y2="{y}" stroke="#d0d7de"/>',
            f'<text x="-8" y="{y + 4}" text-anchor="end">{top * share:,.0f}</text>',
            f'<text x="{WIDTH * share}" y="{HEIGHT + 18}" text-anchor="middle">{seconds * share:g} s</text>',
        ]
    for number, (name, values) in enumerate(series.items()):
        color = COLORS[number % len(COLORS)]
        points = " ".join(f"{WIDTH * second / seconds:.1f},{HEIGHT * (1 - value / top):.1f}" for second, value in enumerate(values, 1))
        parts += [
            f'<polyline points="{points}" fill="none" stroke="{color}"/>',
            f'<text x="{WIDTH - 80 * (len(series) - number)}" y="-14" fill="{color}">{name}</text>',
        ]
    return parts

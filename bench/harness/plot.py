"""Draws series with one value per second as an SVG image."""

from collections.abc import Mapping, Sequence

Series = Mapping[str, Sequence[float]]

COLORS = ["#0969da", "#bc4c00", "#1a7f37", "#8250df", "#bf3989"]
WIDTH, HEIGHT, MARGIN = 780, 180, 70
GRID_LINES = 4


def timelines(panels: Mapping[str, Series]) -> str:
    """One panel below the other, each with its title."""
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH + 2 * MARGIN} {len(panels) * (HEIGHT + MARGIN) + MARGIN // 2}" '
        'font-family="sans-serif" font-size="12">',
        '<rect width="100%" height="100%" fill="white"/>',
    ]
    for number, (title, series) in enumerate(panels.items()):
        parts += [f'<g transform="translate({MARGIN} {50 + number * (HEIGHT + MARGIN)})">', *_panel(title, series), "</g>"]
    return "\n".join([*parts, "</svg>", ""])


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

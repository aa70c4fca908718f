"""Prints results as Markdown."""

import statistics
import textwrap
from collections.abc import Sequence

# With fewer values, the quartiles say less than the range.
MIN_VALUES_FOR_QUARTILES = 8


def paragraph(text: str) -> None:
    print(textwrap.fill(text, 140, break_on_hyphens=False), flush=True)


def header(*columns: str) -> None:
    row(*columns)
    row(*["---"] * len(columns))


def row(*cells: str | float) -> None:
    print("| " + " | ".join(cell.replace("|", "\\|") if isinstance(cell, str) else number(cell) for cell in cells) + " |", flush=True)


def number(value: float) -> str:
    decimals = 0 if isinstance(value, int) or value == 0 or abs(value) >= 100 else 1 if abs(value) >= 10 else 2 if abs(value) >= 0.1 else 3
    return f"{value:,.{decimals}f}"


def spread(values: Sequence[float]) -> str:
    """The median, followed by the quartiles of many values, or the range of a few."""
    bounds = statistics.quantiles(values, n=4) if len(values) >= MIN_VALUES_FOR_QUARTILES else sorted(values)
    return f"{number(statistics.median(values))} ({number(bounds[0])}..{number(bounds[-1])})"


def percentile(values: Sequence[float], percent: int) -> float:
    return sorted(values)[(len(values) - 1) * percent // 100]

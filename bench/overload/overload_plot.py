"""Plots successful orders against offered load, as SVG."""

from dataclasses import dataclass

LEFT, TOP, WIDTH, HEIGHT = 60, 20, 400, 240
MAX_SUCCESSES = 1.25
COLORS = ("#0072b2", "#d55e00", "#009e73", "#cc79a7")


@dataclass(frozen=True)
class Curve:
    name: str
    is_fifo: bool


def text(x: float, y: float, words: str, anchor: str = "middle") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}">{words}</text>'


def plot(curves: dict[Curve, dict[float, float]]) -> str:
    """Takes the successes of each curve by load, both relative to capacity."""
    loads = sorted({load for points in curves.values() for load in points})
    names = list(dict.fromkeys(curve.name for curve in curves))

    def x(load: float) -> float:
        return LEFT + WIDTH * load / loads[-1]

    def y(successes: float) -> float:
        return TOP + HEIGHT * (1 - successes / MAX_SUCCESSES)

    parts = [
        '<svg xmlns="http://www.w3.org/2000/svg" width="720" height="310" font-family="sans-serif" font-size="13">',
        '<rect width="720" height="310" fill="white"/>',
        text(LEFT + WIDTH / 2, y(0) + 40, "Offered load / capacity"),
        f'<g transform="rotate(-90)">{text(-TOP - HEIGHT / 2, 16, "Successful orders / capacity")}</g>',
        *(text(x(load), y(0) + 18, f"{load:g}") for load in loads),
    ]
    for level in (0, 0.25, 0.5, 0.75, 1):
        parts.append(f'<path d="M{LEFT} {y(level):.0f}h{WIDTH}" stroke="#ddd"/>')
        parts.append(text(LEFT - 6, y(level) + 4, f"{level:g}", "end"))
    for row, (curve, points) in enumerate(curves.items()):
        color = COLORS[names.index(curve.name) % len(COLORS)]
        dashes = "5 4" if curve.is_fifo else "none"
        path = " ".join(f"{x(load):.0f},{y(successes):.0f}" for load, successes in sorted(points.items()))
        key_x, key_y = LEFT + WIDTH + 20, y(1) + 22 * row
        style = f'fill="none" stroke="{color}" stroke-width="2" stroke-dasharray="{dashes}"'
        parts.append(f'<path d="M{path} M{key_x} {key_y:.0f}h24" {style}/>')
        parts.append(text(key_x + 30, key_y + 4, curve.name + (", FIFO" if curve.is_fifo else ""), "start"))
    return "\n".join([*parts, "</svg>\n"])

"""Prints the measurements of one size."""

from systems import Measurement

Measurements = dict[str, list[Measurement]]  # for each feature, those of the nodes and then PostgreSQL's


def cells(row: list[Measurement], smaller: list[Measurement] | None) -> list[str]:
    """Returns the figures of a feature. With those of a smaller size, each system also has its growth."""
    theirs = row[-1]
    texts = [f"{theirs.result.size:,}"]
    for i, each in enumerate(row):
        texts.append(f"{each.seconds:.3f} s")
        if each is not theirs:
            texts += [f"{each.seconds / theirs.seconds:.1f}", f"{each.calls:,}"]
        if smaller:
            texts.append(f"{each.seconds / smaller[i].seconds:.1f}")
    return texts


def print_table(names: list[str], measurements: Measurements, smaller: Measurements | None) -> None:
    """Prints a Markdown table with aligned columns."""
    growth = ["Growth"] if smaller else []
    nodes = (title for name in names for title in (name, "Ratio", "Calls", *growth))
    header = ["Feature", "Rows", *nodes, "PostgreSQL", *growth]
    rows = [[name, *cells(row, smaller[name] if smaller else None)] for name, row in measurements.items()]
    widths = [max(map(len, column)) for column in zip(header, *rows, strict=True)]
    for name, *figures in (header, ["-" * width for width in widths], *rows):
        print("|", " | ".join([name.ljust(widths[0]), *map(str.rjust, figures, widths[1:])]), "|")
    print(flush=True)

"""Sustained checkouts with purging, on this build and on those of earlier releases in turns."""

import argparse

from scale_checkout import sustain
from scale_cluster import Figures, build_go_load

COMPARED = ("checkouts/s", "p99 ms", "CPU us", "leader CPU us", "leader loop us")


def measure(options: argparse.Namespace) -> Figures:
    """Runs one round. Each round begins with another build, so that a drift of the machine favors none."""
    builds = [("Holdfast", options.build, options.go_load)]
    for build in options.releases:
        go_load = options.go_load if build.resolve() == options.build else build_go_load(build.resolve())
        builds.append((str(build), build.resolve(), go_load))
    first = (options.round - 1) % len(builds)
    runs = {
        run: sustain(argparse.Namespace(**vars(options) | {"build": build, "go_load": go_load}), run)
        for run, build, go_load in builds[first:] + builds[:first]
    }
    ratios = {
        f"ratio: {name} / {build}": runs["Holdfast"][name] / runs[str(build)][name]
        for build in options.releases
        for name in COMPARED
    }
    return ratios | {f"in turns, {run}: {name}": figures[name] for run, figures in runs.items() for name in COMPARED}

#!/usr/bin/python3
"""A user who keeps adding an option that the importer suggests, whichever it is, comes to an end."""

import itertools
import re
import shlex

import harness
from file_cases import CASES, Case, text
from import_case import USAGE
from test_file_cases import FileCase

MAX_STEPS = 8
WORD = r"""(?:"(?:\\.|[^"\\])*"|'[^']*'|[^\s,;:)"'])+"""
FLAGS = "skip-empty|skip-no-sku|sum-duplicates|exact-ids|unquoted|round-down|negative-as-zero|by-lot|date-as-lot"
VALUED = "map|ignore|location|skip-rows|empty-warehouse|decimal|dates|encoding|sheet|net-of"
ADVICE = re.compile(rf"(?:use|with|without|or|add|try) (--(?:{FLAGS})\b|--(?:{VALUED}) {WORD})")
FILES = [
    *(case for case in CASES if case.stop),
    *(Case(path.name, path.read_bytes()) for path in sorted((harness.SOURCES / "tests/fixtures/lot_files").iterdir())),
    Case("two-unread-columns", text("sku,on_hand,Order ref,Stock location", "A,1,o,2", "B,4,p,3")),
]


def suggestions(messages):
    """The options in the errors, with warehouse numbers filled in. Those that need other knowledge are left out."""
    errors = "\n".join(line for line in messages.splitlines() if "warning:" not in line)
    numbers = itertools.count(2)
    found = {re.sub("NUMBER", lambda _: str(next(numbers)), each) for each in ADVICE.findall(errors)}
    return sorted(tuple(shlex.split(each)) for each in found if not re.search(r"\b(COLUMN|NAME)\b", each))


class Advice(FileCase):
    def follow(self, command, added, seen):
        """Follows every suggestion, and returns the greatest number of steps."""
        if frozenset(added) in seen:
            return 0
        seen.add(frozenset(added))
        run = harness.holdfast(*command, *itertools.chain(*added), endpoints=self.endpoints)
        self.assertIn(run.returncode, range(USAGE + 1), run.stderr)
        offered = suggestions(run.stderr) if run.returncode == USAGE else []
        self.assertFalse(set(offered) & set(added), f"asked again after {added}: {run.stderr}")
        self.assertLessEqual(len(added), MAX_STEPS, added)
        return max([len(added), *(self.follow(command, (*added, option), seen) for option in offered)])

    def test_following_the_advice_ends(self):
        def ledger_of(case):
            return case.kind, sorted(case.warehouses.items())

        steps = {}
        for _, (*cases,) in itertools.groupby(sorted(FILES, key=ledger_of), ledger_of):
            self.setUp()
            self.prepare(cases[0])
            for case in cases:
                dry_run = ["--dry-run"] if case.kind == "import" else []
                command = [*self.command(case, self.write(case.content)), *case.options, *dry_run]
                with self.subTest(case.name):
                    steps[case.name] = self.follow(command, (), set())
            self.cluster.stop()
        advised = sum(count > 0 for count in steps.values())
        print(f"{len(steps)} files, {advised} with advice, at most {max(steps.values())} steps")
        self.assertGreater(advised, len(FILES) / 2)
        self.assertGreaterEqual(steps["two-unread-columns"], 2)


if __name__ == "__main__":
    harness.main()

"""A server's generated man page has every option of its --help, and a faulty template fails the build.

usage: manual_test.py PROGRAM PAGE
"""

import pathlib
import re
import subprocess
import sys
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(SOURCES / "support/daemon"))
import man_page  # noqa: E402

PAGE = pathlib.Path(sys.argv.pop(2))
HELP = subprocess.run([sys.argv.pop(1), "--help"], capture_output=True, text=True, timeout=60, check=True).stdout
TEMPLATE = (SOURCES / "docs/man" / PAGE.name).read_text(encoding="utf-8")


def section(name):
    return PAGE.read_text(encoding="utf-8").split(f"\n.Sh {name}\n")[1].split("\n.Sh ")[0].replace("\\-", "-")


class Manual(unittest.TestCase):
    def setUp(self):
        items = section("OPTIONS").split("\n.It Fl Fl ")[1:]
        self.items = {item.split()[0]: item for item in items}

    def test_every_option_has_its_description_default_and_range(self):
        described = dict(re.findall(r"^  --([a-z-]+) (.*)$", HELP, re.MULTILINE))
        self.assertEqual(list(self.items), list(described))
        for name, text in described.items():
            self.assertIn(text.split(maxsplit=1)[1].lower(), self.items[name].lower())

    def test_a_note_follows_its_option(self):
        self.assertRegex(self.items["log-file"], r"\(default: stderr\)\.\nIt is created if it does not exist")

    def test_signals_names_the_reloaded_options(self):
        self.assertIn(".Fl Fl log-level ,\n", section("SIGNALS"))
        self.assertNotIn(".Fl Fl tls", section("SIGNALS"))

    def test_a_faulty_template_is_refused(self):
        for old, new, message in (
            ('" --log-file\n', '" --logfile\n', "unknown options: logfile"),
            ('" --log-file\n', '" --trace-to\n', "at most one note"),
            ('" RELOADED OPTIONS\n', '"\n', "exactly once"),
        ):
            with self.assertRaisesRegex(man_page.SourceError, message):
                man_page.page(TEMPLATE.replace(old, new), HELP)


if __name__ == "__main__":
    unittest.main()

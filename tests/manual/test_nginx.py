#!/usr/bin/python3
"""Runs the nginx configuration of docs/guides/storefront.md before a cluster, with a second cache in front of it."""

import json
import re
import sys
import time
import urllib.error
import urllib.request

import pages

sys.path.insert(0, str(pages.SOURCES / "tests" / "integration"))

import harness  # noqa: E402 (first: it finds grpcio and the stubs)
import nginx  # noqa: E402

from cluster import Client, new_address, set_stock  # noqa: E402

BROWSER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
MAX_AGE, ROUNDING = 5, 1  # seconds
PAUSE = 0.1  # keeps a visitor within the recipe's rate limit
# The second cache keeps a reply for as long as its headers allow, as a browser or a CDN does.
CONFIGURATION = """
    {recipe}
    proxy_cache_path second keys_zone=second:1m;
    server {{
        listen {second};
        location / {{ proxy_pass http://{first}; proxy_cache second; proxy_buffer_size 16k; proxy_buffers 8 16k; }}
    }}
"""


class Recipe(harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(3)
        self.ledger = Client(self.cluster.endpoints.split(","), attempt_timeout=10)
        self.addCleanup(self.ledger.close)
        self.assertEqual(
            harness.holdfast("pool", "put", "europe", "1,2", endpoints=self.cluster.endpoints).returncode, 0
        )
        self.cluster.wait_equal_digests()
        self.first, self.second = new_address(), new_address()
        self.directory = nginx.start(self, self.configuration(), self.first, self.second)
        self.log = self.directory / "error.log"

    def configuration(self):
        """The guide's text, with the test's addresses and cache directory."""
        blocks = pages.blocks((pages.SOURCES / "docs/guides/storefront.md").read_text())
        (recipe,) = (block.text for block in blocks if "proxy_cache_path" in block.text)
        nodes = iter(self.cluster.nodes)
        recipe, count = re.subn(
            r"(?m)^( +server) \S+;", lambda each: f"{each[1]} {next(nodes).client_address};", recipe
        )
        self.assertEqual(count, 3)
        for printed, local in (("listen 8080", f"listen {self.first}"), ("/var/cache/nginx", "first")):
            self.assertIn(printed, recipe)
            recipe = recipe.replace(printed, local)
        return CONFIGURATION.format(recipe=recipe, first=self.first, second=self.second)

    def get(self, address, *skus):
        time.sleep(PAUSE)
        query = "&".join(f"skus={sku}" for sku in skus)
        with BROWSER.open(f"http://{address}/availability?{query}", timeout=harness.seconds(10)) as response:
            return json.load(response)

    def set_stock(self, on_hand):
        self.ledger.call("SetStock", set_stock("CAP", on_hand, f"stock-{on_hand}"))

    def test_a_second_cache_does_not_prolong_max_age(self):
        """The second cache first asks when the first one's copy is old. A slow machine only makes replies fresher."""
        self.set_stock(1)
        self.cluster.wait_equal_digests()
        self.assertEqual(self.get(self.first, "CAP")["available"], [1])
        self.set_stock(2)
        changed = time.monotonic()
        time.sleep(MAX_AGE - 2)
        while True:
            age = time.monotonic() - changed
            if self.get(self.second, "CAP")["available"] == [2]:
                break
            self.assertLessEqual(age, MAX_AGE + ROUNDING)

    def test_a_page_of_100_long_skus_is_cached(self):
        for length in (30, 70):
            skus = [f"{number:0{length}}" for number in range(100)]
            self.assertEqual(self.get(self.second, *skus)["available"], [0] * 100)
            stored = (path.read_bytes() for path in (self.directory / "first").iterdir())
            self.assertEqual(sum(f"skus={skus[-1]}\n".encode() in each for each in stored), 1)
        self.assertEqual(self.log.read_text(), "")

    def test_visitors_choose_only_skus(self):
        for skus in (["CAP&channel=app"], ["CAP"] * 101):
            with self.assertRaises(urllib.error.HTTPError) as refusal:
                self.get(self.first, *skus)
            with refusal.exception as response:
                self.assertEqual(response.code, 400)


if __name__ == "__main__":
    nginx.require()
    harness.main()

#!/usr/bin/python3
"""The console, streams, gRPC and backups behind nginx, with and without the recipe of docs/operating/proxies.md."""

import contextlib
import http.client
import json
import pathlib
import re
import ssl
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
import nginx
import pki
import uploads
from link import firewall_client_ports
from test_access import AccessCase

from cluster import HOST, new_address, set_stock

HINT = "proxy_set_header Host $http_host;"
PAGE = harness.SOURCES / "docs/operating/proxies.md"


class Recipe:
    """nginx with the manual's configuration, and the test's addresses and certificate."""

    def __init__(self, test, cluster, without=None):
        self.web, self.grpc = new_address(), new_address()
        self.authority = pki.Authority("proxy")
        certificate = self.authority.vault("stock.test", HOST)
        (text,) = re.findall(r"```text\n(.*?)```", PAGE.read_text(), re.DOTALL)
        changes = {
            **{f"10.0.0.{node.id}:7070": node.client_address for node in cluster.nodes},
            "listen 443": f"listen {self.web}",
            "listen 7070": f"listen {self.grpc}",
            "/etc/nginx/stock.crt": certificate.path,
            "/etc/nginx/stock.key": certificate.key_path,
            **({without: ""} if without else {}),
        }
        for printed, local in changes.items():
            test.assertIn(printed, text)
            text = text.replace(printed, str(local))
        nginx.start(test, text, self.web, self.grpc)

    @contextlib.contextmanager
    def request(self, method, path, headers, body=None):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(self.authority.path)
        connection = http.client.HTTPSConnection(self.web, context=context, timeout=harness.seconds(5))
        with contextlib.closing(connection):
            connection.request(method, path, body, headers)
            yield connection.getresponse()

    def holdfast(self, *words):
        return harness.holdfast(*words, "--tls-ca", self.authority.path, endpoints=self.grpc)


def start_plain_proxy(test, node, directives=""):
    address = new_address()
    location = f"location / {{ proxy_pass http://{node.client_address}; {directives} }}"
    nginx.start(test, f"server {{ listen {address}; {location} }}", address)
    return f"http://{address}/"


def open_page(test, url):
    chromium = browser.Browser()
    test.addCleanup(chromium.close)
    page = browser.Page(chromium.chromium.new_context(ignore_https_errors=True).new_page())
    page.tab.goto(url)
    return page


def wait_for_hint(page):
    page.wait_text(HINT, "#unloaded")
    page.wait("getComputedStyle(document.querySelector('#unloaded')).opacity === '1'")


class WithAccessControl(AccessCase):
    def log_in(self, url):
        page = open_page(self, url)
        page.wait("document.querySelector('#login') && !document.querySelector('#unloaded')")
        page.tab.fill("input[name=token]", self.admin)
        page.press("Enter")
        return page

    def secure_flags(self, page):
        page.wait("document.querySelector('nav') && document.querySelector('main h1')")
        return {cookie["name"]: cookie["secure"] for cookie in page.tab.context.cookies()}

    def test_the_login_page_names_the_missing_line(self):
        wait_for_hint(open_page(self, start_plain_proxy(self, self.cluster.leader())))

    def test_that_line_is_enough_without_tls(self):
        page = self.log_in(start_plain_proxy(self, self.cluster.leader(), HINT))
        self.assertEqual(self.secure_flags(page), {"holdfast-token": False, "holdfast-user": False})

    def test_the_recipe_gives_secure_cookies_and_live_updates(self):
        recipe = Recipe(self, self.cluster)
        ledger = self.cluster.leader().stubs.ledger
        ledger.SetStock(set_stock("LIVE", 731))
        page = self.log_in(f"https://{recipe.web}/")
        self.assertEqual(self.secure_flags(page), {"holdfast-token": True, "holdfast-user": True})
        page.go(f"https://{recipe.web}/#/stocks")
        page.wait_text("731", "main")
        ledger.SetStock(set_stock("LIVE", 842))
        page.wait_text("842", "main")
        page.click("#logout")
        page.wait_text("Log in", "h1")
        self.assertEqual(page.tab.context.cookies(), [])

    def test_a_lost_cookie_is_reported(self):
        for directive in ("proxy_hide_header Set-Cookie;", 'proxy_set_header Cookie "";'):
            with self.subTest(directive):
                page = self.log_in(start_plain_proxy(self, self.cluster.leader(), HINT + directive))
                page.wait_text("cookie was not stored", "#outcome")
            self.doCleanups()

    def test_a_json_watch_is_not_buffered(self):
        headers = {"Authorization": f"Bearer {self.admin}"}
        with Recipe(self, self.cluster).request("GET", "/holdfast.v1.Ledger/Watch", headers) as response:
            self.assertIn("position", json.loads(response.readline()))

    def test_a_large_file_is_uploaded(self):
        rows = "".join(f"SKU-{number},1,{'x' * 1000}\n" for number in range(2000))
        content = uploads.request_line() + f"sku,on_hand,unused\n{rows}".encode()
        headers = {"Authorization": f"Bearer {self.admin}", "Content-Type": "application/connect+proto"}
        with Recipe(self, self.cluster).request("POST", uploads.PATH, headers, uploads.body_of(content)) as response:
            self.assertIn(b"SKU-1999", response.read())


class WithoutAccessControl(harness.TestCase):
    def test_the_console_names_the_missing_line(self):
        wait_for_hint(open_page(self, start_plain_proxy(self, self.open_cluster(1).leader())))

    def test_a_browser_cannot_write_through_a_local_proxy(self):
        recipe = Recipe(self, self.open_cluster(3))
        headers = {"Origin": f"https://{recipe.web}", "Content-Type": "application/json"}
        body = json.dumps({"sku": "MUG", "onHand": 1, "requestId": "remote"})
        with recipe.request("POST", "/holdfast.v1.Ledger/SetStock", headers, body) as response:
            self.assertEqual(response.status, 403)
            self.assertIn(b"own machine", response.read())

    def test_a_backup_needs_a_proxy_that_stays_on_one_node(self):
        cluster = self.new_cluster(3)
        links = firewall_client_ports(self, cluster)
        cluster.start()
        recipe = Recipe(self, cluster)
        written = recipe.holdfast("stock", "set", "MUG", 7, "--leader-hints", "off")
        self.assertEqual(written.returncode, 0, written.stderr)
        for link in links.values():
            link.reject()
        spread = Recipe(self, cluster, without="ip_hash;").holdfast("backup", cluster.directory / "spread")
        self.assertEqual(spread.returncode, 3, spread.stderr)
        self.assertIn("a load balancer sent the request to another node", spread.stderr)
        kept = recipe.holdfast("backup", cluster.directory / "kept")
        self.assertEqual(kept.returncode, 0, kept.stderr)


if __name__ == "__main__":
    nginx.require()
    if browser.PROGRAM is None:
        harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")
    harness.main()

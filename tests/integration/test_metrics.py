#!/usr/bin/python3
"""/metrics, and what we ship for Prometheus and Grafana: read by Debian's Prometheus, held against real nodes with real faults."""

import http.client
import json
import re
import urllib.request

import harness  # first: it finds grpcio and the stubs
import grpc
import yaml
from holdfast.v1 import cluster_pb2, ledger_pb2

from cluster import reserve, set_stock
from harness import HOLDFASTD_NEXT, SOURCES, seconds, wait_until
from prometheus import MONITORING, Prometheus, promtool

METRIC = re.compile(r"\b(?:holdfast|process)_[a-z0-9_]+")
HUGE = 1 << 50  # more than any disk has


def read_page(node):
    with urllib.request.urlopen(f"http://{node.client_address}/metrics", timeout=seconds(10)) as answer:
        assert answer.headers["Content-Type"] == "text/plain; version=0.0.4; charset=utf-8", answer.headers
        return answer.read().decode()


def samples(page):
    """{name and labels as they stand there: value}"""
    return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in page.splitlines() if not line.startswith("#"))}


def families(page):
    return set(re.findall(r"(?m)^# TYPE (\S+) ", page))


def family_of(name):
    """What a sample of a histogram belongs to."""
    return re.sub(r"(_duration_seconds)_(bucket|sum|count)$", r"\1", name)


def manual_section(page, title):
    text = (SOURCES / "docs" / page).read_text()
    return re.search(rf"(?ms)^#+ {title}$(.*?)(?:^#|\Z)", text)[1]


class Page(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)
        cls.leader = cls.cluster.leader()

    def call(self, node, method, request):
        return getattr(node.stubs.ledger, method)(request, timeout=seconds(10))

    def test_promtool_has_nothing_to_say(self):
        for node in self.cluster.nodes:
            self.assertEqual(promtool("check", "metrics", input=read_page(node)), ("", 0))

    def test_calls_and_units_are_counted(self):
        follower = self.cluster.followers()[0]
        before = samples(read_page(follower))
        self.call(follower, "SetStock", set_stock("tea", 10, request_id="set-tea"))
        for _ in range(2):  # a repetition is a call, and moves nothing
            self.assertEqual(self.call(follower, "Reserve", reserve("o", ("tea", 4))).verdict, ledger_pb2.OK)
        self.assertEqual(self.call(follower, "Reserve", reserve("p", ("tea", 7))).verdict, ledger_pb2.INSUFFICIENT_STOCK)
        self.call(follower, "Deduct", ledger_pb2.DeductRequest(order_id="o"))
        self.cluster.wait_equal_digests()
        method = 'holdfast_call_duration_seconds_count{method="holdfast.v1.Ledger/Reserve",status="OK",verdict='
        expected = {
            f'{method}"OK"}}': 2,
            f'{method}"INSUFFICIENT_STOCK"}}': 1,
            'holdfast_stock_units_total{kind="RESERVE"}': 4,
            'holdfast_stock_units_total{kind="DEDUCT"}': 4,
            'holdfast_stock_changes_total{kind="DEDUCT"}': 1,
            'holdfast_commands_total{verdict="INSUFFICIENT_STOCK"}': 1,
        }
        found = samples(read_page(follower))
        self.assertEqual({name: found[name] - before.get(name, 0) for name in expected}, expected)

    def test_only_lack_of_capacity_is_overload(self):
        """HoldfastOverloaded goes by this counter. Neither a caller's rate limit nor an oversized request moves it."""
        cluster = self.new_cluster(1)
        cluster.flags = ("--call-rate", "1")
        cluster.start()
        [node] = cluster.nodes

        def is_refused():
            try:
                self.call(node, "SetStock", set_stock("tea", 1, request_id="limited"))
            except grpc.RpcError as error:
                return error.code() == grpc.StatusCode.RESOURCE_EXHAUSTED
            return False

        wait_until(is_refused, "the caller has no limit")
        self.assertEqual(samples(read_page(node))["holdfast_calls_overloaded_total"], 0)

        node = self.cluster.followers()[0]
        with self.assertRaises(grpc.RpcError) as refused:
            self.call(node, "SetStock", set_stock("x" * (5 << 20), 1, request_id="large"))
        self.assertEqual(refused.exception.code(), grpc.StatusCode.RESOURCE_EXHAUSTED)
        connection = http.client.HTTPConnection(node.client_address, timeout=seconds(10))
        self.addCleanup(connection.close)
        connection.request("POST", "/holdfast.v1.Ledger/SetStock", headers={"Content-Type": "application/json", "Content-Length": str(5 << 20)})
        self.assertEqual(connection.getresponse().status, 413)
        self.assertEqual(samples(read_page(node))["holdfast_calls_overloaded_total"], 0)

        cluster = self.new_cluster(1)
        [node] = cluster.nodes
        node.told += ["--disk-reserve", HUGE]
        cluster.start()
        wait_until(is_refused, "a full disk takes commands")
        self.assertEqual(samples(read_page(node))["holdfast_calls_overloaded_total"], 1)

    def test_it_says_what_status_says(self):
        self.leader.stubs.cluster.Verify(cluster_pb2.VerifyRequest(), timeout=seconds(60))
        index = self.cluster.wait_equal_digests()
        page = samples(read_page(self.leader))
        status = self.leader.status()
        self.assertEqual(page["holdfast_raft_leader"], 1)
        self.assertEqual(page["holdfast_raft_term"], status.term)
        self.assertEqual(page["holdfast_raft_applied_index"], index)
        self.assertEqual(page["holdfast_log_bytes"], status.log_bytes)
        self.assertEqual(page["holdfast_audit_violations"], 0)
        self.assertGreater(page["holdfast_audit_timestamp_seconds"], 0)
        for node in self.cluster.nodes:
            self.assertEqual(page[f'holdfast_member_connected{{member="{node.id}"}}'], 1)
            self.assertEqual(page[f'holdfast_member_lag_entries{{member="{node.id}"}}'], 0)

    def test_the_manual_names_every_metric_and_no_other(self):
        named = set(METRIC.findall(manual_section("reference/metrics.md", "Node metrics")))
        self.assertEqual({family_of(name) for name in named}, families(read_page(self.leader)))


class Shipped(harness.TestCase):
    """What stands in packaging/monitoring."""

    def test_rules_are_sound(self):
        output, status = promtool("check", "rules", str(MONITORING / "holdfast.rules.yml"))
        self.assertEqual(status, 0, output)
        output, status = promtool("test", "rules", *map(str, sorted(MONITORING.glob("*.rules.test.yml"))))
        self.assertEqual(status, 0, output)

    def test_no_panel_has_the_default_thresholds(self):
        """Grafana would paint it red from 80, whatever the unit."""
        panels = json.loads((MONITORING / "dashboard.json").read_text())["panels"]
        colored = [panel for panel in panels if panel["type"] not in ("row", "timeseries")]
        self.assertTrue(colored)
        for panel in colored:
            defaults = panel["fieldConfig"]["defaults"]
            self.assertTrue("thresholds" in defaults or defaults.get("color", {}).get("mode") == "fixed", panel["title"])

    def test_the_scrape_sample_for_kubernetes_is_valid(self):
        manual = (harness.SOURCES / "docs/operating/kubernetes.md").read_text()
        config = harness.WORK.new("sample") / "prometheus.yml"
        sample = re.search(r"```yaml\n(scrape_configs:.*?)```", manual, re.DOTALL)[1]
        config.write_text(re.sub(r".*kubernetes_sd_configs.*\n", "", sample))  # Debian's build lacks this discovery
        output, status = promtool("check", "config", "--syntax-only", str(config))
        self.assertEqual(status, 0, output)

    def test_every_alert_has_advice(self):
        groups = yaml.safe_load((MONITORING / "holdfast.rules.yml").read_text())["groups"]
        alerts = [rule for group in groups for rule in group["rules"] if "alert" in rule]
        self.assertTrue(alerts)
        for alert in alerts:
            with self.subTest(alert["alert"]):
                self.assertIn(alert["labels"]["severity"], ("critical", "warning"))
                self.assertTrue(alert["annotations"].get("description"))


class Alerts(harness.TestCase):
    def open(self):
        """A cluster whose clocks can be set, and whose last node has a disk that is nearly full."""
        cluster = self.new_cluster(3, program=HOLDFASTD_NEXT)
        for node in cluster.nodes:
            node.clock_file = node.log_path.with_suffix(".clock")
            node.environment = {"HOLDFAST_TEST_CLOCK_FILE": str(node.clock_file)}
        cluster.nodes[2].told += ["--disk-reserve", HUGE]
        cluster.start()
        return cluster

    def expect(self, alerts):
        wait_until(lambda: self.prometheus.alerts() == alerts, lambda: f"{self.prometheus.alerts()} fire, and should be {alerts}", 30)

    def test_each_fault_raises_its_alert(self):
        cluster = self.open()
        dead, wrong, full = cluster.nodes
        self.prometheus = Prometheus([node.client_address for node in cluster.nodes])
        self.addCleanup(self.prometheus.stop)
        wait_until(lambda: len(self.prometheus.query("holdfast_serving == 1")) == 3, "all nodes are looked at", 30)
        alerts = {("HoldfastRefusesCommands", full.client_address), ("HoldfastDiskFillsUp", full.client_address)}
        self.expect(alerts)

        def call(method, request):
            self.assertEqual(getattr(cluster.leader().stubs.ledger, method)(request, timeout=seconds(10)).verdict, ledger_pb2.OK)

        call("SetStock", set_stock("tea", 5, request_id="before"))
        call("Reserve", reserve("o", ("tea", 4)))
        call("SetStock", ledger_pb2.SetStockRequest(sku="tea", on_hand=2, request_id="counted", force=True))
        alerts.add(("HoldfastStockOvercommitted", ""))
        self.expect(alerts)

        fresh = wrong.clock_file.with_suffix(".new")
        fresh.write_text("3600000\n")
        fresh.rename(wrong.clock_file)
        alerts.add(("HoldfastClockWrong", wrong.client_address))
        self.expect(alerts)
        fresh.write_text("0\n")
        fresh.rename(wrong.clock_file)
        alerts.remove(("HoldfastClockWrong", wrong.client_address))
        self.expect(alerts)

        dead.kill()
        alerts.add(("HoldfastNodeDown", dead.client_address))
        alerts.add(("HoldfastVoterSilent", ""))
        self.expect(alerts)
        self.look_at_the_dashboard(read_page(wrong))

    def look_at_the_dashboard(self, page):
        """Every figure that it shows is there, and Prometheus understands what is asked. Of gateways the manual tells, which their tests see to."""
        there = families(page) | set(METRIC.findall(manual_section("reference/metrics.md", "Gateway metrics")))
        there |= set(METRIC.findall(manual_section("reference/metrics.md", "Archiver metrics")))
        dashboard = json.loads((MONITORING / "dashboard.json").read_text())
        asked = [target["expr"] for panel in dashboard["panels"] for target in panel.get("targets", [])]
        self.assertGreater(len(asked), 20)
        for expression in asked:
            for name in METRIC.findall(expression):
                self.assertIn(family_of(name), there, expression)
            self.prometheus.query(expression.replace("$job", "holdfast").replace("$__rate_interval", "1m"))


class HotReads(harness.TestCase):
    def test_a_product_that_is_read_often_is_reported(self):
        (node,) = self.open_cluster(1).nodes
        node.stubs.ledger.SetStock(set_stock("MUG", 1), timeout=seconds(10))
        request = ledger_pb2.GetAvailabilityRequest(skus=["MUG"])
        for _ in range(3000):  # one read in 32 is counted
            node.stubs.ledger.GetAvailability(request, timeout=seconds(10))

        def reported():
            return samples(read_page(node)).get('holdfast_hot_sku_reads{sku="MUG"}')

        self.assertLess(wait_until(reported, "the SKU is not reported after a minute", 130, pause=1), 6000)


if __name__ == "__main__":
    harness.main()

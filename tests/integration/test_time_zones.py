#!/usr/bin/python3
"""A local time is refused if the time zone is unknown, and read correctly in every form of TZ that libc knows."""

import datetime
import json
import shutil

import harness  # first: it finds grpcio and the stubs
from command import DONE, USAGE, CommandCase

UNKNOWN = "America/NewYork"


class TimeZones(CommandCase):
    def setUp(self):
        self.endpoints = self.open_cluster(1, election_timeout_ms=100).endpoints
        self.no_zones = str(harness.WORK.new("no-zones"))

    def call(self, *arguments, status=DONE, text="", **environment):
        options = {"endpoints": self.endpoints, "input": text, "environment": environment}
        return self.run_holdfast(*arguments, status=status, **options)

    def on_hand(self):
        return json.loads(self.call("stock", "get", "A", "-o", "json").stdout)["stock"]["on_hand"]

    def start_of_quota(self, time, **environment):
        self.call("quota", "put", "A", "app", "--quantity", "1", "--from", time, **environment)
        return json.loads(self.call("quota", "list", "A", "-o", "json").stdout)["starts_at"][:16]

    def test_an_unknown_zone_changes_nothing(self):
        self.call("stock", "set", "A", "10")
        yesterday = str(datetime.datetime.now(datetime.UTC).date() - datetime.timedelta(days=1))
        feed = "sku,on_hand\nA,3\n"
        for arguments, text in (
            (["import", "-", "--as-of", f"{yesterday} 10:00"], feed),
            (["import", "-", "--as-of", yesterday], feed),
            (["import", "-"], f"sku,on_hand,as_of\nA,3,{yesterday} 10:00\n"),
            (["stock", "set", "A", "3", "--as-of", "10:00"], ""),
            (["stock", "adjust", "A", "-3", "--reason", "LOSS", "--occurred-at", "yesterday"], ""),
            (["stock", "set", "A", "3", "--lot", "L1", "--expires", "2045-03-31"], ""),
            (["stock", "set", "A", "3", "--scan", "(17)450600(10)L3"], ""),
        ):
            with self.subTest(arguments):
                refusal = self.call(*arguments, status=USAGE, text=text, TZ=UNKNOWN)
                self.assertIn(f"TZ='{UNKNOWN}' is not a known zone", refusal.stderr)
                self.assertEqual(self.on_hand(), 10)

    def test_values_that_libc_would_read_as_utc(self):
        for environment in (
            *({"TZ": zone} for zone in ("America", "zone.tab", "CEST", "+08:00", "CST-8 ", ":Asia/Peking", "/none")),
            {"TZ": "Asia/Shanghai", "TZDIR": self.no_zones},
        ):
            with self.subTest(environment):
                refusal = self.call("stock", "set", "A", "3", "--as-of", "10:00", status=USAGE, **environment)
                self.assertIn("is not a known zone", refusal.stderr)
        for zone, directory in (("zone.tab", ""), ("Asia/Shanghai", self.no_zones)):
            refusal = self.call("import", "-", "--zone", zone, status=USAGE, text="sku,on_hand\nA,3\n", TZDIR=directory)
            self.assertIn("unknown time zone", refusal.stderr)

    def test_known_zones(self):
        self.call("stock", "set", "A", "10")
        own_zones = harness.WORK.new("zones")
        shutil.copy("/usr/share/zoneinfo/Asia/Shanghai", own_zones / "Shop")
        in_utc = ("", "UTC", "GMT", "Etc/UTC", "Etc/GMT")
        for hour, environment in (
            *(("04", {"TZ": zone}) for zone in ("CST-8", "<+08>-8", "Asia/Shanghai", ":Asia/Shanghai")),
            ("04", {"TZ": "Shop", "TZDIR": str(own_zones)}),
            ("04", {"TZ": f":{own_zones}/Shop"}),
            ("10", {"TZ": "CET-1CEST,M3.5.0,M10.5.0/3"}),
            *(("12", {"TZ": zone, "TZDIR": self.no_zones}) for zone in in_utc),
        ):
            with self.subTest(environment):
                self.assertEqual(self.start_of_quota("2045-07-01 12:00", **environment), f"2045-07-01T{hour}:00")
        self.start_of_quota("2045-07-01 12:00", TZ=":/etc/localtime", TZDIR=self.no_zones)

    def test_an_unknown_zone_is_harmless_if_no_time_depends_on_it(self):
        self.call("import", "-", "--as-of", "2h", text="sku,on_hand\nA,3\n", TZ=UNKNOWN)
        self.assertEqual(self.start_of_quota("2045-07-01 12:00+08:00", TZ=UNKNOWN), "2045-07-01T04:00")
        hour_ago = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=8 - 1)
        options = ("--zone", "Asia/Shanghai", "--as-of", f"{hour_ago:%Y-%m-%d %H:%M}")
        self.call("import", "-", *options, text="sku,on_hand\nA,4\n", TZ=UNKNOWN)
        self.assertEqual(self.on_hand(), 4)


if __name__ == "__main__":
    harness.main()

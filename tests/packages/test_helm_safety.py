#!/usr/bin/python3
"""What keeps an upgrade, an eviction or a restore from stopping a live cluster. The pods run as chart.py describes."""

import chart  # first: it finds the other modules

# isort: split
import containers
import harness
from harness import wait_until
from test_helm import ARCHIVE, SECURED, STATEFUL, PodsCase

RESTORING = {"archive": ARCHIVE, "restore": {"enabled": True}}


class Rendering(harness.TestCase):
    def test_the_check_can_be_overridden_except_before_a_restore(self) -> None:
        on_delete = {"updateStrategy": {"type": "OnDelete"}}
        self.assertEqual(
            chart.hook("holdfast", {})["metadata"]["annotations"]["helm.sh/hook"], "pre-upgrade,pre-rollback"
        )
        self.assertIsNone(chart.hook("holdfast", {"upgradeCheck": False}))
        self.assertIsNone(chart.hook("holdfast", on_delete))
        self.assertEqual(chart.render("holdfast", on_delete)[STATEFUL]["spec"]["updateStrategy"]["type"], "OnDelete")
        self.assertIsNotNone(chart.hook("holdfast", RESTORING | on_delete | {"upgradeCheck": False}))

    def test_values_that_an_earlier_chart_stored_need_no_new_keys(self) -> None:
        """`helm upgrade --reuse-values` ignores the new chart's defaults."""
        current = {"archive": ARCHIVE}
        earlier = {"upgradeCheck": None, "updateStrategy": None}
        earlier |= {"archive": ARCHIVE | {"caSecret": None, "credentialsSecret": None}}
        self.assertEqual(chart.render("holdfast", earlier), chart.render("holdfast", current))
        self.assertEqual(chart.hook("holdfast", earlier)["spec"], chart.hook("holdfast", current)["spec"])

    def test_the_counts_run_on_a_schedule_except_during_a_restore(self) -> None:
        key = ("CronJob", "holdfast-counts")
        counts = {"enabled": True, "tokenSecret": "counts-token", "extraArgs": ["--limit", 1]}
        self.assertEqual(chart.render("holdfast", {"counts": None}), chart.render("holdfast", {}))
        self.assertNotIn(key, chart.render("holdfast", RESTORING | {"counts": counts}))
        with self.assertRaisesRegex(ValueError, "counts.tokenSecret"):
            chart.render("holdfast", SECURED | {"counts": {"enabled": True}})

        cluster = self.open_cluster(1)
        steps = "stock set a 9\nstock set b 9\norder sell 1 a=1 b=1\n"
        self.assertEqual(harness.holdfast("batch", "-", input=steps, endpoints=cluster.endpoints).returncode, 0)
        for applies, names in ((False, ["counts"]), (True, ["counts", "thresholds"])):
            job = chart.render("holdfast", SECURED | {"counts": counts | {"applyThresholds": applies}})[key]
            pod = job["spec"]["jobTemplate"]["spec"]["template"]["spec"]
            self.assertEqual([container["name"] for container in pod["containers"]], names)
            self.assertEqual(
                {each["secret"]["secretName"] for each in pod["volumes"]}, {"holdfast-tls", "counts-token"}
            )
            for container in pod["containers"]:
                run = harness.holdfast(*container["command"][1:], endpoints=cluster.endpoints)
                self.assertEqual(run.returncode, 0, run.stderr)
        listed = harness.holdfast("count", "list", "-o", "json", endpoints=cluster.endpoints).stdout
        self.assertIn("cycle-", listed)

    def test_trial_restores_can_have_a_volume(self) -> None:
        claim = {"persistentVolumeClaim": {"claimName": "trials"}}
        for given, source in (({}, {"emptyDir": {}}), (None, {"emptyDir": {}}), (claim, claim)):
            rendered = chart.render("holdfast", {"archive": ARCHIVE | {"scratchVolume": given}})
            pod = rendered["Deployment", "holdfast-archive"]["spec"]["template"]["spec"]
            self.assertIn({"name": "scratch"} | source, pod["volumes"])

    def test_the_archiver_and_the_restore_get_the_files_for_a_bucket(self) -> None:
        values = {"archive": ARCHIVE | {"caSecret": "bucket-ca", "credentialsSecret": "bucket-key"}}
        archiver = chart.render("holdfast", values)["Deployment", "holdfast-archive"]
        restore = chart.render("holdfast", RESTORING | values)["Job", "holdfast-restore-1"]
        for each in (archiver, restore):
            pod = each["spec"]["template"]["spec"]
            (container,) = pod["containers"]
            variables = {variable["name"]: variable.get("value") for variable in container["env"]}
            secrets = {volume["name"]: volume.get("secret", {}).get("secretName") for volume in pod["volumes"]}
            paths = {secrets[mount["name"]]: mount["mountPath"] for mount in container["volumeMounts"]}
            self.assertEqual(variables["AWS_CA_BUNDLE"], f"{paths['bucket-ca']}/ca.crt")
            self.assertEqual(variables["AWS_SHARED_CREDENTIALS_FILE"], f"{paths['bucket-key']}/credentials")


class Checks(PodsCase):
    def assert_job(self, job: object, status: int, message: str) -> None:
        found, output = self.shop.run_job(job)
        self.assertEqual((found, message in output), (status, True), output)

    def test_an_upgrade_is_refused_if_it_would_stop_a_second_voter(self) -> None:
        objects, check = chart.render("holdfast", SECURED), chart.hook("holdfast", SECURED)
        self.assert_job(check, 0, "no quorum to protect")  # Argo CD runs it before the first installation
        for node in self.start_nodes(objects):
            self.shop.wait_for_probe(node.name, 503)
        self.assert_job(check, 0, "no quorum to protect")
        self.install(objects)
        self.assert_job(check, 0, "3 of 3 voters")

        self.shop.secrets["other-admin"] = {"token": "x" * 32}
        self.assert_job(
            chart.hook("holdfast", SECURED | {"access": {"adminTokenSecret": "other-admin"}}),
            1,
            "do not accept the token",
        )

        first, second, last = (self.shop.pods[f"holdfast-{number}"] for number in range(3))
        last.stop()
        first.holdfast("stock", "set", "TEAPOT", 9)
        self.assert_job(check, 0, "The update can begin")
        self.shop.wait_for_probe(self.shop.start_node(objects[STATEFUL], 2).name)
        first.stop()
        last.holdfast("stock", "set", "TEAPOT", 8)
        self.assert_job(check, 1, "voters are down: 1.")
        second.stop()
        wait_until(lambda: "LEADER" not in last.holdfast("cluster", "status"), "the last node loses the quorum", 30)
        self.assert_job(check, 0, "no quorum to protect")
        last.stop()
        self.assert_job(check, 1, "no node answers")

    def test_fewer_replicas_are_refused_until_the_voter_is_removed(self) -> None:
        first = self.install(chart.render("holdfast", {}))
        self.assert_job(chart.hook("holdfast", {"replicas": 1}), 1, "would delete pod holdfast-1")
        self.assert_job(chart.hook("holdfast", {"replicas": 2}), 1, "would delete pod holdfast-2")
        first.holdfast("cluster", "remove", 3)
        self.assert_job(chart.hook("holdfast", {"replicas": 2}), 0, "2 of 2 voters")
        self.shop.pods["holdfast-1"].stop()
        wait_until(lambda: "LEADER" not in first.holdfast("cluster", "status"), "the first node loses the quorum", 30)
        self.assert_job(chart.hook("holdfast", {"replicas": 1}), 1, "would delete pod holdfast-1")

    def test_a_standby_is_ready_only_if_a_voter_can_be_spared(self) -> None:
        first = self.install(chart.render("holdfast", {"replicas": 2}))
        stateful, check = chart.render("holdfast", {"replicas": 4})[STATEFUL], chart.hook("holdfast", {"replicas": 4})
        self.assert_job(check, 0, "2 of 2 voters")  # scaling up must be possible
        for number in (2, 3):
            standby = self.shop.start_node(stateful, number)
            self.shop.wait_for_probe(standby.name, 503)
            host = self.shop.host(f"{standby.name}.holdfast-nodes")
            first.holdfast("cluster", "add", number + 1, f"{host}:7071", "--node", f"{host}:7070")
            standby.wait_for_status(f"http://{standby.address}:7070/health", 200)
            self.assertEqual(standby.curl(f"http://{standby.address}:7070/health?service=quorum")[0], 503)
            self.shop.wait_for_probe(standby.name, 503)
        self.shop.wait_for_probe(first.name)
        self.assert_job(check, 1, "Promote its standbys")

        first.holdfast("cluster", "promote", 3)
        for number in range(4):
            self.shop.wait_for_probe(f"holdfast-{number}")
        self.assert_job(check, 0, "3 of 3 voters")

    def test_a_restore_is_refused_while_nodes_run(self) -> None:
        self.shop.create_claim("archive")
        check, job = chart.hook("holdfast", RESTORING), chart.render("holdfast", RESTORING)["Job", "holdfast-restore-1"]
        self.assert_job(check, 0, "No node of holdfast is running")
        self.assert_job(chart.hook("holdfast", RESTORING | {"clusterDomain": "invalid"}), 1, "DNS does not answer")

        # Even if the first pod has lost its volume, so that the restore would find it empty.
        stateful = chart.render("holdfast", {})[STATEFUL]
        self.shop.wait_for_probe(self.shop.start_node(stateful, 1).name, 503)
        self.shop.create_claim("data-holdfast-0")
        for each in (check, job):
            self.assert_job(each, 1, "kubectl scale statefulset holdfast --replicas=0")
        self.assertEqual(list(self.shop.claims["data-holdfast-0"].iterdir()), [])


if __name__ == "__main__":
    containers.main(chart.helm)

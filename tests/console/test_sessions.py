#!/usr/bin/python3
"""Users who share a browser, and what each role is offered."""

import pathlib
import re
import sys
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import harness
from task_table import TASKS, TaskCase
from team_case import HAMBURG, MUNICH, Grant, TeamCase
from user import User

REFUSAL = {"status": 400, "json": {"code": "failed_precondition", "message": "busy"}, "headers": {"holdfast-node": "1"}}
# Buttons that change nothing.
VIEWING = re.compile(r"Export|Workbook.*|As shown.*|For programs.*|Calculate totals|Pause")


class SharedBrowser(TeamCase):
    def begin(self, name: str, *grants: Any, address: str = "") -> User:
        self.set_user(name, *grants)
        user = self.open_browser(address)
        self.addCleanup(user.page.tab.context.close)
        self.log_in(user, name)
        return user

    def whole_page(self, user: User) -> str:
        """Includes hidden parts, the title and the address."""
        return str(user.page.run("document.documentElement.outerHTML + location.href"))

    def test_the_login_keeps_the_address(self) -> None:
        self.stock(12)
        user = self.begin("lou", Grant(role=Grant.READ), address=f"#/stock/{self.sku}")
        user.sees("On hand 12")

    def test_a_login_without_roles_says_so(self) -> None:
        self.set_user("nil")
        user = self.open_browser()
        self.addCleanup(user.page.tab.context.close)
        user.page.wait("document.querySelector('#login') && !document.querySelector('#unloaded')")
        user.type("input[name=token]", self.add_token("nil"))
        user.page.press("Enter")
        user.sees("its user has no role that allows the console", "#outcome")
        self.inspect(user, "login-without-roles")

    def test_an_unconfirmed_change_stays_with_its_user(self) -> None:
        self.stock(10)
        self.set_user("bea", Grant(role=Grant.STOCK))
        user = self.begin("amy", Grant(role=Grant.STOCK))
        user.start(f"#/stock/{self.sku}", "Adjust")
        user.fill(units=5, reason="FOUND")
        self.preview(user)
        user.page.tab.route(
            "**/AdjustStock",
            lambda route: route.fulfill(**REFUSAL) if "resent" in route.request.post_data else route.abort(),
        )
        self.confirm(user)
        user.sees("could not be confirmed", "dialog .told")
        user.press("Close", "dialog .preview")
        user.page.tab.unroute("**/AdjustStock")
        user.page.click("#logout")
        self.log_in(user, "bea")
        self.assertEqual(user.page.settled("document.querySelector('#notices').textContent"), "")
        user.page.click("#logout")
        self.log_in(user, "amy")
        user.press("Retry", "#notices")
        user.sees("Add 5: done", "#notices")
        row = self.call("ListHistory", sku=self.sku, newestFirst=True)["rows"][0]
        self.assertEqual((row["actor"], row["onHandAfter"]), ("amy", 15))

    def begin_adjustment(self, name: str) -> User:
        self.stock(10)
        user = self.begin(name, Grant(role=Grant.STOCK))
        user.start(f"#/stock/{self.sku}", "Adjust")
        user.fill(units=5, reason="FOUND")
        self.preview(user)
        return user

    def test_no_text_denies_a_change_that_is_in_doubt(self) -> None:
        user = self.begin_adjustment("dot")
        lost = {"code": "unavailable", "message": "leadership was lost; nothing was executed, try again"}
        replaced = {"code": "failed_precondition", "message": "it was replaced; nothing was executed. Stop this node"}
        reply = {**REFUSAL, "json": lost}
        user.page.tab.route("**/AdjustStock", lambda route: route.fulfill(**reply))
        user.page.lose_replies(["AdjustStock"], lambda _: True, times=1)
        self.confirm(user)
        user.sees("Request failed: leadership was lost. Retrying", "dialog .told")
        reply["json"] = replaced
        user.sees("could not be confirmed: it was replaced. Stop this node. It is safe to retry", "dialog .told")
        self.inspect(user, "in-doubt")
        user.page.tab.unroute("**/AdjustStock")
        self.confirm(user)
        user.sees("applied only once", "#notices")
        self.assertEqual(self.on_hand(), 15)

    def check_refusal_is_forgotten(self, user: User, name: str) -> None:
        """Starts at the login page."""
        self.set_user(name, Grant(role=Grant.STOCK))
        self.log_in(user, name)
        self.assertEqual(user.page.settled("document.querySelector('#notices').textContent"), "")
        self.assertEqual(self.on_hand(), 10)

    def test_a_change_that_is_refused_for_its_role_is_forgotten(self) -> None:
        user = self.begin_adjustment("ray")
        user.page.tab.route("**/AdjustStock", lambda route: (self.set_user("ray"), route.continue_()))
        self.confirm(user)
        user.sees("Your roles no longer allow the console", "#outcome")
        self.check_refusal_is_forgotten(user, "ray")

    def test_a_change_that_is_refused_for_its_token_is_forgotten(self) -> None:
        user = self.begin_adjustment("tia")

        def send_without_token(route: Any) -> None:
            refusal = route.fetch(headers={**route.request.headers, "authorization": "Bearer unknown"})
            self.assertEqual(refusal.status, 401)
            route.fulfill(response=refusal)

        user.page.tab.route("**/AdjustStock", send_without_token)
        self.confirm(user)
        user.sees("Log in to continue. Your last change was not applied.", "#outcome")
        self.check_refusal_is_forgotten(user, "tia")

    def test_a_logout_while_the_node_is_down_ends_the_session(self) -> None:
        node = self.cluster.nodes[0]
        home = f"http://{node.client_address}/"
        self.stock(10)
        self.command("OpenCount", countId=self.tag)
        self.set_user("ben", Grant(role=Grant.STOCK, warehouse=MUNICH))
        user = self.begin("ada-first", Grant(role=Grant.STOCK))
        user.visit(f"#/count/{self.tag}", "Enter quantities")
        user.enter(self.sku)
        user.quantity(f"Quantity of {self.sku}", 1)
        other = User(self.browser.open(f"{home}#/stock/{self.sku}", beside=user.page), has_pointer=True)
        other.sees("On hand 10")
        node.kill()
        user.page.click("#logout")
        user.sees("You are logged out")
        self.inspect(user, "logged-out")
        self.assertNotRegex(self.whole_page(user), f"{self.tag}|ada-first")
        user.page.run("history.back()")
        other.page.wait(f"!document.documentElement.outerHTML.includes('{self.tag}')")
        self.assertNotRegex(user.page.text(), f"{self.tag}|ada-first")

        # No tab is left to complete the logout, so the token's cookie is still there.
        following = User(self.browser.open("about:blank", beside=user.page), has_pointer=True)
        user.page.close()
        other.page.close()
        node.start()
        self.cluster.wait_ready()
        following.page.go(f"{home}holdfast.v1.Ledger/GetStock?sku={self.sku}")
        following.page.wait("document.body.textContent.includes('unauthenticated')")
        following.page.go(home)
        self.log_in(following, "ben")
        following.visit("#/counts", "No counts")
        self.assertNotRegex(self.whole_page(following), f"{self.tag}|ada-first")
        following.page.click("#logout")
        self.log_in(following, "ada-first")
        following.sees(f"Not sent yet: Count {self.tag}, 1 unit")

    def test_a_failed_login_does_not_revive_an_unfinished_logout(self) -> None:
        home = f"http://{self.cluster.nodes[0].client_address}/"
        user = self.begin("eve", Grant(role=Grant.READ))
        user.page.tab.route("**/login", lambda route: route.abort())
        user.page.click("#logout")
        user.sees("You are logged out")
        following = User(self.browser.open("about:blank", beside=user.page), has_pointer=True)
        user.page.close()
        # A browser drops the cookie of a token that exceeds 4,096 bytes, and stores only that of the name.
        only_name = {"status": 200, "headers": {"set-cookie": "holdfast-user=fay; Path=/"}}
        following.page.tab.route(
            "**/login",
            lambda route: route.fulfill(**only_name) if "authorization" in route.request.headers else route.continue_(),
        )
        following.page.go(f"{home}login")
        following.page.wait("document.querySelector('#login') && !document.querySelector('#unloaded')")
        following.type("input[name=token]", "long")
        following.page.press("Enter")
        following.sees("The login cookie was not stored", "#outcome")

    def test_a_change_of_roles_clears_the_page_and_says_why(self) -> None:
        self.stock(10)
        user = self.begin("max", Grant(role=Grant.STOCK, warehouse=HAMBURG))
        user.visit(f"#/stocks?warehouse={HAMBURG}&sku={self.tag}", self.sku)
        self.set_user("max", Grant(role=Grant.STOCK, warehouse=MUNICH))
        user.sees("your roles have changed", "#notices", timeout=60)
        user.sees("Overview", "main h1")
        self.assertNotRegex(self.whole_page(user), f"{self.tag}|Hamburg")
        self.set_user("max")
        user.sees("Your roles no longer allow the console", "#outcome", timeout=60)


class Roles(TaskCase):
    def check(self, user: User, *roles: str, omitted: tuple[str, ...] = ()) -> None:
        """Each task of these roles is offered and can be completed. No other task is offered."""
        for name, task in TASKS.items():
            with self.subTest(name):
                self.give(task)
                is_offered = self.is_offered(user, task)
                self.assertEqual(is_offered, task.role in roles and name not in omitted)
                if is_offered:
                    self.reach_preview(user, task)
                    self.apply(user)
                elif not roles:
                    self.assertEqual([text for text in self.buttons(user) if not VIEWING.fullmatch(text)], [])
            self.doCleanups()

    def test_read(self) -> None:
        self.check(self.user("reader", Grant(role=Grant.READ)))

    def test_sell(self) -> None:
        self.check(self.user("seller", Grant(role=Grant.SELL)), "sell")

    def test_record(self) -> None:
        self.check(self.user("recorder", Grant(role=Grant.RECORD)), "sell", "record")

    def test_stock(self) -> None:
        self.check(self.user("keeper", Grant(role=Grant.STOCK)), "stock")

    def test_admin(self) -> None:
        self.check(self.user("boss"), "sell", "record", "stock")

    def test_one_warehouse(self) -> None:
        grants = [Grant(role=role, warehouse=HAMBURG) for role in (Grant.STOCK, Grant.SELL)]
        everywhere = (
            "addLot",
            "blockLot",
            "unblockLot",
            "correctDate",
            "editItem",
            "editWarehouse",
            "editPool",
            "removePool",
        )
        self.check(self.user("local", *grants), "sell", "record", "stock", omitted=(*everywhere, "receiveTransfer"))

    def test_one_prefix(self) -> None:
        grants = [Grant(role=role, sku_prefix="T") for role in (Grant.STOCK, Grant.SELL)]
        all_skus = ("editWarehouse", "editPool", "removePool")
        self.check(self.user("brand", *grants), "sell", "record", "stock", omitted=all_skus)

    def test_one_prefix_does_not_close_a_whole_count(self) -> None:
        user = self.user("helper", Grant(role=Grant.READ), Grant(role=Grant.STOCK, sku_prefix="T"))
        self.stock(5)
        self.command("OpenCount", countId=self.tag)
        self.addCleanup(self.command, "CancelCount", countId=self.tag)
        user.visit(f"#/count/{self.tag}", "Enter quantities")
        self.assertNotRegex(" ".join(user.buttons()), "post|Cancel")
        user.enter(self.sku)
        user.press("Submit 1 SKU")
        self.apply(user, "Submitted")

    def test_one_channel(self) -> None:
        user = self.user("shop", Grant(role=Grant.SELL, channel="web"))
        self.give(TASKS["shipOrder"])
        self.assertFalse(self.is_offered(user, TASKS["shipOrder"]))
        self.channel = "web"
        self.check(user, "sell")


if __name__ == "__main__":
    harness.main()

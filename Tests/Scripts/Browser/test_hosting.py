"""Takes an assignment on `netsplit host`, and then attacks the server."""

import contextlib
import csv
import os
import re
import socket
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import quote

from selenium.common.exceptions import TimeoutException
from selenium.webdriver import ActionChains
from selenium.webdriver.support.ui import WebDriverWait
from websocket import ABNF, WebSocketException

from classroom import TIMEOUT, UNPRIVILEGED, Classroom, Terminal, obstacle, wait_until
from harness import chromium, netsplit

ADA = "augusta.ada.lovelace@students.example.edu"
SECRET = "Only Ada may read this."
ASSIGNMENT = "open=assignment/week"
SCENARIO = "open=scenario/demo"
SCREEN_READER = "screenReaderMode=true"
WITHOUT_WEBGL = """
  const getContext = HTMLCanvasElement.prototype.getContext;
  HTMLCanvasElement.prototype.getContext = function (kind, options) {
    return kind.startsWith('webgl') ? null : getContext.call(this, kind, options);
  };
"""
READ_SCREEN = """
  if (!window.term) return '';
  const lines = term.buffer.active;
  return Array.from({length: lines.length}, (_, row) => lines.getLine(row).translateToString()).join('\\n');
"""


def setUpModule():
    global room
    if reason := obstacle():
        print(f"Skipping the tests of hosting: {reason}")
        raise unittest.SkipTest(reason)
    room = Classroom(os.environ["NETSPLIT"], [ADA, "Eve  # the attacker"])
    unittest.addModuleCleanup(room.remove)
    room.write("assignments/week.txt", "netsplit assignment 1\nname week\nchallenge lose-a-write 10\n")
    room.write("scenarios/demo.scenario", 'title "Our demo"\nsystem raft\n')
    room.start()
    room.write(f"students/{ADA}/secret.txt", SECRET)


def eve(query="", **options):
    return Terminal(room, room.login("eve"), query, **options)


def eves_process():
    """Returns the folder in /proc of the program inside Eve's sandbox."""
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            is_hers = (process / "cwd").samefile(room.folder / "students/eve")
            if is_hers and (process / "comm").read_text() == "netsplit\n":
                return process
    raise AssertionError("Eve has no seat")


class StudentTests(unittest.TestCase):
    def open_tab(self, query=""):
        chromium().switch_to.new_window("tab")
        chromium().set_window_size(1280, 900)
        # This stands in for the password dialog. The browser remembers the answer.
        chromium().get(f"http://{quote(ADA)}:{room.passwords[ADA]}@{room.address}/files/")
        # Without a GPU, WebGL is slow. ttyd falls back to another renderer.
        chromium().execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": WITHOUT_WEBGL})
        chromium().get(f"http://{room.address}/?{query}")

    def close_tab(self):
        chromium().close()
        chromium().switch_to.window(chromium().window_handles[0])

    def press(self, keys, until):
        ActionChains(chromium()).send_keys(keys).perform()
        try:
            wait = WebDriverWait(chromium(), TIMEOUT, poll_frequency=0.1)
            wait.until(lambda browser: re.search(until, browser.execute_script(READ_SCREEN)))
        except TimeoutException:
            self.fail(f"no {until!r} in:\n{chromium().execute_script(READ_SCREEN)}")

    def grades(self):
        table = netsplit("grade", room.folder / "assignments/week.txt", room.folder)
        rows = [row for row in csv.DictReader(table.splitlines()) if ADA in row["file"]]
        return [(row["status"], row["score"]) for row in rows]

    def test_a_student_resumes_wins_and_is_graded(self):
        self.open_tab(ASSIGNMENT)
        self.addCleanup(self.close_tab)
        self.press("", until="0 of 1 done")
        self.press("\n", until="0 moves.*Your move")
        self.press("f", until="1 move,")
        self.close_tab()
        self.assertEqual(self.grades(), [("ok", "0")])

        self.open_tab()
        self.press("", until="Resume")
        self.press("\n", until="1 move,")
        self.press("w", until=r"2 moves.*Your move +0\.[1-9]")
        self.press(":thaw n1\n", until="3 moves")
        self.press(" ", until="You won")
        self.close_tab()

        passwords = room.passwords
        room.start()
        self.assertEqual(room.passwords, passwords)
        self.open_tab(ASSIGNMENT)
        self.press("", until="1 of 1 done")
        room.write(f"students/eve/week-{ADA}.submission", "planted")
        self.assertEqual(self.grades(), [("ok", "10")])

    def test_the_policy_allows_the_page_and_nothing_else(self):
        chromium().get_log("browser")
        self.open_tab(SCENARIO)
        self.addCleanup(self.close_tab)
        self.press("", until="Our demo")
        self.assertNotIn("Content Security Policy", str(chromium().get_log("browser")))
        leak = """
          document.addEventListener('securitypolicyviolation', event => arguments[0](event.disposition));
          document.body.style.background = 'url(http://127.0.0.2/leak)';
        """
        self.assertEqual(chromium().execute_async_script(leak), "enforce")

    def test_the_screen_reader_link_exposes_plain_text(self):
        self.open_tab(f"open=lesson/quorums&{SCREEN_READER}")
        self.addCleanup(self.close_tab)
        spoken = "return document.querySelector('.xterm-accessibility')?.textContent ?? ''"
        wait_until(lambda: "Quorums" in chromium().execute_script(spoken))
        self.assertEqual(chromium().execute_script("return term.buffer.active.type"), "normal")

    def test_every_kind_of_link_works_with_a_screen_reader(self):
        for link, text in [("", "week"), (f"&{SCENARIO}", "Raft"), (f"&{ASSIGNMENT}", "week")]:
            with self.subTest(link), eve(SCREEN_READER + link) as terminal:
                terminal.wait_for(text)
                self.assertIn("--plain", (eves_process() / "cmdline").read_text())

    def test_an_export_can_be_downloaded(self):
        with eve(SCENARIO) as terminal:
            terminal.wait_for("Our demo")
            terminal.press(":save-run mine.netsplit\r")
            terminal.wait_for(f"http://{room.address}/files/")
        room.write("students/eve/index.html", "This mustn't hide the list.")
        self.assertIn("mine.netsplit", room.get("/files/", room.login("eve"))[1])
        self.assertIn("system raft", room.get("/files/mine.netsplit", room.login("eve"))[1])

    def test_a_new_window_takes_over(self):
        with eve(SCENARIO) as old:
            old.wait_for("Our demo")
            with eve("open=lesson/quorums") as new:
                self.assertIn("another window", old.wait_for_exit())
                new.wait_for("Quorums")

    def test_an_idle_seat_ends(self):
        self.addCleanup(room.start)
        room.start("--idle-limit=1")
        with eve(SCENARIO) as terminal:
            self.assertIn("Your work is saved", terminal.wait_for_exit())

    def test_a_busy_seat_ends(self):
        with eve("open=scenario/raft") as terminal:
            terminal.wait_for(" help ")
            terminal.press(":seek 10h\r")
            terminal.wait_for("Esc stops")
            # On a slow machine, a short --cpu-limit would run out during startup.
            subprocess.run(["prlimit", "--cpu=1:", "--pid", eves_process().name], check=True, **UNPRIVILEGED)
            self.assertIn("Your work is saved", terminal.wait_for_exit())


class AttackTests(unittest.TestCase):
    FORGED = {name: ADA for name in ["X-Student", "X-Forwarded-User", "Remote-User"]}

    def test_nothing_is_served_without_the_right_password(self):
        for headers in [{}, self.FORGED, room.login(ADA, room.passwords["eve"])]:
            for path in ["/", "/token", "/files/secret.txt"]:
                self.assertEqual(room.get(path, headers), (401, ""))
            self.assertRaisesRegex(WebSocketException, "401", Terminal, room, headers)

    def test_a_forged_identity_is_ignored(self):
        headers = room.login("eve") | self.FORGED
        self.assertRaisesRegex(WebSocketException, "400", eve, f"arg={ADA}&{ASSIGNMENT}&arg=--id={ADA}")
        with Terminal(room, headers, ASSIGNMENT) as terminal:
            terminal.wait_for("for eve")
        self.assertEqual(room.get("/files/secret.txt", headers)[0], 404)

    def test_other_sites_and_tunnels_are_refused(self):
        for origin in ["http://example.com", "null"]:
            self.assertRaises(WebSocketException, Terminal, room, room.login("eve"), origin=origin)
        upgrade = {"Connection": "Upgrade", "Upgrade": "h2c", "HTTP2-Settings": "AAMAAABk"}
        self.assertNotEqual(room.get("/", room.login("eve") | upgrade)[0], 101)

    def test_a_path_cannot_cut_off_the_students_id(self):
        self.assertEqual(room.get("/token", room.login("eve"))[0], 200)
        self.assertEqual(room.get("/token%0Ax:", room.login("eve"))[0], 404)

    def test_hostile_links_are_refused(self):
        for link in ["scenario/echo -- sh", f"lesson/quorums&arg={ADA}"]:
            self.assertRaisesRegex(WebSocketException, "400", eve, "open=" + quote(link))
        for link in ["--help", "lesson/--plain", "assignment/../roster", "plain/--help"]:
            with self.subTest(link), eve("open=" + quote(link)) as terminal:
                self.assertIn("that link doesn't lead", terminal.wait_for_exit())

    def test_a_link_cannot_restyle_the_page(self):
        style = "fontFamily=" + quote('monospace} body::after{content:"CANARY";position:fixed} x{a:b')
        queries = [f"rendererType=dom&{style}", f"{SCENARIO}&{style}", f"{SCENARIO};{style}", "%66ontSize=1"]
        queries += [f"{SCENARIO}&{SCENARIO}", f"{SCREEN_READER}&{SCREEN_READER}", f"{SCREEN_READER}&{style}"]
        queries += ["%6fpen=a", "open=a%0Ab", "open=%zz", "open=%252F", "open={env.HOME}", "?fontSize=1"]
        for path in ["/", "//", "/x/..", "/%2e/", "/files/../", "/index.html", "/ws"]:
            for query in queries:
                self.assertEqual(room.get(f"{path}?{query}", room.login(ADA))[0], 400, (path, query))
        with eve("open=scenario%2Fdemo") as terminal:
            terminal.wait_for("Our demo")

    def test_downloads_stay_in_the_students_folder(self):
        self.assertEqual(room.get("/files/secret.txt", room.login(ADA)), (200, SECRET))
        for up in ["../", "%2e%2e/", "..%2f", "%252e%252e/", "..%5c", "/../"]:
            for path in [f"/files/{up}{ADA}/secret.txt", f"/files/{up}{up}passwords.csv"]:
                self.assertEqual(room.get(path, room.login("eve"))[0], 404, path)

    def test_a_seat_cannot_save_elsewhere(self):
        for folder in [f"../{ADA}", "/state"]:
            with eve(SCENARIO) as terminal:
                terminal.wait_for("Our demo")
                terminal.press(f":save-run {folder}/.bash_aliases\r")
                terminal.wait_for("no folder")
        self.assertEqual(list(room.folder.rglob(".bash_aliases*")), [])

    def test_the_sandbox_has_only_the_students_own_files(self):
        with eve(SCENARIO) as terminal:
            terminal.wait_for("Our demo")
            seat = eves_process()
            for path in ["/bin", "/usr/bin", "/etc/passwd", room.folder, f"/files/../{ADA}"]:
                self.assertFalse(os.path.exists(f"{seat}/root{path}"), path)
            writable = re.findall(r"^\S+ (?!/dev/)(\S+) \S+ rw", (seat / "mounts").read_text(), re.MULTILINE)
            self.assertCountEqual(writable, ["/files", "/state"])
            for kind in ["net", "pid", "ipc", "user"]:
                self.assertNotEqual(os.readlink(seat / "ns" / kind), os.readlink(f"/proc/self/ns/{kind}"))
            for name, limit in [("data size", 1 << 30), ("file size", 32 << 20), ("cpu time", 3600)]:
                self.assertRegex((seat / "limits").read_text(), f"Max {name} +{limit} ")
            stack = re.search("Max stack size.*", Path("/proc/self/limits").read_text())[0]
            self.assertIn(stack, (seat / "limits").read_text())

    def test_a_password_is_stored_only_once(self):
        for path in (room.folder / "server").rglob("*"):
            if path.is_file():
                self.assertNotIn(room.passwords[ADA].encode(), path.read_bytes(), path)

    def test_the_server_is_private(self):
        for name in ["passwords.csv", "server", "students", "state"]:
            self.assertEqual((room.folder / name).stat().st_mode & 0o077, 0, name)
        self.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.2", room.port))


def send_empty_message(terminal):
    terminal.socket.send("")


def send_unfinished_message(terminal):
    with contextlib.suppress(ConnectionError):
        terminal.socket.send_frame(ABNF.create_frame(b"0", ABNF.OPCODE_BINARY, fin=0))
        for _ in range(48):
            terminal.socket.send_frame(ABNF.create_frame(b"a" * (1 << 20), ABNF.OPCODE_CONT, fin=0))


def crash_eves_ttyd(attack=send_empty_message):
    deaths = room.log("eve").count("died")
    with eve(is_silent=True) as terminal:
        attack(terminal)
        wait_until(lambda: room.log("eve").count("died") > deaths)


class IsolationTests(unittest.TestCase):
    def while_ada_plays(self, attack):
        """Checks that one connection of Ada's answers keys before, during and after the attack."""
        with Terminal(room, room.login(ADA), SCENARIO) as ada, ThreadPoolExecutor() as pool:
            ada.wait_for("Our demo")
            ada.press(" :")
            outcome = pool.submit(attack)
            is_over = False
            while not is_over:
                is_over = outcome.done()
                for letter in "zq":
                    ada.press(letter)
                    ada.wait_for(":" + letter)
                    ada.press("\x7f")
            outcome.result()
        self.assertNotIn("ttyd", room.log(ADA))

    def test_both_attacks_stop_only_the_attacker(self):
        for attack in [send_empty_message, send_unfinished_message]:
            self.while_ada_plays(lambda: crash_eves_ttyd(attack))
            with eve(SCENARIO) as terminal:
                terminal.wait_for("Our demo")

    def test_a_crash_loop_is_slow_and_leaks_nothing(self):
        def resources():
            self.assertEqual(room.get("/token", room.login("eve"))[0], 200)
            host = Path(f"/proc/{room.server.pid}")
            children = [path.read_text().split() for path in host.glob("task/*/children")]
            return len(os.listdir(host / "fd")) + sum(map(len, children))

        before = resources()
        start = time.monotonic()
        self.while_ada_plays(lambda: [crash_eves_ttyd() for _ in range(4)])
        self.assertGreater(time.monotonic() - start, 4)
        wait_until(lambda: resources() <= before)

    def test_the_newest_window_takes_over_from_a_flood(self):
        def flood(is_silent):
            with contextlib.ExitStack() as stack:
                for _ in range(12):
                    stack.enter_context(eve(SCENARIO, is_silent=is_silent))
                    sockets = Path("/proc/net/unix").read_text().count("server/seats/eve.sock")
                    self.assertLessEqual(sockets, 5, "there should be one listener and four connections")
                with eve("open=lesson/quorums") as newest:
                    newest.wait_for("Quorums")

        for is_silent in [True, False]:
            crash_eves_ttyd()
            self.while_ada_plays(lambda: flood(is_silent))

    def test_a_crash_loses_no_work_and_leaves_no_seat(self):
        with eve("open=lesson/lose-a-write") as terminal:
            terminal.wait_for("for credit")
            terminal.press("\r")
            terminal.wait_for("Your move")
            terminal.press("f")
            terminal.wait_for("1 move,")
            seat = [eves_process(), *room.processes(Path(room.program).name, "eve")]
            crash_eves_ttyd()
            wait_until(lambda: not any(process.exists() for process in seat))
        with eve("open=lesson/lose-a-write") as terminal:
            terminal.wait_for("for credit")
            terminal.press("\r")
            terminal.wait_for("1 move,")

    def test_nothing_outlives_a_killed_host(self):
        self.addCleanup(room.start)
        with eve(SCENARIO) as terminal:
            terminal.wait_for("Our demo")
            self.assertEqual(len(room.processes("ttyd")), 2)
            room.server.kill()
            wait_until(lambda: not room.processes())


class LogTests(unittest.TestCase):
    def visit(self, student):
        with Terminal(room, room.login(student), SCENARIO) as terminal:
            terminal.wait_for("Our demo")
            return room.log(student)

    def test_logs_say_who_and_when_and_survive_a_restart(self):
        log = self.visit(ADA)
        self.assertRegex(log, rf"\d-\d\d-\d\d \d\d:\d\d:\d\d {ADA} .*scenario/demo")
        caddy = (room.folder / "server/caddy.log").read_text()
        room.start()
        self.assertIn(log, room.log(ADA))
        self.assertIn(caddy, (room.folder / "server/caddy.log").read_text())

    def test_a_full_log_pushes_out_only_its_own_records(self):
        adas = self.visit(ADA)
        self.visit("eve")
        logs = room.folder / "server/logs"
        for _ in range(3):
            with open(logs / "eve.log", "a") as log:
                log.write("flood\n" * 50_000)
            self.assertNotIn("flood", self.visit("eve"))
        self.assertLess(sum(log.stat().st_size for log in logs.glob("eve.*")), 512 << 10)
        self.assertIn(adas, room.log(ADA))

    def test_no_password_is_logged(self):
        password = room.passwords["eve"]
        swapped = room.login(password, "eve")
        self.assertEqual(room.get("/", swapped)[0], 401)
        room.get(f"/files/{password}", room.login("eve"))
        with eve(f"open=lesson/{password}") as terminal:
            terminal.wait_for_exit()
        crash_eves_ttyd()
        logs = "".join(log.read_text() for log in (room.folder / "server").rglob("*.log*"))
        for secret in [password, swapped["Authorization"], room.login("eve")["Authorization"]]:
            self.assertNotIn(secret.split()[-1], logs)


class RefusalTests(unittest.TestCase):
    def refusal(self, command=None, path=os.environ["PATH"], user=UNPRIVILEGED):
        options = {"env": os.environ | {"PATH": path}, "cwd": "/", "timeout": TIMEOUT, **user}
        result = subprocess.run(command or room.command, capture_output=True, text=True, **options)
        self.assertNotEqual(result.returncode, 0)
        return result.stderr

    def test_every_missing_program_is_named(self):
        self.assertRegex(self.refusal(path="/nowhere"), "(?s)bubblewrap.*caddyserver.com.*conda-forge")

    def test_a_broken_sandbox(self):
        room.write("broken/bwrap", "#!/bin/sh\nexit 1\n").chmod(0o755)
        self.assertIn("sandbox can't start", self.refusal(path=f"{room.folder}/broken:{os.environ['PATH']}"))

    def test_a_ttyd_that_cannot_start(self):
        self.addCleanup(room.start)
        room.stop()
        room.write("old/ttyd", "#!/bin/sh\necho unknown option\n").chmod(0o755)
        self.assertIn("unknown option", self.refusal(path=f"{room.folder}/old:{os.environ['PATH']}"))

    def test_root_and_a_second_server(self):
        self.assertIn("already being hosted", self.refusal())
        if UNPRIVILEGED:
            self.assertIn("as root", self.refusal(user={}))

    def test_a_bad_roster(self):
        for line in ["../ada", "ada }", "A-B"]:
            roster = room.write("bad.txt", f"a.b\n{line}\n")
            self.assertIn("bad.txt:2:", self.refusal([room.program, "host", roster]))

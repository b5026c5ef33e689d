"""No fault of a store or a clock locks an honest user out (docs/reference/license-store.md)."""

from __future__ import annotations

import itertools
import os
import unittest
from unittest import mock

from lic_client import LicenseError
from lic_client._lease import Instant
from lic_client._local_holders import SILENT_HOLDERS_MAX, living
from lic_client._permissions import make_shared_directory
from lic_client._shared_file import PATIENCE_S_MAX, SharedFile

from .desktop import DAY_S, START_S, DesktopCase, full_disk, local

LICENSE, STORE = "home/acme/licenses/a.lic", "acme/license-store/licenses.store"


class Faults(DesktopCase):
    def test_a_paid_license_is_counted_in_the_process_while_the_disk_is_full(self) -> None:
        self.write(LICENSE, local(count=2))
        os.environ["LIC_LOG"] = str(self.root / "log")
        client, other = self.client(), self.client()
        first = client.seat("compare")
        with full_disk():
            self.now = Instant(60, START_S + 60)
            second = client.seat("compare")
            self.assertTrue(first.holds)
            self.fails("NO_SEATS", other)
            second.checkin()
            other.seat("compare")
        self.fails("NO_SEATS", self.client())
        client.close()
        self.assertRegex((self.root / "log").read_text(), "counted within this process: .*No space left")

    def test_a_new_seat_of_a_trial_needs_a_file_and_no_damaged_one_before_it(self) -> None:
        client = self.client(trial=local(days=30))
        with full_disk():
            self.assertRegex(self.fails("STORE_FAILED", client), f"{STORE}.*No space left.*Free up disk space")
        self.write(f"machine/{STORE}", "damaged")
        self.fails("LICENSE_STORE_INVALID", client)
        self.write(LICENSE, local(id="PAID"))
        self.assertEqual(client.seat("compare").license_id, "PAID")

    def test_a_trial_keeps_its_first_use_in_another_store(self) -> None:
        with self.client(trial=local(days=30)).seat("compare") as first:
            (self.root / "machine" / STORE).parent.mkdir(parents=True)
        (self.root / "machine" / STORE).unlink()
        later = self.client(trial=local(days=30), ahead_s=9 * DAY_S)
        self.assertEqual(later.seat("compare").expires_at, first.expires_at)

    def test_a_umask_closes_neither_the_store_nor_its_shared_directory(self) -> None:
        self.addCleanup(os.umask, os.umask(0o077))
        self.root.chmod(0o1777)
        self.client(trial=local(), license_store=self.root / "new/store").seat("compare")
        self.assertEqual([(self.root / one).stat().st_mode & 0o777 for one in ("new", "new/store")], [0o777, 0o644])

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_root_leaves_nothing_in_the_home_of_another_user(self) -> None:
        (self.root / "home").mkdir()
        os.chown(self.root / "home", 12_345, -1)
        client = self.client()
        self.assertEqual(client.install(local(days=30)), str(self.root / "machine/acme/licenses/installed-L1.lic"))
        client.seat("compare")
        self.assertEqual((os.listdir(self.root / "home"), (self.root / "root" / STORE).exists()), ([], True))


class Clocks(DesktopCase):
    def test_a_wrong_date_past_the_end_is_forgotten(self) -> None:
        self.write(LICENSE, local(expiresAt="2027-12-31"))
        self.client().seat("compare").checkin()
        self.assertRegex(self.fails("EXPIRED", self.client(ahead_s=365 * DAY_S)), "2027-12-31.*date is 2028-01-15")
        self.fails("EXPIRED", self.client(ahead_s=-DAY_S))
        self.assertTrue(self.client().seat("compare").holds)

    def test_a_trial_that_began_under_a_wrong_clock_has_its_days(self) -> None:
        self.client(trial=local(days=30), ahead_s=365 * DAY_S).seat("compare").checkin()
        self.client(trial=local(days=30)).seat("compare").checkin()
        self.assertIn("host id is ", self.fails("EXPIRED", self.client(trial=local(days=30), ahead_s=30 * DAY_S)))

    def test_a_seat_of_a_trial_outlasts_a_clock_that_returns_from_the_past(self) -> None:
        client = self.client(trial=local(days=30, count=3))
        seat = client.seat("compare")
        for self.now in (Instant(0, START_S - 365 * DAY_S), Instant(0, START_S)):
            client.seat("compare")
            self.assertTrue(seat.holds)


class Holders(DesktopCase):
    def test_a_sleeper_loses_its_seat_only_to_somebody_who_needs_it(self) -> None:
        self.write(LICENSE, local(count=3))
        sleepers = [self.client(), self.client(ahead_s=1)]
        seats = [one.seat("compare") for one in sleepers]
        self.client(ahead_s=3600).seat("compare", count=2)
        for sleeper in sleepers:
            self.fails("UNKNOWN_FEATURE", sleeper, "merge")
        self.assertEqual([one.ended for one in seats], ["reclaimed", None])

    def test_only_so_many_silent_holders_stay(self) -> None:
        holders = {str(at): {"seenMs": at} for at in range(SILENT_HOLDERS_MAX + 1)}
        self.assertEqual(holders.keys() - living(holders, 10**6).keys(), {"0"})

    def test_a_seat_continues_under_a_renewal_and_an_old_edition_does_not_end_it(self) -> None:
        old = local(count=2, expiresAt="2027-01-15")
        self.write(LICENSE, old)
        client = self.client()
        seat = client.seat("compare")
        client.install(local(count=2, issued_at="2027-01-01T00:00:00Z"))
        client.features()
        self.now = Instant(0, START_S + DAY_S)
        self.fails("EXPIRED", self.client(vendor=None, trial=old))
        client.seat("compare")
        self.assertTrue(seat.holds)


class Writers(DesktopCase):
    def setUp(self) -> None:
        super().setUp()
        self.file, self.seconds = SharedFile(str(self.root / "store"), make_shared_directory), 0.0
        self.time = mock.Mock(monotonic=lambda: self.seconds, sleep=lambda _: self.pass_time(1))
        self.cleanups.enter_context(mock.patch("lic_client._shared_file.time", self.time))

    def pass_time(self, seconds: float) -> None:
        self.seconds += seconds

    def test_a_stopped_writer_is_overtaken_and_starts_over(self) -> None:
        def stall(content: bytes) -> bytes:
            if not content:
                self.file.update(lambda _: b"quick")
                self.assertEqual(self.seconds, 5)
            return content + b" slow"

        self.file.update(stall)
        self.assertEqual((self.file.read(), os.listdir(self.root)), (b"quick slow", ["store"]))

    def test_a_writer_that_syncs_gets_as_much_time_as_the_disk_needs(self) -> None:
        for sync_s, patience_s in ((0, 20), (10, 30), (100, PATIENCE_S_MAX)):
            with mock.patch("os.fsync", lambda _: self.pass_time(sync_s)):
                self.file.update(lambda _: b"a")
            self.write(".store.draft.elsewhere-1.a", "content")
            self.seconds = 0
            self.file.update(lambda _: b"b")
            self.assertEqual(self.seconds, patience_s)

    def test_a_writer_gives_up_on_a_store_that_stays_busy(self) -> None:
        drafts = (self.write(f".store.draft.elsewhere-1.{at}", "") for at in itertools.count())

        def sleep(_: float) -> None:
            self.pass_time(1)
            next(drafts)

        self.time.sleep = sleep
        next(drafts)
        self.assertRaisesRegex(LicenseError, "STORE_IN_USE", self.file.update, lambda _: b"")
        self.assertEqual(self.seconds, 60)

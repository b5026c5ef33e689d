"""The queue between the package's threads."""

from __future__ import annotations

import threading
import unittest
from queue import Empty

from lic_client._mailbox import Mailbox


class Mailboxes(unittest.TestCase):
    def test_a_wait_times_out_only_without_items(self) -> None:
        mailbox = Mailbox[str]()
        for timeout in (-1, 0, 1e-9, 0.001):
            mailbox.put("item")
            self.assertEqual(mailbox.get(timeout), "item")
            self.assertRaises(Empty, mailbox.get, timeout)

    def test_the_reader_gets_the_items_of_each_writer_in_order(self) -> None:
        mailbox, count = Mailbox[tuple[int, int]](), 5000

        def write(writer: int) -> None:
            for number in range(count):
                mailbox.put((writer, number))

        for writer in range(4):
            threading.Thread(target=write, args=(writer,)).start()
        items = [mailbox.get() for _ in range(4 * count)]
        for writer in range(4):
            self.assertEqual([number for one, number in items if one == writer], list(range(count)))
        self.assertTrue(mailbox.empty())

"""The user's name and the machine's host id."""

from __future__ import annotations

import os
import pwd
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from lic_client import LicenseError, host_id
from lic_client._host_facts import _linux_facts, host_facts
from lic_client._host_ids import host_id_of, is_host
from lic_client._user import user_name

CARD, GUID = "00-1B-21-3A-4C-5D", "6f1c9a0b-7d2e-4c68-9a0b-7d2e4c686f1c"


class Identity(unittest.TestCase):
    def test_linux_knows_removable_devices_by_their_place(self) -> None:
        places = {"inside": "pci/a", "usb": "pci/usb2/2-1", "thunderbolt": "pci/dock/b", "card": "pci/mmc"}
        files = {"pci/removable": "fixed", "pci/dock/removable": "removable", "pci/mmc/type": "SD"}
        with tempfile.TemporaryDirectory() as directory:
            system = Path(directory)
            for name, place in places.items():
                (system / place).mkdir(parents=True)
                (system / place / "serial").write_text(name)
                (system / "block" / name).mkdir(parents=True)
                (system / "block" / name / "device").symlink_to(system / place)
            (card := system / "class/net/eth1").mkdir(parents=True)
            (card / "device").symlink_to(system / places["usb"])
            for path, text in {**files, f"{card}/address": CARD, f"{card}/addr_assign_type": "0"}.items():
                (system / path).write_text(text)
            facts = _linux_facts(system)
        self.assertCountEqual(facts["removable"], [CARD, "usb", "thunderbolt", "card"])
        self.assertCountEqual([*facts["cards"], *facts["disks"]], [CARD, *places])

    def test_variables_name_only_a_user_that_the_database_lacks(self) -> None:
        with mock.patch.dict(os.environ, USER="", LOGNAME="somebody-else"):
            self.assertEqual(user_name(), pwd.getpwuid(os.geteuid()).pw_name)
            with mock.patch("pwd.getpwuid", side_effect=KeyError):
                self.assertEqual(user_name(), "somebody-else")

    def test_windows_without_reg_exe_offers_no_id_of_only_its_cards(self) -> None:
        def output(program: str, *_: str) -> str:
            return "" if program.endswith("reg.exe") else f'"{CARD}","\\Device\\Tcpip"'

        winreg = mock.MagicMock(QueryValueEx=lambda *_: (GUID, 1))
        with mock.patch.multiple(
            "lic_client._host_facts", create=True, sys=mock.Mock(platform="win32"), _output=output, winreg=winreg
        ):
            self.assertEqual(host_id(), host_id_of({"machineId": GUID, "productUuid": GUID, "macs": [CARD]}))
            winreg.OpenKey.side_effect = PermissionError
            self.assertRaisesRegex(LicenseError, "registry can't be read.*HOST_ID_UNKNOWN", host_id)
            self.assertTrue(is_host(str(host_id_of({"macs": [CARD]})), host_facts()))

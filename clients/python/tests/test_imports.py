"""The package's modules form layers: none imports itself through others."""

from __future__ import annotations

import ast
import unittest
from graphlib import CycleError, TopologicalSorter
from importlib.util import resolve_name
from pathlib import Path
from typing import Container, Iterator

PACKAGE = "lic_client"


def imports_in(source: str, modules: Container[str]) -> Iterator[str]:
    """Includes the imports in functions and under `TYPE_CHECKING`."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            origin = resolve_name("." * node.level + (node.module or ""), PACKAGE)
            for alias in node.names:
                submodule = f"{origin}.{alias.name}"
                yield submodule if submodule in modules else origin


def cycle_in(sources: dict[str, str]) -> str | None:
    """`sources` has each file's text by its name without the suffix."""
    modules = {f"{PACKAGE}.{name}".removesuffix(".__init__"): source for name, source in sources.items()}
    try:
        TopologicalSorter({name: imports_in(source, modules) for name, source in modules.items()}).prepare()
    except CycleError as error:
        return " imports ".join(reversed(error.args[1]))
    return None


class Imports(unittest.TestCase):
    def test_the_package_has_no_cycle(self) -> None:
        files = (Path(__file__).parents[1] / PACKAGE).glob("*.py")
        sources = {file.stem: file.read_text(encoding="utf-8") for file in files}
        self.assertIn("__init__", sources)
        self.assertIsNone(cycle_in(sources))

    def test_a_cycle_is_found_through_each_kind_of_import(self) -> None:
        for source in (
            "from .a import A",
            "from . import a",
            "from . import A",
            "from lic_client.a import A",
            "import lic_client.a",
            "if TYPE_CHECKING: from .a import A",
            "def later(): from .a import A",
        ):
            with self.subTest(source):
                self.assertIsNotNone(cycle_in({"__init__": "from .a import A", "a": "from .b import B", "b": source}))

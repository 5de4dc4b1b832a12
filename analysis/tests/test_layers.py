"""The packages import in one direction."""

import ast
from pathlib import Path

import pytest

ANALYSIS = Path(__file__).parents[1]
#: Each may import those of earlier rows.
LAYERS = [
    ["eraft_policy", "errors", "etcd", "providers"],
    ["traces", "result_folder", "__init__"],
    ["results", "importing"],
    ["program", "plots"],
    ["report", "api", "twin"],
    ["evaluate", "design"],
    ["reproduce", "deployments"],
    ["report_command"],
    ["cli"],
    ["__main__", "eraft"],
]
LEVELS = {name: level for level, names in enumerate(LAYERS) for name in names}
SOURCES = {".".join(path.relative_to(ANALYSIS).with_suffix("").parts): path for path in ANALYSIS.glob("eraft*/**/*.py")}


def layer(module):
    return module.removeprefix("eraft_analysis.").split(".")[0]


def imports(of):
    for module, path in SOURCES.items():
        for node in ast.walk(ast.parse(path.read_bytes())) if layer(module) == of else ():
            if isinstance(node, ast.Import):
                yield from ((module, alias.name) for alias in node.names)
            elif isinstance(node, ast.ImportFrom):
                assert not node.level, f"{module} has a relative import"
                yield from ((module, f"{node.module}.{alias.name}") for alias in node.names)


def test_every_module_has_a_layer():
    assert set(map(layer, SOURCES)) == set(LEVELS)


@pytest.mark.parametrize("name", LEVELS)
def test_a_layer_imports_only_lower_ones(name):
    ours = [(module, imported) for module, imported in imports(name) if imported.startswith("eraft")]
    assert not [pair for pair in ours if layer(pair[1]) != name and LEVELS[layer(pair[1])] >= LEVELS[name]]


def test_the_reader_of_tables_knows_nothing_of_operations():
    reader = "eraft_analysis.importing.tables."
    found = {imported for module, imported in imports("importing") if module.startswith(reader)}
    assert {imported.startswith(reader) for imported in found if ".importing." in imported} == {True}


@pytest.mark.parametrize("name", ["traces", "results", "importing", "program"])
def test_data_is_read_without_matplotlib(name):
    assert not [pair for pair in imports(name) if pair[1].startswith("matplotlib")]

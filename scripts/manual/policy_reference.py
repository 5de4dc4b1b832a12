"""Prints `docs/reference/policy-api.md`, from the sources of `eraft_policy` and the engine's skip codes."""

import ast
import re
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SKIP_CODES = ROOT / "Sources/Testbed/Engine/Policies/Legality/Decision.swift"
INTRODUCTION = """\
<!-- Generated: python scripts/manual/policy_reference.py >docs/reference/policy-api.md -->
# The Python policy API

`eraft_policy` is a typed view of [the protocol](policy-protocol.md).
It needs only the standard library. [The tutorial](../tutorials/policy.md) has an example."""


def page() -> str:
    """The whole page."""
    parts = [INTRODUCTION, "## Policies", *_module("policy"), "## Actions", *_module("actions")]
    parts += ["## Observations", *_observations()]
    note = "An action that breaks [a rule](policies.md#rules) is skipped. Its `refusal` is one of these codes."
    return "\n\n".join([*parts, "## Skip codes", note, _table("code", _skip_codes())])


def _source(module: str) -> str:
    return (ROOT / "analysis/eraft_policy" / f"{module}.py").read_text(encoding="utf-8")


def _classes(body: list[ast.stmt]) -> list[ast.ClassDef]:
    return [node for node in body if isinstance(node, ast.ClassDef) and node.name != "Record"]


def _fields(owner: ast.ClassDef) -> dict[str, ast.AnnAssign]:
    fields = {ast.unparse(node.target): node for node in owner.body if isinstance(node, ast.AnnAssign)}
    return {name: node for name, node in fields.items() if not name.startswith("_")}


def _module(module: str) -> Iterator[str]:
    source = _source(module)
    body, lines = ast.parse(source).body, source.splitlines()
    if functions := _functions(body):
        yield _table("function", functions)
    for each in _classes(body):
        yield f"### `{each.name}`\n\n{_summary(each)}"
        fields = [
            (f"{name}: {ast.unparse(node.annotation)}", _comment(lines[: node.lineno - 1]))
            for name, node in _fields(each).items()
        ]
        yield _table("member", fields + _functions(each.body))


def _observations() -> Iterator[str]:
    """Only what the classes add to the protocol's page, which lists their fields."""
    classes = _classes(ast.parse(_source("observation")).body)
    names = ", ".join(f"`{each.name}`" for each in classes)
    yield f"Each [key](policy-protocol.md#the-observation) is an attribute of one of these classes: {names}."
    yield _table("helper", [(f"{each.name}.{name}", text) for each in classes for name, text in _functions(each.body)])
    optional = [(each.name, fields) for each in classes if (fields := _optional(each))]
    yield _table("class", optional, "attributes that can be `None`")


def _optional(owner: ast.ClassDef) -> str:
    fields = _fields(owner).items()
    return ", ".join(f"`{name}`" for name, node in fields if ast.unparse(node.annotation).endswith("| None"))


def _functions(body: list[ast.stmt]) -> list[tuple[str, str]]:
    public = [node for node in body if isinstance(node, ast.FunctionDef) and not node.name.startswith("_")]
    return [(_signature(function), _summary(function)) for function in public]


def _signature(function: ast.FunctionDef) -> str:
    result = ast.unparse(function.returns) if function.returns else "None"
    if "property" in map(ast.unparse, function.decorator_list):
        return f"{function.name}: {result}"
    return f"{function.name}({re.sub('^self(, )?', '', ast.unparse(function.args))}) -> {result}"


def _summary(node: ast.FunctionDef | ast.ClassDef) -> str:
    return " ".join((ast.get_docstring(node) or "").split())


def _comment(before: list[str]) -> str:
    lines = list(takewhile(lambda line: line.startswith("#:"), map(str.strip, reversed(before))))
    return " ".join(line[3:] for line in reversed(lines))


def _skip_codes() -> list[tuple[str, str]]:
    body = SKIP_CODES.read_text(encoding="utf-8").partition("enum SkipReason")[2].partition("\n}")[0]
    return [(code or case, text) for text, case, code in re.findall(r'/// (.*)\n *case (\w+)(?: = "(.*)")?', body)]


def _table(kind: str, rows: list[tuple[str, str]], heading: str = "meaning") -> str:
    lines = ["| `{}` | {} |".format(name.replace("|", r"\|"), text) for name, text in rows]
    return "\n".join([f"| {kind} | {heading} |", "| --- | --- |", *lines])


if __name__ == "__main__":
    print(page())

"""Rewrites the end of `docs/reference/policy-protocol.md`, from the sources of `eraft_policy` and the skip codes."""

import ast
import re
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SKIP_CODES = ROOT / "Sources/Testbed/Engine/Policies/Legality/Decision.swift"
PAGE = ROOT / "docs/reference/policy-protocol.md"
MARKER = "<!-- python scripts/manual/policy_reference.py generates the rest of this page. -->"


def page() -> str:
    """The whole page, with its generated part up to date."""
    written = PAGE.read_text(encoding="utf-8").partition(MARKER)[0]
    note = "An action that breaks [a rule](policies.md#rules) is skipped. Its `refusal` is one of these codes."
    parts = [written + MARKER, "### Skip codes", note, _table("code", _skip_codes())]
    parts += ["## The Python API", "The package `eraft_policy` needs only the standard library."]
    return "\n\n".join([*parts, *_module("policy"), "### Functions", *_module("actions"), *_observations()]) + "\n"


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
    """Only what the classes add to the protocol's keys."""
    classes = _classes(ast.parse(_source("observation")).body)
    yield "### Observations\n\nEach [key](#the-observation) is an attribute, and null is `None`. These are added:"
    yield _table("helper", [(f"{each.name}.{name}", text) for each in classes for name, text in _functions(each.body)])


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


def _table(kind: str, rows: list[tuple[str, str]]) -> str:
    lines = ["| `{}` | {} |".format(name.replace("|", r"\|"), text) for name, text in rows]
    return "\n".join([f"| {kind} | meaning |", "| --- | --- |", *lines])


if __name__ == "__main__":
    PAGE.write_text(page(), encoding="utf-8")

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

`eraft_policy` is a typed view of [the protocol](policy-protocol.md), which defines each field of an observation.
It needs only the standard library. [The tutorial](../tutorials/policy.md) has an example."""


def page() -> str:
    """The whole page."""
    parts = [INTRODUCTION]
    for title, name in (("Policies", "policy"), ("Actions", "actions"), ("Observations", "observation")):
        parts += [f"## {title}", *_module((ROOT / "analysis/eraft_policy" / f"{name}.py").read_text(encoding="utf-8"))]
    note = "An action that breaks [a rule](policies.md#rules) is skipped. Its `refusal` is one of these codes."
    return "\n\n".join([*parts, "## Skip codes", note, _table("code", _skip_codes())])


def _module(source: str) -> Iterator[str]:
    body, lines = ast.parse(source).body, source.splitlines()
    if functions := _functions(body):
        yield _table("function", functions)
    for each in (node for node in body if isinstance(node, ast.ClassDef) and node.name != "Record"):
        yield f"### `{each.name}`\n\n{_summary(each)}"
        fields = [
            (f"{name}: {ast.unparse(node.annotation)}", _comment(lines[: node.lineno - 1]))
            for node in each.body
            if isinstance(node, ast.AnnAssign) and not (name := ast.unparse(node.target)).startswith("_")
        ]
        if plain := [f"`{field}`" for field, comment in fields if not comment]:
            yield f"Fields: {', '.join(plain)}."
        if members := [field for field in fields if field[1]] + _functions(each.body):
            yield _table("member", members)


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
    print(page())

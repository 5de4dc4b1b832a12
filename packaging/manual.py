#!/usr/bin/env python3
"""Writes man pages from a program's dump of its command line: `eraft --experimental-dump-help | manual.py DIR`.

Each command gets a page, with its subcommands as sections; the date is SOURCE_DATE_EPOCH.
"""

import json
import os
import re
import sys
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

Node = dict[str, Any]


def escape(text: str) -> str:
    """Text that troff prints as it is, with text between backticks in bold."""
    text = text.replace("\\", "\\e").replace("-", "\\-")
    text = re.sub(r"`([^`]*)`", r"\\fB\1\\fP", text)
    return "\n".join("\\&" + line if line.startswith((".", "'")) else line for line in text.split("\n"))


def paragraphs(node: Node) -> Iterator[str]:
    """The discussion of a command or an option."""
    for paragraph in node.get("discussion", "").strip().split("\n\n"):
        if paragraph:
            yield f".PP\n{escape(paragraph)}"


def spelling(argument: Node) -> str:
    """An argument as it is typed, such as `--seed SEED`."""
    value = f"\\fI{escape(argument['valueName'])}\\fP"
    if argument["kind"] == "positional":
        return value
    names = [("--" if name["kind"] == "long" else "-") + name["name"] for name in argument["names"]]
    text = ", ".join(f"\\fB{escape(name)}\\fP" for name in names)
    return text if argument["kind"] == "flag" else f"{text} {value}"


def brief(argument: Node) -> str:
    """An argument in the synopsis."""
    text = spelling({**argument, "names": [argument["preferredName"]]} if "preferredName" in argument else argument)
    text += " ..." if argument["isRepeating"] else ""
    return f"[{text}]" if argument["isOptional"] else text


def shown(nodes: list[Node]) -> list[Node]:
    """The nodes that are not hidden."""
    return [node for node in nodes if node["shouldDisplay"]]


def usage(command: Node, name: str) -> str:
    """The synopsis of a command."""
    arguments = [brief(node) for node in shown(command.get("arguments", [])) if node["valueName"] != "help"]
    if any(sub["commandName"] != "help" for sub in command.get("subcommands", [])):
        arguments.insert(0, "\\fIcommand\\fP")
    return f".HP\n\\fB{escape(name)}\\fP {' '.join(arguments)}"


def options(command: Node) -> Iterator[str]:
    """The descriptions of a command's arguments."""
    for argument in shown(command.get("arguments", [])):
        text = escape(argument.get("abstract", ""))
        if values := argument.get("allValues"):
            text += f"\nOne of {escape(', '.join(values))}."
        if "defaultValue" in argument:
            text += f"\nDefault: {escape(argument['defaultValue'])}."
        yield f".TP\n{spelling(argument)}\n{text}"
        yield from (paragraph.replace(".PP", ".IP", 1) for paragraph in paragraphs(argument))


def page(command: Node, name: str, date: str, others: list[str]) -> str:
    """The page of one command."""
    dashed = name.replace(" ", "-")
    lines = [
        f'.TH {dashed.upper()} 1 "{date}" eraft "eraft manual"',
        ".ad l",
        ".SH NAME",
        f"{escape(dashed)} \\- {escape(command['abstract'])}",
        ".SH SYNOPSIS",
        usage(command, name),
        ".SH DESCRIPTION",
        escape(command["abstract"]),
        *paragraphs(command),
        ".SH OPTIONS",
        *options(command),
    ]
    subcommands = [sub for sub in shown(command.get("subcommands", [])) if sub["commandName"] != "help"]
    if subcommands:
        lines.append(".SH COMMANDS")
    for sub in subcommands:
        if name == "eraft":
            lines += [".TP", f"\\fBeraft\\-{escape(sub['commandName'])}\\fP(1)", escape(sub["abstract"])]
        else:
            path = f"{name} {sub['commandName']}"
            lines += [
                f'.SS "{escape(path)}"',
                escape(sub["abstract"]),
                usage(sub, path),
                *paragraphs(sub),
                *options(sub),
            ]
    lines += [".SH SEE ALSO", ", ".join(f"\\fB{escape(other)}\\fP(1)" for other in others if other != dashed)]
    return "\n".join(lines) + "\n"


def main() -> None:
    """Writes all pages."""
    folder = Path(sys.argv[1])
    root = json.load(sys.stdin)["command"]
    date = datetime.fromtimestamp(int(os.environ.get("SOURCE_DATE_EPOCH", "0")), UTC).strftime("%Y-%m-%d")
    commands = [sub for sub in shown(root["subcommands"]) if sub["commandName"] != "help"]
    names = ["eraft", *(f"eraft-{sub['commandName']}" for sub in commands)]
    (folder / "eraft.1").write_text(page(root, "eraft", date, names))
    for sub in commands:
        text = page(sub, f"eraft {sub['commandName']}", date, ["eraft"])
        (folder / f"eraft-{sub['commandName']}.1").write_text(text)


if __name__ == "__main__":
    main()

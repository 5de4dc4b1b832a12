"""Deletes the object files of a per-file build that an edit outdates, but that the compiler would keep.

usage: stale_objects.py SCRATCH_PATH    in the package's directory, before each build

Swift recompiles the files that use a changed declaration. It misses two cases, and links a wrong program:

* code changes of which callers have a copy: an inlinable body, a default argument, or the type of a `some` result;
* a type's size changes, and with it the layout of the types that contain it.

After such an edit, this follows the names in declarations from type to type, and deletes the objects of all files that
mention one of these types. That deletes more than necessary, but far less than every module that imports the type.
"""

import json
import re
import subprocess
import sys
import zlib
from collections import defaultdict
from collections.abc import Iterable, Iterator
from graphlib import TopologicalSorter
from pathlib import Path
from typing import TypedDict

from declarations import TYPES, declarations, without_comments

#: Nearly every file names one of these, so their extensions are tracked by the member's name alone.
STANDARD_TYPE = re.compile(r"U?Int\d*|Double|Bool|String|Array|ArraySlice|Set|Unsafe\w*Pointer")


class Target(TypedDict):
    """A module of the package."""

    path: str
    dependencies: list[str]


class FileState(TypedDict):
    """A source file at the last build."""

    target: str
    checksum: int
    layouts: dict[str, int]


def read_targets(scratch: Path) -> dict[str, Target]:
    """The package's targets. Evaluating the manifest takes seconds, so the result is cached."""
    cache = scratch / f"package-{zlib.crc32(Path('Package.swift').read_bytes())}.json"
    if not cache.exists():
        cache.write_bytes(subprocess.check_output(["swift", "package", "--scratch-path", scratch, "dump-package"]))
    return {
        target["name"]: Target(
            path=target.get("path") or f"{'Tests' if target['type'] == 'test' else 'Sources'}/{target['name']}",
            dependencies=[use[kind][0] for use in target["dependencies"] for kind in use if kind != "product"],
        )
        for target in json.loads(cache.read_bytes())["targets"]
    }


def layouts_of(source: str) -> dict[str, int]:
    """By name, a checksum of what a file declares that is compiled into its users."""
    layouts: dict[str, int] = {}
    for found in declarations(source):
        if not (text := found.compiled_into_users):
            continue
        names = {found.owner}
        if found.name and (found.is_inlined or found.is_only_called):
            names = {found.name} if STANDARD_TYPE.fullmatch(found.owner) else {found.owner, found.name}
        for name in names:
            layouts[name] = zlib.crc32(text.encode(), layouts.get(name, 0))
    return layouts


def read_files(targets: dict[str, Target], known: dict[str, FileState]) -> dict[str, FileState]:
    """The state of all source files. Parses only those that changed."""
    files = {}
    for name, target in targets.items():
        for path in Path(target["path"]).rglob("*.swift"):
            source, state = path.read_bytes(), known.get(str(path))
            if not state or state["checksum"] != zlib.crc32(source):
                state = FileState(target=name, checksum=zlib.crc32(source), layouts=layouts_of(source.decode()))
            files[str(path)] = state
    return files


def changed_names(before: dict[str, FileState], after: dict[str, FileState]) -> dict[str, set[str]]:
    """By target, the types and globals whose layout or inlined code differs."""

    def layouts(files: dict[str, FileState]) -> set[tuple[str, str, int]]:
        return {(file["target"], *layout) for file in files.values() for layout in file["layouts"].items()}

    changed = defaultdict(set)
    for target, name, _ in layouts(before) - layouts(after):
        changed[target].add(name)
    return changed


def mention_graph(sources: Iterable[str]) -> dict[str, set[str]]:
    """For each type and global of a module, the names in its declarations."""
    files = [list(declarations(source)) for source in sources]
    own_types = {found.owner for file in files for found in file if found.keyword in TYPES and found.indent == 0}
    graph: dict[str, set[str]] = defaultdict(set)
    for file in files:
        # Within its owner, a nested type hides a global one of the same name.
        nested = {(found.owner, found.name) for found in file if found.keyword in TYPES and found.indent == 2}
        for found in file:
            # A file can use an extension of another module's type, such as Array, without naming that type.
            is_foreign = found.owner not in own_types and found.name and found.indent <= 2
            key = found.name if is_foreign and found.keyword in ("func", "var", "let") else found.owner
            graph[key] |= {
                name for name in found.mentions if (found.owner, name) not in nested or f".{name}" in found.text
            }
    return graph


def stale_files(targets: dict[str, Target], changed: dict[str, set[str]]) -> Iterator[tuple[str, Path]]:
    """The target and path of each file that can reach a changed name through declarations."""
    affected: dict[str, set[str]] = {}
    for name in TopologicalSorter({name: target["dependencies"] for name, target in targets.items()}).static_order():
        imported = (affected[dependency] for dependency in targets[name]["dependencies"])
        names = affected[name] = changed.get(name, set()).union(*imported)
        if not names:
            continue
        sources = {path: path.read_text(encoding="utf-8") for path in Path(targets[name]["path"]).rglob("*.swift")}
        mentions = mention_graph(sources.values())
        while reached := {key for key in mentions.keys() - names if mentions[key] & names}:
            names |= reached
        for path, source in sources.items():
            if not names.isdisjoint(re.findall(r"\w+", without_comments(source))):
                yield name, path


def main(scratch: Path) -> None:
    """Compares the sources with those of the last build."""
    scratch.mkdir(exist_ok=True)
    record = scratch / "layouts.json"
    before = json.loads(record.read_bytes()) if record.exists() else {}
    targets = read_targets(scratch)
    after = read_files(targets, before)
    for target, path in stale_files(targets, changed_names(before, after)):
        (scratch / "release" / f"{target}.build" / f"{path.name}.o").unlink(missing_ok=True)
    # Last, and atomically: an interrupted run must find the same changes again.
    draft = record.with_suffix(".tmp")
    draft.write_text(json.dumps(after))
    draft.replace(record)


if __name__ == "__main__":
    main(Path(sys.argv[1]))

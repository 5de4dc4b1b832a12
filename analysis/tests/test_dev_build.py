"""`make dev` recompiles the files that Swift's own dependency tracking would leave stale."""

import shutil
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

TOOLS = Path(__file__).parents[2] / "scripts" / "dev"
MANIFEST = """// swift-tools-version: 6.2
import PackageDescription
let perFile = [SwiftSetting.unsafeFlags(["-no-whole-module-optimization", "-incremental", "-enable-batch-mode"])]
let package = Package(name: "p", targets: [
  .target(name: "Core", swiftSettings: perFile),
  .executableTarget(name: "App", dependencies: ["Core"], swiftSettings: perFile),
])
"""
SOURCES = {
    "Core/Inner": "struct Inner {\n  var a = 1\n  // Why.\n  var d: Int { a * 2 }\n  func f() {\n    let x = 5\n  }\n}",
    "Core/Outer": "public struct Outer {\n  #if os(Linux)\n    private var inner = Inner()\n  #endif\n}",
    "Core/Factory": "extension Int {\n  public func make(\n    n: Int\n  ) -> Outer { Outer() }\n}",
    "Core/Inlined": "extension UInt {\n  @inlinable\n  public var next: UInt {\n    self + 10\n  }\n}",
    "Core/Unrelated": "struct Table {\n  struct Outer {}\n  var row = Outer()\n}",
    "Core/TableUser": "func table() { _ = Table() }",
    "Core/Opaque": "func all() -> some Collection { [true] }",
    "Core/OpaqueUser": "func number() -> UInt { UInt(all().count) }",
    "Core/Default": "public func limit(n: Int = 30) -> Int { n }",
    "Core/Indirect": "public func bound(n: Int = limit()) -> Int { n }",
    "App/Bounded": "import Core\nfunc bounded() { _ = bound() }",
    "App/Size": "import Core\nfunc size() -> Int { MemoryLayout.size(ofValue: 1.make(n: 1)) }",
    "App/Caller": "import Core\nfunc call() -> Int { Int(1.magnitude.next) }",
    "App/main": "print(size(), call())",
}
CONTAIN_INNER = {"Inner", "Outer", "Factory", "Size", "Unrelated"}


@pytest.fixture(autouse=True)
def package(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(TOOLS)
    Path("Package.swift").write_text(MANIFEST)
    for name, text in SOURCES.items():
        path = Path(f"Sources/{name}.swift")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def edit(old, new):
    (path,) = (path for path in Path("Sources").rglob("*.swift") if old in path.read_text())
    path.write_text(path.read_text().replace(old, new))


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("let x = 5", "var y = 6", set()),
        ("a * 2", "a + a", set()),
        ("// Why.", "// Because.", set()),
        ("// Why.", "func g() {}", set()),
        ("// Why.", "static let limit = 3", set()),
        ("// Why.", "private(set) var b: Int?", CONTAIN_INNER),
        ("// Why.", "var b: Int? {\n    didSet {}\n  }", CONTAIN_INNER),
        ("struct Inner", "final class Inner", CONTAIN_INNER),
        ("self + 10", "self + 20", {"Inlined", "Caller"}),
        ("[true]", "0..<3", {"Opaque", "OpaqueUser"}),
        ("= 30", "= 40", {"Default", "Indirect", "Bounded"}),
    ],
)
def test_an_edit_outdates_the_files_that_can_reach_it(old, new, expected):
    tool = import_module("stale_objects")
    targets = {
        "Core": {"path": "Sources/Core", "dependencies": []},
        "App": {"path": "Sources/App", "dependencies": ["Core"]},
    }
    before = tool.read_files(targets, {})
    edit(old, new)
    changed = tool.changed_names(before, tool.read_files(targets, before))
    assert {path.stem for _, path in tool.stale_files(targets, changed)} == expected


@pytest.mark.skipif(not shutil.which("swift"), reason="needs Swift")
def test_the_program_has_the_new_layout_and_the_new_inlined_body():
    def run():
        subprocess.check_call([sys.executable, TOOLS / "stale_objects.py", ".build"])
        subprocess.check_call(["swift", "build", "--configuration", "release"])
        return subprocess.check_output([".build/release/App"], text=True)

    assert run() == "8 11\n"
    edit("// Why.", "var b = 2")
    edit("self + 10", "self + 20")
    assert run() == "16 21\n"

"""Writing results: nothing is overwritten, and nothing partial is put in place."""

from __future__ import annotations

import errno
import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import hiding


def contents(folder: Path) -> dict[str, str]:
    return {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.parametrize("has_links", [True, False])
def test_a_file_is_kept_whenever_its_content_changes(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch, has_links: bool
) -> None:
    def refuse(*_: object, **__: object) -> None:
        raise PermissionError

    if not has_links:
        monkeypatch.setattr(os, "link", refuse)
    for text in ("one", "one", "two", "one"):
        result_folder.write(tmp_path / "a", text)
    assert contents(tmp_path) == {"a": "one", ".previous/1/a": "one", ".previous/2/a": "two"}
    notes = [f"eraft: note: the earlier a is kept in {tmp_path}/.previous/{number}" for number in (1, 2)]
    assert capsys.readouterr().err.splitlines() == notes


def test_a_draft_that_fails_changes_nothing(tmp_path: Path) -> None:
    def fail() -> None:
        with result_folder.draft(tmp_path) as draft:
            (draft / "a").write_text("half")
            raise KeyboardInterrupt

    result_folder.write(tmp_path / "a", "whole")
    with pytest.raises(KeyboardInterrupt):
        fail()
    assert contents(tmp_path) == {"a": "whole"}


def test_concurrent_writers_lose_nothing(tmp_path: Path) -> None:
    texts = [str(number) for number in range(40)]
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda text: result_folder.write(tmp_path / "a", text), texts))
    assert sorted(contents(tmp_path).values()) == sorted(texts)


def test_a_result_is_out_of_sight_while_it_is_replaced_and_returns_if_it_is_repeated(tmp_path: Path) -> None:
    earlier = {"report": "one", "figure": "of one"}
    for name, text in earlier.items():
        (tmp_path / name).write_text(text)
    kept = {f".previous/1/{name}": text for name, text in earlier.items()}
    for text, expected in (("one", earlier), ("two", {"report": "two"} | kept)):
        with result_folder.replacing(tmp_path, "report", ["figure"]):
            assert contents(tmp_path) == kept
            result_folder.write(tmp_path / "report", text)
        assert contents(tmp_path) == expected


def test_a_folder_has_one_long_running_writer(tmp_path: Path) -> None:
    (tmp_path / "report").write_text("one")
    refusal = pytest.raises(AnalysisError, match="another process")
    with result_folder.exclusive(tmp_path), refusal, result_folder.replacing(tmp_path, "report"):
        pass
    assert contents(tmp_path) == {"report": "one"}


def test_a_link_is_followed_and_a_pipe_is_not_replaced(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("one")
    (tmp_path / "link").symlink_to("file")
    result_folder.write(tmp_path / "link", "two")
    assert contents(tmp_path) == {"file": "two", "link": "two", ".previous/1/file": "one"}
    os.mkfifo(tmp_path / "pipe")
    with ThreadPoolExecutor(1) as pool:
        read = pool.submit((tmp_path / "pipe").read_text)
        result_folder.write(tmp_path / "pipe", "three")
    assert read.result() == "three"


def test_hidden_sweeps_return_from_another_file_system_after_a_kill(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    rename = Path.rename

    def rename_within_folder(path: Path, target: Path) -> Path:
        if path.parent != target.parent:
            raise OSError(errno.EXDEV, "another file system")
        return rename(path, target)

    monkeypatch.setattr(Path, "rename", rename_within_folder)
    out, cache = tmp_path / "out", tmp_path / "cache"
    (out / "policy").mkdir(parents=True)
    (out / "policy/plan.json").write_text("plan")
    with hiding.elsewhere(out, cache):
        assert contents(out) == {}
        shutil.copytree(cache, tmp_path / "when killed")
    shutil.rmtree(out / "policy")
    hiding.bring_back(out, tmp_path / "when killed")
    assert contents(out) == {"policy/plan.json": "plan"}

"""What a twin takes from its run."""

import json
import subprocess

from benchmark import ERAFT, needs_program

from eraft_analysis.traces.cells import table
from eraft_analysis.traces.run import Run
from eraft_analysis.twin.recording import drawn_targets

SITES = ["us-east-1", "us-west-2", "eu-west-1"]
SPEC = {
    "name": "drawn",
    "system": "geo-raft",
    "duration": "8s",
    "sites": SITES,
    "group": {"voters": dict.fromkeys(SITES, 1)},
    "fleet": {"observers": dict.fromkeys(SITES, 3)},
    "spot": {"start_up": "0s", "boot": "0s"},
    "workload": [{"rate": "10/s"}],
    "faults": [
        {"at": "6s", "revoke": "observer", "notice": "1s"},
        {"at": "4s", "revoke": "observer"},
        {"at": "4s", "revoke": "observer"},
        {"at": "3s", "pause": "any", "for": "10ms"},
    ],
}


@needs_program
def test_faults_that_draw_their_targets_hit_the_same_sites(tmp_path):
    (tmp_path / "spec.yaml").write_text(json.dumps(SPEC))

    def sites_hit(seed, settings):
        options = [f"--seed={seed}", f"--out={tmp_path / str(seed)}", *(f"--set={k}={v}" for k, v in settings.items())]
        subprocess.run([ERAFT, "run", tmp_path / "spec.yaml", *options], check=True, capture_output=True)
        return [row["resolved"].partition(".")[0] for row in table(tmp_path / str(seed) / "faults.csv")]

    real = sites_hit(1, {})
    assert sites_hit(2, {}) != real
    assert sites_hit(2, drawn_targets(Run(tmp_path / "1"))) == real

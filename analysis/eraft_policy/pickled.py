"""`python -m eraft_policy.pickled FILE` runs a policy that was passed to `eraft.run`, `sweep` or `evaluate`.

The file has two pickles: the module search path, and the policy. Like a script, it can execute any code.
"""

import pickle
import sys
from contextlib import redirect_stdout

if __name__ == "__main__":
    # What an imported module prints must not pass for a reply.
    with open(sys.argv[1], "rb") as file, redirect_stdout(sys.stderr):
        sys.path[:] = pickle.load(file)
        policy = pickle.load(file)
    policy.run(sys.argv[2:])

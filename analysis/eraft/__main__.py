"""The wheel's `eraft` command, and `python -m eraft`: replaces this process with the binary."""

import os
import signal
import sys

try:
    from eraft._program import environment, find_program
    from eraft_analysis.errors import AnalysisError
except ModuleNotFoundError as missing:
    # Uninstalling eraft-analysis removes the modules that it shares with the wheel.
    print(f"eraft: {missing.name} is missing; install the wheel again with pip's --force-reinstall", file=sys.stderr)
    sys.exit(2)


def main() -> int:
    """Execute the binary; return exit code 2 if that fails."""
    # Python ignores these signals, and the binary would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    try:
        program = find_program()
        os.execve(program, [str(program), *sys.argv[1:]], environment())
    except AnalysisError as error:
        print(f"eraft: {error}", file=sys.stderr)
    except OSError as error:
        print(f"eraft: cannot start {error.filename}: {error.strerror}", file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main())

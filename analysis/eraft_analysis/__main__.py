"""Lets `python -m eraft_analysis` start the command line, and says what to do where a package is missing."""

import os
import signal
import sys


def start() -> int:
    """Run the command line; an environment that is older than what it needs has exit code 2."""
    # Like Ctrl-C, so that no worker or temporary file is left behind.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        # An adapter starts with every node, and a provider may be restarted in a run, so neither loads the plots.
        if sys.argv[1:] == ["adapter", "etcd"]:
            from eraft_analysis.etcd import command

            return command.main()
        if sys.argv[1:2] == ["provider"] and len(sys.argv) == 3:
            from eraft_analysis.providers.command import main as provide

            return provide(sys.argv[2])
        # Nor does a conversion, which a spec may start for each of its files.
        if sys.argv[1:2] == ["convert"]:
            from eraft_analysis.importing.inputs.command import main as convert

            code = convert(sys.argv[2:])
        else:
            from eraft_analysis.cli import main

            code = main()
        # Inside the handler: the flush at exit would report a closed pipe as an error.
        sys.stdout.flush()
        return code
    except BrokenPipeError:
        # The reader, such as `head`, has what it wants. 141 is a shell's code for SIGPIPE.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return 141
    except KeyboardInterrupt:
        return 130
    except ModuleNotFoundError as error:
        if error.name is None or error.name.startswith("eraft_analysis"):
            raise
        print(
            f"error: {error.name.split('.')[0]} is missing: the Python environment is older than the analysis. "
            "Install the wheel again with pip's --force-reinstall, or run make python in a checkout of eraft",
            file=sys.stderr,
        )
        return 2


if __name__ == "__main__":
    sys.exit(start())

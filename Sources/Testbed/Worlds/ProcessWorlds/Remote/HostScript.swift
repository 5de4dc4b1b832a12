import RaftBase

/// The shell scripts that install the program on a remote machine and start a run's processes.
enum HostScript {
  /// The line with which both scripts' output begins. What precedes it comes from a login script, such as `.bashrc`.
  static let marker = "eraft-session-begins"

  /// Describes the machine, receives the program if it is not there yet, and becomes the agent.
  ///
  /// The machine's own C library is preferred, because name service modules are built for it. Where it is too old, the
  /// program runs on a copy of the driver's.
  ///
  /// Arguments: the directory that the spec names, the program's name in it, and that of the run's directory.
  static let arrival = """
    base=$1 id=$2 run=$3
    case $base in "~"/*) base=$HOME/${base#??} ;; esac
    umask 077
    mkdir -p "$base" && cd "$base" || exit 1
    base=$(pwd -P)
    set -- $SSH_CONNECTION
    address=$3
    set -- $(df -Pk . | tail -n 1)
    printf '\\n\(marker)\\nhost %s %s %s %s %s\\n' "$(uname -s)" "$(uname -m)" "$4" "$address" "$base"
    read -r go || exit 1
    if [ -e "$id/files" ]; then
      echo has
    else
      echo lacks
      new=$id.$run
      trap 'cd "$base" && rm -rf "$new"' EXIT
      mkdir "$new" "$new/libc" && cd "$new" || exit 1
      while read -r size name && [ "$size" != end ]; do head -c "$size" >"$name" || exit 1; done
      sha256sum -c files >/dev/null || exit 1
      chmod -R u+x . && cd "$base" || exit 1
      [ -e "$id" ] || mv "$new" "$id" || exit 1
      rm -rf "$new"
    fi
    trap - EXIT
    program=./$id libc=copy
    if [ ! -e "$program/\(RemoteProgram.loader)" ] || LD_LIBRARY_PATH=$program "$program/eraft" --version >/dev/null 2>&1
    then libc=own; fi
    echo "libc $libc"
    set -- host "$base/$run"
    \(execute)
    """

  /// Starts the program in a directory of its own, and records its process ID there.
  ///
  /// Arguments: the directory, that of the program relative to it, `own` or `copy` for the C library, and the program's arguments.
  static let start = """
    cd "$1" && echo $$ >pid || exit 1
    program=$2 libc=$3
    shift 3
    printf '\\n\(marker)\\n'
    \(execute)
    """

  /// `$program` is a relative path, because a library path cannot contain every character that a directory's name can.
  private static let execute = """
    [ "$libc" = own ] || exec "$program/\(RemoteProgram.loader)" --library-path "$program:$program/libc" "$program/eraft" "$@"
    LD_LIBRARY_PATH=$program
    export LD_LIBRARY_PATH
    exec "$program/eraft" "$@"
    """

  /// The command line with which any login shell runs a script with arguments.
  ///
  /// Single quotes are not enough: tcsh rejects newlines in them and expands `!`, and fish interprets `\\`. Such bytes travel as
  /// octal escapes for `printf`.
  static func line(_ script: String, _ arguments: [String]) -> String {
    let source = "set -- \(arguments.map(ShellWord.quoted).joined(separator: " "))\n\(script)"
    let escaped = source.utf8.map { byte in
      (0x20..<0x7F).contains(byte) && !"'\\!%".utf8.contains(byte)
        ? String(UnicodeScalar(byte)) : "\\\(byte >> 6)\(byte >> 3 & 7)\(byte & 7)"
    }
    return "exec /bin/sh -c 'eval \"$(printf \"$1\")\"' eraft '\(escaped.joined())'"
  }
}

import Foundation
import RaftBase

/// A command that runs a Python script or module.
struct PythonCommand: Hashable {
  /// The interpreter and its options.
  private var interpreter: [String]
  /// Empty with `-m`.
  private var script = ""
  /// The module of `-m`, and those in arguments of the form `module:attribute`.
  private var modules: [String] = []

  /// Nil for other commands, and for `-c`. `shebang` is the first line of the file `program`, if that is a script.
  init?(_ command: [String], program: String, shebang: [String]) {
    func isPython(_ word: String?) -> Bool { word?.wholeMatch(of: /(.*\/)?(python|pypy)[\d.]*/) != nil }
    let words =
      isPython(command.first) ? command : Array(shebang.drop { $0.hasSuffix("/env") }) + [program] + command.dropFirst()
    let rest = words.dropFirst().drop { $0.wholeMatch(of: /-[bBEOPqsSu]+/) != nil }
    guard isPython(words.first), let first = rest.first else { return nil }
    interpreter = Array(words[..<rest.startIndex])
    if first == "-m", let module = rest.dropFirst().first {
      modules = [module]
    } else if first.hasPrefix("-") {
      return nil
    } else {
      script = first
    }
    modules += rest.compactMap { $0.wholeMatch(of: /(?:.*=)?([A-Za-z_][\w.]*):[A-Za-z_][\w.]*/).map { String($0.1) } }
  }

  /// The modules and packages that it starts from, and those that it imports; nil if they cannot all be found.
  ///
  /// Only the interpreter knows its environment and editable installs, so it is asked. It runs none of the policy's code.
  func sources() -> (entries: [String], imports: [String])? {
    let command = interpreter + ["-", script] + modules
    guard let result = try? ChildProcess.run(command, input: Self.finder, usualSignals: [SIGINT, SIGTERM, SIGPIPE]),
      result.end == .exit(code: 0),
      let lists = try? JSONDecoder().decode([[String]].self, from: Data(result.output.utf8)), lists.count == 2
    else { return nil }
    return (lists[0], lists[1])
  }

  private static let finder = #"""
    import sys
    sys.path = [path for path in sys.path if path]
    import importlib.util, json, os, pathlib, re

    script, *modules = sys.argv[1:]
    if not getattr(sys.flags, "safe_path", False):
        sys.path.insert(0, os.path.dirname(os.path.realpath(script)) if script else os.getcwd())
    standard, found, read = os.path.dirname(os.__file__) + "/", {}, set()

    def locate(name, whole=False):
        spec = importlib.util.find_spec(name) if name != "__main__" else None
        if spec is None:
            return None
        origin = [spec.origin] if spec.has_location else []
        paths = list(spec.submodule_search_locations or origin)
        if not whole and all(p.startswith(standard) or re.search("/(site|dist)-packages/", p) for p in paths):
            # Installing a package rewrites all its files, so one stands for the rest.
            read.update(origin)
            return [path for path in origin if "-packages/" in path]
        return paths

    entries = [os.path.realpath(script)] if script else []
    for module in modules:
        entries += locate(module.split(".")[0], whole=True) or sys.exit(1)
    queue = list(entries)
    for path in queue:
        if path in read:
            continue
        read.add(path)
        for file in pathlib.Path(path).rglob("*.py") if os.path.isdir(path) else [pathlib.Path(path)]:
            text = file.read_text(errors="replace").replace("\\\n", " ")
            pattern = r"(?:^|[;:])[ \t]*(?:from +([\w.]+) +import|import +([\w., ]+))|(?:import_module|__import__)\(f?.([\w.]+)"
            for groups in re.findall(pattern, text, re.M):
                for name in re.findall(r"(?:^|,) *(\w+)", "".join(groups)):
                    if name not in found:
                        found[name] = locate(name)
                        queue += found[name] or []
                    if found[name] is None and not groups[2] and "sys.path" in text:
                        sys.exit(1)
    print(json.dumps([entries, sorted(set(queue))]))
    """#
}

import Foundation
import RaftBase

/// Replaces this process with `command`, which is looked up in `PATH`. Returns only on failure, with the reason.
func replaceProcess(with command: [String]) -> String {
  var arguments: [UnsafeMutablePointer<CChar>?] = command.map { strdup($0) }
  arguments.append(nil)
  defer { for argument in arguments { free(argument) } }
  execvp(command[0], arguments)
  return SystemError.reason()
}

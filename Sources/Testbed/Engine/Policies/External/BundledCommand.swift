/// The built-in policies that are modules of the Python package `eraft_policy`. They run as external commands.
package enum BundledCommand: String, Sendable, CaseIterable {
  case planner
  case reflex

  package var summary: String {
    switch self {
    case .planner: "chooses the fleet, pools, voters, leader and read leases with the lowest expected cost"
    case .reflex: "replaces what looks bad, follows the writers and sizes to the current load; the benchmark's control"
    }
  }

  package var command: [String] { ["python3", "-P", "-m", "eraft_policy.\(rawValue)"] }
}

/// The values of `policy.name` that need no command.
package let builtInPolicyNames = ["none"] + ShippedPolicy.all.map(\.name) + BundledCommand.allCases.map(\.rawValue)

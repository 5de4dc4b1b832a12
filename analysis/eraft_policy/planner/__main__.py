"""`python -m eraft_policy.planner`."""

from eraft_policy.planner import Planner

Planner().run()

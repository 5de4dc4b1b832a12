"""The planner's choice of pools. `test_evaluate_suite` runs it with and without each lever."""

import pytest

from eraft_policy.planner.pools import Need, Pool, cheapest_mix

ON_DEMAND = Pool(0.09, 0, 0)


@pytest.mark.parametrize(
    ("first", "second", "need", "mix"),
    [
        pytest.param(Pool(0.03, 0, 0), Pool(0.04, 0, 0), Need(2, 2, 2), (2, 0, 0), id="notices cover revocations"),
        pytest.param(Pool(0.03, 0.1, 0), Pool(0.04, 0.1, 0), Need(2, 1, 2), (1, 1, 0), id="spreading is enough"),
        pytest.param(Pool(0.03, 0.1, 0), Pool(0.04, 0.1, 0), Need(1, 1, 2), (1, 1, 0), id="a spare is cheapest"),
        pytest.param(Pool(0.03, 0.1, 0), Pool(0.07, 0.1, 0), Need(1, 1, 2), (0, 0, 1), id="on demand is cheapest"),
        pytest.param(Pool(0.03, 0.01, 0), Pool(0.04, 0.01, 0), Need(1, 1, 2), (1, 0, 0), id="the risk is cheapest"),
        pytest.param(Pool(0.03, 0, 0), Pool(0.034, 0, 1), Need(1), (0, 1, 0), id="a move does not pay"),
        pytest.param(Pool(0.03, 0, 0), Pool(0.036, 0, 1), Need(1), (1, 0, 0), id="a move pays"),
        pytest.param(Pool(0.03, 0, 1, False), Pool(0.04, 0, 0, False), Need(2), (1, 0, 1), id="a drought"),
    ],
)
def test_the_cheapest_mix(first, second, need, mix):
    assert cheapest_mix((first, second, ON_DEMAND), need, 0.005) == mix

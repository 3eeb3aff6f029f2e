"""Tests that the guards can fail."""

import unittest

import check
import total_events
from commands import COMMANDS, EVENTS, INSTRUCTIONS


def linear_costs():
    """Returns costs in which each tenfold input takes ten times the instructions and events."""
    costs = {}
    for small, large, _, is_per_event in check.GROWTH:
        for name, size in ((small, 100), (large, 1000)):
            costs[name, INSTRUCTIONS] = size
            costs[name, EVENTS] = size if is_per_event else 0
    return costs


class Commands(unittest.TestCase):
    def test_only_a_rise_beyond_the_tolerance_fails(self):
        for unit in (INSTRUCTIONS, check.CODE):
            table = {("run", unit): 1000}
            for value, count in ((100, 0), (1015, 0), (1040, 1)):
                measured = {("run", unit): value, ("run", EVENTS): 12345}
                self.assertEqual(len(check.above_ceilings(table, measured)), count)

    def test_every_command_needs_a_ceiling(self):
        self.assertEqual(len(check.above_ceilings({}, {("new", INSTRUCTIONS): 1})), 1)
        expected = {("first build", check.CODE), *((name, INSTRUCTIONS) for name in COMMANDS)}
        self.assertEqual(set(check.read_table()), expected)

    def test_growth_beyond_the_input_fails(self):
        costs = linear_costs()
        self.assertEqual(check.excessive_growth(costs), [])
        for _, large, _, _ in check.GROWTH:
            [problem] = check.excessive_growth(costs | {(large, INSTRUCTIONS): 2000})
            self.assertTrue(problem.startswith(large))

    def test_a_cost_per_event_needs_events(self):
        self.assertEqual(len(check.excessive_growth(linear_costs() | {("run", EVENTS): 0})), 1)


class Tests(unittest.TestCase):
    def test_only_the_total_is_limited_and_its_failure_names_the_heaviest_test_first(self):
        events = total_events.events_by_test("400\tb\n300\ta\n300\ta\n")
        self.assertIsNone(total_events.problem(events, 1000))
        self.assertIsNone(total_events.problem(events, 1_000_000))
        self.assertRegex(total_events.problem(events, 999), r"600  a\n +400  b$")

    def test_a_meter_that_counts_nothing_fails(self):
        self.assertIsNotNone(total_events.problem(total_events.events_by_test(""), 1000))

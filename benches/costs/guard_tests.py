"""Tests that the guards can fail."""

import unittest

import check
import heavy


class Commands(unittest.TestCase):
    def test_events_are_exact_and_instructions_have_a_tolerance_in_both_directions(self):
        table = {("run", "events"): 1000, ("run", "million instructions"): 1000}
        self.assertEqual(len(check.differences(table, {("run", "events"): 1001})), 1)
        for value, count in ((960, 1), (980, 0), (1020, 0), (1040, 1)):
            self.assertEqual(len(check.differences(table, {("run", "million instructions"): value})), count)

    def test_quadratic_growth_fails_even_with_a_renewed_table(self):
        table = check.read_table()
        self.assertEqual(check.excessive_growth(table), [])
        for _, large, _ in check.GROWTH:
            key = (large, "million instructions")
            self.assertEqual(len(check.excessive_growth(table | {key: table[key] * 10})), 1)


class Tests(unittest.TestCase):
    def test_the_simulations_of_a_test_add_up(self):
        events = heavy.events_by_test("300000\ta\n300000\tb\n300000\ta\n")
        [problem] = heavy.problems(events, {heavy.ALL: 1_000_000})
        self.assertTrue(problem.startswith("a: 600,000 events"))
        self.assertEqual(heavy.problems(events, {heavy.ALL: 1_000_000, "a": 700_000}), [])

    def test_a_meter_that_counts_nothing_fails(self):
        self.assertEqual(len(heavy.problems(heavy.events_by_test(""), {heavy.ALL: 1_000_000})), 1)

    def test_an_exception_needs_a_reason(self):
        with self.assertRaisesRegex(SystemExit, "heavy.tsv:2: expected"):
            heavy.read_limits("# comment\na\t700000\t\n")

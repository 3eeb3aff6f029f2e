"""Changes a small facade and its inner crate in each way that makes an item reachable."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from reachable import PACKAGE, listing, problems
from rustdoc import Workspace

INNER = """
pub struct Runner { pub jobs: u32, seed: u64 }
pub enum Message { Ping, /* row */ }
pub struct Score { points: u32 }
pub fn run() {}
pub mod extra { pub fn helper() {} }
#[non_exhaustive] pub enum Marked {}
pub enum Closed {}
pub struct Id(pub u32);
pub struct Plain { pub age: u32 }
"""
FACADE = "pub use inner::{Message, Runner};"


def document(inner: str, facade: str) -> Workspace:
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        (directory / "inner.rs").write_text(inner)
        (directory / "facade.rs").write_text(facade)
        for program, *arguments in (
            ["rustc", "-Awarnings", "--emit=metadata", "inner.rs"],
            [str(PACKAGE / "rustdoc-json"), "-o.", "inner.rs"],
            [str(PACKAGE / "rustdoc-json"), "-o.", "--extern=inner=libinner.rmeta", "facade.rs"],
        ):
            subprocess.run([program, "--edition=2024", "--crate-type=lib", *arguments], cwd=directory, check=True)
        return Workspace(directory, ("facade",))


class Reachable(unittest.TestCase):
    def check(self, inner: str = INNER, exports: str = "", manual: str = "") -> list[str]:
        released = listing(document(INNER, FACADE))
        return problems(document(inner, FACADE + exports), released, {"facade::Message"}, manual)

    def test_private_fields_rows_of_tables_and_aliases_need_no_documentation(self) -> None:
        inner = INNER.replace("seed: u64", "seed: u64, score: Score").replace("/* row */", "Scored(Score)")
        self.assertEqual(self.check(inner, "pub use inner::Runner as A;"), [])

    def test_a_hidden_method_and_the_type_that_it_returns_are_rejected(self) -> None:
        found = self.check(INNER + "impl Runner { #[doc(hidden)] pub fn score(&self) -> Option<Score> { None } }")
        expected = [
            "facade::Runner::score is new, and the manual does not mention `Runner::score`",
            "inner::Score is internal, but an exported item leads to it",
        ]
        self.assertEqual(found, expected)

    def test_an_associated_type_is_reachable(self) -> None:
        inner = INNER + "impl Iterator for Runner { type Item = Score; fn next(&mut self) -> Option<Score> { None } }"
        self.assertEqual(self.check(inner), ["inner::Score is internal, but an exported item leads to it"])

    def test_a_new_field_or_export_must_be_in_the_manual(self) -> None:
        inner = INNER.replace("pub jobs", "pub limit: u32, pub jobs")
        exports = "pub use inner::{Marked, Score, extra::*, run};"
        found = [problem.split()[0] for problem in self.check(inner, exports, "run the helper with a limit")]
        new = ["facade::Marked", "facade::Runner::limit", "facade::Score", "facade::helper", "facade::run"]
        self.assertEqual(found, new)
        self.assertEqual(self.check(inner, exports, " ".join(new)), [])

    def test_the_types_behind_a_new_row_must_be_able_to_grow(self) -> None:
        holder = "#[non_exhaustive] pub struct Holder { pub id: Id, pub marked: Marked }"
        found = self.check(INNER.replace("/* row */", "Held(Holder, Closed)") + holder)
        closed = ["inner::Closed cannot grow", "inner::Id cannot grow"]
        self.assertEqual([problem.split(": ")[0] for problem in found], closed)

    def test_the_type_of_a_new_field_of_an_open_struct_must_be_able_to_grow(self) -> None:
        released = listing(document(INNER, FACADE))
        changed = document(INNER.replace("pub jobs", "pub start: Option<Plain>, pub jobs"), FACADE)
        found = problems(changed, released, {"facade::Runner"}, "")
        self.assertEqual([problem.split(": ")[0] for problem in found], ["inner::Plain cannot grow"])
        self.assertEqual(problems(changed, listing(changed), {"facade::Runner"}, ""), [])

    def test_a_new_type_must_be_able_to_grow(self) -> None:
        manual = "facade::Closed facade::Id Id::0 facade::Plain Plain::age"
        found = self.check(exports="pub use inner::{Closed, Id, Plain};", manual=manual)
        closed = [f"facade::{name} cannot grow" for name in ("Closed", "Id", "Plain")]
        self.assertEqual([problem.split(": ")[0] for problem in found], closed)

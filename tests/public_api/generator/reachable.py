#!/usr/bin/env python3
"""Rejects a Rust item that users can newly reach, unless the manual documents it and it can grow.

Whatever a release lets users reach is frozen, also a hidden method and the types in its signature.
See "Extend the interface" in docs/reference/compatibility.md.
"""

import argparse
import re
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path

from rustdoc import Item, Json, Workspace, tagged

PACKAGE = Path(__file__).resolve().parent.parent


def mentions(value: Json) -> Iterator[int]:
    """Yields the id of each type and trait in a signature."""
    if isinstance(value, dict):
        if "path" in value and "id" in value:
            yield value["id"]
        value = list(value.values())
    if isinstance(value, list):
        for part in value:
            yield from mentions(part)


def fields(workspace: Workspace, item: Item) -> list[Item]:
    """Returns the public fields of a struct or variant."""
    kind, content = tagged(item.inner["kind"])
    if not content:
        return []
    return workspace.children(item, content if kind == "tuple" else content["fields"])


def members(workspace: Workspace, item: Item) -> Iterator[Item]:
    """Yields the public fields, variants, methods, constants and associated types of a type or trait."""
    if item.kind == "trait":
        yield from workspace.children(item, item.inner["items"])
    elif item.kind == "struct":
        yield from fields(workspace, item)
    elif item.kind == "enum":
        yield from workspace.children(item, item.inner["variants"])
    for block in workspace.children(item, item.inner.get("impls", [])):
        if not block.inner["blanket_impl"]:
            for member in workspace.children(item, block.inner["items"]):
                # A trait's methods belong to the trait, but each implementation chooses its associated types.
                if not block.inner["trait"] or member.kind == "assoc_type":
                    yield member


def reach(workspace: Workspace, is_followed: Callable[[Item, Item], bool]) -> dict[Item, list[Item]]:
    """Returns the facades' exports and the types that they lead to, each with the members that were followed."""
    reached: dict[Item, list[Item]] = {}
    pending = [item for _, item in workspace.facade_exports() if item.kind != "module"]
    while pending:
        item = pending.pop()
        if item in reached:
            continue
        reached[item] = []
        if item.kind in ("struct", "enum", "trait"):
            reached[item] = [member for member in members(workspace, item) if is_followed(item, member)]

        signatures = [item.inner]
        for member in reached[item]:
            parts = fields(workspace, member) if member.kind == "variant" else [member]
            signatures += [part.inner for part in parts]
        for number in mentions(signatures):
            if mentioned := workspace.resolve(item.crate, number):
                pending.append(mentioned)
    return reached


def names(workspace: Workspace) -> Callable[[Item], list[str]]:
    """Returns a function that gives an item's paths in the facades, or else its crate and name."""
    exported = defaultdict(list)
    for path, item in workspace.facade_exports():
        exported[item].append(path)
    # Without its module, an internal type can move to another file.
    return lambda item: exported.get(item, [f"{item.crate}::{item.name}"])


def listing(workspace: Workspace) -> list[str]:
    """Returns a line for each reachable item: its path, and the names of its members."""
    paths = names(workspace)
    reached = reach(workspace, lambda _owner, _member: True)
    return sorted(" ".join([paths(item)[0], *sorted({part.name for part in reached[item]})]) for item in reached)


def can_grow(item: Item) -> bool:
    """Returns whether a new field or variant would leave users' code compiling."""
    if item.kind not in ("struct", "enum") or "non_exhaustive" in item.attributes:
        return True
    if item.kind == "enum":
        return False
    kind, content = tagged(item.inner["kind"])
    return None in content if kind == "tuple" else bool(content and content["has_stripped_fields"])


def problems(workspace: Workspace, listed: list[str], tables: set[str], manual: str) -> list[str]:
    """Compares the interface with a release's `listing`. The types in `tables` may gain undocumented rows."""
    paths = names(workspace)
    released: dict[str, set[str]] = defaultdict(set)
    for line in listed:
        path, *listed_members = line.split()
        released[path].update(listed_members)

    def is_released(owner: Item, member: Item) -> bool:
        return any(member.name in released.get(path, ()) for path in paths(owner))

    def is_followed(owner: Item, member: Item) -> bool:
        is_row = member.kind in ("variant", "struct_field") and not tables.isdisjoint(paths(owner))
        return not is_row or is_released(owner, member)

    found = []

    def expect_in_manual(path: str) -> None:
        # The last segment alone is often an ordinary word.
        name = "::".join(path.split("::")[-2:])
        if not re.search(rf"\b{name}\b", manual):
            found.append(f"{path} is new, and the manual does not mention `{name}`")

    for item, parts in reach(workspace, is_followed).items():
        path = paths(item)[0]
        if released.keys().isdisjoint(paths(item)):
            if path.partition("::")[0] not in workspace.facades:
                found.append(f"{path} is internal, but an exported item leads to it")
                continue
            expect_in_manual(path)
        for member in parts:
            if member.kind != "assoc_type" and not is_released(item, member):
                expect_in_manual(f"{path}::{member.name}")

    # A new row needs no documentation, but the next pin freezes the types behind it like any other.
    for item in reach(workspace, lambda _owner, _member: True):
        if released.keys().isdisjoint(paths(item)) and not can_grow(item):
            found.append(f"{paths(item)[0]} cannot grow: it needs a private field or #[non_exhaustive]")
    return sorted(found)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="the directory of rustdoc's JSON files")
    workspace = Workspace(parser.parse_args().directory)
    _header, *listed = (PACKAGE / "pinned/reachable.txt").read_text().splitlines()
    tables = set(re.findall(r"^\w+ +(\S+)$", (PACKAGE / "open-types.txt").read_text(), re.MULTILINE))
    manual = "\n".join(page.read_text() for page in (PACKAGE / "../../docs").rglob("*.md"))
    if found := problems(workspace, listed, tables, manual):
        raise SystemExit("\n".join([*found, 'See "Extend the interface" in docs/reference/compatibility.md.']))
    print("Every reachable item is released or documented.")


if __name__ == "__main__":
    main()

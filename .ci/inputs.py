"""Hashes the inputs of the gate's costly steps.

Each line of standard input has a step's name, the hash of its definition, and its inputs. An input is a path, or
@PACKAGE for a package of the workspace with everything that it depends on. The output has each name and hash.
"""

import hashlib
import json
import os
import subprocess
import sys
from functools import cache
from pathlib import Path

# The paths that affect the build of every package.
WORKSPACE = ("Cargo.toml", "Cargo.lock", ".cargo")


def output(*command: str) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


@cache
def file_hash(file: str) -> bytes:
    return hashlib.sha256(f"{file}\0{os.access(file, os.X_OK)}\0".encode() + Path(file).read_bytes()).digest()


class Tree:
    """The files of the work tree that git does not ignore, and the packages that they belong to."""

    def __init__(self) -> None:
        listed = output("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
        self.files = [file for file in listed if Path(file).is_file()]
        metadata = json.loads(output("cargo", "metadata", "--no-deps", "--format-version=1"))
        self.packages = {package["name"]: package for package in metadata["packages"]}
        self.homes = {name: os.path.relpath(Path(it["manifest_path"]).parent) for name, it in self.packages.items()}

        # Packages are nested, and a file belongs to the innermost one.
        self.owned: dict[str, set[str]] = {home: set() for home in ["", *self.homes.values()]}
        for file in self.files:
            home = file
            while home not in self.owned:
                home = home.rpartition("/")[0]
            self.owned[home].add(file)

    def below(self, path: str) -> set[str]:
        return {file for file in self.files if file == path or file.startswith(path + "/")}

    def of_package(self, root: str) -> set[str]:
        """Returns the files that Cargo may read to test a package, with any features."""
        if root not in self.packages:
            sys.exit(f"no package is called {root}; expected one of {', '.join(self.packages)}")
        files = self.owned[self.homes[root]].union(*map(self.below, WORKSPACE))
        seen, pending = {root}, [root]
        while pending:
            package = pending.pop()
            for dependency in self.packages[package]["dependencies"]:
                name = dependency["name"]
                is_built = dependency["kind"] != "dev" or package == root
                if "path" in dependency and is_built and name not in seen:
                    seen.add(name)
                    pending.append(name)
                    home = self.homes[name]
                    files.update(file for file in self.owned[home] if not file.startswith(f"{home}/tests/"))
        return files

    def of_input(self, word: str) -> set[str]:
        files = self.of_package(word[1:]) if word.startswith("@") else self.below(word)
        if not files:
            sys.exit(f"the input {word} has no files")
        return files


def main() -> None:
    tree, compiler = Tree(), output("rustc", "--version")
    for line in sys.stdin:
        name, definition, *inputs = line.split()
        digest = hashlib.sha256(f"{definition} {compiler}".encode())
        for file in sorted({file for word in inputs for file in tree.of_input(word)}):
            digest.update(file_hash(file))
        print(name, digest.hexdigest()[:16])


if __name__ == "__main__":
    main()

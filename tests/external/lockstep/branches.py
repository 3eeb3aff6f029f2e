#!/usr/bin/env python3
"""Print the branch coverage in a JaCoCo XML report: by class, and for the methods with most unreached branches."""

import argparse
import re
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

# A method with fewer unreached branches mostly has guards against invalid arguments.
MIN_UNREACHED = 4
# The names that Java and Scala give to the lambdas and local functions of a method.
SYNTHETIC = re.compile(r"^(lambda|\$anonfun)\$|\$\d+$")


def main() -> None:
    """Read the report that the command line names."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("report", type=Path)
    reached: Counter[str] = Counter()
    branches: Counter[str] = Counter()
    unreached: Counter[str] = Counter()
    for element in ElementTree.parse(parser.parse_args().report).iter("class"):
        name = element.attrib["name"].rpartition("/")[2]
        for method in element.iter("method"):
            for counter in method.findall("counter[@type='BRANCH']"):
                hits, misses = int(counter.attrib["covered"]), int(counter.attrib["missed"])
                reached[name] += hits
                branches[name] += hits + misses
                unreached[f"{name}.{SYNTHETIC.sub('', method.attrib['name'])}"] += misses

    print("Unreached branches")
    for name, count in unreached.most_common():
        if count >= MIN_UNREACHED:
            print(f"{count:10}  {name}")

    print("Branches covered")
    for name in sorted(branches):
        print(f"{reached[name]:10} of {branches[name]:4}  {name}")
    print(f"{reached.total():10} of {branches.total():4}  in all ({100 * reached.total() // branches.total()} %)")


if __name__ == "__main__":
    main()

"""Run the built-in scenarios, or the named ones, at a light load. Print each verdict next to that of the models."""

import sys
import tempfile
from pathlib import Path

from common import LIGHT, ROOT, sim


def main() -> None:
    """Print the verdicts, and fail if a JVM or one of our programs does."""
    library = ROOT / "scenarios" / "library"
    names = sys.argv[1:] or sorted(file.stem for file in library.glob("*.yaml"))
    statuses = []
    for name in names:
        with tempfile.TemporaryDirectory() as work:
            load: tuple[str, ...] = LIGHT
            status, models = sim(Path(work), "run", name, *load)
            if status == 2:  # It needs all of its topics.
                load = LIGHT[1:]
                _, models = sim(Path(work), "run", name, *load)
            is_kraft = "(KRaft)" in models
            status, whole = sim(Path(work), "run", name, *load, f"--kafka-jars={'4.1.2' if is_kraft else '3.9.1'}")
        statuses.append(status)
        print(f"{name}\n  models: {models.splitlines()[0]}\n  Kafka:  {whole.splitlines()[0]}", flush=True)
        if status > 1:
            print(whole)

    print(f"{sum(status <= 1 for status in statuses)} of {len(names)} scenarios ran")
    if any(status not in (0, 1, 2) for status in statuses):
        sys.exit("a run ended with an internal error")


if __name__ == "__main__":
    main()

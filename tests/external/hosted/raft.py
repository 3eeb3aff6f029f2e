"""Record which branches of Kafka's Raft client a campaign reaches. The lockstep check measures the other components."""

import argparse
import os
import socket
import subprocess
from pathlib import Path

from common import HERE, command, fuzz_words

JACOCO = os.environ["JACOCO"]
DUMP_SECONDS = 20


def main() -> None:
    """Run the campaign. Its JVM is killed at the end, so coverage is read periodically and lacks the last seconds."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="the directory for the campaign and its coverage, which `run` passes")
    parser.add_argument("--seeds", default="0..256")
    args = parser.parse_args()

    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    includes = ":".join((HERE / "raft-classes.txt").read_text().split())
    options = f"output=tcpserver,address=127.0.0.1,port={port},includes={includes}"
    environment = os.environ | {"JAVA_TOOL_OPTIONS": f"-javaagent:{JACOCO}/org.jacoco.agent-runtime.jar={options}"}
    recorded = args.out / "jacoco.exec"
    dump = ["java", "-XX:TieredStopAtLevel=1", "-jar", f"{JACOCO}/org.jacoco.cli-nodeps.jar", "dump", "--retry", "0"]
    dump += ["--address", "127.0.0.1", "--port", str(port), "--destfile", str(recorded)]

    words = command(*fuzz_words("controllers", args.seeds, args.out / "campaign"))
    with subprocess.Popen(words, env=environment) as sim:
        while sim.returncode is None:
            try:
                sim.wait(DUMP_SECONDS)
            except subprocess.TimeoutExpired:
                # This fails while no JVM runs.
                subprocess.run(dump, capture_output=True, check=False)
    if sim.returncode not in (0, 1):
        raise SystemExit(f"the campaign exited with status {sim.returncode}")
    if not recorded.exists():
        raise SystemExit(f"no coverage was read; the campaign must run for over {DUMP_SECONDS} s, so pass more seeds")


if __name__ == "__main__":
    main()

"""The main step of the GitHub Action: runs `sim` for each cluster, and writes the job summary.

action.yml passes the inputs as environment variables. The exit status is the highest of any run.
"""

import html
import os
import secrets
import shlex
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

FUZZ_FLAGS = "--fault-budget one-site --allow-known-bugs --max-lost 0 --seeds 0..200"
# GitHub drops a summary of over 1 MiB.
MAX_REPORT_BYTES = 800_000


class Result(NamedTuple):
    subject: str
    status: int
    headline: str
    report: str


def lines(name: str) -> list[str]:
    return [line.strip() for line in os.environ.get(name, "").splitlines() if line.strip()]


def run(command: str, subject: str, selection: list[str], directory: Path) -> Result:
    directory.mkdir(parents=True)
    flags = shlex.split(os.environ.get("INPUT_FLAGS", ""))
    if command == "audit":
        flags = ["--check", f"--page={directory}/audit.html", *(flag for flag in flags if flag != "--check")]
    else:
        flags = [f"--out={directory}", "--annotate=never", *(flags or shlex.split(FUZZ_FLAGS))]
    words = [os.environ["INPUT_BIN"], command, *selection, *flags]
    done = subprocess.run(words, capture_output=True, encoding="utf-8", errors="replace", check=False)
    # A signal gives a negative status.
    status = done.returncode if done.returncode >= 0 else 3
    has_verdict = status in (0, 1) and done.stdout
    headline = done.stdout.splitlines()[0] if has_verdict else f"ERROR  no verdict (exit status {done.returncode})"
    return Result(subject, status, headline, f"$ {shlex.join(words)}\n{done.stdout}\n{done.stderr}")


def section(result: Result, max_bytes: int) -> str:
    """Formats a result as blocks of HTML, in which GitHub interprets no Markdown."""
    report = html.escape(result.report, quote=False).encode()
    if len(report) > max_bytes:
        report = report[:max_bytes] + b"\n(shortened; the job's log has the whole report)"
    return (
        f"<h3>{'Failed' if result.status else 'Passed'}: <code>{html.escape(result.subject)}</code></h3>\n"
        f"<p>{html.escape(result.headline)}</p>\n"
        f"<details{' open' if result.status else ''}><summary>Report</summary>\n\n"
        f"<pre>\n{report.decode(errors='ignore')}</pre>\n\n</details>\n\n"
    )


def annotate(text: str) -> None:
    print("::error title=Faultline::" + text.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A"))


def main() -> int:
    command = os.environ["INPUT_COMMAND"]
    subjects = [(line, [f"--cluster={path}" for path in shlex.split(line)]) for line in lines("INPUT_CLUSTERS")]
    subjects += [(line, [line]) for line in lines("INPUT_SCENARIOS")]
    if command not in ("audit", "fuzz") or not subjects:
        raise ValueError("expected the command `audit` or `fuzz`, and at least one line in `clusters` or `scenarios`")
    status = 0
    for number, (subject, selection) in enumerate(subjects, start=1):
        result = run(command, subject, selection, Path(os.environ["REPORTS"], str(number)))
        # The report quotes the pull request's files, which must not give commands to the runner.
        token = secrets.token_hex()
        print(f"::stop-commands::{token}\n{result.report}\n::{token}::")
        if result.status:
            annotate(f"{subject}: {result.headline}")
        with Path(os.environ["GITHUB_STEP_SUMMARY"]).open("a", encoding="utf-8") as summary:
            summary.write(section(result, MAX_REPORT_BYTES // len(subjects)))
        status = max(status, result.status)
    return status


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (OSError, ValueError) as error:
        annotate(str(error))
        sys.exit(2)

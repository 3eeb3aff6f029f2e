"""The main step of the GitHub Action: runs `sim` for each cluster, and writes the job summary.

action.yml passes the inputs as environment variables. The exit status is the highest of any run.
"""

import html
import os
import re
import secrets
import shlex
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

PROJECT_FILES = ("faultline.yaml", "faultline.yml")
# The name of a built-in scenario alone would give generated clusters.
FUZZ_FLAGS = "--keep-configuration --allow known-bugs --seeds 0..200"
# GitHub drops a summary of over 1 MiB.
MAX_REPORT_BYTES = 800_000
MAX_ERROR_CHARS = 2000


class Result(NamedTuple):
    subject: str
    status: int
    headline: str
    report: str


def lines(name: str) -> list[str]:
    return [line.strip() for line in os.environ.get(name, "").splitlines() if line.strip()]


def sim(*arguments: str) -> subprocess.CompletedProcess[str]:
    words = [os.environ["INPUT_BIN"], *arguments]
    return subprocess.run(words, capture_output=True, encoding="utf-8", errors="replace", check=False)


def error_headline(done: subprocess.CompletedProcess[str]) -> str:
    headline = f"ERROR  no verdict (exit status {done.returncode})"
    if done.returncode != 2 or not done.stderr.strip():
        return headline
    # A message is a line with its indented continuation. An error in a flag has a prefix, and the usage follows it.
    # Any other error comes last, after the import's remarks.
    messages = re.split(r"\n(?=\S)", done.stderr.strip())
    error = next((message for message in messages if message.startswith("error: ")), messages[-1])
    return f"{headline}: {error.strip()[:MAX_ERROR_CHARS]}"


def is_project(selection: list[str]) -> bool:
    """Returns whether the selection is a project file. A scenario may have its name, and `sim` rejects a mixture."""
    path = Path(selection[0])
    if path.name not in PROJECT_FILES or not path.is_file():
        return False
    return not re.search(r"^(?:base|topology) *:", path.read_text("utf-8-sig", errors="replace"), re.MULTILINE)


def run(command: str, subject: str, selection: list[str], directory: Path) -> Result:
    directory.mkdir(parents=True)
    flags = shlex.split(os.environ.get("INPUT_FLAGS", ""))
    if command == "audit":
        flags = [flag for flag in flags if flag != "--check"]
        done = sim(command, *selection, "--check", f"--page={directory}/audit.html", *flags)
    else:
        # The project file has its own acceptances.
        if not flags and not is_project(selection):
            flags = shlex.split(FUZZ_FLAGS)
        done = sim(command, *selection, f"--out={directory}", *flags)

    # A signal gives a negative status.
    status = done.returncode if done.returncode >= 0 else 3
    has_verdict = (status in (0, 1) and done.stdout) or done.stdout.startswith("CANNOT JUDGE")
    headline = done.stdout.splitlines()[0] if has_verdict else error_headline(done)
    return Result(subject, status, headline, f"$ {shlex.join(done.args)}\n{done.stdout}\n{done.stderr}")


def section(result: Result, max_bytes: int) -> str:
    """Formats a result as blocks of HTML, in which GitHub interprets no Markdown."""
    text = re.sub(r"^::(?:error|warning) .*\n", "", result.report, flags=re.MULTILINE)
    report = html.escape(text, quote=False).encode()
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
    if not subjects:
        # Given the file's name, `sim` tests it or fails. It cannot fall back to its built-in cluster.
        subjects = [(name, [name]) for name in PROJECT_FILES if os.path.lexists(name)]
    if command not in ("audit", "fuzz") or not subjects:
        raise ValueError(
            f"expected the command `audit` or `fuzz`, and {PROJECT_FILES[0]} or a line in `clusters` or `scenarios`"
        )
    status = 0
    for number, (subject, selection) in enumerate(subjects, start=1):
        result = run(command, subject, selection, Path(os.environ["REPORTS"], str(number)))
        # The report quotes the pull request's files, which must not give commands to the runner.
        token = secrets.token_hex()
        print(f"::stop-commands::{token}\n{result.report}\n::{token}::")
        # Only annotations with a file pass, which can do no more than show a text.
        for line in re.findall(r"^::(?:error|warning) file=[^\r\n]*", result.report, re.MULTILINE):
            print(line)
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

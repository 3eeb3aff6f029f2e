#!/usr/bin/env python3
"""Does to real containers what `sim bridge plan` does, and looks what comes of it.

usage: containers.py SIM [ENGINE...]      SIM is the program, such as target/debug/sim; docker and podman, where they answer

Each engine gets an image made of this system's busybox, and two containers of it, joined by a wire of their own: no registry is asked, and no
other container or network is touched. $DOCKER_HOST names another daemon, as ever. Packages: busybox-static iproute2 nftables util-linux python3,
docker.io or podman; root. Exit status: 0 all as asked, 1 something is not, 77 skipped for want of an engine.
"""
import io, os, shutil, signal, subprocess, sys, tarfile, tempfile, time

from shell import Findings, Host, plan

# Hosts of one machine share a folder, in which each has its own name.
SCENARIO = """name: containers
topology:
  sites: [one, two]
  hosts: {NAMEa: {site: one}, NAMEb: {site: two}}
  links: [{between: [one, two], delay: 1ms}]
cluster: {zookeeper: {version: fixed, servers: {1: {host: NAMEa}}}}
workload: {sessions: [{host: NAMEb, servers: all, session_timeout: 10s, pause: 1s}]}
schedule:
  faults:
    - {at: 0s, for: 5s, fault: cut, from: two, to: one}
    - {at: 10s, for: 5s, fault: route-lost, from: one, to: two}
    - {at: 20s, for: 5s, fault: pause, process: zk1}
    - {at: 30s, for: 5s, fault: kill, process: zk1}
    - {at: 40s, for: 12s, fault: stop, process: zk1, grace: 10s}
    - {at: 60s, for: 12s, fault: stop, process: zk1, grace: 1s}
    - {at: 80s, for: 12s, fault: restart, process: zk1, grace: 10s, delay: 1s}
"""
HOSTS = """hosts:
  {1}a: {{{0}: {1}a, address: 10.77.0.1, processes: {{zk1: container}}}}
  {1}b: {{{0}: {1}b, address: 10.77.0.2}}
"""
# Ends two seconds after it was told to.
PROGRAM = ["/busybox", "sh", "-c", 'trap "/busybox sleep 2; exit" TERM; while :; do /busybox sleep 5 & wait; done']
# The daemon may have higher limits than root has here.
LIMITS = ["--ulimit", "nofile=1024:1024", "--ulimit", "nproc=1024:1024"]


def sh(command):
    return subprocess.run(["sh", "-c", command], capture_output=True, text=True)


def run(*command, **options):
    """What a command prints; what it says is seen if it fails."""
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, **options).stdout.decode().strip()


def image():
    """An archive with one program."""
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        archive.add(os.path.realpath(shutil.which("busybox")), "busybox")
    return out.getvalue()


def trial(sim, engine):
    """Whether all was as asked."""
    name = f"faultline-test-{os.getpid()}"
    with tempfile.TemporaryDirectory() as folder:
        try:
            run(engine, "import", "-", name, input=image(), stderr=subprocess.DEVNULL)
            probe = sh(f"{engine} run --rm --network=none {' '.join(LIMITS)} {name} /busybox true")
            if probe.returncode:
                print(f"skipped: {engine} cannot start a container here:", *probe.stderr.split())
                sys.exit(77)
            for host in "ab":
                # Its engine would start it at once, were it not told who has ended it.
                run(engine, "run", "--detach", "--network=none", "--restart=always", f"--name={name}{host}", *LIMITS, name, *PROGRAM)
            a, b = (run(engine, "inspect", "--format", "{{.State.Pid}}", name + host) for host in "ab")
            made = sh(f"""ip link add {name[-9:]} netns {a} type veth peer name eth0 netns {b} && set -e
                nsenter --net=/proc/{a}/ns/net ip link set {name[-9:]} name eth0
                for end in '{a} 1' '{b} 2'; do
                    set -- $end
                    nsenter --net=/proc/$1/ns/net ip address add 10.77.0.$2/24 dev eth0
                    nsenter --net=/proc/$1/ns/net ip link set eth0 up
                done""")
            if made.returncode:
                raise RuntimeError(made.stderr)
            script = plan(sim, folder, SCENARIO.replace("NAME", name), HOSTS.format(engine, name), name + "a")
            return carry_out(engine, name, b, script)
        finally:
            sh(f"{engine} rm --force {name}a {name}b; {engine} rmi {name}")


def carry_out(engine, name, b, script):
    host = Host(script)
    found = Findings(host)

    def reaches():
        return sh(f"nsenter --net=/proc/{b}/ns/net busybox ping -c 1 -W 1 10.77.0.1").returncode == 0

    def until(what, wanted, patience=60):
        began = time.monotonic()
        while (state := run(engine, "inspect", "--format", "{{.State.Status}}", name + "a")) != wanted and time.monotonic() - began < patience:
            time.sleep(0.1)
        found.expect(what, f"{state} after {time.monotonic() - began:.1f} s", state == wanted)

    def started():
        return run(engine, "inspect", "--format", "{{.State.StartedAt}}", name + "a")

    found.order("check")
    found.order("arm")
    found.expect("the containers reach each other", reaches(), reaches())
    for step, fault in (1, "cut"), (2, "lost route"):
        found.order(f"begin {step}")
        found.expect(f"with a {fault}", reaches(), not reaches())
        found.order(f"end {step}")
        found.expect("without it", reaches(), reaches())
    found.order("begin 3")
    until("paused", "paused")
    found.order("end 3")
    until("goes on", "running")
    found.order("begin 3")
    run(engine, "rename", name + "a", name + "renamed")
    try:
        found.order("end 3")
    finally:
        run(engine, "rename", name + "renamed", name + "a")
    until("resumes although it was renamed during the pause", "running", 5)
    for step, fault in (4, "killed"), (5, "told to end"), (6, "killed after its grace"):
        found.order(f"begin {step}")
        until(fault, "exited")
        time.sleep(1)
        until("nobody starts it meanwhile", "exited", 0)
        found.order(f"end {step}")
        until("started again", "running")
    before = started()
    found.order("begin 7")
    began = time.monotonic()
    while (again := started()) == before and time.monotonic() - began < 60:
        time.sleep(0.1)
    found.expect("restarted: it ends after 2 s and waits for 1", f"after {time.monotonic() - began:.1f} s", again != before)
    found.order("end 7")
    for order in "begin 3", "begin 4":
        found.order(order)
    until("killed while paused", "exited")
    for order in "begin 1", "end 3", "end 4", "live":
        found.order(order)
    pid = run(engine, "inspect", "--format", "{{.State.Pid}}", name + "a")
    began = time.monotonic()
    while not (is_cut := "drop" in sh(f"nsenter --net=/proc/{pid}/ns/net nft list ruleset").stdout) and time.monotonic() - began < 60:
        time.sleep(0.1)
    found.expect("a cut that began while it was down applies after the restart", is_cut, is_cut)
    found.order("undo")
    _, left = host.order("left")
    host.end()
    found.expect("left", left, not left)
    return not found.wrong


def main():
    match sys.argv[1:]:
        case [sim, *engines] if not sim.startswith("-") and set(engines) <= {"docker", "podman"}:
            engines = engines or ["docker", "podman"]
        case _:
            sys.exit(__doc__)
    lacking = [tool for tool in ("busybox", "ip", "nft", "nsenter") if not shutil.which(tool)]
    answering = [engine for engine in engines if sh(f"{engine} info").returncode == 0]
    if os.getuid() or lacking or not answering:
        print("skipped: root and one that answers are needed of", *engines, *lacking)
        sys.exit(77)
    # Also whoever is told to end removes its containers.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    good = True
    for engine in answering:
        print(f"{engine}:", flush=True)
        good &= trial(os.path.abspath(sim), engine)
    sys.exit(0 if good else 1)


if __name__ == "__main__":
    main()

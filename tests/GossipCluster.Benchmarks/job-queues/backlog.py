#!/usr/bin/env python3
"""backlog.py NODE_FOLDER CLI_FOLDER list|zset|stream|bullmq [FIRST_PORT]: times what is done with a backlog, on three new nodes.

One node is away while a key gets a million jobs of 500 bytes. The key is then used, renamed, synced, backed up, restored and trimmed.
"bullmq" fills a queue of that library, and times its pause, clean and drain. It needs Node.js 26; WORK names a folder for packages.
JOBS, DATABASE (16) and HEAP_MB (3072) change the sizes. Needs redis-py.
"""
import contextlib
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
import zlib
from pathlib import Path

import redis

JOBS = int(os.environ.get("JOBS", 1_000_000))
DATABASE = int(os.environ.get("DATABASE", 16))
PAGE = 2000

folder, cli_folder, kind = sys.argv[1:4]
first = int(sys.argv[4]) if len(sys.argv) > 4 else 9700
data = Path(tempfile.mkdtemp(prefix="gossip-backlog-"))
nodes = {}
signal.signal(signal.SIGTERM, lambda *_: sys.exit("Stopped."))


def start(place):
    seeds = ",".join(f"127.0.0.1:{first + 3 + other}" for other in range(3))
    heap = {"DOTNET_GCHeapHardLimit": hex(int(os.environ.get("HEAP_MB", 3072)) << 20)}
    with open(data / f"n{place}.log", "a") as log:
        nodes[place] = subprocess.Popen([
            "dotnet", f"{folder}/GossipCluster.Node.dll", "--name", f"n{place}", "--data", data / f"n{place}", "--seeds", seeds,
            "--redis", f"127.0.0.1:{first + place}", "--remote", f"127.0.0.1:{first + 3 + place}",
            "--http", f"http://127.0.0.1:{first + 6 + place}"], stdout=log, stderr=log, env=os.environ | heap)


def kill(place):
    node = nodes.pop(place)
    node.kill()
    node.wait()


def gossip(*words):
    return subprocess.run(
        ["dotnet", f"{cli_folder}/gossip.dll", *words, "--node", f"http://127.0.0.1:{first + 6}"], capture_output=True, text=True)


def require(*words):
    result = gossip(*words)
    assert result.returncode == 0, result.stdout + result.stderr


def wait_until_healthy():
    ends_at = time.monotonic() + 900
    while (status := gossip("cluster", "status")).returncode != 0 or "n2" not in status.stdout or gossip("entropy").returncode != 0:
        assert time.monotonic() < ends_at, status.stdout + status.stderr
        time.sleep(2)


def start_all():
    for place in range(3):
        start(place)
    wait_until_healthy()


@contextlib.contextmanager
def timed(what, repeats=1):
    started = time.monotonic()
    yield
    seconds = (time.monotonic() - started) / repeats
    print(f"{what}: {seconds * 1000:.1f} ms" if seconds < 1 else f"{what}: {seconds:.1f} s", flush=True)


def job(number):
    return b"%08d" % number + b"x" * 492


def push(client, numbers):
    if kind == "list":
        client.rpush("jobs", *map(job, numbers))
    elif kind == "zset":
        client.zadd("jobs", {job(number): number for number in numbers})
    else:
        script = "for i = 1, #ARGV do redis.call('XADD', KEYS[1], '*', 'job', ARGV[i]) end"
        client.eval(script, 1, "jobs", *map(job, numbers))


def push_until_taken(client, numbers):
    """A long pause of a node ends a request with TRYAGAIN, which has changed nothing."""
    for _ in range(5):
        try:
            return push(client, numbers)
        except redis.ResponseError as error:
            if not str(error).startswith("TRYAGAIN"):
                raise
            print(f"repeated after: {error}", flush=True)
    sys.exit("The jobs were refused five times.")


def show_memory():
    with urllib.request.urlopen(f"http://127.0.0.1:{first + 6}/metrics") as response:
        lines = response.read().decode().splitlines()
    for name in "gossipcluster_memory_used_bytes", "dotnet_gc_pause_time_seconds_total":
        print(name, *(line.split("} ")[-1] for line in lines if line.startswith(name)), flush=True)


def length(client, key):
    return {"list": client.llen, "zset": client.zcard, "stream": client.xlen}[kind](key)


def checksum(client, key):
    total, after = 0, "-"
    for rank in range(0, length(client, key), PAGE):
        if kind == "stream":
            entries = client.xrange(key, after, count=PAGE)
            page, after = [entry_id + fields[b"job"] for entry_id, fields in entries], b"(" + entries[-1][0]
        else:
            page = (client.lrange if kind == "list" else client.zrange)(key, rank, rank + PAGE - 1)
        total = zlib.crc32(b"".join(page), total)
    return total


def take(client):
    if kind == "stream":
        assert client.xdel("jobs", client.xrange("jobs", count=1)[0][0]) == 1
    else:
        assert (client.lpop if kind == "list" else client.zpopmin)("jobs")


def trim(client, key):
    if kind == "list":
        client.ltrim(key, -10, -1)
    elif kind == "zset":
        client.zremrangebyrank(key, 0, -11)
    else:
        client.xtrim(key, maxlen=10, approximate=False)


def run_key():
    client = redis.Redis(port=first, db=DATABASE)
    push(client, [0])
    kill(2)
    with timed(f"add {JOBS} jobs"):
        for start_at in range(1, JOBS, PAGE):
            push_until_taken(client, range(start_at, min(start_at + PAGE, JOBS)))
    assert length(client, "jobs") == JOBS
    show_memory()

    with timed("take the first job", repeats=1000):
        for _ in range(1000):
            take(client)
    if kind == "list":
        with timed("LREM of the last job, from the end"):
            assert client.lrem("jobs", -1, job(JOBS - 1)) == 1
        with timed("LREM of a missing job"):
            assert client.lrem("jobs", 1, job(0)) == 0

    key = "paused" if DATABASE >= 16 else "jobs"
    if key != "jobs":
        with timed("RENAME"):
            client.rename("jobs", key)
    expected = checksum(client, key)
    with timed("the third node returns and is synced"):
        start(2)
        wait_until_healthy()
    with timed("it restarts"):
        kill(2)
        start(2)
        wait_until_healthy()
    with timed("audit"):
        require("audit", "--wait")
    with timed("backup"):
        require("backup", "create", str(data / "backups"))

    for place in range(3):
        kill(place)
        shutil.rmtree(data / f"n{place}")
    start_all()
    with timed("restore"):
        require("backup", "restore", str(data / "backups"))
    client = redis.Redis(port=first + 1, db=DATABASE)
    with timed("the first command after that"):
        length(client, key)
    assert checksum(client, key) == expected
    with timed("trim to 10 jobs"):
        trim(client, key)
    assert length(client, key) == 10


def run_bullmq():
    work = Path(os.environ.get("WORK", data))
    subprocess.run(["npm", "install", "--silent", "--ignore-scripts", "--prefix", work, "bullmq@6.9.14", "ioredis@6.2.0"], check=True)
    program = shutil.copy(Path(__file__).parent / "bullmq.mjs", work)
    subprocess.run(["node", program, "backlog", str(first), str(DATABASE), str(JOBS)], check=True)


try:
    start_all()
    run_bullmq() if kind == "bullmq" else run_key()
    wait_until_healthy()
    assert not any("OutOfMemory" in log.read_text() for log in data.glob("*.log"))
except BaseException:
    print(f"The logs are in {data}.", file=sys.stderr)
    raise
finally:
    for running in list(nodes):
        kill(running)
shutil.rmtree(data)

#!/usr/bin/env python3
"""run.py NODE_FOLDER bullmq|celery|hangfire|rate [FIRST_PORT]: runs a job queue on three new nodes, in database 16.

A library runs 10,000 jobs while workers and nodes are killed. It fails if a job is lost or a worker exits.
"rate" compares BullMQ's jobs a second with those on Valkey, in alternating rounds.
Needs Node.js 26, the .NET SDK, or a Python with Celery. WORK names a folder for packages, and VALKEY the path of valkey-server.
KILL selects the victims: "workers,nodes" by default. With SERVER=valkey, the jobs run on Valkey instead.
"""
import asyncio
import contextlib
import itertools
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

JOBS = 10_000
# Libraries find the jobs of a dead worker only every one or two minutes.
QUIET_SECONDS_MAX = 200

folder, library = sys.argv[1:3]
first = int(sys.argv[3]) if len(sys.argv) > 3 else 9600
balancer, valkey = first + 9, first + 10
data = Path(tempfile.mkdtemp(prefix="gossip-jobs-"))
work = Path(os.environ.get("WORK", data))
here = Path(__file__).parent
victims = os.environ.get("KILL", "workers,nodes").split(",")
processes = []
signal.signal(signal.SIGTERM, lambda *_: sys.exit("Stopped."))


def start(name, command):
    with open(data / f"{name}.log", "a") as log:
        processes.append(subprocess.Popen([str(word) for word in command], stdout=log, stderr=log))
    return processes[-1]


def start_node(place):
    seeds = ",".join(f"127.0.0.1:{first + 3 + other}" for other in range(3))
    return start(f"n{place}", [
        "dotnet", f"{folder}/GossipCluster.Node.dll", "--name", f"n{place}", "--data", data / f"n{place}", "--seeds", seeds,
        "--redis", f"127.0.0.1:{first + place}", "--remote", f"127.0.0.1:{first + 3 + place}",
        "--http", f"http://127.0.0.1:{first + 6 + place}"])


def start_valkey():
    return start("valkey", [
        os.environ.get("VALKEY", "valkey-server"), "--bind", "127.0.0.1", "--port", valkey, "--dir", data, "--databases", 32,
        "--save", "", "--appendonly", "yes", "--appendfsync", "always"])


def install():
    """Returns the command that starts the library's program."""
    if library == "celery":
        return [sys.executable, here / "celery_jobs.py"]
    if library == "hangfire":
        subprocess.run(["dotnet", "build", shutil.copy(here / "hangfire.cs", work), "-c", "Release", "-o", work / "hangfire"], check=True)
        return ["dotnet", work / "hangfire/hangfire.dll"]
    subprocess.run(["npm", "install", "--silent", "--ignore-scripts", "--prefix", work, "bullmq@6.9.14", "ioredis@6.2.0"], check=True)
    return ["node", shutil.copy(here / "bullmq.mjs", work)]


async def decides(port):
    with contextlib.suppress(OSError):
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        with contextlib.closing(writer):
            writer.write(b"SELECT 16\r\nEXISTS none\r\n")
            return await reader.readline() + await reader.readline() == b"+OK\r\n:0\r\n"
    return False


async def wait_for(port):
    async with asyncio.timeout(90):
        while not await decides(port):
            await asyncio.sleep(0.2)


async def copy(reader, writer):
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while chunk := await reader.read(65536):
            writer.write(chunk)
            await writer.drain()


async def balance(ready):
    """Passes each connection to the next node that is ready, as a load balancer does."""
    turns = itertools.count()

    async def serve(from_client, to_client):
        with contextlib.closing(to_client), contextlib.suppress(OSError):
            from_node, to_node = await asyncio.open_connection("127.0.0.1", ready[next(turns) % len(ready)])
            await asyncio.gather(copy(from_client, to_node), copy(from_node, to_client))

    return await asyncio.start_server(serve, "127.0.0.1", balancer)


def done():
    return [number for file in data.glob("done-*") for number in file.read_text().split()]


async def after_each(jobs, places):
    """Yields the places in turn, each time that so many more jobs have run."""
    for count, place in zip(range(jobs, JOBS, jobs), itertools.cycle(range(places))):
        while len(set(done())) < count:
            await asyncio.sleep(0.2)
        yield place


async def kill_nodes(nodes, ready, kills):
    async for place in after_each(1500, len(nodes)):
        ready.remove(first + place)
        nodes[place].kill()
        kills.append("node")
        await asyncio.sleep(2)
        nodes[place] = start_node(place)
        await wait_for(first + place)
        ready.append(first + place)


async def kill_workers(workers, start_worker, kills):
    async for place in after_each(700, len(workers)):
        if workers[place].poll() is None:
            workers[place].kill()
            kills.append("worker")
            workers[place] = start_worker(place)


async def run_jobs(program, nodes):
    ready = [first + place for place in range(3)] if nodes else [valkey]
    await balance(ready)

    def start_worker(place):
        return start(f"worker{place}", [*program, "work", balancer, 16, data / f"done-{place}"])

    workers = [start_worker(place) for place in range(3)]
    start("producer", [*program, "produce", balancer, 16, JOBS])
    kills = []
    killers = [asyncio.create_task(kill_workers(workers, start_worker, kills))] if "workers" in victims else []
    killers += [asyncio.create_task(kill_nodes(nodes, ready, kills))] if "nodes" in victims and nodes else []

    count, changed_at = 0, time.monotonic()
    while count < JOBS and time.monotonic() < changed_at + QUIET_SECONDS_MAX:
        await asyncio.sleep(1)
        if len(set(done())) > count:
            count, changed_at = len(set(done())), time.monotonic()

    exited = sum(worker.poll() is not None for worker in workers)
    print(f"{library}: {JOBS - count} jobs lost, {len(done()) - count} repeated, {exited} workers exited; "
          f"{kills.count('worker')} workers and {kills.count('node')} nodes were killed")
    return count == JOBS and exited == 0


def compare_rates(program):
    def rate(port):
        return int(subprocess.check_output([*program, "rate", str(port), "16", str(JOBS)]))

    rounds = [(rate(valkey), rate(first + place % 3)) for place in range(8)][2:]
    for theirs, ours in rounds:
        print(f"Valkey {theirs}, GossipCluster {ours} jobs a second")
    print(f"median ratio {statistics.median(ours / theirs for theirs, ours in rounds):.2f}")
    return True


async def main():
    program = install()
    on_valkey = os.environ.get("SERVER") == "valkey"
    nodes = [] if on_valkey else [start_node(place) for place in range(3)]
    if on_valkey or library == "rate":
        start_valkey()
        await wait_for(valkey)
    for place in range(len(nodes)):
        await wait_for(first + place)
    return compare_rates(program) if library == "rate" else await run_jobs(program, nodes)


async def run_and_stop():
    try:
        return await main()
    finally:
        for process in processes:
            process.kill()
            process.wait()
        # The balancer's connections end.
        await asyncio.sleep(1)


has_passed = asyncio.run(run_and_stop())
if not has_passed:
    sys.exit(f"The logs are in {data}.")
shutil.rmtree(data)

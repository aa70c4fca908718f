#!/usr/bin/python3
"""Records what a released program stores. Needs python3-redis, and the ports 7930 to 7932.

  record.py cluster VERSION FILE.tar.gz   three killed nodes, a backup, and the replies that the release gave (ReleasedClusterTests)
  record.py backup VERSION FILE.tar.gz    a backup with collections but no streams, which 0.2.0 writes in format 2 (OldBackupTests)
"""
import base64
import binascii
import contextlib
import json
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

import redis

TESTS = Path(__file__).resolve().parents[2]
FIRST_PORT = 7930
SECRET = "the-secret-of-the-user-in-the-sample"
YEAR_2100 = 4102444800
TRANSACTIONS, BACKUPS, ETCD = 4, 6, 17
LIBRARY = ("#!lua name=shop\n"
           "redis.register_function{function_name='size', callback=function(k) return redis.call('hlen', k[1]) end, flags={'no-writes'}}")

# For each feature level: writes, and the reads that show their results. They run twice: # is 1 before the snapshots, and 2 after them.
DATA = {
    0: (f"""SET text# plain; APPEND both part#; INCRBY counter 21; SET gone# x; DEL gone#; SET timed# x EXAT {YEAR_2100}
            MSET {{t}}a# 1 {{t}}b# 2; RENAME {{t}}a# {{t}}c#""",
        "MGET text# both counter gone# {t}a# {t}b# {t}c#; EXPIRETIME timed#"),
    11: (f"""SETBIT bits 100# 1; SETRANGE range # abc; INCRBYFLOAT float 0.25; PFADD distinct a b c#; MSET a# 1 b# 2 c# 3 d# 4
             RENAME a# e#; RPUSH list a# b# c#; LMOVE list moved LEFT RIGHT; HSET hash f# v g# w; HDEL hash g#; SADD set a# b#; SREM set a#
             ZADD scores # a# 1#.5 b#; ZINCRBY scores 2 a1; ZUNIONSTORE union# 1 scores; EXPIREAT scores {YEAR_2100}
             GEOADD places 1#.4 52.5 p#; XADD stream #-1 a 1; XADD stream #-2 b 2; XADD stream #-3 c 3; XDEL stream #-2
             XGROUP CREATE stream g# 0; XREADGROUP GROUP g# c COUNT 2 STREAMS stream >; XACK stream g# 1-1
             EVAL "redis.call('rename', 'b#', 'f#') return redis.call('incr', 'c#')" 0; FUNCTION LOAD REPLACE LIBRARY
             ACL SETUSER reader on >{SECRET} ~text* +@read; SELECT 3; RPUSH other #; SELECT 0""",
         """BITCOUNT bits; GETRANGE range 1 -1; GET float; PFCOUNT distinct; MGET a# b# c# d# e# f#; LRANGE list 0 -1; LRANGE moved 0 -1
            HMGET hash f# g#; SORT set ALPHA; ZRANGE scores 0 -1 WITHSCORES; ZCARD union#; EXPIRETIME scores; GEOHASH places p#
            XRANGE stream - +; XPENDING stream g#; FCALL_RO size 1 hash; SELECT 3; LRANGE other 0 -1; DBSIZE; SELECT 0"""),
    17: (f"""HSET fields z# 1 a# 2; HEXPIREAT fields {YEAR_2100} FIELDS 1 z#; APPEND "" #; APPEND {"k" * 5000} #
             SET lock# me; DELIFEQ lock# me; XADD jobs #-1 a 1; XADD jobs #-2 a 2; XDELEX jobs DELREF IDS 1 #-1""",
         f"""HGETALL fields; HEXPIRETIME fields FIELDS 2 z# a#; MGET "" {"k" * 5000} lock#; XRANGE jobs - +"""),
    18: ("""FT.CREATE books# ON JSON PREFIX 1 book: SCHEMA $.year AS year NUMERIC; JSON.SET book:# $ '{"year":180#,"tags":[]}'
            JSON.ARRAPPEND book:1 $.tags #; JSON.NUMINCRBY book:# $.year 100""",
         """JSON.GET book:# $; FT.SEARCH books# "@year:[1900 2000]" NOCONTENT SORTBY year"""),
}

# The results of these writes have changed between releases. A replay must give the old results, including the refusals.
CHANGED = ("""INCRBYFLOAT hex 0x10; ZADD huge 1e400 m; BITOP DIFF {t}diff {t}b1 {t}c1; ZUNIONSTORE counted 1 scores AGGREGATE COUNT
              XADD reset 9-1 a 1; XDEL reset 9-1; XSETID reset 5-1; XADD reset 6-1 a 1; XADD trimmed 1-1 a 1
              XTRIM trimmed MAXLEN 0 DELREF""",
           "EXISTS hex; EXISTS huge; EXISTS {t}diff; EXISTS counted; XLEN reset; XLEN trimmed")


def commands(text, phase=""):
    lines = text.replace("#", phase).replace("\n", ";").split(";")
    return [[LIBRARY if word == "LIBRARY" else word for word in shlex.split(line)] for line in lines]


def call(link, *words):
    link.send_command(*words)
    try:
        return link.read_response()
    except redis.ResponseError as error:
        error.add_note(f"in {words!s:.100}")
        raise


def http(node, path, body=None):
    with urllib.request.urlopen(f"http://localhost:{FIRST_PORT + node}{path}", body and json.dumps(body).encode(), timeout=30) as reply:
        return json.load(reply)


def wait_for(what, condition):
    deadline = time.time() + 90
    while time.time() < deadline:
        with contextlib.suppress(OSError):
            if condition():
                return
        time.sleep(0.2)
    sys.exit(f"record.py: timed out waiting until {what}")


def holds(folder, text):
    return subprocess.run(["grep", "-rqF", text, folder], check=False).returncode == 0


class Cluster:
    """Nodes of one release. They are killed at the end of a with statement."""

    def __init__(self, version, folder, size, *flags):
        rows = [line.split() for line in (TESTS / "releases.txt").read_text().splitlines()]
        self.level = next(int(row[2]) for row in rows if row[:1] == [version])
        self.program = ["dotnet", subprocess.check_output([TESTS / "Holdfast.EndToEnd/Upgrades/released.sh", version], text=True).strip()]
        self.folder, self.ids, self.flags, self.nodes = folder, range(size), list(flags), []
        if self.level > 0:
            folder.mkdir(exist_ok=True)
            (folder / "secret").write_text("the-secret-of-the-cluster-in-the-sample")
            (folder / "secret").chmod(0o600)
            self.flags += ["--cluster-secret-file", folder / "secret"]

    def __enter__(self):
        try:
            self.nodes = [self.start(node) for node in self.ids]
            for node in self.ids:
                wait_for(f"node {node} is ready", lambda node=node: self.is_ready(node))
            wait_for("each node leads a partition", lambda: set(self.leaders()) == set(self.ids))
            self.links = [redis.Connection(port=FIRST_PORT + node, decode_responses=True, socket_timeout=30) for node in self.ids]
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.kill()
            node.wait()

    def start(self, node):
        peers = ",".join(f"localhost:{FIRST_PORT + other}" for other in self.ids if other != node)
        return subprocess.Popen(
            [*self.program, "server", "--id", str(node), "--port", str(FIRST_PORT + node), *(["--peers", peers] if peers else []),
             "--data", self.folder / f"node-{node}", "--partitions", "3", "--engines", "1", "--resp-cluster-port", "off",
             "--idle-poll", "off", "--watch-history", "1MiB", *self.flags],
            stdout=subprocess.DEVNULL, stderr=subprocess.STDOUT)

    def is_ready(self, node):
        urllib.request.urlopen(f"http://localhost:{FIRST_PORT + node}/health/ready", timeout=5).close()
        return http(node, "/v1/cluster").get("feature_level", {}).get("active", 0) == self.level

    def partitions(self):
        return sorted(http(0, "/v1/cluster/partitions")["partitions"], key=lambda partition: partition["id"])

    def leaders(self):
        return [partition.get("leader") for partition in self.partitions()]

    def keys(self, name):
        """A key in each partition."""
        names = [f"{name}{number}" for number in range(100)]
        return [next(key for key in names if first <= binascii.crc_hqx(key.encode(), 0) % 16384 <= last)
                for first, last in (partition["slots"] for partition in self.partitions())]

    def write(self, phase):
        for level, (writes, _) in DATA.items():
            for words in commands(writes, phase) if level <= self.level else []:
                call(self.links[0], *words)
        if self.level >= ETCD:
            http(0, "/v3/lease/grant", {"ID": phase, "TTL": 3_000_000_000})
            for key, lease in (("both", 0), (f"leased{phase}", phase)):
                http(0, "/v3/kv/put", {"key": base64.b64encode(key.encode()).decode(), "value": f"AAA{phase}", "lease": lease})

    def back_up(self, write):
        """Takes a full backup, and then an incremental one with the writes."""
        subprocess.run([*self.program, "backup", "now", "--endpoint", f"localhost:{FIRST_PORT}"], check=True)
        write()
        # The first backup to end may have begun before the last write.
        for _ in range(2):
            count = len(list(self.folder.glob("backups/*/changes/*")))
            call(self.links[0], "INCR", "backups")
            wait_for("a backup is taken", lambda count=count: len(list(self.folder.glob("backups/*/changes/*"))) > count)

    def hand_over(self, stop, resume=None):
        self.nodes[stop].send_signal(signal.SIGSTOP)
        if resume is not None:
            self.nodes[resume].send_signal(signal.SIGCONT)


def fill_snapshots(cluster):
    cluster.write("1")
    for key in cluster.keys("decided") + cluster.keys("undecided") + cluster.keys("tail"):
        call(cluster.links[0], "SET", key, "old")
    # A partition takes a snapshot after 64 MiB of log. Zeros take no room in the archive.
    for key, leader in zip(cluster.keys("filler"), cluster.leaders(), strict=True):
        for _ in range(70):
            call(cluster.links[leader], "SET", key, bytes(1_000_000))
        call(cluster.links[leader], "DEL", key)
    for group in (1, 2, 3):
        wait_for("all have snapshots", lambda group=group: len(list(cluster.folder.glob(f"node-*/snapshots/{group}-*.snapshot"))) >= 3)


def fill_logs(cluster):
    def write():
        cluster.write("2")
        for words in commands(CHANGED[0]):
            with contextlib.suppress(redis.ResponseError):
                call(cluster.links[0], *words)

    if cluster.level >= BACKUPS:
        cluster.back_up(write)
    else:
        write()
    reads = [words for level, (_, text) in DATA.items() for phase in "12" for words in commands(text, phase) if level <= cluster.level]
    reads += [["DBSIZE"], *(commands(CHANGED[1]) if cluster.level > 0 else [])]
    expected = {"reads": [{"command": words, "result": call(cluster.links[0], *words)} for words in reads]}
    if cluster.level >= ETCD:
        expected["etcd"] = http(0, "/v3/kv/range", {"key": "AA==", "range_end": "AA=="})["kvs"]
    return expected


def crash(cluster):
    """Pauses nodes so that work stops halfway. Returns what is unfinished, or None if a step took longer than an election timeout."""
    decided, undecided, tail = cluster.keys("decided")[:2], cluster.keys("undecided")[::2], cluster.keys("tail")[2]
    has_transactions = cluster.level >= TRANSACTIONS
    time.sleep(3)
    home, second, third = cluster.leaders()
    link = cluster.links[home]
    for keys in (decided, undecided) * 3 if has_transactions else []:
        call(link, "MSET", keys[0], "old", keys[1], "old")
    call(cluster.links[third], "SET", tail, "old")
    time.sleep(1)
    if cluster.leaders() != [home, second, third] or len({home, second, third}) < 3:
        return None

    # The second partition prepares, but never receives the decision.
    cluster.hand_over(second)
    if has_transactions:
        link.send_command("MSET", decided[0], "decided-home", decided[1], "decided-other")
        time.sleep(0.04)
        cluster.hand_over(home, second)
        time.sleep(0.06)
        cluster.hand_over(second, home)
        if not link.can_read(0.12) or link.read_response() != "OK":
            return None

    # The third partition's leader logs a prepare and a write, which no follower receives.
    cluster.hand_over(third)
    if has_transactions:
        link.send_command("MSET", undecided[0], "undecided-at-home", undecided[1], "prepared-only")
        time.sleep(0.04)
    cluster.hand_over(home, third)
    cluster.links[third].send_command("SET", tail, "uncommitted-tail")
    time.sleep(1)

    def holders(text):
        return [node for node in cluster.ids if holds(cluster.folder / f"node-{node}", text)]

    if holders("uncommitted-tail") != [third] or holders("undecided-at-home") or (has_transactions and holders("prepared-only") != [third]):
        return None
    return {"tail_node": third, "tail_key": tail, "decided": decided * has_transactions, "undecided": undecided * has_transactions}


def copy(source, target):
    subprocess.run(["cp", "-a", "--sparse=always", source, target], check=True)


def pack(folder, file):
    names = sorted(path.name for path in folder.iterdir())
    subprocess.run(["tar", "-C", folder, "--sparse", "--owner=0", "--group=0", "--numeric-owner", "-I", "gzip -9", "-cf", file, *names],
                   check=True)


def record_cluster(version, file, work):
    filled, crashed = work / "filled", work / "crashed"
    with Cluster(version, filled, 3) as cluster:
        fill_snapshots(cluster)
    with Cluster(version, filled, 3, *(["--backups", filled / "backups"] if cluster.level >= BACKUPS else [])) as cluster:
        expected = fill_logs(cluster)
    for _ in range(5):
        copy(filled, crashed)
        with Cluster(version, crashed, 3) as cluster:
            unfinished = crash(cluster)
        if unfinished:
            (crashed / "expected.json").write_text(json.dumps(expected | unfinished))
            copy(crashed, work / "sparse")
            pack(work / "sparse", file)
            return
        shutil.rmtree(crashed)
    sys.exit("record.py: the machine is too busy to stop the nodes at the right moments")


def record_backup(version, file, work):
    def write(text):
        for words in commands(text):
            call(cluster.links[0], *words)

    with Cluster(version, work, 1, "--backups", work / "backups") as cluster:
        write("RPUSH list a b; HSET hash f 1 g 2; SADD set a b; ZADD scores 1 a 2 b")
        cluster.back_up(lambda: write("LPOP list; RPUSH list c; HDEL hash f; SREM set a; ZINCRBY scores 2 a"))
    pack(work / "backups", file)


if __name__ == "__main__":
    if len(sys.argv) != 4 or sys.argv[1] not in ("cluster", "backup"):
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory(prefix="holdfast-sample-") as temporary:
        record = record_cluster if sys.argv[1] == "cluster" else record_backup
        record(sys.argv[2], Path(sys.argv[3]).resolve(), Path(temporary))

"""A job queue across partitions. Jobs have consecutive numbers, so two counters determine all of its data."""

from harness.protocol import BenchmarkError, encode, expect

from mixed.clients import Client

BATCH = 10
MAX_BACKLOG = 200
KEPT_RESULTS = 100

# Both scripts do nothing unless their counter has the expected value. That makes retries and late attempts harmless.
ADD = """
if (redis.call('GET', KEYS[1]) or '0') == ARGV[1] then
  for i = 3, #KEYS do
    redis.call('HSET', KEYS[i], 'payload', 'payload of ' .. KEYS[i])
    redis.call('RPUSH', KEYS[2], KEYS[i])
  end
  redis.call('INCRBY', KEYS[1], #KEYS - 2)
end
return tonumber(redis.call('GET', KEYS[1]))
"""
COMPLETE = """
if (redis.call('GET', KEYS[1]) or '0') == ARGV[1] then
  for i = 4, #KEYS do
    redis.call('LREM', KEYS[2], 1, KEYS[i])
    redis.call('RPUSH', KEYS[3], redis.call('HGET', KEYS[i], 'payload') or 'missing')
    redis.call('DEL', KEYS[i])
  end
  redis.call('LTRIM', KEYS[3], -ARGV[2], -1)
  redis.call('INCRBY', KEYS[1], #KEYS - 3)
end
return tonumber(redis.call('GET', KEYS[1]))
"""


def job_keys(after: int, last: int) -> list[bytes]:
    return [b"job:%d" % number for number in range(max(0, after) + 1, last + 1)]


class JobQueue:
    def __init__(self) -> None:
        self._added = 0
        self._completed = 0

    def produce(self, client: Client) -> int:
        if self._added - self._completed >= MAX_BACKLOG:
            return 0
        keys = ["queue:added", "queue:waiting", *job_keys(self._added, self._added + BATCH)]
        expect("the number of added jobs", client.call("EVAL", ADD, len(keys), *keys, self._added), self._added + BATCH)
        self._added += BATCH
        return BATCH

    def work(self, client: Client) -> int:
        move = ("queue:waiting", "queue:active", "LEFT", "RIGHT")
        if client.call("BLMOVE", *move, 1):
            client.transaction(*[encode("LMOVE", *move)] * (2 * BATCH))
        # No more than the results that are kept, so that each result is checked.
        jobs = self._read_active(client)[:KEPT_RESULTS]
        if jobs:
            keys = ["queue:completed", "queue:active", "queue:results", *jobs]
            completed = client.call("EVAL", COMPLETE, len(keys), *keys, self._completed, KEPT_RESULTS)
            expect("the number of completed jobs", completed, self._completed + len(jobs))
            self._completed = completed
        return len(jobs)

    def drain(self, client: Client) -> None:
        while self._completed < self._added:
            self.work(client)

    def verify(self, client: Client) -> None:
        expect("the list of active jobs", self._read_active(client), [])
        expect("the list of remaining jobs", client.call("KEYS", "job:*"), [])

    def _read_active(self, client: Client) -> list[bytes]:
        """Checks that each acknowledged job is completed, active or waiting, exactly once."""
        acknowledged = self._added
        lists = [encode("LRANGE", f"queue:{name}", 0, -1) for name in ("active", "waiting", "results")]
        counters, active, waiting, results = client.transaction(encode("MGET", "queue:added", "queue:completed"), *lists)
        added, completed = (int(counter or 0) for counter in counters)
        if added < acknowledged:
            raise BenchmarkError(f"the queue has counted {added} of {acknowledged} acknowledged jobs")
        expect("the number of completed jobs", completed, self._completed)
        expect("the list of unfinished jobs", active + waiting, job_keys(completed, added))
        expect("the list of results", results, [b"payload of " + key for key in job_keys(completed - KEPT_RESULTS, completed)])
        return list(active)

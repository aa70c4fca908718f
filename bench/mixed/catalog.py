"""Indexed JSON documents. Each version rewrites one shelf of them, and is then searched for through another node."""

import json

from harness.protocol import BenchmarkError, encode, expect

from mixed.clients import Client

SHELVES = 100
BATCH = 10
SCHEMA = "$.shelf AS shelf TAG $.version AS version NUMERIC $.title AS title TEXT"

# A late attempt must not overwrite a newer version.
WRITE = """
local stored = redis.call('JSON.GET', KEYS[1], '.version')
if not stored or tonumber(stored) < tonumber(ARGV[1]) then redis.call('JSON.SET', KEYS[1], '$', ARGV[2]) end
"""


def documents_of(version: int) -> dict[str, object]:
    # Each version has a new word, so an index that keeps unused words grows.
    shelf = f"s{version % SHELVES}"
    return {f"doc:{shelf}:{i}": {"shelf": shelf, "version": version, "title": f"item{i} edition{version}"} for i in range(BATCH)}


def expect_search(client: Client, query: str, expected: dict[str, object]) -> None:
    count, *rows = client.call("FT.SEARCH", "catalog", query, "LIMIT", 0, 2 * BATCH)
    found = {key.decode(): json.loads(fields[-1]) for key, fields in zip(rows[::2], rows[1::2], strict=True)}
    for key in sorted(found.keys() | expected.keys()):
        expect(f"{key} in the result of '{query}'", found.get(key), expected.get(key))
    expect(f"the count of '{query}'", count, len(expected))


def expect_version(client: Client, version: int) -> None:
    expect_search(client, f"@shelf:{{s{version % SHELVES}}} @version:[{version} {version}] edition{version}", documents_of(version))


def create_index(client: Client) -> None:
    try:
        client.call("FT.CREATE", "catalog", "ON", "JSON", "PREFIX", 1, "doc:", "SCHEMA", *SCHEMA.split())
    except BenchmarkError as error:
        if "already exists" not in str(error):  # From an attempt whose reply was lost.
            raise


class Catalog:
    def __init__(self) -> None:
        self._version = 0

    def update(self, client: Client) -> int:
        version = self._version + 1
        replaced = version - SHELVES
        if replaced > 0:
            expect_version(client, replaced)  # The write would hide a loss.
        client.pipeline([encode("EVAL", WRITE, 1, key, version, json.dumps(value)) for key, value in documents_of(version).items()])
        self._version = version
        client.switch_node()
        expect_version(client, version)
        if replaced > 0:
            expect_search(client, f"(@version:[-inf {replaced}]) | (edition{replaced})", {})
        return BATCH

    def verify(self, client: Client) -> None:
        versions = range(1, self._version + 1)[-SHELVES:]
        for version in versions:
            expect_version(client, version)
        expect("the number of documents", client.call("FT.SEARCH", "catalog", "*", "LIMIT", 0, 0)[0], len(versions) * BATCH)

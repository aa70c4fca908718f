"""The cases of the HTTP API, the etcd API, the .NET client and the transfer tools, in the notation of notation.py."""

from costs.notation import Group

ITEM = '{"encoding":"string","data":"key%j"}'
ETCD_KEYS = '"key":"key","range_end":"kez"'
ETCD_PUTS = """grpc KV/Txn '{"success":[<<{"request_put":{"key":"key%J","value":"1"}}>>]}'"""
ETCD_CLEANUP = """POST /v3/kv/deleterange '{"key":"AA==","range_end":"AA=="}'"""
GREATER = 1
NEWEST_FIRST = '"sort_target":3,"sort_order":2'
CLIENT = "--protocol native --warmup 0s --clients 4"


def transfers(extension: str) -> str:
    return f"holdfast export %folder/keys.{extension} | holdfast import %folder/keys.{extension} <- FLUSHALL\n"


BACKUPS = "holdfast backup now | holdfast restore --replace | holdfast restore --missing <- FLUSHALL"

GROUPS = {
    "http": Group(
        2000, "... SET key%J 1; ... SET folder/%j 1",
        constant="""
            GET /v1/kv/key%I | PUT /v1/kv/key%I 1 | POST /v1/kv/key%I?op=increment | POST /v1/kv/text?op=append a
            DELETE /v1/kv/new%i <- SET new%i 1 | DELETE /v1/kv?prefix=new%i/ <- SET new%i/a 1
            GET /v1/kv?limit=10 | GET /v1/kv?prefix=key0001 | GET /v1/kv?prefix=fo&delimiter=/ | GET /v1/kv?limit=10&snapshot=true
            POST /v1/command '["GET","key%I"]' | POST /v1/locks/lock%i?ttl=30s -> DEL lock%i
            GET /v1/cluster | GET /v1/events | GET /v1/users | GET /metrics | GET /health/ready""",
        linear="""
            GET /v1/kv | GET /v1/kv?count=1000000 | GET /v1/memory | PUT /v1/kv/text <<value%J>> | GET /v1/kv/text
            DELETE /v1/kv?prefix=new%i/ <- ... SET new%i/%j 1"""),
    "http_batches": Group(
        100,
        linear=f"""
            POST /v1/batch '{{"ops":[<<{{"op":"put","key":"key%j","value":"1"}}>>]}}' | POST /set '[<<{{"key":{ITEM},"value":{ITEM}}}>>]'
            POST /fetch '[<<{ITEM}>>]' | POST /query '[<<{ITEM}>>]'
            POST /v1/command/pipeline '[<<["INCR","count%j"]>>]' | POST /v1/command/multi-exec '[<<["INCR","count%j"]>>]'"""),
    "http_watches": Group(20, "... & GET /v1/watch?prefix=other%j", constant="PUT /v1/kv/key%i 1"),
    "etcd": Group(
        300, """... grpc Lease/LeaseGrant '{"ID":1%J,"TTL":9000}'; ... grpc KV/Put '{"key":"key%J","value":"1","lease":1%J}'""",
        constant=f"""
            grpc KV/Range '{{"key":"key%I"}}' | grpc KV/Put '{{"key":"new%I","value":"1"}}'
            grpc KV/Range '{{{ETCD_KEYS},"limit":10}}' | grpc KV/Range '{{{ETCD_KEYS},"count_only":true}}'
            grpc KV/DeleteRange '{{"key":"new%I"}}' <- grpc KV/Put '{{"key":"new%I"}}'
            grpc KV/Txn '{{"compare":[{{"key":"key%I","result":{GREATER}}}],"success":[{{"request_put":{{"key":"new%I"}}}}]}}'
            grpc Lease/LeaseGrant '{{"ID":2%I,"TTL":9000}}'; grpc Lease/LeaseRevoke '{{"ID":2%I}}'
            grpc Lease/LeaseKeepAlive '{{"ID":1%I}}' | grpc Lease/LeaseTimeToLive '{{"ID":1%I,"keys":true}}'
            grpc Maintenance/Status {{}} | grpc Cluster/MemberList {{}} | POST /v3/kv/put '{{"key":"new%I","value":"AAAA"}}'""",
        linear=f"""
            grpc KV/Range '{{{ETCD_KEYS}}}' | grpc KV/Range '{{{ETCD_KEYS},{NEWEST_FIRST},"limit":1}}'
            grpc Lease/LeaseLeases {{}} | grpc Maintenance/HashKV {{}} | grpc Maintenance/Snapshot {{}}
            POST /v3/kv/range '{{"key":"AA==","range_end":"AA=="}}'""",
        cleanup=f"""... grpc Lease/LeaseRevoke '{{"ID":1%J}}'; {ETCD_CLEANUP}"""),
    "etcd_transactions": Group(
        12,
        linear=f"""
            {ETCD_PUTS} | grpc KV/DeleteRange '{{{ETCD_KEYS}}}' <- {ETCD_PUTS}
            grpc KV/Txn '{{"compare":[<<{{"key":"absent%J"}}>>],"success":[<<{{"request_range":{{"key":"key%J"}}}}>>]}}' <- {ETCD_PUTS}""",
        cleanup=ETCD_CLEANUP),
    "etcd_watches": Group(
        20, """... & grpc Watch/Watch '{"create_request":{"key":"own%J"}}'""",
        constant="""grpc KV/Put '{"key":"key%I"}' | grpc KV/Put '{"key":"own%I"}' | grpc Watch/Watch '{"create_request":{"key":"new"}}'""",
        cleanup=ETCD_CLEANUP),
    "etcd_watch_stream": Group(
        200, """& grpc Watch/Watch ... '{"create_request":{"key":"own%J/","range_end":"own%J0"}}' '{"create_request":{"key":"all"}}'""",
        constant="""grpc KV/Put '{"key":"unwatched%I"}' | grpc KV/Put '{"key":"own%I/a"}'""",
        linear="""grpc Watch/Watch ... '{"create_request":{"key":"new%J"}}' | grpc KV/Put '{"key":"all"}'""",
        cleanup=ETCD_CLEANUP),
    "client": Group(100, linear=f"""
        holdfast bench --keys %n0 --requests %n0 {CLIENT} | holdfast bench --pipeline %n --keys 100 --requests %n00 {CLIENT}
        holdfast bench --value-bytes %n00 --keys 100 --requests 100 {CLIENT}
        holdfast bench --workload e --keys %n0 --requests %n {CLIENT}"""),
    "transfer_keys": Group(10_000, "... SET key%j value%j", linear=transfers("jsonl") + transfers("rdb") + BACKUPS),
    "transfer_collections": Group(
        5000, "HSET hash ... f%j v; RPUSH list ... %j; SADD set ... m%j; ZADD zset ... %j m%j; ... XADD stream * f v",
        linear=transfers("jsonl") + transfers("rdb") + BACKUPS),
}

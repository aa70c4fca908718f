"""The cases of the HTTP API, the etcd API, the .NET client and the transfer tools, in the notation of notation.py."""

from costs.notation import Group

ITEM = '{"encoding":"string","data":"key%j"}'
ETCD_KEYS = '"key":"keyA","range_end":"kezA"'
ETCD_CLEANUP = """POST /v3/kv/deleterange '{"key":"AA==","range_end":"AA=="}'"""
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
        300, """... POST /v3/lease/grant '{"ID":"1%J","TTL":9000}'; ... POST /v3/kv/put '{"key":"key%J","value":"AAAA","lease":"1%J"}'""",
        constant=f"""
            POST /v3/kv/range '{{"key":"key%I"}}' | POST /v3/kv/put '{{"key":"new%I","value":"AAAA"}}'
            POST /v3/kv/range '{{{ETCD_KEYS},"limit":10}}' | POST /v3/kv/range '{{{ETCD_KEYS},"count_only":true}}'
            POST /v3/kv/deleterange '{{"key":"new%I"}}' <- POST /v3/kv/put '{{"key":"new%I"}}'
            POST /v3/lease/grant '{{"ID":"2%I","TTL":9000}}'; POST /v3/lease/revoke '{{"ID":"2%I"}}'
            POST /v3/lease/keepalive '{{"ID":"1%I"}}' | POST /v3/lease/timetolive '{{"ID":"1%I","keys":true}}'
            POST /v3/maintenance/status {{}} | POST /v3/cluster/member/list {{}}""",
        linear=f"""
            POST /v3/kv/range '{{{ETCD_KEYS}}}' | POST /v3/kv/range '{{{ETCD_KEYS},"sort_target":"MOD","sort_order":"DESCEND","limit":1}}'
            POST /v3/lease/leases {{}} | POST /v3/maintenance/hashkv {{}} | POST /v3/maintenance/snapshot {{}}""",
        cleanup=f"""... POST /v3/lease/revoke '{{"ID":"1%J"}}'; {ETCD_CLEANUP}"""),
    "etcd_transactions": Group(
        12,
        linear="""
            POST /v3/kv/txn '{"success":[<<{"request_put":{"key":"key%J","value":"AAAA"}}>>]}'
            POST /v3/kv/txn '{"compare":[<<{"key":"key%J","result":"GREATER"}>>],"success":[<<{"request_range":{"key":"key%J"}}>>]}'""",
        cleanup=ETCD_CLEANUP),
    "etcd_watches": Group(
        20, """... & POST /v3/watch '{"create_request":{"key":"own%J"}}'""", constant="""POST /v3/kv/put '{"key":"key%I"}'""",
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

"""A case for each Redis command, in the notation of notation.py."""

from costs.notation import Group

SKIPPED = {
    "`bench/run search` measures it": "FT.*",
    "It ends the connection or the server": "QUIT SHUTDOWN",
    "It turns the connection into a stream": "MONITOR SYNC REPLCONF",
    "It only returns an error": "DEBUG FUNCTION|KILL SCRIPT|KILL ACL|LOAD PSYNC",
    "It needs a recorded delay": "LATENCY|GRAPH",
    "It returns a fixed text": "*|HELP",
    "It needs the port for cluster or Sentinel clients": "SENTINEL|* ASKING CLUSTER|INFO CLUSTER|NODES",
    "It writes a file in Redis, but not in Holdfast": "SAVE BGSAVE BGREWRITEAOF ACL|SAVE CONFIG|REWRITE",
}

FUTURE = 4_000_000_000
LIBRARY = r"""'#!lua name=NAME\nredis.register_function{function_name="NAME",callback=function() return 1 end,flags={"no-writes"}}'"""
SCRIPT = """'return redis.call("GET",KEYS[1])'"""


def whole_key(key: str) -> str:
    """The commands that copy or free a value of any type."""
    return f"""
        COPY {key} copy%i -> DEL copy%i | DEL copy%i <- COPY {key} copy%i
        DUMP {key} | RESTORE copy%i 0 %reply <- DUMP {key} -> DEL copy%i"""


def any_key(key: str) -> str:
    """The commands that should not look at a value's contents."""
    return f"""
        RENAME {key} moved; RENAME moved {key} | MOVE {key} 1; SELECT 1; MOVE {key} 0; SELECT 0
        EXPIRE {key} 9000%i -> PERSIST {key} | MEMORY USAGE {key} | OBJECT ENCODING {key}"""


GROUPS = {
    "keys": Group(
        1000, "... SET key%j %j",
        constant=f"""
            GET key%i | SET key%i 1 | SETNX new%i 1 -> DEL new%i | SETEX key%i 9000 1 | PSETEX key%i 9000000 1 | GETSET key%i 1
            GETEX key%i EX 9000 | GETDEL new%i <- SET new%i 1 | DELEX new%i IFEQ 1 <- SET new%i 1 | DELIFEQ new%i 1 <- SET new%i 1
            INCR key%i | DECR key%i | INCRBY key%i 2 | DECRBY key%i 2 | INCRBYFLOAT float 0.1 | INCREX key%i
            MGET key1 key2 key3 | MSET key1 1 key2 2 | MSETNX new%i 1 -> DEL new%i | MSETEX 2 key1 1 key2 2 EX 9000
            DEL new%i <- SET new%i 1 | UNLINK new%i <- SET new%i 1 | EXISTS key%i | TOUCH key%i | TYPE key%i
            EXPIRE key%i 9000 | PEXPIRE key%i 9000000 | EXPIREAT key%i {FUTURE} | PEXPIREAT key%i {FUTURE}000
            TTL key%i | PTTL key%i | EXPIRETIME key%i | PEXPIRETIME key%i | PERSIST key%i <- EXPIRE key%i 9000
            RENAMENX key%i new%i -> RENAME new%i key%i | OBJECT REFCOUNT key%i | OBJECT IDLETIME key%i
            OBJECT FREQ key%i <- CONFIG SET maxmemory-policy allkeys-lfu -> CONFIG SET maxmemory-policy noeviction
            CLUSTER KEYSLOT key%i | CLUSTER COUNTKEYSINSLOT %i | CLUSTER GETKEYSINSLOT %i 10
            RANDOMKEY | SCAN 0 COUNT 256 | DBSIZE | INFO | INFO keyspace | MEMORY STATS | MEMORY DOCTOR | MEMORY MALLOC-STATS | MEMORY PURGE
            SELECT 1; SET new 1; FLUSHDB
            MULTI; INCR key1; INCR key2; EXEC | MULTI; DISCARD | WATCH key1; UNWATCH | SET key1 1; WAIT 0 0 | SET key1 1; WAITAOF 1 0 0
            EVAL {SCRIPT} 1 key1 | EVAL_RO {SCRIPT} 1 key1
            EVALSHA %reply 1 key1 <- SCRIPT LOAD {SCRIPT} | EVALSHA_RO %reply 1 key1 <- SCRIPT LOAD {SCRIPT}""",
        linear="KEYS * | KEYS key1?? | SCAN 0 COUNT %n"),
    "sparse_database": Group(1000, "... SET key%j %j; SELECT 1; SET one 1", constant="RANDOMKEY <- SELECT 1 | SCAN 0 <- SELECT 1"),
    "many_keys": Group(
        100, "MSET ... key%j %j",
        linear="""
            MGET ... key%j | MSET ... key%j 1 | MSETEX %n ... key%j 1 | EXISTS ... key%j | WATCH ... key%j -> UNWATCH
            MSETNX ... new%i:%j 1 -> DEL ... new%i:%j | DEL ... new%i:%j <- MSET ... new%i:%j 1
            MULTI; ... INCR key%j; EXEC | EVAL 'for _,k in ipairs(KEYS) do redis.call("INCR",k) end' %n ... key%j
            SUNION ... set%j <- ... SADD set%j 1 %j | ZUNION %n ... set%j | PFCOUNT ... log%j <- ... PFADD log%j %j
            COMMAND GETKEYS MSET ... key%j 1
            SWAPDB 0 1; SWAPDB 0 1 | MSET ... key%j 1; FLUSHDB | MSET ... key%j 1; FLUSHALL"""),
    "strings": Group(
        1000, "SET text <<value%J>>; SET other <<other%J>>; SET short the-first-text; SET brief a-second-text",
        constant="""
            STRLEN text | GETRANGE text %h %h | SUBSTR text 0 9 | SETRANGE text %h x%i | APPEND other x | LCS short brief
            GETBIT text %h | SETBIT text %h 1; SETBIT text %h 0 | BITPOS text 1 | BITFIELD text INCRBY u8 %h 1 | BITFIELD_RO text GET u8 %h
            TTL text | MEMORY USAGE text | EXPIRE text 9000%i -> PERSIST text""",
        linear=f"""
            GET text | SET copy <<value%J>> | DIGEST text | BITCOUNT text | BITOP XOR copy text other | LCS text short
            BITFIELD text ... INCRBY u8 %j 1 | RENAME text moved; RENAME moved text {whole_key("text")}"""),
    "hyperloglogs": Group(
        1000, "PFADD log ... a%j; PFADD other ... b%j",
        constant="PFADD log new%i | PFCOUNT log | PFCOUNT log other | PFMERGE copy log other",
        linear="PFADD copy%i ... %j -> DEL copy%i"),
    "hashes": Group(
        1000, "HSET hash ... f%j %j",
        constant=f"""
            HGET hash f%i | HMGET hash f1 f2 f3 | HEXISTS hash f%i | HSTRLEN hash f%i | HLEN hash | HRANDFIELD hash | HRANDFIELD hash 10
            HSCAN hash 0 | HSET hash f%i 1 | HMSET hash f%i 2 | HSETNX hash new%i 1 -> HDEL hash new%i | HINCRBY hash f%i 1
            HINCRBYFLOAT hash float 0.1 | HDEL hash new%i <- HSET hash new%i 1 {any_key("hash")}""",
        linear=f"""
            HGETALL hash | HKEYS hash | HVALS hash | HRANDFIELD hash %h | HMGET hash ... f%j | HSET copy%i ... f%j 1 -> DEL copy%i
            HDEL copy%i ... f%j <- COPY hash copy%i {whole_key("hash")}"""),
    "expiring_fields": Group(
        1000, "HSET hash ... f%j %j; ... HEXPIRE hash 9000%j FIELDS 1 f%j",
        constant=f"""
            HEXPIRE hash 9000 FIELDS 1 f%i | HPEXPIRE hash 9000000 FIELDS 1 f%i | HEXPIREAT hash {FUTURE} FIELDS 1 f%i
            HPEXPIREAT hash {FUTURE}001 FIELDS 1 f%i | HTTL hash FIELDS 1 f%i | HPTTL hash FIELDS 1 f%i | HEXPIRETIME hash FIELDS 1 f%i
            HPEXPIRETIME hash FIELDS 1 f%i | HPERSIST hash FIELDS 1 f%i -> HEXPIRE hash 9000 FIELDS 1 f%i
            HGETEX hash EX 9000 FIELDS 1 f%i | HSETEX hash EX 9000 FIELDS 1 f%i 1 | HGETDEL hash FIELDS 1 new%i <- HSET hash new%i 1
            HLEN hash | HRANDFIELD hash""",
        linear=f"HGETALL hash | HEXPIRE hash 9000%i FIELDS %n ... f%j {whole_key('hash')}"),
    "lists": Group(
        1000, "RPUSH list ... %j",
        constant=f"""
            LLEN list | LINDEX list %h | LRANGE list 0 9 | LPOS list 5 | LSET list %h %h
            LPUSH list new -> LPOP list | LPUSHX list new -> LPOP list | RPUSH list new -> RPOP list | RPUSHX list new -> RPOP list
            LPOP list <- LPUSH list new | BLPOP list 1 <- LPUSH list new | RPOP list <- RPUSH list new | BRPOP list 1 <- RPUSH list new
            LMPOP 1 list LEFT <- LPUSH list new | BLMPOP 1 1 list LEFT <- LPUSH list new | RPUSH list new; LTRIM list 0 -2
            LMOVE list list LEFT RIGHT -> RPOPLPUSH list list | BLMOVE list list LEFT RIGHT 1 -> RPOPLPUSH list list
            RPOPLPUSH list list -> LMOVE list list LEFT RIGHT | BRPOPLPUSH list list 1 -> LMOVE list list LEFT RIGHT
            LREM list 1 new <- LPUSH list new | LREM list -1 new <- RPUSH list new | LINSERT list AFTER 0 new -> LREM list 1 new
            {any_key("list")}""",
        linear=f"""
            LRANGE list 0 -1 | LPOS list absent | LREM list 0 absent | LINSERT list AFTER %h new -> LREM list 1 new
            RPUSH copy%i ... %j -> DEL copy%i | LPOP copy%i %n <- COPY list copy%i | LREM copy%i 0 a <- RPUSH copy%i ... a b -> DEL copy%i
            SORT list | SORT_RO list ALPHA LIMIT 0 10 | SORT list BY weight* GET name* {whole_key("list")}"""),
    "sets": Group(
        1000, "SADD set ... m%j; SADD other ... m%j0; SADD few m1 m2 m3; COPY set popped",
        constant=f"""
            SCARD set | SISMEMBER set m%i | SMISMEMBER set m1 m2 m3 | SRANDMEMBER set | SRANDMEMBER set 10 | SSCAN set 0
            SADD set new%i -> SREM set new%i | SREM set new%i <- SADD set new%i | SMOVE set other m1; SMOVE other set m1
            SINTER set few | SDIFF few set | SINTERSTORE copy set few | SINTERCARD 2 set set LIMIT 5
            SPOP popped -> SADD popped new%i {any_key("set")}""",
        linear=f"""
            SMEMBERS set | SRANDMEMBER set %h | SINTER set other | SUNION set other | SDIFF set other | SINTERCARD 2 set other
            SINTERSTORE copy set other | SUNIONSTORE copy set other | SDIFFSTORE copy set other | SADD copy%i ... %j -> DEL copy%i
            SREM copy%i ... m%j <- COPY set copy%i | SPOP copy%i %h <- COPY set copy%i -> DEL copy%i {whole_key("set")}"""),
    "sorted_sets": Group(
        1000, "ZADD zset ... %j m%j; ZADD other ... %j m%j0; ZADD names ... 0 m%J; ZADD few 1 m1 2 m2",
        constant=f"""
            ZCARD zset | ZSCORE zset m%i | ZMSCORE zset m1 m2 m3 | ZRANK zset m%h | ZREVRANK zset m%h | ZCOUNT zset 0 %h
            ZLEXCOUNT names - + | ZRANDMEMBER zset | ZRANDMEMBER zset 10 | ZSCAN zset 0 | ZRANGE zset 0 9 WITHSCORES | ZREVRANGE zset 0 9
            ZRANGEBYSCORE zset 0 +inf LIMIT %h 10 | ZREVRANGEBYSCORE zset %h 0 LIMIT 0 10 | ZRANGEBYLEX names - + LIMIT 0 10
            ZREVRANGEBYLEX names + - LIMIT 0 10 | ZRANGESTORE copy zset 0 9 | ZINTER 2 zset few | ZDIFF 2 few zset
            ZADD zset %h new%i -> ZREM zset new%i | ZINCRBY other 7 m%i0 | ZREM zset new%i <- ZADD zset %h new%i
            ZPOPMIN zset <- ZADD zset -1 new%i | BZPOPMIN zset 1 <- ZADD zset -1 new%i | ZMPOP 1 zset MIN <- ZADD zset -1 new%i
            ZPOPMAX zset <- ZADD zset inf new%i | BZPOPMAX zset 1 <- ZADD zset inf new%i | BZMPOP 1 1 zset MAX <- ZADD zset inf new%i
            ZREMRANGEBYRANK zset 0 0 <- ZADD zset -1 new%i | ZREMRANGEBYSCORE zset %i.5 %i.5 <- ZADD zset %i.5 new%i
            ZREMRANGEBYLEX names [a%i [a%i <- ZADD names 0 a%i {any_key("zset")}""",
        linear=f"""
            ZRANGE zset 0 -1 WITHSCORES | ZRANGESTORE copy zset 0 -1 | ZUNION 2 zset other | ZINTER 2 zset other | ZDIFF 2 zset other
            ZINTERCARD 2 zset other | ZUNIONSTORE copy 2 zset other | ZINTERSTORE copy 2 zset other | ZDIFFSTORE copy 2 zset other
            ZADD copy%i ... %j m%j -> DEL copy%i | ZPOPMIN copy%i %n <- COPY zset copy%i
            ZREMRANGEBYSCORE copy%i 0 %h <- COPY zset copy%i -> DEL copy%i {whole_key("zset")}"""),
    "places": Group(
        1000, "GEOADD places ... 10.%J 50.%j m%j; GEOADD places 0 0 a 0.001 0.001 b",
        constant="""
            GEOADD places 20 20 new%i -> ZREM places new%i | GEODIST places a m1 | GEOHASH places a | GEOPOS places a
            GEORADIUS places 0 0 1 km | GEORADIUS_RO places 0 0 1 km | GEORADIUSBYMEMBER places a 1 km | GEORADIUSBYMEMBER_RO places a 1 km
            GEOSEARCH places FROMMEMBER a BYBOX 1 1 km | GEOSEARCHSTORE copy places FROMMEMBER a BYRADIUS 1 km""",
        linear="GEOSEARCH places FROMMEMBER m1 BYRADIUS 500 km ASC WITHDIST | GEOSEARCH places FROMMEMBER m1 BYRADIUS 500 km COUNT 5"),
    "streams": Group(
        1000, "... XADD stream 1-1%J f v; XGROUP CREATE stream g 0; XREADGROUP GROUP g c STREAMS stream >; COPY stream log",
        constant=f"""
            XLEN stream | XRANGE stream - + COUNT 10 | XREVRANGE stream + - COUNT 10 | XREAD COUNT 10 STREAMS stream 0
            XADD log * f v | XADD log MAXLEN %n * f v | XADD log MAXLEN ~ %n * f v | XADD log * f v; XTRIM log MAXLEN %n
            XREADGROUP GROUP g c COUNT 1 STREAMS log > <- XADD log * f v | XREADGROUP GROUP g c COUNT 10 STREAMS stream 0
            XSETID stream 2-0 | XCFGSET log IDMP-MAXSIZE 1000
            XADD log IDMPAUTO producer * f %i | XIDMPRECORD stream producer id%i 1-100999
            XPENDING stream g | XPENDING stream g - + 10 | XPENDING stream g - + 10 nobody | XCLAIM stream g d 0 1-100999
            XAUTOCLAIM stream g d 0 1-100500 COUNT 10 | XNACK stream g FAIL IDS 1 1-100998
            XACK stream g 1-100997; XCLAIM stream g c 0 1-100997 FORCE
            XDEL log %reply <- XADD log * f v | XDELEX log IDS 1 %reply <- XADD log * f v | XACKDEL log g IDS 1 %reply <- XADD log * f v
            XINFO STREAM stream | XINFO STREAM stream FULL | XINFO GROUPS stream | XINFO CONSUMERS stream g
            XGROUP CREATE stream new%i 0 -> XGROUP DESTROY stream new%i | XGROUP SETID stream g $ {any_key("stream")}""",
        linear=f"""
            XRANGE stream - + | XPENDING stream g - + %n | XTRIM copy%i MAXLEN 0 <- COPY stream copy%i -> DEL copy%i
            XREADGROUP GROUP new%i c STREAMS stream > <- XGROUP CREATE stream new%i 0 -> XGROUP DESTROY stream new%i
            XACK copy%i g ... 1-1%J <- COPY stream copy%i -> DEL copy%i | XDEL copy%i ... 1-1%J <- COPY stream copy%i -> DEL copy%i
            XGROUP DELCONSUMER copy%i g c <- COPY stream copy%i -> DEL copy%i {whole_key("stream")}"""),
    "consumers": Group(
        100, "XADD stream 1 f v; ... XGROUP CREATE stream g%j 0; ... XGROUP CREATECONSUMER stream g0 c%j",
        constant="""
            XADD stream MAXLEN 100 * f v | XREADGROUP GROUP g0 c%h COUNT 1 STREAMS stream > <- XADD stream * f v
            XGROUP CREATECONSUMER stream g0 new%i -> XGROUP DELCONSUMER stream g0 new%i | XINFO STREAM stream
            XGROUP DESTROY stream new%i <- XGROUP CREATE stream new%i 0""",
        linear="XPENDING stream g0 | XINFO GROUPS stream | XINFO CONSUMERS stream g0 | XINFO STREAM stream FULL"),
    "blocked_clients": Group(
        50, "XGROUP CREATE stream g $ MKSTREAM; XGROUP CREATE other g $ MKSTREAM; ... & XREADGROUP GROUP g c%j BLOCK 0 STREAMS other >",
        constant="XLEN other | XGROUP CREATECONSUMER other g new%i -> XGROUP DELCONSUMER other g new%i",
        # The final writes give the server time to handle the other connections.
        linear="""
            ... & BLPOP list 0; SET done 1; GET done | ... & XREAD BLOCK 0 STREAMS stream $; SET done 1; GET done
            ... & XREADGROUP GROUP g c%j BLOCK 0 STREAMS stream >; SET done 1; GET done"""),
    "documents": Group(
        1000, """JSON.SET doc $ '{"n":1,"on":true,"text":"a","list":[<<{"id":%j}>>],"map":{<<"f%j":%j>>}}'""",
        constant="""
            JSON.GET doc $.list[%h] | JSON.MGET doc doc $.map.f%h | JSON.TYPE doc $.list | JSON.STRLEN doc $.text | JSON.ARRLEN doc $.list
            JSON.OBJLEN doc $.map | JSON.SET doc $.map.f%h %i | JSON.MSET doc $.n %i doc $.map.f1 %i | JSON.MERGE doc $.map '{"f1":%i}'
            JSON.NUMINCRBY doc $.n 1 | JSON.NUMMULTBY doc $.n 1 | JSON.NUMPOWBY doc $.n 1 | JSON.TOGGLE doc $.on
            JSON.STRAPPEND doc $.text '"a"' | JSON.DEL doc $.map.new%i <- JSON.SET doc $.map.new%i 1
            JSON.FORGET doc $.map.new%i <- JSON.SET doc $.map.new%i 1 | JSON.CLEAR doc $.map.f%i
            JSON.ARRAPPEND doc $.list 1 -> JSON.ARRPOP doc $.list | JSON.ARRINSERT doc $.list %h 1 -> JSON.ARRPOP doc $.list %h
            JSON.ARRPOP doc $.list <- JSON.ARRAPPEND doc $.list 1 | JSON.ARRAPPEND doc $.list 1; JSON.ARRTRIM doc $.list 1 -1""",
        linear=f"""
            JSON.GET doc | JSON.GET doc $..id | JSON.GET doc '$.list[?(@.id==5)]' | JSON.RESP doc | JSON.OBJKEYS doc $.map
            JSON.ARRINDEX doc $.list 0 | JSON.DEBUG MEMORY doc | JSON.NUMINCRBY doc $.map.* 1 | JSON.SET copy $ '{{<<"f%j":%j>>}}'
            JSON.MERGE doc $.map '{{<<"f%j":%i>>}}' {whole_key("doc")}"""),
    "number_arrays": Group(
        2000, "JSON.SET numbers $ [<<%j>>]",
        constant="""
            JSON.ARRLEN numbers $ | JSON.GET numbers $[%h] | JSON.SET numbers $[%h] %i
            JSON.ARRAPPEND numbers $ 1 -> JSON.ARRPOP numbers $ | JSON.ARRINSERT numbers $ %h 1 -> JSON.ARRPOP numbers $ %h
            JSON.ARRPOP numbers $ <- JSON.ARRAPPEND numbers $ 1""",
        linear="JSON.GET numbers | JSON.GET numbers $[*] | JSON.NUMINCRBY numbers $[*] 0"),
    "channels": Group(
        1000, "... SUBSCRIBE channel%j; ... SSUBSCRIBE channel%j",
        constant="""
            PUBLISH nobody text | SPUBLISH nobody text | PUBSUB NUMSUB channel1 | PUBSUB SHARDNUMSUB channel1 | PUBSUB NUMPAT
            SUBSCRIBE new%i; UNSUBSCRIBE new%i | SSUBSCRIBE new%i; SUNSUBSCRIBE new%i | PSUBSCRIBE new%i*; PUNSUBSCRIBE new%i*""",
        linear="PUBSUB CHANNELS | PUBSUB SHARDCHANNELS | SUBSCRIBE ... new%j; UNSUBSCRIBE"),
    "patterns": Group(
        100, "... PSUBSCRIBE pattern%j*", constant="PUBSUB NUMPAT | PSUBSCRIBE new%i*; PUNSUBSCRIBE new%i*", linear="PUBLISH nobody text"),
    "scripts": Group(
        100, f"... FUNCTION LOAD {LIBRARY.replace('NAME', 'f%j')}; ... SCRIPT LOAD 'return %j'",
        constant=f"""
            FCALL f1 0 | FCALL_RO f1 0 | FUNCTION STATS | SCRIPT LOAD 'return -%i' | SCRIPT EXISTS %reply <- SCRIPT LOAD 'return 1'
            FUNCTION LOAD {LIBRARY.replace("NAME", "new%i")} -> FUNCTION DELETE new%i
            FUNCTION DELETE new%i <- FUNCTION LOAD {LIBRARY.replace("NAME", "new%i")}""",
        linear="""
            FUNCTION LIST | FUNCTION DUMP | FUNCTION RESTORE %reply REPLACE <- FUNCTION DUMP
            FUNCTION FLUSH; FUNCTION RESTORE %reply <- FUNCTION DUMP | SCRIPT FLUSH | EVAL 'return {<<%j>>,%i}' 0""",
        cleanup="FUNCTION FLUSH; SCRIPT FLUSH"),
    "users": Group(
        200, "... ACL SETUSER user%j on >a-password-that-is-long-enough-for-user-%j ~user%j:* +@read +@write +@connection",
        constant="""
            ACL SETUSER new%i on ~new:* +@read -> ACL DELUSER new%i | ACL DELUSER new%i <- ACL SETUSER new%i
            ACL GETUSER user1 | ACL DRYRUN user1 GET user1:a | AUTH user1 a-password-that-is-long-enough-for-user-1
            ACL WHOAMI | ACL CAT | ACL CAT read | ACL GENPASS | ACL LOG""",
        linear="ACL USERS | ACL LIST",
        cleanup="ACL DELUSER ... user%j"),
    "connections": Group(
        50, "... & BLPOP list%j 0",
        constant="""
            PING | ECHO text | HELLO 2 | RESET | SELECT 0 | TIME | ROLE | LASTSAVE | LOLWUT | MODULE LIST | READONLY | READWRITE
            CLIENT ID | CLIENT INFO | CLIENT SETNAME name | CLIENT GETNAME | CLIENT SETINFO LIB-NAME name | CLIENT REPLY ON
            CLIENT NO-EVICT ON | CLIENT NO-TOUCH ON | CLIENT UNBLOCK 999999999 | CLIENT PAUSE 0; CLIENT UNPAUSE | CLIENT GETREDIR
            CLIENT TRACKING ON; CLIENT TRACKING OFF | CLIENT TRACKINGINFO | CLIENT CACHING YES <- CLIENT TRACKING ON OPTIN
            CLIENT POSITION <- CLIENT TRACKING ON BCAST | CLIENT MISSED %reply <- CLIENT TRACKING ON BCAST; CLIENT POSITION
            CLUSTER MYID | CLUSTER MYSHARDID | CLUSTER SLOTS | CLUSTER SHARDS
            COMMAND COUNT | COMMAND LIST | COMMAND INFO get | COMMAND DOCS get | COMMAND GETKEYSANDFLAGS GET a
            CONFIG GET maxmemory | CONFIG SET slowlog-max-len 128 | CONFIG RESETSTAT | SLOWLOG GET | SLOWLOG LEN | SLOWLOG RESET
            LATENCY LATEST | LATENCY HISTORY command | LATENCY DOCTOR | LATENCY HISTOGRAM | LATENCY RESET
            HOTKEYS START METRICS 1 CPU; HOTKEYS STOP; HOTKEYS GET; HOTKEYS RESET | RPUSH other a; LPOP other""",
        linear="CLIENT LIST | CLIENT KILL ID 999999999 | INFO clients | COMMAND | COMMAND DOCS"),
}

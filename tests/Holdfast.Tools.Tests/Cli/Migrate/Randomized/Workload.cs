using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Cli.Tests.Migrate.Randomized;

/// <summary>Sends random write commands to a server. Those that it lacks, or that don't fit a key, just fail there.</summary>
/// <param name="random">The source of all choices.</param>
internal sealed partial class Workload(SeededRandom random)
{
    /// <summary>Write commands that the templates leave out: about clusters, for debugging, or of types that Holdfast lacks.</summary>
    private static readonly string[] Untested =
    [
        "MIGRATE", "TRIMSLOTS", "PFDEBUG", "VADD", "VREM", "VSETATTR", "ARDEL", "ARDELRANGE", "ARINSERT", "ARMSET", "ARRING", "ARSEEK",
        "ARSET",
    ];

    // <a|b> is one of the alternatives. $s, $l... are keys of a type; $k and $K two keys of one random type. See Word for the rest.
    private static readonly string[] Common = Lines("""
        SET $s $v <|NX|XX|GET|KEEPTTL|IFEQ $v|IFNE $v>; SET $s $v $ttl; SET $s $n; SETNX $s $v; SETEX $s 5000 $v; PSETEX $s $ms $v
        GETSET $s $v
        GETDEL $s; GETEX $s <PERSIST|$ttl>; APPEND $s $v; SETRANGE $s $u $v; MSET $s $v $s $v; MSETNX $s $v $s $v; DELIFEQ $s $v
        MSETEX 2 $s $v $s $v <|NX|XX> <KEEPTTL|$ttl>; DELEX $s <|IFEQ $v|IFNE $v>; INCR $s; DECR $s; INCRBY $s $n; DECRBY $s $n
        INCRBYFLOAT $s $f; INCREX $s <BYINT $n|BYFLOAT $f> <|PERSIST|$ttl>; SETBIT $s $u <0|1>
        BITFIELD $s OVERFLOW <WRAP|SAT|FAIL> INCRBY <u4|i8> $u $n SET u8 $u $u; BITOP <AND|OR|XOR|DIFF|DIFF1|ANDOR|ONE> $s $s $s <|$s>
        BITOP NOT $s $s; PFADD $p $v $m $n; PFMERGE $p $p $p; PFCOUNT $p
        HSET $h $m $v $m $n; HMSET $h $m $v; HSETNX $h $m $v; HDEL $h $m; HINCRBY $h $m $n; HINCRBYFLOAT $h $m $f; HGETDEL $h FIELDS 2 $m $m
        HSETEX $h <|FNX|FXX> <KEEPTTL|PX $ms> FIELDS 2 $m $v $m $v; HSETEX $h FIELDS 1 $m $v EX 9000
        HGETEX $h <PERSIST|PX $ms> FIELDS 1 $m
        HPEXPIRE $h $ms FIELDS 2 $m $m; HEXPIRE $h 9000 NX FIELDS 1 $m; HEXPIREAT $h 1 FIELDS 1 $m; HPEXPIREAT $h 4102444800000 FIELDS 1 $m
        HPERSIST $h FIELDS 1 $m; HEXPIRE $h <5000|7000> <XX|GT|LT> FIELDS 2 $m $m
        RPUSH $l $m $v $n; LPUSH $l $m $m; RPUSH $l $n $n $n; LPUSHX $l $m; RPUSHX $l $m; LPOP $l <|2>; RPOP $l <|2>; LSET $l $i $v
        LINSERT $l <BEFORE|AFTER> $m $v; LTRIM $l $i $i; LREM $l $i $m; LMOVE $l $l <LEFT|RIGHT> <LEFT|RIGHT>; RPOPLPUSH $l $l
        LMPOP 2 $l $l LEFT COUNT 2; BLPOP $l $l 0.001; BRPOP $l 0.001; BLMOVE $l $l LEFT RIGHT 0.001; BRPOPLPUSH $l $l 0.001
        BLMPOP 0.001 1 $l RIGHT; SORT <$l|$t|$z> ALPHA <|DESC> <|LIMIT 0 3> STORE $l; SORT <$l|$t> BY nosort GET # GET str* STORE $l
        SADD $t $m $m $n; SADD $t $u $u; SREM $t $m $u; SPOP $t <|2>; SMOVE $t $t $m; SINTERSTORE $t $t $t; SUNIONSTORE $t $t $t
        SDIFFSTORE $t $t $t
        ZADD $z <|NX|XX|GT|LT> $f $m $n $m; ZADD $z $f $m <inf|-inf|1e300> $m; ZADD $z INCR $f $m; ZINCRBY $z $f $m; ZREM $z $m; ZPOPMIN $z
        ZPOPMAX $z 2
        ZMPOP 2 $z $z MIN; BZPOPMIN $z 0.001; BZPOPMAX $z 0.001; BZMPOP 0.001 1 $z MAX COUNT 2; ZREMRANGEBYRANK $z $i $i
        ZREMRANGEBYSCORE $z $f $f
        ZREMRANGEBYLEX $z - +; ZRANGESTORE $z $z $i $i <|REV>; ZDIFFSTORE $z 2 $z $z
        ZUNIONSTORE $z 2 $z <$z|$t> <|WEIGHTS $f $n> AGGREGATE <SUM|MIN|MAX|COUNT>
        ZINTERSTORE $z 2 $z <$z|$t> <|WEIGHTS 2 $n> AGGREGATE <SUM|MAX|COUNT>
        GEOADD $g $u $f $m $f $i $m; GEOSEARCHSTORE $g $g FROMLONLAT 5 5 <BYRADIUS 900|BYBOX 900 2000> km; GEORADIUS $g 5 5 2000 km STORE $g
        GEORADIUSBYMEMBER $g $m 2000 km STORE $g
        DEL $k $K; UNLINK $k; RENAME $k $K; RENAMENX $k $K; COPY $k $K <|DB $d> <|REPLACE>; MOVE $k $d; PERSIST $k
        PEXPIRE $k $ms <|NX|XX|GT|LT>
        EXPIRE $k <5000|-1> <|GT>; EXPIREAT $k <1|4102444800|253402300799> <|GT|LT>; PEXPIREAT $k <9223372036854775807|9007199254740991>
        RESTORE $k <0|$ms> $dump REPLACE; RESTORE-ASKING $k 4102444800000 $dump ABSTTL; PUBLISH channel $v; EVAL $script 2 $s $l
        FCALL f0 1 $l
        """);

    private static readonly string[] OfStreams = Lines("""
        XADD $x $next $m $v; XADD $x $next $m $v $m $v; XADD $x $next a 1; XCFGSET $x IDMP-MAXSIZE 50
        XADD $x <|NOMKSTREAM> <|KEEPREF|DELREF|ACKED> <MAXLEN $u|MINID $id> $next a 1; XADD $x MAXLEN ~ 2 <|LIMIT 500> $next a 1
        XTRIM $x <MAXLEN $u|MINID $id> <|DELREF|ACKED>; XTRIM $x MAXLEN ~ 0; XDEL $x $id $id; XSETID $x $next; XIDMPRECORD $x p $m $id
        XGROUP CREATE $x $G <0|$> MKSTREAM; XGROUP CREATE $x $G 0; XGROUP <CREATECONSUMER|DELCONSUMER> $x $G $c
        XGROUP <DESTROY $x $G|SETID $x $G $id>
        XREADGROUP GROUP $G $c COUNT 3 <|NOACK> STREAMS $x >; XREADGROUP GROUP $G $c STREAMS $x >
        XREADGROUP GROUP $G $c CLAIM 0 COUNT 2 STREAMS $x >
        XACK $x $G $id $id; XCLAIM $x $G $c 0 $id $id <|JUSTID|FORCE>; XAUTOCLAIM $x $G $c 0 0 COUNT 2
        XNACK $x $G <SILENT|FAIL|FATAL> IDS 2 $id $id <|FORCE>
        XACKDEL $x $G <|DELREF|ACKED> <IDS 1 $id|IDS 3 $id $id $id>; XDELEX $x <|DELREF|ACKED> IDS 2 $id $id
        """);

    private static readonly string[] Rare = Lines("""
        SWAPDB $d $d; SWAPDB 0 $d; FLUSHDB <|ASYNC>; FUNCTION LOAD <|REPLACE> $library; FUNCTION LOAD REPLACE $library
        FUNCTION DELETE lib<0|1>
        FUNCTION RESTORE $functions <FLUSH|REPLACE>; <FLUSHALL|FUNCTION FLUSH|SCRIPT FLUSH>
        """);

    private readonly Dictionary<string, int> _lastIds = [];
    private int _database;
    private string _type = "";
    private string _stream = "";

    /// <summary>Fails if the server has a write command that no template sends.</summary>
    public static async Task AssertCoversAsync(Endpoint server)
    {
        await using RedisLink link = await OpenAsync(server);
        IEnumerable<string> writes = (await link.CallAsync(["COMMAND"], default)).Items
            .Where(command => command.Items[2].Items.Any(flag => flag.Text == "write"))
            .Select(command => command.Items[0].Text!.ToUpperInvariant());
        Assert.Empty(
            writes.Except(Untested).Except(Common.Concat(OfStreams).Concat(Rare).Select(line => line.Split(' ', '|')[0].TrimStart('<'))));
    }

    /// <summary>Sends commands, at first in the database of the last call, so that the server has no reason to repeat SELECT.</summary>
    public async Task RunAsync(Endpoint server, int count)
    {
        await using RedisLink link = await OpenAsync(server);
        await link.CallAsync(["SELECT", _database], default);
        for (int i = 0; i < count; i++)
        {
            if (i > 10 && random.Chance(0.02))
            {
                await link.CallAsync(["SELECT", _database = Database()], default);
            }

            int together = random.Chance(0.05) ? random.Next(2, 6) : 1;
            List<RedisWord[]> commands = [];
            while (commands.Count < together)
            {
                commands.Add(await CommandAsync(link));
            }

            foreach (RedisWord[] command in together == 1 ? commands : [["MULTI"], .. commands, ["EXEC"]])
            {
                await link.CallAsync(command, default);
            }
        }
    }

    private static Task<RedisLink> OpenAsync(Endpoint server) =>
        RedisLink.OpenAsync(new HoldfastClientOptions { Endpoints = [server], Timeout = ServedNode.Patience }, default);

    private static string[] Lines(string text) => text.Split([';', '\n'], StringSplitOptions.TrimEntries);

    [GeneratedRegex("<(?<choices>[^<>]*)>", RegexOptions.NonBacktracking)]
    private static partial Regex Alternatives();

    private string Pick(params string[] choices) => choices[random.Next(choices.Length)];

    private int Database() => random.Chance(0.8) ? random.Next(3) : random.Next(16);

    private async Task<RedisWord[]> CommandAsync(RedisLink link)
    {
        string template = Pick(random.Chance(0.006) ? Rare : random.Chance(0.3) ? OfStreams : Common);
        string text = Alternatives().Replace(template, match => Pick(match.Groups["choices"].Value.Split('|')))
            .Replace("$ttl", Pick("PX $ms", "EX 5000", "PXAT 1", "EXAT 4102444800", "PXAT 9223372036854775807"), StringComparison.Ordinal);
        _type = Pick("$s", "$l", "$h", "$t", "$z", "$x", "$p");
        List<RedisWord> words = [];
        foreach (string word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            words.Add(word switch
            {
                "$dump" => (await link.CallAsync(["DUMP", Word(_type)], default)).Bytes ?? [],
                "$functions" => (await link.CallAsync(["FUNCTION", "DUMP"], default)).Bytes!,
                _ => Encoding.Latin1.GetBytes(Word(word)),
            });
        }

        return [.. words];
    }

    private string Word(string word) => word switch
    {
        "$k" or "$K" => Word(_type),
        "$s" => $"str{random.Next(6)}",
        "$l" => $"list{random.Next(3)}",
        "$h" => $"hash\r\n\u00FF{random.Next(3)}",
        "$t" => $"{{tag}}set{random.Next(3)}",
        "$z" => $"zset{random.Next(3)}",
        "$g" => $"geo{random.Next(2)}",
        "$p" => $"hll{random.Next(2)}",
        "$x" => _stream = $"stream{random.Next(2)}",
        "$G" => $"group{random.Next(2)}",
        "$c" => $"consumer{random.Next(2)}",
        "$next" => $"{_lastIds[_stream] = _lastIds.GetValueOrDefault(_stream) + 1}-0",
        "$id" => $"{Math.Max(1, _lastIds.GetValueOrDefault(_stream) - random.Next(8))}-0",
        "$m" => $"m{random.Next(6)}",
        "$v" => Pick(
            "", "a", "7", "PX", "FIELDS", "\0\u00FF\r\n", new string('x', random.Next(60, 90)), new string('y', random.Next(300))),
        "$n" => $"{random.Next(-50, 50)}",
        "$u" => $"{random.Next(12)}",
        "$i" => $"{random.Next(-4, 4)}",
        "$f" => Pick("0.1", "-2.5", "3", "1e-7", "12.75", "33.3333333333333"),
        "$d" => $"{Database()}",
        "$ms" => Pick($"{random.Next(1, 200)}", "9000000"),
        "$script" =>
            "redis.call('set', KEYS[1], redis.call('time')[2]) redis.call('select', 2) redis.call('rpush', KEYS[2], math.random(9))",
        "$library" when random.Next(2) is var number =>
            $"#!lua name=lib{number}\nredis.register_function('f{number}', "
            + $"function(keys) return redis.call('rpush', keys[1], {random.Next(99)}) end)",
        _ => word,
    };
}

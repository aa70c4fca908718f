namespace Holdfast.Resp.Tests.Conformance;

/// <summary>The commands and options that Redis 8 and Valkey added after Redis 7.0.</summary>
internal static class NewerCorpus
{
    // Blanks the idle times, and sorts by ID: the node's clock stands still, so its deliveries all have the same time.
    private const string Claim = "EVAL \"local r=redis.pcall('xreadgroup','GROUP',ARGV[1],ARGV[2],'CLAIM',ARGV[3],'STREAMS',KEYS[1],'>') "
        + "if r and r[1] then table.sort(r[1][2],function(a,b) return a[1]<b[1] or a[1]==b[1] and a[4]<b[4] end) "
        + "for _,e in ipairs(r[1][2]) do e[3]=0 end end "
        + "return r\" 1";

    // How far Redis trims with ACKED depends on where its nodes end.
    private const string OneNode = "CONFIG SET stream-node-max-entries 0 stream-node-max-bytes 0";

    private const string DigestOfV = "f7042be43fb80714";

    public static IEnumerable<string> Strings(int seed) => Generate(seed, 6_000, ["SET a v"], """
        SET $k v; SET $k <1|-5|9223372036854775807|1.5|inf>; DEL $k; RPUSH $k a; GET $k; PEXPIRETIME $k; DIGEST $k; TYPE $k
        SET $k $v $if <|$set> <|$set>; SET $k $v $set $if; DELEX $k <|$if|$if|IFEQ|FOO v>
        MSETEX <2|2|2|2|1|0|3|x> $k $v $k $v <|$set> <|$set>
        INCREX $k <|$incr> <|$incr> <|$incr>; INCREX $k BYFLOAT <0.1|-2.5|1e4932> <|$incr> <|SATURATE>
        SETBIT $k <3|77|300> 1; BITOP <DIFF|diff1|ANDOR|ONE|FOO> $k $b <|$b> <|$b>; SETRANGE $b <0|40|5000> <abc|xyz>
        BITCOUNT $k <|0|0 -1|a b|-1 -5 FOO>; BITPOS $k <0|1> <|x|0 -1 BIT|0 1 FOO>
        """);

    public static IEnumerable<string> Collections(int seed) => Generate(seed, 4_000, ["HSET h a 1 b 2", "SET text v"], """
        ZADD $z $score $m; ZADD $z $score $m; ZRANGE $z 0 -1 WITHSCORES; ZSCAN $z 0 <|NOVALUES>; HSCAN h 0 <NOVALUES|MATCH a NOVALUES>
        <ZRANK|ZREVRANK> <$z|$z|text|absent> $m <|WITHSCORE|withscore|FOO|WITHSCORE x>
        <ZUNION|ZINTER> 2 $z $z <|WEIGHTS 2 0.1> AGGREGATE COUNT WITHSCORES; <ZUNIONSTORE|ZINTERSTORE> z3 2 $z $z AGGREGATE COUNT
        ZRANGE z3 0 -1 WITHSCORES; SADD $s $n $n $n; SREM $s $n; SMEMBERS $s; SSCAN $s 0 <|COUNT 1|MATCH 1*|NOVALUES>
        <SINTER|SUNION|SDIFF> $s $s; SUNIONSTORE s1 $s $s; WAITAOF <2|x> 0 0; WAITAOF 0 <-1|x> 0; WAITAOF 0 0 <-1|x>
        """);

    public static IEnumerable<string> Streams(int seed) => Generate(seed, 6_000, [OneNode], $"""
        XADD $x <|$policy> <|MAXLEN 12|MINID $id> $next a b; XADD $x $next a b; XADD $x $next a b; XGROUP CREATE $x $g 0 MKSTREAM
        XREADGROUP GROUP $g $c COUNT 3 <|||NOACK> STREAMS $x <$new|$new|0|+>; XACK $x $g $id $id; XREAD <|COUNT 2> STREAMS $x <+|+ +>
        XDELEX $x <|$policy> $ids; XACKDEL $x $g <|$policy> $ids <||$policy>; XTRIM $x <MAXLEN 5|MINID $id> $policy <|||$policy>
        XNACK $x $g <SILENT|FAIL|FAIL|FOO> $ids <||FORCE|RETRYCOUNT 4|RETRYCOUNT -1|FOO>; XPENDING $x $g; XINFO GROUPS $x
        {StreamCorpus.Pending} $x $g <|IDLE 999999> - + 50; {StreamCorpus.Consumers} $x $g; {StreamCorpus.Info} $x <|FULL>
        XCLAIM $x $g $c <0|999999> $id $id; XAUTOCLAIM $x $g $c <0|999999> 0 COUNT 2; XGROUP <CREATECONSUMER|DELCONSUMER> $x $g $c
        $claim $x $g $c <0|999999>; XREADGROUP GROUP $g $c CLAIM <x|-1> STREAMS $x $new; XREAD CLAIM 1 STREAMS $x 0
        XGROUP SETID $x $g $id <|ENTRIESREAD 3|ENTRIESREAD 99999>; XDEL $x $id
        """);

    /// <summary>The last ID lies in the future, so that both servers generate the same IDs, and nothing expires.</summary>
    public static IEnumerable<string> Idempotency(int seed) => Generate(seed, 2_000, ["XADD i 99999999999999-0 a b", "SET text v"], $"""
        XADD i IDMP $c $m * a $v; XADD i IDMP $c $m MAXLEN 5 * a $v; XADD i IDMPAUTO $c * $m $v $m 1; XADD i IDMPAUTO $c * $m 1 $m $v
        XADD i <IDMP p i 5-1|IDMP "" i *|IDMP p "" *|IDMPAUTO "" *|IDMPAUTO p IDMP p i *> a b; {StreamCorpus.Info} i
        XCFGSET <i|absent|text> <|IDMP-MAXSIZE 3|IDMP-MAXSIZE 0|IDMP-DURATION 500|IDMP-DURATION x|FOO 1> <|||IDMP-MAXSIZE 4>
        XIDMPRECORD <i|absent> <p|""> <i|""> <x|1-1>
        """);

    public static IEnumerable<string> OfValkey(int seed) => Generate(seed, 2_000, [], """
        GEOADD places $point $next; GEOADD places $point $next; ZADD $z $n $m; <ZSCAN $z|SSCAN s1> 0 NOSCORES; SADD s1 $n
        GEOSEARCH places BYPOLYGON 4 $point $point $point $point <ASC|DESC> <|COUNT 3> <|WITHDIST>
        GEOSEARCHSTORE found places BYPOLYGON 3 $point $point $point; ZRANGE found 0 -1
        GEOSEARCH places BYPOLYGON <2|x|4> $point $point $point; GEOSEARCH places FROMLONLAT 1 1 BYPOLYGON 3 $point $point $point
        """);

    /// <summary>Picks among templates, in which <c>&lt;a|b&gt;</c> is a choice and <c>$name</c> a random word.</summary>
    private static IEnumerable<string> Generate(int seed, int count, string[] first, string templates)
    {
        var random = new Random(seed);
        string[] all = templates.Split([';', '\n'], StringSplitOptions.TrimEntries);
        int last = 10;
        string Pick(string choices) => random.GetItems(choices.Split('|'), 1)[0];
        string Decimals(int from) => FormattableString.Invariant($"{from + (random.NextDouble() * 4):F5}");
        string Word(string name) => name switch
        {
            "k" => Pick("a|b|c"),
            "b" => Pick("b1|b2|b3|absent"),
            "v" => Pick("v|w|7"),
            "if" => Pick($"IFEQ $v|IFNE $v|IFDEQ {DigestOfV}|ifdne {DigestOfV.ToUpperInvariant()}|IFDEQ abc"),
            "set" => Pick("NX|XX|GET|GET|KEEPTTL|EXAT 9999999999|PXAT 9999999999123|EX 0|PX x|EX 9223372036854775807|FOO|IFEQ v"),
            "incr" => Pick("BYINT $n|BYINT 9223372036854775807|BYINT x|BYFLOAT inf|LBOUND $n|UBOUND $n|LBOUND x|UBOUND 2.5|SATURATE|"
                + "SATURATE|ENX|PERSIST|EXAT 9999999999|PXAT 9999999999123|EXAT 1|EX 0"),
            "n" => $"{random.Next(-20, 120)}",
            "m" => Pick("m1|m2|m3|m4|m5"),
            "z" or "s" or "x" or "g" or "c" => name + Pick("1|2"),
            "score" => Pick("0.1|1.1|-3.3|1e15|1e17|1.5e19|1e21|1e300|0.00012|1e-5|1.25e-7|0.0001234567|123456.789012345|2e-310|inf|$n"),
            "policy" => Pick("KEEPREF|DELREF|ACKED|acked"),
            "next" => $"{++last}",
            "id" => $"{random.Next(Math.Max(last - 25, 1), last + 2)}",
            "ids" => Pick("IDS 1 $id|IDS 2 $id $id|IDS 3 $id $id $id|IDS 3 $id $id $id|IDS 0 $id|IDS 3 $id|IDS 1 x|FOO 1 $id"),
            "point" => $"{Decimals(100)} {Decimals(-30)}",
            "claim" => Claim,

            // $new stands for ">", which would end a choice.
            _ => "\u0001",
        };
        string Expand(string text)
        {
            int script = text.LastIndexOf("\" 1", StringComparison.Ordinal) + 1;
            int at = text.IndexOfAny(['<', '$'], script);
            if (at < 0)
            {
                return text.Replace('\u0001', '>');
            }

            int end = text[at] == '<' ? text.IndexOf('>', at) : (text + " ").IndexOf(' ', at);
            string inner = text[(at + 1)..end];
            return Expand(text[..at] + (text[at] == '<' ? Pick(inner) + text[(end + 1)..] : Word(inner) + text[end..]));
        }

        string Command() => Expand(all[random.Next(all.Length)]);
        return first.Concat(Enumerable.Range(0, count).Select(_ => Command()).Select(command => random.Next(10) switch
        {
            0 => $"MULTI\r\n{command}\r\n{Command()}\r\nEXEC",
            1 when !command.StartsWith("EVAL", StringComparison.Ordinal) => "EVAL \"return redis.pcall(unpack(ARGV))\" 0 " + command,
            _ => command,
        }));
    }
}

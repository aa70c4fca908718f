using System.Globalization;

namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Commands on streams. What shows times, or the size of Redis' radix tree, goes through a script that blanks those.</summary>
internal static class StreamCorpus
{
    public const string Pending = "EVAL \"local r=redis.pcall('xpending',KEYS[1],unpack(ARGV)) "
        + "for _,e in ipairs(r) do e[3]=math.min(e[3],0) end return r\" 1";

    public const string Consumers = "EVAL \"local r=redis.pcall('xinfo','consumers',KEYS[1],ARGV[1]) "
        + "for _,c in ipairs(r) do c[6]=0 c[8]=c[8] and math.min(c[8],0) end return r\" 1";

    // Times are the only numbers in the trillions.
    public const string Info = "EVAL \"local r=redis.pcall('xinfo','STREAM',KEYS[1],unpack(ARGV)) if r.err then return r end r[4]=0 r[6]=0 "
        + "local function blank(t) for i,v in ipairs(t) do if type(v)=='table' then blank(v) "
        + "elseif type(v)=='number' and v>1e12 then t[i]=1 end end end blank(r) return r\" 1";

    /// <summary>Each option and each error.</summary>
    public static string[] Lines { get; } =
    [
        "SET text v", "XADD text 1 a b", "XLEN text", "XRANGE text - +", "XREAD STREAMS text 0", "XREAD BLOCK 1 STREAMS text $", "XGROUP CREATE text g $", "XACK text g 1", "XDEL text 1", "XTRIM text MAXLEN 1",
        "XINFO STREAM text", "XPENDING text g", "XCLAIM text g c 0 1", "XAUTOCLAIM text g c 0 0", "XSETID text 1", "XREADGROUP GROUP g c STREAMS text >",
        "XADD s 0-0 a b", "XADD s 0 a b", "XADD s x a b", "XADD s - a b", "XADD s + a b", "XADD s 1- a b", "XADD s -1 a b", "XADD s 1-1-* a b", "XADD s *-1 a b", "XADD s -* a b", "XADD s 18446744073709551616 a b",
        "XADD s 1 a", "XADD s 1 a b c", "XADD s MAXLEN 1 1", "XADD s MAXLEN ~ 1 1", "XADD s NOMKSTREAM 1 a b", "EXISTS s", "XADD s 0-* a b", "XADD s 0-* a b", "XADD s 5-* a b", "XADD s 5-* a b", "XADD s 4-* a b",
        "XADD s 5-1 a b", "XADD s 06-01 \"\" \"\" a a a b", "XADD s MAXLEN x 7 a b", "XADD s MAXLEN -1 7 a b", "XADD s MINID x 7 a b", "XADD s MAXLEN 1 MINID 1 7 a b", "XADD s LIMIT 1 7 a b", "XADD s LIMIT 0 7 a b",
        "XADD s MAXLEN 1 LIMIT 1 7 a b", "XADD s MAXLEN ~ 1 LIMIT -1 7 a b", "XADD s MAXLEN ~ 1 LIMIT x 7 a b", "XADD s nomkstream maxlen = 9 7 a b", "TYPE s", "OBJECT ENCODING s", "GET s", "LPUSH s a", "SORT s", "SORT s BY w_*",
        "SCAN 0 TYPE stream COUNT 1000 MATCH s", "XLEN s", "XLEN absent", "XRANGE s - +", "XRANGE s + -", "XRANGE s 5 5", "XRANGE s (5-0 (7-0", "XRANGE s (5 (7", "XRANGE s (- +", "XRANGE s ( +", "XRANGE s - (0-0",
        "XRANGE s (18446744073709551615-18446744073709551615 +", "XRANGE s - + COUNT 0", "XRANGE s - + COUNT -1", "XRANGE s - + COUNT 2", "XRANGE s - + COUNT", "XRANGE s - + COUNT x", "XRANGE s - + FOO 1",
        "XRANGE absent - + COUNT 0", "XRANGE absent x +", "XREVRANGE s + - COUNT 2", "XREVRANGE s - +", "XREVRANGE s 5 0", "XDEL s x", "XDEL absent x", "XDEL s 5-0 5-0 9", "XDEL s 0-1 x", Info + " s",
        "XTRIM s MAXLEN", "XTRIM s FOO 1", "XTRIM s LIMIT 0", "XTRIM s LIMIT 1", "XTRIM s MAXLEN ~", "XTRIM s MAXLEN 1 2", "XTRIM absent MAXLEN 0", "XTRIM s MAXLEN ~ 1", "XTRIM s MINID 0", "XTRIM s MINID 0-2", "XTRIM s MAXLEN 3",
        "XSETID absent 1", "XSETID s x", "XSETID s 6", "XSETID s 8 FOO", "XSETID s 8 ENTRIESADDED", "XSETID s 8 ENTRIESADDED -1", "XSETID s 8 ENTRIESADDED 1", "XSETID s 8 MAXDELETEDID 9",
        "XSETID s 8 ENTRIESADDED 20 MAXDELETEDID 2", Info + " s", "XADD full 18446744073709551615-18446744073709551615 a b", "XADD full * a b", "XREAD STREAMS full 18446744073709551615-18446744073709551615",
        "XADD late 99999999999999-18446744073709551615 a b", "XADD late * a b", "XADD late * a b", "XADD empty MAXLEN 0 1 a b", "EXISTS empty", "XLEN empty", Info + " empty", "COPY empty other", "TYPE other",
        "XREAD STREAMS s", "XREAD COUNT 1 STREAMS", "XREAD COUNT 1 s 0", "XREAD COUNT x STREAMS s 0",
        "XREAD BLOCK x STREAMS s 0", "XREAD BLOCK -1 STREAMS s 0", "XREAD NOACK STREAMS s 0",
        "XREAD GROUP g c STREAMS s 0", "XREAD STREAMS s >", "XREAD STREAMS s +", "XREAD STREAMS s $", "XREAD STREAMS s text x 0", "XREAD STREAMS late text 0 x", "XREAD COUNT 1 STREAMS s absent late s 0 0 0 6", "XREAD COUNT -1 BLOCK 0 STREAMS s 0",
        "XREADGROUP COUNT 1 NOACK STREAMS s >", "XREADGROUP GROUP g c STREAMS s >", "XREADGROUP GROUP g c BLOCK 0 STREAMS absent >", "XGROUP", "XGROUP FOO", "XGROUP CREATE absent g $", "XGROUP CREATE s g x", "XGROUP CREATE s g -",
        "XGROUP CREATE s g 0 FOO", "XGROUP CREATE s g 0 ENTRIESREAD -2", "XGROUP CREATE s g 0 MKSTREAM MKSTREAM MKSTREAM MKSTREAM", "XGROUP CREATE s g 0", "XGROUP CREATE s g $", "XGROUP CREATE new g x MKSTREAM", "EXISTS new",
        "XGROUP CREATE new streams $ MKSTREAM ENTRIESREAD 3", "XINFO GROUPS new", "XREADGROUP GROUP streams streams STREAMS new 0", "XGROUP SETID s none 0", "XGROUP SETID absent g 0", "XGROUP SETID s g 0 MKSTREAM", "XGROUP SETID s g +",
        "XINFO GROUPS s", "XGROUP SETID s g - ENTRIESREAD 1 ENTRIESREAD 1", "XGROUP SETID s g -", "XREADGROUP GROUP g c STREAMS s $", "XREADGROUP GROUP g c STREAMS s late > >", "XPENDING s g", "XREADGROUP GROUP g c COUNT 1 STREAMS s >",
        "XREADGROUP GROUP g b BLOCK 5 STREAMS s >", "XREADGROUP GROUP g b BLOCK 0 STREAMS s 0", "XPENDING s g", "XPENDING s none", "XPENDING s g - +", "XPENDING s g IDLE x - + 1", "XPENDING s g IDLE 1 - +", "XPENDING s g - + x",
        "XPENDING s g x + 1", "XPENDING s g - + -1", "XPENDING s g IDLE 99999 - + 9", "XPENDING s g - + 9 nobody", Pending + " s g - + 9", Pending + " s g IDLE 0 (6-1 + 9 b", "XACK s g x", "XACK s none x", "XACK absent g 1",
        "XCLAIM s none c 0 1", "XCLAIM s g c x 1", "XCLAIM s g c 0 x", "XCLAIM s g c 0 7 IDLE", "XCLAIM s g c 0 7 IDLE x", "XCLAIM s g c 0 7 TIME x", "XCLAIM s g c 0 7 RETRYCOUNT x", "XCLAIM s g c 0 7 LASTID x", "XCLAIM s g c 99999 7",
        "XCLAIM s g c 0 7 IDLE 200000 RETRYCOUNT 5", "XCLAIM s g aa 99999 7 6-1 JUSTID LASTID 50", Info + " s FULL", Info + " s FULL COUNT 1", Info + " s FULL COUNT -1", Info + " s FULL COUNT x", Info + " s FULL FOO 1", Info + " s FOO",
        "XAUTOCLAIM s g c x 0", "XAUTOCLAIM s g c 0 x", "XAUTOCLAIM s g c 0 0 COUNT 0", "XAUTOCLAIM s g c 0 0 COUNT 8070450532247928833", "XAUTOCLAIM s g c 0 0 FOO", "XAUTOCLAIM s none c 0 0", "XINFO STREAM absent", "XINFO GROUPS absent",
        "XINFO CONSUMERS s none", "XINFO CONSUMERS absent g", "XGROUP CREATECONSUMER s g c", "XGROUP CREATECONSUMER s g d", "XGROUP CREATECONSUMER s none d", "XGROUP DELCONSUMER s g none", "XGROUP DELCONSUMER s g aa", Consumers + " s g",
        "XGROUP DESTROY s none", "XGROUP DESTROY absent g", "XGROUP DESTROY s g",
        "MULTI\r\nXREAD BLOCK 0 STREAMS s $\r\nXREAD BLOCK 0 COUNT 1 STREAMS s late 0 0\r\nXTRIM s MAXLEN 1\r\nEXEC",
        "EVAL \"return redis.call('xread','STREAMS','s','late',0,0)\" 0", "EVAL \"return redis.call('xtrim','late','MAXLEN',1)\" 0",
        "COMMAND GETKEYS XREAD COUNT 1 STREAMS a b 0 0", "COMMAND GETKEYS XREADGROUP GROUP g c STREAMS a b > >", "COMMAND GETKEYS XGROUP CREATE a g $",
        "SELECT 3", "XADD s 1 a b", "XREAD STREAMS s late 0 0", "XREAD BLOCK 0 STREAMS s 0", "XPENDING s g", "XINFO CONSUMERS s g", "SELECT 0",
        .. Enumerable.Range(1, 350).Select(id => $"XADD runs MAXLEN ~ 155 {id} a b"), "XLEN runs", "XTRIM runs MAXLEN ~ 0 LIMIT 99", "XTRIM runs MINID ~ 202", "XTRIM runs MAXLEN ~ 0 LIMIT 0", "FLUSHALL",
    ];

    /// <summary>Random commands on a few streams, which grow past what one block holds.</summary>
    public static IEnumerable<string> Random(int seed, int count)
    {
        var random = new Random(seed);
        int now = 1;
        string Key() => "k" + Number(3);
        string Group() => random.Next(3) switch { 0 => "g", 1 => "aa", _ => "b" };
        string Consumer() => new((char)('a' + random.Next(3)), random.Next(1, 3));
        string Number(int below) => random.Next(below).ToString(CultureInfo.InvariantCulture);
        string Id(int back = 150) => $"{Math.Max(0, now - random.Next(back))}-{Number(2)}";
        string Ids() => string.Join(' ', Enumerable.Range(0, random.Next(1, 25)).Select(_ => Id()));
        string Maybe(string words, int oneIn = 2) => random.Next(oneIn) == 0 ? " " + words : "";
        string Bound(string end) => random.Next(4) switch { 0 => end, 1 => "(" + Id(), _ => Id() };
        string Trim() => random.Next(2) == 0 ? $"MAXLEN {random.Next(20, 600)}" : $"MINID {Id(3_000)}";
        string From() => random.Next(4) == 0 ? Id() : ">";
        string Add() => $"XADD {Key()}{Maybe(Trim(), 60)} {now += random.Next(2)}-* f {new string('v', random.Next(50) == 0 ? random.Next(1, 6_000) : random.Next(1, 20))}";
        string Command() => random.Next(100) switch
        {
            < 40 => Add(),
            < 52 => $"XREADGROUP GROUP {Group()} {Consumer()} COUNT {random.Next(1, 12)}{Maybe("NOACK", 8)} STREAMS {Key()} {From()}",
            < 55 => $"XREADGROUP GROUP {Group()} {Consumer()} COUNT 3 STREAMS k0 k{random.Next(1, 3)} {From()} {From()}",
            < 61 => $"XACK {Key()} {Group()} {Ids()}",
            < 63 => $"XDEL {Key()} {Id()} {Id()}",
            < 66 => $"XCLAIM {Key()} {Group()} {Consumer()} 0 {Ids()}{Maybe("FORCE")}{Maybe("JUSTID")}{Maybe("RETRYCOUNT 7", 4)}{Maybe("LASTID " + Id(), 9)}",
            < 69 => $"XAUTOCLAIM {Key()} {Group()} {Consumer()} {(random.Next(4) == 0 ? 999_999 : 0)} {Bound("-")} COUNT {random.Next(1, 9)}{Maybe("JUSTID")}",
            < 72 => $"XGROUP CREATE {Key()} {Group()} {(random.Next(2) == 0 ? "$" : Id())}{Maybe("MKSTREAM")}",
            < 75 => $"XRANGE {Key()} {Bound("-")} {Bound("+")} COUNT 9",
            < 77 => $"XREVRANGE {Key()} {Bound("+")} {Bound("-")} COUNT 9",
            < 80 => $"XREAD COUNT 4 STREAMS {Key()} {Key()} {Id()} {Id()}",
            < 83 => $"XPENDING {Key()} {Group()}",
            < 86 => $"{Pending} {Key()} {Group()} {Bound("-")} {Bound("+")} 20{Maybe(Consumer())}",
            < 90 => $"XINFO GROUPS {Key()}",
            90 => $"{Consumers} {Key()} {Group()}",
            91 => $"{Info} {Key()}{Maybe("FULL COUNT 5")}",
            92 => $"XGROUP SETID {Key()} {Group()} {Id()}{Maybe("ENTRIESREAD " + Number(50), 4)}",
            93 => $"XGROUP {(random.Next(2) == 0 ? "CREATECONSUMER" : "DELCONSUMER")} {Key()} {Group()} {Consumer()}",
            94 => $"XTRIM {Key()} {Trim()}",
            95 => random.Next(8) switch { 0 => $"COPY {Key()} k3 REPLACE", 1 => "RENAME k3 " + Key(), 2 => $"XGROUP DESTROY {Key()} {Group()}", _ => $"XSETID {Key()} {Id(3)}" },
            _ => "XLEN " + Key(),
        };

        for (int i = 0; i < count; i++)
        {
            string command = Command();
            yield return random.Next(12) switch
            {
                0 => $"MULTI\r\n{command}\r\n{Command()}\r\nEXEC",
                1 when command[0] == 'X' => "EVAL \"return redis.pcall(unpack(ARGV))\" 0 " + command,
                _ => command,
            };
        }
    }
}

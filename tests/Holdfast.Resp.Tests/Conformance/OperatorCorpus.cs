namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Commands of consoles and scripts for operators, and commands without keys in transactions.</summary>
internal static class OperatorCorpus
{
    public static IEnumerable<string> Lines =>
    [
        "ROLE", "ROLE x", "MODULE LIST x", "MODULE", "MODULE FOO", "BGSAVE x", "BGSAVE SCHEDULE x", "SAVE", "SAVE x", "MEMORY PURGE",
        "LOLWUT VERSION x", "MONITOR x", "CLIENT PAUSE x", "CLIENT PAUSE -1", "CLIENT PAUSE 1 FOO", "CLIENT PAUSE 1 ALL x",
        "CLIENT PAUSE 0", "CLIENT PAUSE 0 WRITE", "CLIENT LIST ID 0", "CLIENT KILL USER default ID 999", "COMMAND GETKEYS EVAL x 0",
        .. ((string[])
        [
            "SET a b", "SET a b GET", "SET get get", "LMOVE a b LEFT LEFT", "MSET a 1 b 2", "BITFIELD a GET u8 0", "BITFIELD a SET u8 0 1",
            "SORT a STORE b", "SORT_RO a", "GEORADIUS a 1 2 3 km STORE b", "EVAL x 2 a b", "EVAL x 0", "ZUNIONSTORE d 2 a b", "RENAME a b",
            "XREAD STREAMS a 0", "OBJECT ENCODING a", "PING x", "NONSENSE a", "GET a b",
        ]).Select(command => "COMMAND GETKEYSANDFLAGS " + command),
        .. ((string[])
        [
            "SAVE", "MONITOR", "ROLE;COMMAND GETKEYS GET a", "CLIENT GETNAME;SET k v;CLIENT SETNAME n;GET k;CLIENT GETNAME",
            "CLIENT KILL ID 999;CLIENT UNBLOCK 999;CLIENT LIST ID 999;CLIENT UNPAUSE", "SLOWLOG RESET;ACL WHOAMI;SCRIPT FLUSH",
            "SCRIPT LOAD \"return 1\";EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0", "OBJECT IDLETIME absent;OBJECT FREQ absent",
            "FUNCTION LOAD \"#!lua name=l\\nredis.register_function('f', function() return 1 end)\";SET k w;FUNCTION DELETE l",
            "SET k v;DBSIZE;SWAPDB 0 1;PING", "GET k;SELECT 1;GET k",
            "RPUSH l a b c;MSET w_a 3 w_b 2 o_a x;SORT l BY w_* GET o_* GET #;SORT l BY w_* STORE d;LRANGE d 0 -1;SORT_RO l BY w_* DESC",
            "SET w_a x;SORT l BY w_*;SORT k BY w_*;SORT absent BY w_*",
        ]).Select(commands => $"MULTI;{commands};EXEC".Replace(";", "\r\n", StringComparison.Ordinal)),
    ];
}

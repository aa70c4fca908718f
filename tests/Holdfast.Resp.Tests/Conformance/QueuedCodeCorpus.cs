namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Transactions that change scripts or functions, and call them.</summary>
internal static class QueuedCodeCorpus
{
    private const string Hash = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
    private const string Script = "SCRIPT LOAD \"return 1\"";
    private const string Eval = "EVAL \"return 1\" 0";
    private const string ByHash = $"EVALSHA {Hash} 0";
    private const string Exists = $"SCRIPT EXISTS {Hash}";
    private const string Call = "FCALL f 1 k";
    private const string Overtaken = "WATCH w;INCR w";

    /// <summary>The commands.</summary>
    public static IReadOnlyList<string> Lines { get; } =
    [
        .. ((string[])
        [
            $"FUNCTION FLUSH;MULTI;{Call};{Library(1)};{Call};FUNCTION LIST;EXEC;{Call}",
            $"MULTI;{Library(10)};{Call};{Library(100, "REPLACE")};{Call};GET k;EXEC;{Call}",
            $"MULTI;{Call};FUNCTION DELETE l;{Call};FUNCTION DELETE l;{Library(2)};{Call};EXEC;{Call}",
            $"MULTI;FUNCTION FLUSH x;{Library(3, "FOO")};FUNCTION LOAD x;{Call};FUNCTION FLUSH;{Call};EXEC;{Call}",
            $"{Overtaken};MULTI;{Library(1)};{Call};{Script};{ByHash};{Eval};EXEC;{Call};{Exists}",
            $"MULTI;{Library(1)};{Script};{Eval};DISCARD;MULTI;{Call};{ByHash};EXEC",
            $"MULTI;{Library(1)};{Script};{Eval};GET;EXEC;{Call};{Exists}",
            $"{Library(1)};{Script};{Overtaken};MULTI;FUNCTION FLUSH;SCRIPT FLUSH;EXEC;{Call};{ByHash}",
            $"MULTI;SCRIPT FLUSH x;{ByHash};SCRIPT FLUSH;{ByHash};{Exists};EXEC;{ByHash}",
            $"MULTI;{Exists};{ByHash};SCRIPT LOAD \"retur 1\";{Script};{Exists};{ByHash};EXEC;{ByHash}",
            $"MULTI;SCRIPT FLUSH;{Exists};{Eval};{Exists};{ByHash};EXEC;{ByHash}",
            $"MULTI;{Eval};SCRIPT FLUSH;EXEC;{ByHash};FUNCTION FLUSH",
        ]).Select(static commands => commands.Replace(";", "\r\n", StringComparison.Ordinal)),
    ];

    private static string Library(int step, string option = "") => $"FUNCTION LOAD {option} \"#!lua name=l\\n"
        + $"redis.register_function('f', function(keys) return redis.call('incrby', keys[1], {step}) end)\"";
}

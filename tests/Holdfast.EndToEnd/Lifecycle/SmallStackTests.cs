using System.Text.Json;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Lifecycle;

/// <summary>The deepest scripts that the limits allow, in a process with a small stack limit.</summary>
[Trait("Tier", "Extended")]
public sealed class SmallStackTests
{
    // Each calls f again through native code.
    private static readonly string[] Recursions =
    [
        "assert(pcall(f))",
        "string.gsub('x', 'x', f)",
        "coroutine.wrap(f)()",
        "local x = setmetatable({}, {__index = f}).x",
        "local once = true table.sort({1, 2}, function() if once then once = false f() end return false end)",
    ];

    // Each line recurses to its own limit.
    private const string Innermost = """
        local deep = {} for i = 1, 2000 do deep = {deep} end
        pcall(cjson.encode, deep)
        pcall(cmsgpack.pack, deep)
        pcall(cjson.decode, ('{"a":'):rep(2000))
        pcall(cmsgpack.unpack, ('\145'):rep(2000))
        pcall(string.match, ('a'):rep(2000), ('a?'):rep(2000))
        loadstring('return ' .. ('function() return '):rep(2000))
        loadstring('return ' .. ('{'):rep(2000))
        loadstring('return a' .. (':b()'):rep(2000))
        loadstring('return a' .. (' == a'):rep(2000))
        loadstring('if a then ' .. ('elseif a then '):rep(5000) .. 'end')
        redis.call('GET', 'k')
        """;

    [FactNeeding("bash")]
    public async Task The_stack_limit_of_the_process_does_not_limit_scripts()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(1);
        await using var node = NodeProcess.Start(
            [
                "server", "--port", $"{port}", "--resp-cluster-port", "off", "--partitions", "1", "--data", folder["data"],
                "--script-cpu-time", "1m",
            ],
            ["bash", "-c", "ulimit -s 256; exec \"$@\"", "bash"]);
        using var client = new NodeClient(port);
        await Patience.UntilAsync("the node is ready", client.IsReadyAsync, () => node.Log);

        // A script that takes long restarts on a thread of its own.
        foreach (string delay in (string[])["", "for i = 1, 6e6 do end"])
        {
            foreach (string recursion in Recursions)
            {
                string script = $"{delay} local n, f = 0 f = function() n = n + 1 if n < 195 then {recursion} else {Innermost} end end "
                    + "f() return n";
                string reply = await client.CommandAsync(JsonSerializer.Serialize<string[]>(["EVAL", script, "1", "k"]));
                Assert.Contains(":195", reply, StringComparison.Ordinal);
            }
        }
    }
}

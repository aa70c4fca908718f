using System.Diagnostics;
using System.Net;
using Holdfast.Oracle;
using Holdfast.Oracle.Checking;
using Holdfast.Oracle.Protocol;
using Holdfast.Oracle.Reporting;

const string Usage = """
    usage: Holdfast.Oracle --nodes IP:PORT,... --redis IP:PORT [OPTION VALUE]...

      --seeds SEEDS           one round for each seed, such as 7,7,20-30; 1-100 by default
      --seconds N             continue from the first seed for this long
      --partitions N          the cluster's number of partitions; 16 by default
      --pipeline-order ORDER  the cluster's setting: strict (the default) or partition
      --listings yes          compare DBSIZE too; needs empty databases
      --fault PROGRAM         run now and then with a rising number; it must inject a fault, repair it and exit

    Both servers lose keys whose names start like o1: or {o1}:.
    The exit status is 1 if a round differs from Redis, and otherwise 3 if a search exceeded its bound.
    """;

string[] names = ["--nodes", "--redis", "--seeds", "--seconds", "--partitions", "--pipeline-order", "--listings", "--fault"];
Dictionary<string, string> options = [];
if (!args.Chunk(2).All(pair => pair.Length == 2 && names.Contains(pair[0]) && options.TryAdd(pair[0], pair[1]))
    || !options.TryGetValue("--nodes", out string? nodes) || !options.TryGetValue("--redis", out string? redis)
    || options.GetValueOrDefault("--pipeline-order") is not (null or "partition" or "strict"))
{
    Console.Error.WriteLine(Usage);
    return 2;
}

var order = new RequiredOrder(
    int.Parse(options.GetValueOrDefault("--partitions", "16")), isStrict: options.GetValueOrDefault("--pipeline-order") != "partition");
IPEndPoint[] addresses = [.. nodes.Split(',').Select(address => IPEndPoint.Parse(address))];
var run = new OracleRun(addresses, () => RespConnection.Connect(IPEndPoint.Parse(redis)), order, Console.WriteLine)
{
    StartsEmpty = options.GetValueOrDefault("--listings") == "yes",
    InjectFault = options.TryGetValue("--fault", out string? fault) ? number => RunFaultAsync(fault, number) : null,
};
Summary summary = run.Run(RoundSeeds.Parse(options.GetValueOrDefault("--seeds", "1-100"), options.GetValueOrDefault("--seconds")));
Console.WriteLine(summary);
return summary.DifferentSeeds.Count > 0 ? 1 : summary.UndecidedSeeds.Count > 0 ? 3 : 0;

static async Task RunFaultAsync(string program, int number)
{
    using var process = Process.Start(program, [$"{number}"]);
    await process.WaitForExitAsync();
    if (process.ExitCode != 0)
    {
        throw new InvalidOperationException($"{program} exited with status {process.ExitCode}");
    }
}

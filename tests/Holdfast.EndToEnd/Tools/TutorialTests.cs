using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Tools;

/// <summary>
/// Runs the tutorial in one shell. Every command must succeed, and those in <c>console</c> blocks must print what the page shows.
/// </summary>
[Trait("Tier", "Extended")]
public sealed partial class TutorialTests
{
    private const string EndOfStep = "<end of step>";

    // redis-cli formats replies as the page shows them only on a terminal, or with --no-raw.
    private const string Prelude = """
        set -e
        trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait' EXIT
        redis-cli() { command redis-cli --no-raw "$@"; }
        chmod +x holdfast
        """;

    [FactNeeding("bash", "curl", "redis-cli")]
    public async Task The_commands_of_the_tutorial_print_what_the_page_shows()
    {
        using var folder = new TemporaryFolder();
        int firstPort = FreePorts.Take(3);
        string page = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs/start/tutorial.md"));
        Step[] steps = [.. ParseSteps(Ports().Replace(page, port => $"{firstPort + (port.Value[^1] - '0')}"))];
        Assert.Contains(steps, step => step.Output is not null);

        // Replaces the script that builds the program, and moves the default endpoint along with the ports.
        await File.WriteAllTextAsync(folder["holdfast"], string.Create(CultureInfo.InvariantCulture, $"""
            #!/bin/sh
            HOLDFAST_ENDPOINT=localhost:{firstPort} exec {Repository.ShellCommand} "$@"
            """));
        await File.WriteAllLinesAsync(folder["tutorial.sh"], [Prelude, .. steps.Select(step => $"{step.Command}\necho '{EndOfStep}'")]);

        Ended ended = await Tool.RunAsync("bash", ["tutorial.sh"], null, folder.Path, TimeSpan.FromMinutes(3));

        string[] outputs = Durations().Replace(ended.Succeeded().Out, "").Split(EndOfStep, StringSplitOptions.TrimEntries);
        Assert.Equal(steps.Length + 1, outputs.Length);
        Assert.Equal(steps, steps.Zip(outputs, (step, output) => step.Output is null ? step : step with { Output = output }));
    }

    private static IEnumerable<Step> ParseSteps(string page)
    {
        foreach (Match block in CodeBlocks().Matches(page))
        {
            string code = block.Groups["code"].Value;
            if (block.Groups["language"].Value == "sh")
            {
                yield return new Step(code, null);
                continue;
            }

            Assert.StartsWith("$ ", code, StringComparison.Ordinal);
            foreach (string example in code[2..].Split("\n$ "))
            {
                string[] parts = example.Split('\n', 2, StringSplitOptions.TrimEntries);
                yield return new Step(parts[0], parts.ElementAtOrDefault(1) ?? string.Empty);
            }
        }
    }

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline, 60_000)]
    private static partial Regex CodeBlocks();

    [GeneratedRegex(@"\b800[0-2]\b", RegexOptions.None, 60_000)]
    private static partial Regex Ports();

    /// <summary>redis-cli prints the duration of a command from standard input that took half a second or more.</summary>
    [GeneratedRegex(@"^\(\d+\.\d+s\)\n", RegexOptions.Multiline, 60_000)]
    private static partial Regex Durations();

    private sealed record Step(string Command, string? Output);
}

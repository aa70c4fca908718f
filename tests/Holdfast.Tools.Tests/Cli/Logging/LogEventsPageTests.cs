using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Cli.Tests.Support;
using Holdfast.Server;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Cli.Tests.Logging;

/// <summary>Generates docs/reference/log-events.md from the declarations of the events.</summary>
public sealed partial class LogEventsPageTests
{
    private const string Regenerate = "HOLDFAST_REWRITE=1 dotnet test tests/Holdfast.Tools.Tests --filter LogEventsPage";

    private const string Introduction = $$"""
        # Log events

        <!-- Generated from src/server/Holdfast.Server/Logging/Events. To update:
             {{Regenerate}} -->

        These are the events that nodes and proxies [log](../operations/monitoring.md#logs). An event keeps its ID and its name in later
        versions, but its message may be reworded. Each `{placeholder}` in a message is a key in the `fields` object of the JSON format.

        """;

    private static readonly string[] Headings =
    [
        "Starting and stopping", "Settings", "The cluster", "Connections and requests", "Users, secrets and certificates", "Backups",
    ];

    private static readonly (string Name, LoggerMessageAttribute Event)[] Events =
    [
        .. from type in typeof(ProcessEvents).Assembly.GetTypes()
           from method in type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
           from declared in method.GetCustomAttributes<LoggerMessageAttribute>()
           orderby declared.EventId
           select (method.Name, declared),
    ];

    [Fact]
    public void Each_event_has_its_own_ID_and_name()
    {
        Assert.Distinct(Events.Select(known => known.Event.EventId));
        Assert.Distinct(Events.Select(known => known.Name));
        Assert.All(Events, known => Assert.InRange(known.Event.EventId / 1000, 1, Headings.Length));
    }

    [Fact]
    public void The_reference_lists_all_events()
    {
        var page = new StringBuilder(Introduction.ReplaceLineEndings("\n"));
        foreach (IGrouping<int, (string Name, LoggerMessageAttribute Event)> group in Events.GroupBy(known => known.Event.EventId / 1000))
        {
            page.Append($"\n## {Headings[group.Key - 1]}\n\n| ID | Name | Level | Message |\n| --- | --- | --- | --- |\n");
            foreach ((string name, LoggerMessageAttribute declared) in group)
            {
                string message = Placeholder().Replace(declared.Message, match => LogRecord.FieldName(match.Value));
                page.Append($"| {declared.EventId} | `{name}` | {LogOptions.NameOf(declared.Level)} | `{message}` |\n");
            }
        }

        GeneratedPage.AssertCurrent("docs/reference/log-events.md", page.ToString(), Regenerate);
    }

    [GeneratedRegex(@"(?<=\{)\w+(?=\})", RegexOptions.None, 60_000)]
    private static partial Regex Placeholder();
}

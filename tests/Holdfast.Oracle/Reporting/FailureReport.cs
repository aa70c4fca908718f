using System.Diagnostics;
using System.Text;
using Holdfast.Oracle.Checking;
using Holdfast.Oracle.Recording;

namespace Holdfast.Oracle.Reporting;

/// <summary>Writes a history that Redis can't reproduce, for a person to read.</summary>
internal static class FailureReport
{
    private const int LongestWord = 300;
    private const int LongestText = 700;

    public static string Of(int seed, History history, Verdict verdict)
    {
        var text = new StringBuilder();
        string health = history.WasHealthy ? "no faults or stalls" : "faults or stalls";
        text.AppendLine($"Seed {seed} differs from Redis (RESP{history.Scope.Protocol}, {health}).");
        if (verdict is Verdict.Wrong wrong)
        {
            text.AppendLine(wrong.Reason);
        }
        else if (verdict is Verdict.NoOrder noOrder)
        {
            text.AppendLine($"The longest order that fits: {string.Join(' ', noOrder.Longest.Select(index => $"#{index}"))}");
            foreach (Mismatch mismatch in noOrder.Mismatches)
            {
                AppendMismatch(text, history.Operations[mismatch.Operation], mismatch);
            }
        }

        AppendHistory(text, history);
        return text.ToString();
    }

    private static void AppendMismatch(StringBuilder text, Operation operation, Mismatch mismatch)
    {
        text.AppendLine($"  #{mismatch.Operation} can't be next: {RequestOf(operation)}");
        text.AppendLine($"    cluster: {Printable($"{operation.Reply}")}");
        text.AppendLine($"    Redis:   {Printable($"{mismatch.Reply}")}");
        if (mismatch.Messages.Length > 0)
        {
            text.AppendLine($"    Redis publishes: {string.Join(' ', mismatch.Messages)}");
        }

        if (mismatch.Overtaken is { } other)
        {
            text.AppendLine($"    A key orders it with #{other}, but their messages arrived in the opposite order.");
        }
    }

    private static void AppendHistory(StringBuilder text, History history)
    {
        long start = history.Operations.Min(operation => operation.Sent);
        text.AppendLine("The history, with the milliseconds from sending to the reply:");
        foreach ((int index, Operation operation) in history.Operations.Index().OrderBy(at => at.Item.Sent))
        {
            string times = $"{Milliseconds(operation.Sent),8:0.00} {Milliseconds(operation.Received),8:0.00}";
            string reply = operation.Reply is null ? "no reply" : Printable($"{operation.Reply}");
            text.AppendLine($"  #{index,-3} {times}  client {operation.Client} node {operation.Node}  {RequestOf(operation)}  => {reply}");
        }

        foreach ((int subscriber, string[] messages) in history.Messages.Index())
        {
            text.AppendLine($"  subscriber {subscriber}: {string.Join(' ', messages)}");
        }

        double Milliseconds(long time) => Stopwatch.GetElapsedTime(start, time).TotalMilliseconds;
    }

    private static string RequestOf(Operation operation) => Printable(string.Join("; ", operation.Request.Wire.Select(TextOf)));

    private static string TextOf(string[] command) => string.Join(' ', command.Select(word => Cut(word, LongestWord)));

    private static string Printable(string text) =>
        string.Concat(Cut(text, LongestText).Select(letter => letter is >= ' ' and <= '~' ? $"{letter}" : $"\\x{(int)letter:x2}"));

    private static string Cut(string text, int length) =>
        text.Length <= length ? text : $"{text[..(length / 2)]}...({text.Length} bytes)...{text[^(length / 2)..]}";
}

using System.Text;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Commands;

/// <summary>Errors of the Redis protocol as the problems that they are over HTTP.</summary>
internal static class CommandProblem
{
    private const string Unknown = "UNKNOWN ";
    private const string Plain = "ERR ";

    private static readonly (FaultCode Code, string Name, string? Text)[] Faults =
        [.. Enum.GetValues<FaultCode>().Select(static code => (code, Plain + code.Name() + " ", code.Row().RedisText))];

    /// <summary>The text of an error. It may quote bytes that are no text.</summary>
    public static string TextOf(ReadOnlySpan<byte> error) => Encoding.UTF8.GetString(error);

    /// <summary>The problem that a reply tells of; null when it is no error.</summary>
    public static Problem? Of(ReadOnlySpan<byte> reply)
    {
        if (reply[0] != '-')
        {
            return null;
        }

        string error = TextOf(new RespReader(reply).Read().Value);
        bool isUnknown = error.StartsWith(Unknown, StringComparison.Ordinal);
        return Problem.Of(isUnknown ? FaultCode.Timeout : CodeOf(error), error) with { Outcome = isUnknown ? Outcome.Unknown : null };
    }

    /// <summary>An error that begins with a word of its own is known by that, another by its name or by all that it says.</summary>
    private static FaultCode CodeOf(string error)
    {
        string word = error[..(error.IndexOf(' ', StringComparison.Ordinal) + 1)];
        foreach ((FaultCode code, string name, string? text) in Faults)
        {
            if (word == Plain ? text == error || error.StartsWith(name, StringComparison.Ordinal) : word.Length > 0 && text?.StartsWith(word, StringComparison.Ordinal) == true)
            {
                return code;
            }
        }

        return FaultCode.InvalidArgument;
    }
}

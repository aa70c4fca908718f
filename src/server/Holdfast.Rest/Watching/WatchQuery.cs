using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Watching;

/// <summary>What a watch asks for.</summary>
/// <param name="Prefix">What the keys begin with.</param>
/// <param name="From">Where to go on from; null: from now.</param>
/// <param name="TellsEdits">Whether what is done to collections is told.</param>
internal readonly record struct WatchQuery(byte[] Prefix, WatchToken? From, bool TellsEdits)
{
    /// <summary>
    /// Reads a watch's parameters. A browser that reconnects repeats the address that it was given, with the last id in a header: the header
    /// is the later of the two.
    /// </summary>
    public static Problem? Read(RestCall call, out WatchQuery query)
    {
        query = default;
        if (call.Query.Check("prefix", QueryParameters.KeyEncoding, "from", "edits") is { } unknown)
        {
            return unknown;
        }

        byte[] prefix = call.Query.BytesOrEmpty("prefix");
        if (prefix.Length > Limits.MaxKeyBytes)
        {
            return Problem.Of(FaultCode.KeyTooLarge, $"'prefix' must have at most {Limits.MaxKeyBytes} bytes.");
        }

        string? lastId = call.Http.Request.Headers["Last-Event-ID"];
        string? text = string.IsNullOrEmpty(lastId) ? call.Query.Text("from") : lastId;
        WatchToken? from = null;
        if (text is not null && !WatchToken.TryParse(text, out from))
        {
            return Problem.Of(FaultCode.BadRequest,
                "The value of 'from' or Last-Event-ID must be an event ID, exactly as a watch sent it.");
        }

        if (call.Query.ReadFlag("edits", out bool tellsEdits) is { } badFlag)
        {
            return badFlag;
        }

        query = new WatchQuery(prefix, from, tellsEdits || call.Query.Text("edits") is null);
        return null;
    }
}

using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Conditions;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Holdfast.Rest.KeyValue;

/// <summary>
/// The part of a value that a call asks for by <c>Range</c> (RFC 9110 §14.2), both ends included. Where it asks for several, or for what is no range, it gets
/// the whole value, which is never wrong.
/// </summary>
/// <param name="First">The first byte; negative: counted from the end.</param>
/// <param name="Last">The last byte; negative: counted from the end.</param>
/// <param name="Tag">The tag of the value that the client has other parts of; empty when it has none.</param>
internal sealed record ValueRange(long First, long Last, string Tag)
{
    /// <summary>The unit of all ranges.</summary>
    public const string Unit = "bytes";

    private static readonly CommandWord Command = CommandWord.Of(Function.GetRange.Row());

    /// <summary>The range that a call asks for; null for the whole value, as for users who may read no parts.</summary>
    public static ValueRange? Read(RestCall call)
    {
        IHeaderDictionary headers = call.Http.Request.Headers;
        return headers.Range.Count > 0
            && RangeHeaderValue.TryParse(headers.Range.ToString(), out RangeHeaderValue? range)
            && range.Unit.Equals(Unit, StringComparison.OrdinalIgnoreCase)
            && range.Ranges.Count == 1
            && call.Login.User.Permissions.AllowsCommand(Command)
            ? Of(range.Ranges.Single(), headers.IfRange.ToString())
            : null;
    }

    /// <summary>What asks a key's partition for it.</summary>
    public byte[] ToCall(ReadOnlySpan<byte> key)
    {
        byte[] first = Encoding.UTF8.GetBytes($"{First}");
        byte[] last = Encoding.UTF8.GetBytes($"{Last}");
        byte[] call = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf(first) + CallBodyWriter.SizeOf(last)];
        var writer = new CallBodyWriter(call, Function.GetRange, keys: 1, arguments: 3);
        writer.Add(key);
        writer.Add(first);
        writer.Add(last);
        return call;
    }

    /// <summary>Whether the client gets the reply's part. If the value has changed since its tag, it needs the whole value.</summary>
    public bool IsOf(in Reply reply) => !reply.Flags.HasFlag(ReplyFlags.Found) || Tag.Length == 0 || Tag == EntityTag.Of(reply.Revision);

    /// <summary>The first byte of it that a value of a length has; null when it has none.</summary>
    public long? StartIn(long length) =>
        First >= length ? null : First < 0 ? Math.Max(0, length + First) : First;

    private static ValueRange Of(RangeItemHeaderValue part, string tag) =>
        part.From is { } first ? new(first, part.To ?? -1, tag)
        : new(part.To is > 0 and { } last ? -last : long.MaxValue, -1, tag);
}

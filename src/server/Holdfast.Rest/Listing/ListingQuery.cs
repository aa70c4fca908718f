using System.Globalization;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Listing;

/// <summary>What a listing asks for.</summary>
/// <param name="Range">Which keys.</param>
/// <param name="Folders">Which keys are shown as one.</param>
/// <param name="Limit">The most pairs and folders to list.</param>
/// <param name="Shown">What is shown of values.</param>
/// <param name="PreviewBytes">How much of each value, when that is its beginning; else zero.</param>
/// <param name="Options">How each page is read. A whole listing takes as long as its reader does.</param>
internal readonly record struct ListingQuery(ListingRange Range, Folders Folders, long Limit, ShownValue Shown, int PreviewBytes, ReadCallOptions Options)
{
    private const string Snapshot = "snapshot";
    private const string OfType = "type";

    /// <summary>Whether all pairs are to be shown as they were at one moment.</summary>
    public bool IsSnapshot { get; private init; }

    /// <summary>What the keys hold that are listed; null for all.</summary>
    public KeyType? Type { get; private init; }

    /// <summary>That moment, once the partitions keep it; none: each page shows what is there when it is read.</summary>
    public TransactionId Moment { get; init; }

    /// <inheritdoc cref="KeptMoment.Partitions"/>
    public int MomentPartitions { get; init; }

    /// <summary>The options of its requests.</summary>
    public RequestFlags Flags => Shown == ShownValue.None ? RequestFlags.KeysOnly : RequestFlags.None;

    /// <summary>The commands that it equals.</summary>
    public RequiredCommands Needs => RequestCommands.Of(new Request { Operation = Operation.List, Flags = Flags })!;

    /// <summary>Reads a listing's parameters.</summary>
    public static Problem? Read(RestCall call, out ListingQuery query)
    {
        query = default;
        if (call.Query.Check([.. ListingRange.Parameters, QueryParameters.KeyEncoding, Folders.Parameter, "limit", "keys_only", "preview", OfType, Snapshot, .. ReadConsistency.Parameters]) is { } unknown)
        {
            return unknown;
        }

        if (ListingRange.Read(call.Query, out ListingRange range) is { } badRange)
        {
            return badRange;
        }

        if (Folders.Read(call.Query, out Folders folders) is { } badDelimiter)
        {
            return badDelimiter;
        }

        if (ReadLimit(call, out long limit) is { } badLimit)
        {
            return badLimit;
        }

        if (ReadShown(call, out ShownValue shown, out int previewBytes) is { } badShown)
        {
            return badShown;
        }

        KeyType? type = call.Query.Text(OfType) is { } name ? KeyTypeNames.Find(name) : null;
        if (type is null && call.Query.Text(OfType) is not null)
        {
            return Problem.Of(FaultCode.BadRequest,
                $"'{OfType}' must be one of {string.Join(", ", Enum.GetValues<KeyType>().Select(static known => known.Name()))}.");
        }

        if (ReadCallOptions.Read(call, out ReadCallOptions options) is { } badOptions)
        {
            return badOptions;
        }

        if (call.Query.ReadFlag(Snapshot, out bool isSnapshot) is { } badSnapshot)
        {
            return badSnapshot;
        }

        if (isSnapshot && options.Consistency != default)
        {
            return Problem.Of(FaultCode.BadRequest,
                $"'{Snapshot}' always reads from the leaders and can't be combined with "
                + $"{string.Join(", ", ReadConsistency.Parameters.ToArray().Select(name => $"'{name}'"))}.");
        }

        query = new ListingQuery(folders.GoOn(range), folders, limit, shown, previewBytes, options) { IsSnapshot = isSnapshot, Type = type };
        return null;
    }

    private static Problem? ReadLimit(RestCall call, out long limit)
    {
        limit = long.MaxValue;
        return call.Query.Text("limit") is not { } text
            || (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit) && limit > 0)
            ? null
            : Problem.Of(FaultCode.BadRequest, "'limit' must be a positive integer.");
    }

    private static Problem? ReadShown(RestCall call, out ShownValue shown, out int previewBytes)
    {
        shown = ShownValue.Whole;
        previewBytes = 0;
        if (call.Query.ReadFlag("keys_only", out bool keysOnly) is { } badFlag)
        {
            return badFlag;
        }

        if (call.Query.Text("preview") is not { } text)
        {
            shown = keysOnly ? ShownValue.None : ShownValue.Whole;
            return null;
        }

        shown = ShownValue.Beginning;
        return keysOnly ? Problem.Of(FaultCode.BadRequest, "'preview' can't be combined with 'keys_only', which omits the values.")
            : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out previewBytes) && previewBytes is > 0 and <= Limits.MaxPreviewBytes ? null
            : Problem.Of(FaultCode.BadRequest, $"'preview' must be a number of bytes between 1 and {Limits.MaxPreviewBytes}.");
    }
}

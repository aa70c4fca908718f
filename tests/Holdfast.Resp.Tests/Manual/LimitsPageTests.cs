using System.Globalization;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Tests.Manual;

/// <summary>Compares <c>docs/reference/limits.md</c> with the limits that are visible outside their own classes.</summary>
public sealed class LimitsPageTests
{
    private static readonly RespOptions Defaults = new();

    public static TheoryData<string, string> Rows => new()
    {
        { "Key", Bytes(Limits.MaxKeyBytes) },
        { "String value, or element of a collection", Mebibytes(Limits.DefaultMaxValueBytes) },
        { "Bit offset", Count((8L * Limits.DefaultMaxValueBytes) - 1) },
        { "Databases", Count(KeyDatabase.Count) },
        { "Default request timeout", Count(Limits.DefaultTimeoutMs / 1000) + " s" },
        { "Idempotency key", Bytes(Limits.MaxTokenBytes) },
        { "Owner label of a lock", Bytes(LockHolder.MaxNameBytes) },
        { "Operations in a transaction", Count(Limits.MaxBatchOperations) },
        { "Size of a transaction", Mebibytes(Limits.MaxBatchBytes) },
        { "Size of a command", Mebibytes(Defaults.MaxCommandBytes) },
        { "Arguments of a command", Count(RespParser.MaxArguments) },
        { "Items in a JSON request body", Count(Limits.MaxJsonItems) },
        { "Size of a reply", Mebibytes(Limits.MaxReplyBytes) },
        { "Size of a reply to `MGET` or `KEYS`", Mebibytes(Defaults.MaxGatheredBytes) },
        { "Keys returned by `KEYS`", Count(Defaults.MaxListedKeys) },
        { "Keys in `SWAPDB`", Count(Defaults.MaxSwappedKeys) },
        { "One function library", Mebibytes(FunctionLibraries.MaxLibraryBytes) },
        { "All function libraries", Mebibytes(FunctionLibraries.MaxBytes) },
        { "Name of a group or consumer", Bytes(StreamItem.MaxNameBytes) },
        { "Backlog of one subscriber", Mebibytes(Defaults.MaxWaitingMessageBytes) },
        { "Unread replies per Redis connection", Mebibytes(Defaults.MaxUnsentBytes) },
        { "Buffered commands per Redis connection", Mebibytes(Defaults.MaxReadAheadBytes) },
        { "Preview in a listing", Bytes(Limits.MaxPreviewBytes) },
        { "Users", Count(UserChanges.MaxUsers) },
        { "Secrets per user", Count(UserChanges.MaxSecrets) },
        { "Engines per node", Count(EngineIndex.MaxEngines) },
    };

    [Theory]
    [MemberData(nameof(Rows))]
    public void The_page_states_the_limit_that_the_code_enforces(string item, string limit) =>
        Assert.Contains(
            File.ReadLines(Checkout.PathOf("docs/reference/limits.md")),
            line => line.StartsWith($"| {item} | {limit} |", StringComparison.Ordinal));

    private static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string Bytes(long bytes) => Count(bytes) + " bytes";

    private static string Mebibytes(long bytes) => Count((long)Math.Round(bytes / 1048576.0)) + " MiB";
}

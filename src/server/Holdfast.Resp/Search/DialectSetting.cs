using Holdfast.Api;

namespace Holdfast.Resp.Search;

/// <summary>The dialect of queries that name none. The cluster's value overrides the one of this process. Thread-safe.</summary>
internal sealed class DialectSetting(Func<SharedSettings> shared)
{
    public const string Default = "1";
    public const string Refusal = "argument must be between 1 and 4 inclusive";

    private volatile string _own = Default;

    /// <summary>The value in effect. Setting it changes only this process's own value.</summary>
    public string Value
    {
        get => shared().Values.GetValueOrDefault(SharedSettings.SearchDialect, _own);
        set => _own = value;
    }

    /// <summary>The dialect that a text names; null if there is none.</summary>
    public static string? Read(ReadOnlySpan<byte> text) => text is [>= (byte)'1' and <= (byte)'4'] ? $"{(char)text[0]}" : null;
}

using System.Text;
using System.Text.Unicode;

namespace Holdfast.Json;

/// <summary>A path in Redis's dialect of JSONPath.</summary>
/// <param name="Original">The path as the client sent it.</param>
/// <param name="Text">The same with a leading <c>$</c>.</param>
/// <param name="Steps">The steps from the root.</param>
internal sealed record JsonPath(string Original, string Text, PathStep[] Steps)
{
    private const int MaxBytes = 64 << 10;

    private static readonly JsonPath Root = new("$", "$", []);

    public static JsonPath LegacyRoot { get; } = new(".", "$", []);

    /// <summary>Whether a command replies with one match instead of an array of all.</summary>
    public bool IsLegacy => Original != Text;

    public bool IsRoot => Steps.Length == 0;

    /// <summary>Whether each step selects one name or index.</summary>
    public bool IsDefinite => Array.TrueForAll(Steps, static step => step is NamesStep([_]) or IndexesStep([_]));

    /// <summary>False if a path is surely <see cref="IsDefinite"/> or invalid. It is cheaper than parsing.</summary>
    public static bool MayBranch(ReadOnlySpan<byte> path) => path.ContainsAny("*?,:"u8) || path.IndexOf(".."u8) >= 0;

    public static JsonPath Parse(ReadOnlySpan<byte> path, bool isOfWrite)
    {
        if (path is [(byte)'$' or (byte)'.'])
        {
            return path[0] == '$' ? Root : LegacyRoot;
        }

        string original = path.Length > MaxBytes ? throw DocumentException.TooLarge("path", MaxBytes)
            : Utf8.IsValid(path) ? Encoding.UTF8.GetString(path)
            : throw new DocumentException("the JSON path is not UTF-8");
        string text = original is ['$', '.' or '[', ..] ? original : original is ['.', ..] ? $"${original}" : $"$.{original}";
        return new JsonPath(original, text, new PathParser(text, allowsPatterns: !isOfWrite).Parse());
    }
}

internal abstract record PathStep;

internal sealed record NamesStep(List<byte[]> QuotedNames) : PathStep;

internal sealed record IndexesStep(List<long> Indexes) : PathStep;

internal sealed record SliceStep(long Start, long End, long Stride) : PathStep;

/// <summary>The children that meet a condition, or all of them.</summary>
internal sealed record ChildrenStep(Condition? Filter) : PathStep;

/// <summary>A value and all values within it.</summary>
internal sealed record DescendantsStep : PathStep;

internal abstract record Condition;

/// <summary>Conditions that are joined by <c>&amp;&amp;</c> or by <c>||</c>.</summary>
internal sealed record Junction(bool NeedsAll, List<Condition> Parts) : Condition;

internal sealed record Presence(Operand Operand) : Condition;

internal sealed record Comparison(Operand Left, string Operator, Operand Right) : Condition;

/// <summary>A constant, or else a path from the root or from the filtered value.</summary>
internal sealed record Operand(byte[]? Constant, PathStep[] Steps, bool IsFromRoot = false);

using System.Reflection;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>Looks up the definitions on <see cref="Function"/>, which it reads once.</summary>
public static class FunctionTable
{
    private static readonly Definition Unknown = new(new("unknown", OperationPlace.None, KeyUse.One), default, default);
    private static readonly Definition?[] ByNumber = ReadDefinitions();

    /// <summary>The functions that this version knows, by ascending number.</summary>
    public static IReadOnlyList<Function> All => [.. Enum.GetValues<Function>().Where(function => function != Function.None)];

    /// <summary>The name, access and feature level of a function.</summary>
    public static OperationRow Row(this Function function) => Find(function).Row;

    /// <summary>The arguments that a function takes.</summary>
    public static FunctionSignature Signature(this Function function) => Find(function).Signature;

    /// <summary>The keyspace notification that a write declares.</summary>
    public static KeyEvent Event(this Function function) => Find(function).Event;

    /// <summary>The operation that calls a function.</summary>
    public static Operation Operation(this Function function) => function.Row().IsWrite ? Api.Operation.Call : Api.Operation.Query;

    private static Definition Find(Function function) => ((int)function < ByNumber.Length ? ByNumber[(int)function] : null) ?? Unknown;

    private static Definition?[] ReadDefinitions()
    {
        FieldInfo[] fields = typeof(Function).GetFields(BindingFlags.Public | BindingFlags.Static);
        int highest = 0;
        foreach (FieldInfo field in fields)
        {
            highest = Math.Max(highest, NumberOf(field));
        }

        var definitions = new Definition?[highest + 1];
        foreach (FieldInfo field in fields)
        {
            if (field.GetCustomAttribute<FunctionAttribute>() is { } attribute)
            {
                Invariant.Require(definitions[NumberOf(field)] is null, "no two functions have the same number");
                KeyEvent keyEvent = (attribute as WriteAttribute)?.Event ?? KeyEvent.None;
                definitions[NumberOf(field)] = new Definition(attribute.ToRow(), attribute.Signature, keyEvent);
            }
        }

        return definitions;
    }

    private static int NumberOf(FieldInfo field) => (ushort)field.GetRawConstantValue()!;

    private sealed record Definition(OperationRow Row, FunctionSignature Signature, KeyEvent Event);
}

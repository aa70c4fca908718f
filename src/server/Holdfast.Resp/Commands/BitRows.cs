using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on the bits of strings.</summary>
internal static class BitRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new(Function.BitCount)
        {
            Arguments = "key [index{start:integer end:integer [index_unit(BYTE|BIT)]}]",
            Keys = KeyPositions.One("RO access"),
            Group = "bitmap",
            Since = "2.6.0",
            Summary = "Count set bits in a string",
            Complexity = "O(N)",
        },
        new(Function.BitField)
        {
            Arguments = "key [operation(GET encoding_offset{encoding offset:integer}|write{[OVERFLOW wrap_sat_fail(WRAP|SAT|FAIL)] write_operation("
                + "SET encoding_offset_value{encoding offset:integer value:integer}|INCRBY encoding_offset_increment{encoding offset:integer increment:integer})})]...",
            Keys = KeyPositions.One("RW access update variable_flags"),
            Group = "bitmap",
            Since = "3.2.0",
            Summary = "Perform arbitrary bitfield integer operations on strings",
            Complexity = "O(N) where N is the length of the resulting value, if it changes.",
            KeyNotes = "This command allows both access and modification of the key",
        },
        new(Function.BitFieldReadOnly, CommandTraits.Fast)
        {
            Arguments = "key [get{GET encoding offset:integer}]...",
            Keys = KeyPositions.One("RO access"),
            Group = "bitmap",
            Since = "6.0.0",
            Summary = "Perform arbitrary bitfield integer operations on strings. Read-only variant of BITFIELD",
            Complexity = "O(1) for each subcommand specified",
        },
        new(Function.BitOp)
        {
            Arguments = "operation(AND|OR|XOR|NOT|DIFF|DIFF1|ANDOR|ONE) destkey:key key...",
            Keys = new KeyPositions(2, -1, 1, "OW update") { OtherAccess = "RO access" },
            Group = "bitmap",
            Since = "2.6.0",
            Summary = "Perform bitwise operations between strings",
            Limits = "the values must total at most 1 GiB",
            Complexity = "O(N)",
        },
        new(Function.BitPos)
        {
            Arguments = "key bit:integer [index{start:integer [end_index{end:integer [index_unit(BYTE|BIT)]}]}]",
            Keys = KeyPositions.One("RO access"),
            Group = "bitmap",
            Since = "2.8.7",
            Summary = "Find the first set or clear bit in a string",
            Complexity = "O(N)",
        },
        new(Function.GetBit, CommandTraits.Fast)
        {
            Arguments = "key offset:integer",
            Keys = KeyPositions.One("RO access"),
            Group = "bitmap",
            Since = "2.2.0",
            Summary = "Returns the bit value at offset in the string value stored at key",
        },
        new(Function.SetBit)
        {
            Arguments = "key offset:integer value:integer",
            Keys = KeyPositions.One("RW access update"),
            Group = "bitmap",
            Since = "2.2.0",
            Summary = "Sets or clears the bit at offset in the string value stored at key",
            Complexity = "O(N) where N is the length of the resulting value.",
        },
    ];
}

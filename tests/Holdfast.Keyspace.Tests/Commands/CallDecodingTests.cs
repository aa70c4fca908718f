using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Collections;

namespace Holdfast.Keyspace.Tests.Commands;

/// <summary>A replica goes through the arguments of a call only once before it runs the call.</summary>
public sealed class CallDecodingTests
{
    private static Command Push => CollectionWorld.Call(Function.RPush, keys: 1, [[1], [2]]);

    [Fact]
    public void The_body_of_a_call_is_found_after_any_optional_fields()
    {
        byte[] expected = [.. Push.Value, .. Push.Slots];
        byte[][] commands =
        [
            Encode(Push),
            Encode(Push with { StampMs = 1 }),
            Encode(Push with { ResultLimit = 9 }),
            Encode(Push with { StampMs = 1, Origin = CommandOrigin.OfSession(1, 2, 1), ResultLimit = 9 }),
            Encode(Push with { StampMs = 1, Origin = CommandOrigin.OfToken("token"u8, 3), ResultLimit = 9 }),
        ];

        Assert.All(commands, command => Assert.Equal(expected, CommandCodec.FieldsOfCall(command).ToArray()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_the_decode_before_applying_validates_the_arguments(bool inBatch)
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Push);
        byte[] damaged = Encode(inBatch ? batch.ToCommand() : Push);
        Assert.True(CommandCodec.TryDecode(damaged, out _, out _));

        // The length of the last argument, which its byte and the key's slot follow.
        damaged[^4]++;

        Assert.True(CommandCodec.TryDecodeOuter(damaged, out _));
        Assert.False(CommandCodec.TryDecode(damaged, out _, out CommandError error));
        Assert.Equal(CommandError.OutOfRange, error);
    }

    private static byte[] Encode(in Command command)
    {
        var output = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, output);
        return output.WrittenSpan.ToArray();
    }
}

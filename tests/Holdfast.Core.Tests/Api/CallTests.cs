using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api.Tests;

public sealed class CallTests
{
    [Fact]
    public void A_body_has_these_bytes_for_ever()
    {
        byte[] body = Body((Function)0x0201, keys: 1, "k", "", "value");
        Assert.Equal("0102" + "00" + "00" + "0100" + "03000000" + "016b" + "00" + "0576616c7565", Convert.ToHexStringLower(body));
    }

    [Fact]
    public void A_result_has_these_bytes_for_ever()
    {
        ArrayBufferWriter<byte> output = new();
        var result = new ResultWriter(output);
        result.Map(1);
        result.Bytes("k"u8);
        result.Array(2);
        result.Integer(-2);
        result.Null();
        Assert.Equal("0401000000" + "02010000006b" + "0302000000" + "01feffffffffffffff" + "00", Convert.ToHexStringLower(output.WrittenSpan));
    }

    [Fact]
    public void Arguments_come_back_in_their_order()
    {
        string[] arguments = ["key", new string('x', 200), "", new string('y', 20_000)];
        byte[] bytes = Body(Function.GetRange, keys: 2, arguments);
        Assert.True(CallBody.TryRead(bytes, out CallBody body));
        Assert.Equal((Function.GetRange, 2, 4), (body.Function, body.KeyCount, body.ArgumentCount));
        ArgumentReader reader = body.Arguments;
        foreach (string argument in arguments)
        {
            Assert.Equal(argument, System.Text.Encoding.ASCII.GetString(reader.Next()));
        }

        Assert.Equal(0, reader.Left);
    }

    [Fact]
    public void What_is_cut_off_or_goes_on_is_no_body()
    {
        byte[] whole = Body(Function.GetRange, keys: 1, "k", "0", "-1");
        for (int length = 0; length < whole.Length; length++)
        {
            Assert.False(CallBody.TryRead(whole.AsSpan(0, length), out _));
        }

        Assert.False(CallBody.TryRead([.. whole, 0], out _));
    }

    [Theory]
    [InlineData("0100" + "01" + "00" + "0100" + "01000000" + "016b")]
    [InlineData("0100" + "00" + "01" + "0100" + "01000000" + "016b")]
    [InlineData("0100" + "00" + "00" + "0000" + "01000000" + "016b")]
    [InlineData("0100" + "00" + "00" + "0200" + "01000000" + "016b")]
    [InlineData("0100" + "00" + "00" + "0100" + "ffffffff" + "016b")]
    [InlineData("0100" + "00" + "00" + "0100" + "01000000" + "ffffffffffffffffff01" + "6b")]
    public void Another_database_no_key_and_impossible_lengths_are_no_body(string hex) =>
        Assert.False(CallBody.TryRead(Convert.FromHexString(hex), out _));

    [Fact]
    public void Damaged_bodies_and_results_are_read_or_refused_and_never_throw()
    {
        ArrayBufferWriter<byte> output = new();
        var result = new ResultWriter(output);
        result.Array(2);
        result.Bytes("value"u8);
        result.Integer(7);
        byte[] body = Body(Function.SetRange, keys: 1, "k", "5", "value");
        var random = new SeededRandom(3);
        for (int i = 0; i < 20_000; i++)
        {
            if (CallBody.TryRead(Damage.Of(body, random), out CallBody read))
            {
                for (ArgumentReader reader = read.Arguments; reader.Left > 0;)
                {
                    reader.Next();
                }
            }

            var results = new ResultReader(Damage.Of(output.WrittenSpan.ToArray(), random));
            while (results.TryRead(out _))
            {
            }
        }
    }

    [Fact]
    public void Every_function_has_a_name_of_its_own()
    {
        IReadOnlyList<Function> functions = FunctionTable.All;
        Assert.Equal(functions.Count, functions.Select(function => function.Row().Name).Distinct().Count());
        Assert.All(functions, function => Assert.Equal(function.Row().IsWrite, function.Operation().IsWrite()));
    }

    [Fact]
    public void An_unknown_function_can_stand_nowhere()
    {
        Request request = new() { Operation = Operation.Query, Key = "k"u8, Value = Body((Function)60_000, keys: 1, "k") };
        Assert.False(request.Row().IsRequest || request.Row().IsOfBatch);
    }

    private static byte[] Body(Function function, int keys, params string[] arguments)
    {
        byte[][] encoded = [.. arguments.Select(System.Text.Encoding.ASCII.GetBytes)];
        byte[] body = new byte[CallBody.HeaderBytes + encoded.Sum(argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, function, keys, arguments.Length);
        foreach (byte[] argument in encoded)
        {
            writer.Add(argument);
        }

        return body;
    }
}

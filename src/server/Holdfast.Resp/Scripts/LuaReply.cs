using System.Buffers;
using Holdfast.Buffers;
using Holdfast.Lua;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Scripts;

/// <summary>Writes what a script gives as the reply to its caller.</summary>
/// <param name="writer">The caller's.</param>
/// <param name="keepsBooleans">Whether the script works with RESP3: else true is 1, and false is nothing.</param>
/// <param name="output">What the writer writes to.</param>
/// <param name="budget">Limits the reply: a small table that holds the same table or string many times makes a huge one.</param>
internal struct LuaReply(RespWriter writer, bool keepsBooleans, ChunkedBuffer output, ScriptBudget budget)
{
    /// <summary>A table at this depth becomes an error.</summary>
    public const int MaxDepth = 200;

    private const int MeasuredFromBytes = 256 * 1024;
    private const int ChargeEveryBytes = 16 * 1024;
    private const int ChargedPlaces = 64;

    private long _chargedBytes;
    private LuaValue _unmeasured;

    /// <summary>Writes a value.</summary>
    /// <exception cref="ScriptLimitException">The reply is too long.</exception>
    public void Write(in LuaValue value)
    {
        _unmeasured = value;
        Write(value, depth: 0);
        Charge();
    }

    private void Charge()
    {
        budget.ChargeOutput(output.Length - _chargedBytes);
        _chargedBytes = output.Length;
    }

    private void Write(in LuaValue value, int depth)
    {
        if (output.Length - _chargedBytes >= ChargeEveryBytes)
        {
            Charge();
            if (_chargedBytes >= MeasuredFromBytes && !_unmeasured.IsNil)
            {
                new ReplySize(budget).Add(_unmeasured, depth: 0);
                _unmeasured = default;
            }
        }

        switch (value.Type)
        {
            case LuaType.String:
                WriteString(value);
                break;
            case LuaType.Number:
                writer.Integer(value.Number is >= long.MinValue and < long.MaxValue ? (long)value.Number : long.MinValue);
                break;
            case LuaType.Boolean when keepsBooleans:
                writer.Boolean(value.IsTrue);
                break;
            case LuaType.Boolean when value.IsTrue:
                writer.Integer(1);
                break;
            case LuaType.Table when depth < MaxDepth:
                Write(value.Table!, value, depth);
                break;
            case LuaType.Table:
                writer.Error("ERR reached lua stack limit"u8);
                break;
            default:
                writer.Null();
                break;
        }
    }

    private void Write(LuaTable table, in LuaValue value, int depth)
    {
        if (value["err"u8] is { Type: LuaType.String } error)
        {
            writer.Error(error.Bytes);
        }
        else if (value["ok"u8] is { Type: LuaType.String } status)
        {
            writer.Simple(status.Bytes);
        }
        else if (value["double"u8] is { Type: LuaType.Number } number)
        {
            writer.Double(number.Number);
        }
        else if (value["big_number"u8] is { Type: LuaType.String } digits)
        {
            writer.BigNumber(digits.Bytes);
        }
        else if (value["map"u8].Table is { } map)
        {
            WritePairs(map, depth, isMap: true);
        }
        else if (value["set"u8].Table is { } set)
        {
            WritePairs(set, depth, isMap: false);
        }
        else if (value["verbatim_string"u8] is { Type: LuaType.Table } verbatim && verbatim["string"u8].Type == LuaType.String)
        {
            WriteString(verbatim["string"u8]);
        }
        else
        {
            int count = 0;
            while (!table[count + 1].IsNil)
            {
                count++;
            }

            ChargeWalk(count);
            writer.Array(count);
            for (int i = 1; i <= count; i++)
            {
                Write(table[i], depth + 1);
            }
        }
    }

    private readonly void WriteString(in LuaValue text)
    {
        if (text.Bytes.Length < ChunkedBuffer.ChunkBytes)
        {
            writer.Bulk(text.Bytes);
            return;
        }

        writer.BeginBulk(text.Bytes.Length);
        output.Keep(text.Memory);
        output.Write("\r\n"u8);
    }

    private readonly void ChargeWalk(int places)
    {
        if (places > ChargedPlaces)
        {
            budget.Charge(places);
        }
    }

    private void WritePairs(LuaTable table, int depth, bool isMap)
    {
        ChargeWalk(table.Capacity);
        int count = 0;
        for (int at = 0; table.TryNext(ref at, out _, out _);)
        {
            count++;
        }

        if (isMap)
        {
            writer.Map(count);
        }
        else
        {
            writer.Set(count);
        }

        for (int at = 0; table.TryNext(ref at, out LuaValue key, out LuaValue value);)
        {
            Write(key, depth + 1);
            if (isMap)
            {
                Write(value, depth + 1);
            }
        }
    }
}

using Holdfast.Lua;

namespace Holdfast.Resp.Scripts;

/// <summary>
/// Finds a lower bound for the length of what <see cref="LuaReply"/> writes. A large table that occurs many times is visited once for each
/// depth, so a reply of exponential size is refused without building it.
/// </summary>
internal sealed class ReplySize(ScriptBudget budget)
{
    private const int MinValueBytes = 3;
    private const int MinRememberedBytes = 1024;
    private const int ChargedValues = 4096;

    private readonly Dictionary<(LuaTable Table, int Depth), long> _known = [];
    private long _bytes;
    private int _values;

    /// <summary>Adds a value.</summary>
    /// <exception cref="ScriptLimitException">The reply would be too long.</exception>
    public void Add(in LuaValue value, int depth)
    {
        if (++_values % ChargedValues == 0)
        {
            budget.Charge(ChargedValues);
        }

        _bytes += MinValueBytes + (value.Type == LuaType.String ? value.Bytes.Length : 0);
        if (value.Table is { } table && depth < LuaReply.MaxDepth)
        {
            long before = _bytes;
            if (_known.TryGetValue((table, depth), out long known))
            {
                _bytes += known;
            }
            else
            {
                AddContent(table, value, depth);
                if (_bytes - before >= MinRememberedBytes)
                {
                    _known[(table, depth)] = _bytes - before;
                }
            }
        }

        budget.RequireOutputFits(_bytes);
    }

    private void AddContent(LuaTable table, in LuaValue value, int depth)
    {
        if (value["err"u8].Type == LuaType.String || value["ok"u8].Type == LuaType.String || value["double"u8].Type == LuaType.Number
            || value["big_number"u8].Type == LuaType.String)
        {
            return;
        }

        LuaTable? map = value["map"u8].Table;
        if ((map ?? value["set"u8].Table) is { } pairs)
        {
            budget.Charge(pairs.Capacity);
            for (int at = 0; pairs.TryNext(ref at, out LuaValue key, out LuaValue item);)
            {
                Add(key, depth + 1);
                if (map is not null)
                {
                    Add(item, depth + 1);
                }
            }
        }
        else if (value["verbatim_string"u8].Type != LuaType.Table)
        {
            for (int i = 1; table[i] is { IsNil: false } item; i++)
            {
                Add(item, depth + 1);
            }
        }
    }
}

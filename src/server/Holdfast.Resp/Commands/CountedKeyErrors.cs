using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>Redis has several sets of messages for a wrong numkeys argument.</summary>
internal enum KeyCountErrors : byte
{
    /// <summary>Those of LMPOP.</summary>
    Pops,

    /// <summary>Those of SINTERCARD.</summary>
    Sets,

    /// <summary>Those of ZUNION.</summary>
    SortedSets,

    /// <summary>Those of MSETEX.</summary>
    Pairs,
}

/// <summary>What Redis says of a command that says wrongly how many keys it has.</summary>
internal static class CountedKeyErrors
{
    /// <summary>The error; null when there is none.</summary>
    public static string? Find(CommandSpec spec, in RespCommand command)
    {
        bool isNumber = IntegerText.TryParse(command[spec.Keys.CountAt], out long count);
        int left = command.Count - spec.Keys.CountAt - 1;
        if (spec.KeyCountErrors == KeyCountErrors.SortedSets)
        {
            return !isNumber ? "ERR value is not an integer or out of range"
                : count < 1 ? $"ERR at least 1 input key is needed for '{spec.Name}' command"
                : count > left ? "ERR syntax error"
                : null;
        }

        if (spec.KeyCountErrors == KeyCountErrors.Pairs)
        {
            return !isNumber || count is < 1 or > int.MaxValue ? "ERR invalid numkeys value"
                : count > left / 2 ? "ERR wrong number of key-value pairs"
                : null;
        }

        bool isOfSets = spec.KeyCountErrors == KeyCountErrors.Sets;
        return !isNumber || count < 1 ? "ERR numkeys should be greater than 0"
            : isOfSets && count > left ? "ERR Number of keys can't be greater than number of args"
            : !isOfSets && count >= left ? "ERR syntax error"
            : null;
    }
}

using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp;

/// <summary>A command whose keys have their whole names, with that of their database: what carries it out knows nothing of databases.</summary>
internal sealed class NamedKeys(SessionContext context)
{
    private const int KeptBytes = 1024;
    private const int KeptArguments = 128;

    private byte[] _bytes = [];
    private ArgumentRange[] _arguments = [];

    /// <summary>Prefixes a command's keys with their database. The result is valid until the next call.</summary>
    public RespCommand Qualify(CommandSpec? spec, in RespCommand given, int database)
    {
        if (spec is not { Keys.First: > 0 } || !spec.TakesCount(given.Count))
        {
            return given;
        }

        int other = spec.HasTargetDatabase ? BatchCommands.DatabaseOfCopy(given) ?? database : database;

        // Shard channels have key positions for routing, but belong to no database.
        return (database + other == 0 && (spec.RunsScript || AreStoredAsGiven(spec, given))) || !spec.Keys.AreKeys
            ? given
            : Of(spec, given, database, other);
    }

    /// <summary>Whether no key of a command in database 0 is empty or too long.</summary>
    public static bool AreStoredAsGiven(CommandSpec spec, in RespCommand given)
    {
        KeyArguments keys = spec.Keys.In(given);
        for (int i = 0; i < keys.Count; i++)
        {
            if (given[keys[i]].Length is 0 or > Limits.MaxKeyBytes)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The command with whole names, good until the next call.</summary>
    /// <param name="spec">Its row.</param>
    /// <param name="given">The command as it came.</param>
    /// <param name="database">The client's database.</param>
    /// <param name="otherDatabase">That of the keys after the first.</param>
    public RespCommand Of(CommandSpec spec, in RespCommand given, int database, int otherDatabase)
    {
        KeyArguments keys = spec.Keys.In(given);
        Reserve(given, (long)keys.Count * KeyDatabase.EmptyKey.Length);
        int written = 0;
        for (int i = 0; i < given.Count; i++)
        {
            ReadOnlySpan<byte> name = given[i];
            ReadOnlySpan<byte> prefix = default;
            if (keys.Has(i))
            {
                int own = i == keys.First ? database : otherDatabase;
                prefix = KeyDatabase.PrefixFor(own, name);
                if (prefix.Length + name.Length > Limits.MaxKeyBytes && NeverCreates(spec, isFirst: i == keys.First))
                {
                    prefix = default;
                    name = AbsentKey.For(name, context.Server.Routes);
                }
            }

            prefix.CopyTo(_bytes.AsSpan(written));
            name.CopyTo(_bytes.AsSpan(written + prefix.Length));
            _arguments[i] = new ArgumentRange(written, prefix.Length + name.Length);
            written += prefix.Length + name.Length;
        }

        return new RespCommand(_bytes.AsSpan(0, written), _arguments.AsSpan(0, given.Count));
    }

    /// <summary>Gives the memory of a long command back.</summary>
    public void Trim()
    {
        if (_bytes.Length > KeptBytes)
        {
            BufferPool.Return(_bytes);
            _bytes = [];
        }

        _arguments = _arguments.Length > KeptArguments ? [] : _arguments;
    }

    // Redis marks the keys that a command may add data to. A script must see its keys as they were given.
    private static bool NeverCreates(CommandSpec spec, bool isFirst)
    {
        string[] flags = (isFirst ? spec.Keys.Access : spec.Keys.OtherAccess ?? spec.Keys.Access).Split(' ');
        return !spec.RunsScript && !flags.Any(static flag => flag is "OW" or "insert" or "update");
    }

    private void Reserve(in RespCommand given, long more)
    {
        for (int i = 0; i < given.Count; i++)
        {
            more += given[i].Length;
        }

        if (_bytes.Length < more)
        {
            if (_bytes.Length > 0)
            {
                BufferPool.Return(_bytes);
            }

            _bytes = BufferPool.Rent(checked((int)more));
        }

        if (_arguments.Length < given.Count)
        {
            _arguments = new ArgumentRange[given.Count];
        }
    }
}

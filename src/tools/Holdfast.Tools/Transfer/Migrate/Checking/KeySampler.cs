using System.Globalization;
using System.Runtime.CompilerServices;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Checking;

/// <summary>A key of the old server, as far as it could be looked at.</summary>
/// <param name="Database">The number of its database.</param>
/// <param name="Name">Its name.</param>
/// <param name="Type">What it holds, as TYPE says.</param>
/// <param name="Length">How many elements it has, or bytes if it is a string.</param>
/// <param name="Bytes">What its value takes: of a string its own bytes, of all else what the old server estimates.</param>
/// <param name="LeftMs">When it expires, in ms from now on; negative for never.</param>
internal sealed record SampledKey(int Database, byte[] Name, string Type, long Length, long Bytes, long LeftMs);

/// <summary>Looks at some of the old server's keys: the first that SCAN gives, which are in no order.</summary>
/// <param name="server">The old server.</param>
internal sealed class KeySampler(RedisLink server)
{
    /// <summary>A page this long takes the old server less than a millisecond.</summary>
    private const int PageKeys = 500;

    /// <summary>Why some keys were not seen; null when all were.</summary>
    public string? KeysRefused { get; private set; }

    /// <summary>Why the size of some is not known; null when it is.</summary>
    public string? SizesRefused { get; private set; }

    /// <summary>Takes keys of each database by its share, and some of the smallest, too.</summary>
    public async IAsyncEnumerable<SampledKey> TakeAsync(IReadOnlyList<DatabaseSize> databases, long most, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        long all = databases.Sum(database => database.Keys);
        foreach (DatabaseSize database in databases)
        {
            long left = most >= all ? long.MaxValue : Math.Max(PageKeys, (long)((double)most * database.Keys / all));
            if (databases.Count > 1 && (await server.CallAsync(["SELECT", database.Database], cancellationToken)) is { IsError: true } closed)
            {
                KeysRefused ??= OldServerSurvey.Refusal("SELECT", closed);
                continue;
            }

            string cursor = "0";
            do
            {
                RedisReply page = await server.CallAsync(["SCAN", cursor, "COUNT", PageKeys], cancellationToken);
                if (page.IsError)
                {
                    KeysRefused ??= OldServerSurvey.Refusal("SCAN", page);
                    break;
                }

                byte[][] names = [.. page.Items[1].Items.Select(name => name.Bytes!).Take((int)Math.Min(left, int.MaxValue))];
                foreach (SampledKey key in await LookAsync(database.Database, names, cancellationToken))
                {
                    yield return key;
                }

                left -= names.Length;
                cursor = page.Items[0].Text!;
            }
            while (cursor != "0" && left > 0);
        }
    }

    private async Task<IReadOnlyList<SampledKey>> LookAsync(int database, byte[][] names, CancellationToken cancellationToken)
    {
        foreach (byte[] name in names)
        {
            server.Add("TYPE", name);
            server.Add("PTTL", name);
        }

        await server.SendAsync(cancellationToken);
        var keys = new List<SampledKey>();
        foreach (byte[] name in names)
        {
            RedisReply type = await server.ReadAsync(cancellationToken);
            RedisReply left = await server.ReadAsync(cancellationToken);
            if (type.IsError || left.IsError)
            {
                KeysRefused ??= OldServerSurvey.Refusal(type.IsError ? "TYPE" : "PTTL", type.IsError ? type : left);
            }

            if (!type.IsError && type.Text != "none")
            {
                keys.Add(new SampledKey(database, name, type.Text!, 0, 0, left.IsError ? -1 : left.Number));
            }
        }

        return await MeasureAsync(keys, cancellationToken);
    }

    private async Task<IReadOnlyList<SampledKey>> MeasureAsync(List<SampledKey> keys, CancellationToken cancellationToken)
    {
        foreach (SampledKey key in keys)
        {
            if (TypeTable.Find(key.Type)?.LengthCommand is { } length)
            {
                server.Add(length, key.Name);
            }

            if (key.Type != "string")
            {
                server.Add("MEMORY", "USAGE", key.Name);
            }
        }

        await server.SendAsync(cancellationToken);
        for (int i = 0; i < keys.Count; i++)
        {
            long length = TypeTable.Find(keys[i].Type)?.LengthCommand is { } command
                ? await ReadNumberAsync(command, cancellationToken)
                : 0;
            keys[i] = keys[i] with { Length = length, Bytes = keys[i].Type == "string" ? length : await ReadNumberAsync("MEMORY USAGE", cancellationToken) };
        }

        return keys;
    }

    // The key may have gone meanwhile, or hold something else.
    private async Task<long> ReadNumberAsync(string command, CancellationToken cancellationToken)
    {
        RedisReply reply = await server.ReadAsync(cancellationToken);
        if (reply.IsError && !reply.Text!.StartsWith("WRONGTYPE", StringComparison.Ordinal))
        {
            SizesRefused ??= OldServerSurvey.Refusal(command, reply);
        }

        return !reply.IsError && long.TryParse(reply.Bytes, CultureInfo.InvariantCulture, out long number) ? number : 0;
    }
}

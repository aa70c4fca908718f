using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files.Commands;

/// <summary>Commands that are carried out as one change: in a script, those of one database.</summary>
internal sealed class CommandBatch
{
    /// <summary>A transaction has at most 10,000 operations, and MSET has several.</summary>
    private const int MostCommands = 500;

    private const long MostBytes = 1024 * 1024;

    private readonly List<FileCommand> _commands = [];
    private long _bytes;

    public IReadOnlyList<FileCommand> Commands => _commands;

    private int Database => _commands[0].Database;

    /// <summary>Puts commands into batches. Those above a line that can't be read come before its exception.</summary>
    public static async IAsyncEnumerable<CommandBatch> AllAsync(IAsyncEnumerable<FileCommand> commands, bool mixesDatabases)
    {
        var batch = new CommandBatch();
        BadLineException? bad = null;
        await using IAsyncEnumerator<FileCommand> source = commands.GetAsyncEnumerator();
        while (await HasNextAsync())
        {
            if (!batch.TryAdd(source.Current, mixesDatabases))
            {
                yield return batch;
                batch = new CommandBatch();
                batch.TryAdd(source.Current, mixesDatabases);
            }
        }

        if (batch.Commands.Count > 0)
        {
            yield return batch;
        }

        if (bad is not null)
        {
            throw bad;
        }

        async ValueTask<bool> HasNextAsync()
        {
            try
            {
                return await source.MoveNextAsync();
            }
            catch (BadLineException exception)
            {
                bad = exception;
                return false;
            }
        }
    }

    /// <summary>
    /// How many commands from <paramref name="start"/> on can run without splitting a transaction of the file: at most
    /// <paramref name="maxCount"/>, but at least the first command or transaction.
    /// </summary>
    public int CountWhole(int start, int maxCount)
    {
        int last = maxCount == 0 ? -1 : _commands.FindLastIndex(start + maxCount - 1, maxCount, static command => !command.IsContinued);
        return (last >= 0 ? last : _commands.FindIndex(start, static command => !command.IsContinued)) + 1 - start;
    }

    /// <summary>Adds a command, if the batch still takes it.</summary>
    private bool TryAdd(FileCommand command, bool mixesDatabases)
    {
        bool fits = _commands.Count == 0 || _commands[^1].IsContinued
            || (_commands.Count < MostCommands && _bytes + command.Bytes <= MostBytes && (mixesDatabases || command.Database == Database));
        if (fits)
        {
            _commands.Add(command);
            _bytes += command.Bytes;
        }

        return fits;
    }
}

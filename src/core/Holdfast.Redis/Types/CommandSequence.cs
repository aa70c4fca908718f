using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>Collects the Redis commands that repeat the changes of one key on another server. Not thread-safe.</summary>
/// <param name="key">The key's name.</param>
/// <param name="target">What the other server supports.</param>
/// <param name="uniqueWord">A word that is no element and no name in the key.</param>
/// <param name="emit">Receives each finished command.</param>
public sealed class CommandSequence(RedisWord key, TargetFeatures target, RedisWord uniqueWord, Action<RedisWord[]> emit)
{
    private const int MaxCommandBytes = 1 << 20;

    // A command that takes more elements, as long as they are added in the same way.
    private readonly List<RedisWord> _open = [];
    private string _openName = "";
    private long _openBytes;
    private int _emitted;

    /// <summary>Commands that a type delays, in order to merge them with those of later steps.</summary>
    internal interface IHeldCommands
    {
        void End();
    }

    /// <summary>The number of words after which <see cref="Extend"/> starts another command.</summary>
    public int MaxWords { get; init; } = 1_000;

    /// <summary>The number of elements that the key has before the next step. Only lists need it.</summary>
    public long Elements { get; set; }

    /// <summary>Whether copying the whole value would be cheaper. A stream needs a command for each entry even then.</summary>
    public bool IsLong => _emitted > (Held is null ? 1_000 : 4_000);

    internal RedisWord Key => key;

    internal TargetFeatures Target => target;

    internal RedisWord UniqueWord => uniqueWord;

    internal IHeldCommands? Held { get; set; }

    /// <summary>Adds the commands for a log. False if a step has none, or if they are too many.</summary>
    /// <param name="log">The log.</param>
    /// <param name="isPart">Whether the log is a part of a whole value, whose earlier parts were added before.</param>
    public bool TryAddLog(ReadOnlySpan<byte> log, bool isPart)
    {
        var reader = new EditReader(log);
        while (reader.TryRead(out EditItem item))
        {
            bool isDone = item.Step switch
            {
                EditStep.Enlarge => true,
                EditStep.Resume => isPart,
                EditStep.Clear => Delete(),
                _ => reader.Type.Collection().TryAddCommands(item, this),
            };
            if (!isDone || (IsLong && !isPart))
            {
                return false;
            }
        }

        return !reader.Failed;
    }

    /// <summary>Removes the key. Like the other methods that add a command, it returns true.</summary>
    public bool Delete()
    {
        Elements = 0;
        return Add("DEL");
    }

    /// <summary>Adds a command with the arguments that follow the key.</summary>
    public bool Add(string name, params ReadOnlySpan<RedisWord> arguments)
    {
        Flush();
        Emit([name, key, .. arguments]);
        return true;
    }

    /// <summary>Emits the commands that are still open.</summary>
    public void Flush()
    {
        Held?.End();
        Held = null;
        if (_open.Count > 0)
        {
            Emit([.. _open]);
            _open.Clear();
            (_openName, _openBytes) = ("", 0);
        }
    }

    /// <summary>As <see cref="Add"/>, but appends the arguments to the previous command if that has the same name.</summary>
    internal bool Extend(string name, params ReadOnlySpan<RedisWord> arguments)
    {
        if (name != _openName || _open.Count >= MaxWords || _openBytes >= MaxCommandBytes)
        {
            Flush();
            _openName = name;
            _open.AddRange(name, key);
        }

        foreach (RedisWord word in arguments)
        {
            _open.Add(word);
            _openBytes += word.Bytes.Length;
        }

        return true;
    }

    internal void Emit(RedisWord[] command)
    {
        _emitted++;
        emit(command);
    }
}

namespace Holdfast.Resp.Protocol;

/// <summary>Where an argument's bytes stand in their source.</summary>
internal readonly record struct ArgumentRange(int Offset, int Length);

/// <summary>A whole command, read in place: its name and its arguments.</summary>
internal readonly ref struct RespCommand(ReadOnlySpan<byte> source, ReadOnlySpan<ArgumentRange> arguments)
{
    private readonly ReadOnlySpan<byte> _source = source;
    private readonly ReadOnlySpan<ArgumentRange> _arguments = arguments;

    /// <summary>The number of arguments, the command's name included.</summary>
    public int Count => _arguments.Length;

    /// <summary>The command that its arguments from one on are.</summary>
    public RespCommand From(int index) => new(_source, _arguments[index..]);

    /// <summary>Copies of the arguments from one up to another, which is not among them.</summary>
    public byte[][] Copy(int first, int end)
    {
        byte[][] copies = new byte[end - first][];
        for (int i = first; i < end; i++)
        {
            copies[i - first] = this[i].ToArray();
        }

        return copies;
    }

    /// <summary>About how many bytes it came in.</summary>
    public int Bytes => _arguments[^1].Offset + _arguments[^1].Length - _arguments[0].Offset;

    /// <summary>An argument; the command's name is number 0.</summary>
    public ReadOnlySpan<byte> this[int index] => _source.Slice(_arguments[index].Offset, _arguments[index].Length);
}

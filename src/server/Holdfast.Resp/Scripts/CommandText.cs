using System.Buffers;
using Holdfast.Buffers;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Scripts;

/// <summary>The arguments of a command that a script calls. Used again for the next one.</summary>
internal sealed class CommandText
{
    private ArrayBufferWriter<byte> _bytes = new(256);
    private ArgumentRange[] _arguments = new ArgumentRange[16];

    /// <summary>How many arguments it has, its name included.</summary>
    public int Count { get; private set; }

    /// <summary>The command, good until the next one begins.</summary>
    public RespCommand Command => new(_bytes.WrittenSpan, _arguments.AsSpan(0, Count));

    /// <summary>Begins a command of so many arguments and at most so many bytes.</summary>
    public void Begin(int count, int bytes)
    {
        Scratch.ReleaseIfLarge(ref _bytes);
        _bytes.ResetWrittenCount();
        _ = _bytes.GetSpan(bytes);
        Count = 0;
        _arguments = _arguments.Length < count ? new ArgumentRange[count] : _arguments;
    }

    /// <summary>Drops the memory of a large command.</summary>
    public void End() => Scratch.ReleaseIfLarge(ref _bytes);

    /// <summary>Adds an argument.</summary>
    public void Add(ReadOnlySpan<byte> argument)
    {
        _arguments[Count++] = new ArgumentRange(_bytes.WrittenCount, argument.Length);
        _bytes.Write(argument);
    }
}

using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Transactions;

/// <summary>A queued command as it came, to be carried out when EXEC runs.</summary>
internal sealed class KeptCommand
{
    private readonly byte[] _bytes;
    private readonly ArgumentRange[] _arguments;

    /// <summary>Keeps a copy of a command.</summary>
    public KeptCommand(CommandSpec spec, in RespCommand command)
    {
        Spec = spec;
        _arguments = new ArgumentRange[command.Count];
        int length = 0;
        for (int i = 0; i < command.Count; i++)
        {
            _arguments[i] = new ArgumentRange(length, command[i].Length);
            length += command[i].Length;
        }

        _bytes = new byte[length];
        for (int i = 0; i < command.Count; i++)
        {
            command[i].CopyTo(_bytes.AsSpan(_arguments[i].Offset));
        }
    }

    /// <summary>Its row.</summary>
    public CommandSpec Spec { get; }

    /// <summary>The command.</summary>
    public RespCommand Command => new(_bytes, _arguments);

    /// <summary>The bytes of its arguments.</summary>
    public int Bytes => _bytes.Length;
}

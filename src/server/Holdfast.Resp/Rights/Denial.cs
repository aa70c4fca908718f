using System.Text;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Rights;

/// <summary>What a denied command lacks, in the order in which it is checked.</summary>
internal enum DenialKind
{
    /// <summary>The permission for the command.</summary>
    Command,

    /// <summary>The permission for a key.</summary>
    Key,

    /// <summary>The permission for a channel.</summary>
    Channel,
}

/// <summary>Why a command is denied.</summary>
/// <param name="Kind">What it lacks.</param>
/// <param name="Argument">The index of the key or channel; 0 for the command, or for all keys.</param>
internal readonly record struct Denial(DenialKind Kind, int Argument)
{
    /// <summary>The key or channel, for people.</summary>
    public string NameIn(in RespCommand command) => Argument == 0 ? "all keys" : Encoding.UTF8.GetString(command[Argument]);
}

using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Below <see cref="FeatureLevels.CheckedCommands"/>, a leader could commit a command behind the leftovers of a failed one. No replica
/// could apply that entry, so neither command was acknowledged, and both may be dropped.
/// </summary>
public static class DamagedCommands
{
    private const int MaxFinishBytes = 256;

    private static readonly byte[] NoEffect = EncodeNoEffect();

    /// <summary>The command that a replica at this level applies for a logged one.</summary>
    public static ReadOnlyMemory<byte> Repair(ReadOnlyMemory<byte> command, uint level)
    {
        if (new ReplayRules(level).HasCheckedCommands || CommandCodec.TryDecode(command.Span, out _, out _))
        {
            return command;
        }

        // A finish is kept, because the leader may have proposed writes behind it to the keys that it unlocks.
        for (int start = Math.Max(1, command.Length - MaxFinishBytes); start < command.Length; start++)
        {
            if (CommandCodec.TryDecode(command.Span[start..], out Command last, out _) && last.Kind == CommandKind.Finish)
            {
                return command[start..];
            }
        }

        return NoEffect;
    }

    // Without a timestamp, an advance only removes a key that has already expired.
    private static byte[] EncodeNoEffect()
    {
        Command advance = Command.Advance(0, 1);
        byte[] encoded = new byte[CommandCodec.SizeOf(advance)];
        CommandCodec.Encode(advance, encoded);
        return encoded;
    }
}

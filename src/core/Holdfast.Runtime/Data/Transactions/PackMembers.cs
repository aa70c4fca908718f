using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Encodes a <see cref="PipelinePack"/> as <see cref="RoundMember"/>s, so that watchers see its requests separately.</summary>
internal static class PackMembers
{
    /// <summary>Writes an empty member with the pack's identity, and a continuation for each run of operations with one id.</summary>
    public static void Write(scoped RoundMember pack, ReadOnlySpan<byte> operations, int maxBatches, IBufferWriter<byte> output)
    {
        var run = new RoundMember { Continues = true, IsSequential = pack.IsSequential };
        pack.Operations = 0;
        pack.Write(output);
        while (MergeRules.TryTake(ref operations, out Request operation))
        {
            // A native client chooses these ids, and must not reach the numbers of other members.
            ushort index = (ushort)(pack.Index + Math.Min(operation.Id, (ulong)maxBatches));
            if (run.Operations > 0 && run.Index != index)
            {
                run.Write(output);
                run.Operations = 0;
            }

            (run.Index, run.StandsAlone) = (index, operation.Id == 0);
            run.Operations++;
        }

        if (run.Operations > 0)
        {
            run.Write(output);
        }
    }
}

using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>The partition whose leader sends a commit's message or loss notice, and the term of that commit; default for others.</summary>
internal readonly record struct MessageOrigin(PartitionId Partition, Term Term)
{
    public bool IsNone => Term.Value == 0;

    public static MessageOrigin Of(in Request message) => new(message.Partition, new Term(message.Revision.Value));

    public void Stamp(ref Request message) => (message.Partition, message.Revision) = (Partition, new Revision(Term.Value));
}

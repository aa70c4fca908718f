using System.Buffers;

namespace Holdfast.Api;

/// <summary>
/// The calls that replace a space as a whole. Each one raises the revision and compacts everything before it, so that clients
/// notice the change and list again.
/// </summary>
public static class SpaceAdminCalls
{
    /// <summary>
    /// By how much the revision rises. It is meant to exceed all revisions that were acknowledged and then lost. Part of what the log
    /// means: never changes.
    /// </summary>
    public const long RevisionBump = 1_000_000_000;

    /// <summary>Applies an <see cref="EditLog"/> of a space to a draft. Only the first call creates the draft.</summary>
    public static SpaceCall<bool> Load(SpaceDraft draft, bool isFirst, ReadOnlyMemory<byte> log) =>
        Create([draft.Key], Function.SpaceLoad, output =>
        {
            output.Flag(isFirst);
            output.Bytes(log.Span);
        });

    /// <summary>Adds leases and keys to a draft. A key's lease must be in this call or an earlier one. Known keys are skipped.</summary>
    public static SpaceCall<bool> Import(SpaceDraft draft, bool isFirst, IEnumerable<SpaceLease> leases, IEnumerable<SpaceKeyValue> keys) =>
        Create([draft.Key], Function.SpaceImport, output =>
        {
            output.Flag(isFirst);
            foreach (SpaceLease lease in leases)
            {
                output.Flag(true);
                output.Number(lease.Id);
                output.Number(lease.Seconds);
            }

            output.Flag(false);
            foreach (SpaceKeyValue item in keys)
            {
                output.Flag(true);
                output.Bytes(item.Key.Span);
                output.Bytes(item.Value.Span);
                output.Number(item.CreateRevision);
                output.Number(item.ModRevision);
                output.Number(item.Version);
                output.Number(item.Lease);
            }

            output.Flag(false);
        });

    /// <summary>Replaces a space by its draft, and restarts the leases.</summary>
    /// <param name="draft">The draft.</param>
    /// <param name="replaces">If false, a space with keys or leases stays, with <see cref="FaultCode.ConditionFailed"/>.</param>
    /// <param name="sourceRevision">
    /// For an import, the last revision of the source, directly after which an unused space continues. Zero for a restore.
    /// </param>
    public static SpaceCall<bool> Publish(SpaceDraft draft, bool replaces, long sourceRevision = 0) =>
        Create([draft.Space.Key, draft.Key], Function.SpacePublish, output =>
        {
            output.Flag(replaces);
            output.Number(sourceRevision);
        });

    /// <summary>Frees a draft, if it exists. Below feature level 18 this is refused, and the draft has to expire.</summary>
    public static SpaceCall<bool> Discard(SpaceDraft draft) => Create([draft.Key], Function.SpaceRemove, static _ => { });

    /// <summary>Keeps the keys of a space, and otherwise treats it as restored. It is for a space that may have lost writes.</summary>
    public static SpaceCall<bool> Bump(SpaceName space) => Create([space.Key], Function.SpaceBump, static _ => { });

    /// <summary>Gives all leases their full time again, and changes nothing else. It needs feature level 19.</summary>
    public static SpaceCall<bool> RestartLeases(SpaceName space) =>
        Create([space.Key], Function.SpaceBump, static output => output.Flag(true));

    /// <summary>Removes all keys, history and leases. Only the raised revision stays, for the next use of the name.</summary>
    public static SpaceCall<bool> Remove(SpaceName space) => Create([space.Key], Function.SpaceRemove, static _ => { });

    private static SpaceCall<bool> Create(ReadOnlySpan<ReadOnlyMemory<byte>> keys, Function function, Action<SpaceEncoder> write)
    {
        var argument = new ArrayBufferWriter<byte>();
        write(new SpaceEncoder(argument));
        return new SpaceCall<bool>(keys, function, argument.WrittenSpan, static _ => true);
    }
}

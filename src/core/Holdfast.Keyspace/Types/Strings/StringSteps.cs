using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// Records in the history of a scratch keyspace what is written into a long string, so that a script can commit just those bytes. The
/// change is an <see cref="EditLog"/> with an <see cref="EditStep.Set"/> for each write, or without steps for a new deadline.
/// </summary>
internal sealed class StringSteps(ChangeHistory history)
{
    private readonly ArrayBufferWriter<byte> _log = new();

    public void Add(int offset, ReadOnlySpan<byte> bytes) =>
        EditLog.Add(new EditItem { Step = EditStep.Set, Index = offset, Value = bytes }, Log());

    /// <summary>Adds the steps since the last call to the history, as the change that gave a record its revision.</summary>
    public void Commit(Record record, ulong timeMs)
    {
        history.AddEdit(record, Log().WrittenSpan, timeMs);
        _log.ResetWrittenCount();
    }

    private ArrayBufferWriter<byte> Log()
    {
        if (_log.WrittenCount == 0)
        {
            EditLog.Begin(KeyType.String, _log);
        }

        return _log;
    }
}

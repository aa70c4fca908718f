using Holdfast.Api;

namespace Holdfast.Resp.PubSub;

/// <summary>Infers the events of a stream from its change. Deliveries and acknowledgements have none.</summary>
internal static class StreamEvents
{
    /// <summary>The names of the events in a stream's <see cref="EditLog"/>, each once.</summary>
    public static List<KeyEvent> Of(ReadOnlySpan<byte> log)
    {
        List<KeyEvent> names = [];
        KeyEvent? ofPosition = null;
        int steps = 0;
        for (var reader = new EditReader(log); reader.TryRead(out EditItem step); steps++)
        {
            StreamPart part = StreamItem.TryRead(step, out StreamItem item) ? item.Part : StreamPart.None;
            ofPosition = (part, step.Step) switch
            {
                (StreamPart.Counters, EditStep.Put) => KeyEvent.XSetId,
                (StreamPart.Group, EditStep.Put) => KeyEvent.XGroupSetId,
                _ => null,
            };
            if (NameOf(part, step.Step) is { } name && !names.Contains(name))
            {
                names.Add(name);
            }
        }

        // Adding and reading move positions too, but never alone.
        return steps == 1 && ofPosition is { } position ? [position] : names;
    }

    private static KeyEvent? NameOf(StreamPart part, EditStep step) => (part, step) switch
    {
        (StreamPart.Entry, EditStep.Add) => KeyEvent.XAdd,
        (StreamPart.Entry, EditStep.Take) => KeyEvent.XDel,
        (StreamPart.Entry, EditStep.Trim) => KeyEvent.XTrim,
        (StreamPart.Group, EditStep.Add) => KeyEvent.XGroupCreate,
        (StreamPart.Group, EditStep.Take) => KeyEvent.XGroupDestroy,
        (StreamPart.Consumer, EditStep.Add) => KeyEvent.XGroupCreateConsumer,
        (StreamPart.Consumer, EditStep.Take) => KeyEvent.XGroupDelConsumer,
        _ => null,
    };
}

using Holdfast.Api;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Reads the sample and measures its keys with MEMORY USAGE. It has one small request in flight at a time.</summary>
internal sealed class MemoryScan(GateCall call, LayoutRetry retry, IKeySampler sampler, MemoryAnalysis analysis)
{
    private readonly List<SampledKey> _sample = [];
    private readonly List<SampledKey> _unmeasured = [];
    private readonly BatchBuilder _batch = new();

    /// <summary>Reads one page. Its keys are measured once they fill a batch, or at the end.</summary>
    public async ValueTask<Problem?> StepAsync(CancellationToken cancellation)
    {
        await call.SendAsync(sampler.NextRequest(retry.Layout), cancellation);
        if (call.Reply.Fault != FaultCode.None)
        {
            return await retry.ShouldRetryAsync(call.Reply.Fault, cancellation) ? null : Problem.Of(call.Reply.ToFault());
        }

        _sample.Clear();
        sampler.Take(call.Reply, _sample);
        foreach (SampledKey key in _sample)
        {
            Queue(key);
            if ((_batch.Count == KeySampler.MaxPageKeys || _batch.Bytes >= Limits.PageBytes) && await MeasureAsync(cancellation) is { } bad)
            {
                return bad;
            }
        }

        return sampler.IsDone && _batch.Count > 0 ? await MeasureAsync(cancellation) : null;
    }

    private void Queue(in SampledKey key)
    {
        byte[] body = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(key.Key)];
        new CallBodyWriter(body, Function.MemoryUsage, keys: 1, arguments: 1).Add(key.Key);
        _batch.Add(new Request { Operation = Operation.Query, Key = key.Key, Value = body });
        _unmeasured.Add(key);
    }

    private async ValueTask<Problem?> MeasureAsync(CancellationToken cancellation)
    {
        await call.SendAsync(_batch.ToRequest(_unmeasured[0].Key, anySlot: true), cancellation);
        if (call.Reply.Fault != FaultCode.None)
        {
            return Problem.Of(call.Reply.ToFault());
        }

        ReadOnlySpan<byte> items = call.Payload.Span;
        foreach (SampledKey key in _unmeasured)
        {
            analysis.Cover(key);
            if (BatchItem.TryRead(ref items, out BatchItem item) && new ResultReader(item.Payload).TryRead(out ResultNode size)
                && size.Kind == ResultKind.Integer)
            {
                analysis.Add(key, size.Number);
            }
        }

        _unmeasured.Clear();
        _batch.Reset();
        return null;
    }
}

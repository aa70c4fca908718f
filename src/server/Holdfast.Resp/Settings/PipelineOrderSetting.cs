using Holdfast.Api;

namespace Holdfast.Resp.Settings;

/// <summary>The setting <c>pipeline-order</c>. A value that the cluster stores overrides the one of this process. Thread-safe.</summary>
internal sealed class PipelineOrderSetting(Func<SharedSettings> shared)
{
    private volatile string _own = SharedSettings.StrictOrder;

    /// <summary>The value in effect. Setting it changes only this process's own value.</summary>
    public string Value
    {
        get => shared().Values.GetValueOrDefault(SharedSettings.PipelineOrder, _own);
        set => _own = value;
    }

    /// <summary>Whether pipelined commands keep their order across partitions.</summary>
    public bool IsStrict => Value == SharedSettings.StrictOrder;
}

using Holdfast.Api;

namespace Holdfast.Resp.Changes;

/// <summary>Receives the changes of all partitions from a <see cref="ChangeFeed"/>.</summary>
internal interface IChangeReader
{
    /// <summary>The next change of some partition.</summary>
    void OnChange(in ChangeItem change);

    /// <summary>Changes were lost, or a partition has been out of reach for so long that nobody should wait for them.</summary>
    void OnGap();

    /// <summary>Changes may be seconds late.</summary>
    void OnLate()
    {
    }

    /// <summary>The feed has passed on all that it has for now.</summary>
    void OnPause()
    {
    }
}

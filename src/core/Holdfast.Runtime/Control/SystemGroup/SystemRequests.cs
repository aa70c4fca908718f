using Holdfast.Api;
using Holdfast.Runtime.Control.Libraries;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Settings;
using Holdfast.Runtime.Control.Users;

namespace Holdfast.Runtime.Control.SystemGroup;

/// <summary>
/// The queues of client requests that change group 0. Such a request never goes to the partition that it names: that partition may
/// have lost its leader with the very node that the request is about.
/// </summary>
internal sealed class SystemRequests(UserRequests users, LibraryRequests libraries, SettingRequests settings, PlacementRequests? placement)
{
    public UserRequests Users => users;

    public LibraryRequests Libraries => libraries;

    public SettingRequests Settings => settings;

    /// <summary>Null on a proxy.</summary>
    public PlacementRequests? Placement => placement;

    /// <summary>The queue that handles an operation; null if it is routed to a partition.</summary>
    public SystemRequestQueue? QueueFor(Operation operation) => operation switch
    {
        Operation.Move or Operation.Place => placement,
        Operation.SetUser => users,
        Operation.SetLibraries => libraries,
        Operation.SetSetting => settings,
        _ => null,
    };

    /// <summary>Processes the pending changes of <see cref="SystemRecords"/>.</summary>
    public void ProcessRecordChanges()
    {
        users.Process();
        libraries.Process();
        settings.Process();
    }

    /// <summary>Processes the changes whose replies wait until the other nodes report that they have them.</summary>
    public void OnPeerReport()
    {
        users.Process();
        libraries.Process();
        settings.Process();
    }
}

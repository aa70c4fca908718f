using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Runtime.Control.Libraries;
using Holdfast.Runtime.Control.Users;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.SystemGroup;

/// <summary>The local copy of the users, function libraries and settings that group 0 stores. Any thread may read it.</summary>
internal sealed class SystemRecords
{
    private volatile UserDirectory _users = UserDirectory.Open;
    private volatile FunctionLibraries _libraries = FunctionLibraries.None;
    private volatile SharedSettings _settings = SharedSettings.None;
    private LibraryRecord[] _libraryRecords = [];

    public UserDirectory Users => _users;

    public FunctionLibraries Libraries => _libraries;

    public SharedSettings Settings => _settings;

    /// <summary>The libraries as group 0 stores them, with the ids of recent changes. For the engine's thread only.</summary>
    public LibraryState? StoredLibraries { get; private set; }

    /// <summary>The ids of the latest changes of the access to spaces, oldest first. For the engine's thread only.</summary>
    public ulong[] RecentUserChanges { get; private set; } = [];

    /// <summary>The users as group 0 stores them. For the engine's thread only.</summary>
    public ParsedUsers StoredUsers { get; } = new();

    public void SetUsers(UserState? state)
    {
        RecentUserChanges = state is null ? [] : [.. state.RecentIds];
        _users = StoredUsers.Follow(state);
    }

    public void SetLibraries(LibraryState state)
    {
        StoredLibraries = state;
        _libraries = LibraryRecords.Read(state, _libraries, _libraryRecords);
        _libraryRecords = [.. state.Libraries];
    }

    /// <inheritdoc cref="IEngine.OnSiteChanged"/>
    public Action? OnSiteChanged { get; set; }

    public void SetSettings(SettingState state)
    {
        SiteRole former = _settings.Site;
        _settings = new(state.Version, state.Settings.ToDictionary(setting => setting.Name, setting => setting.Value))
        {
            Site = state.Site is { } site ? new(site.Version, site.IsStandby, site.CopiesUsers, site.Details.Memory) : SiteRole.None,
        };
        if (_settings.Site.Version != former.Version)
        {
            OnSiteChanged?.Invoke();
        }
    }
}

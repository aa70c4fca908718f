namespace Holdfast.Api;

/// <summary>The role of a cluster among the sites that hold the same data (docs/adr/0087).</summary>
/// <param name="Version">Rises with each change; zero for a cluster that never was a standby.</param>
/// <param name="IsStandby">Whether it refuses the writes of clients.</param>
/// <param name="CopiesUsers">Whether a standby's users are those of its primary.</param>
/// <param name="Details">The rest, which only the standby service reads. It may contain a secret.</param>
public sealed record SiteRole(ulong Version, bool IsStandby, bool CopiesUsers, ReadOnlyMemory<byte> Details)
{
    /// <summary>The key of the <see cref="Operation.SetSetting"/> that changes the role.</summary>
    public const string SettingName = "site";

    /// <summary>The <see cref="Request.Writer"/> that passes every fence, for requests that have conditions of their own.</summary>
    public const uint AnyWriter = uint.MaxValue;

    /// <summary>The detail of a <see cref="FaultCode.ReadOnly"/>.</summary>
    public const string ReadOnlyDetail = "this cluster is a standby, which is read-only; write to its primary";

    /// <summary>The role of a cluster that never was a standby.</summary>
    public static SiteRole None { get; } = new(0, IsStandby: false, CopiesUsers: false, Details: default);

    /// <summary>The role that a request of <see cref="ToRequest"/> stores.</summary>
    public static SiteRole Of(in Request request) =>
        new(request.Revision.Value, (request.Argument & 1) != 0, (request.Argument & 2) != 0, request.Value.ToArray());

    /// <summary>The request that stores this role. It fails unless the stored one has the preceding version.</summary>
    public Request ToRequest() => new()
    {
        Operation = Operation.SetSetting,
        Key = "site"u8,
        Revision = new(Version),
        Argument = (IsStandby ? 1 : 0) | (CopiesUsers ? 2 : 0),
        Value = Details.Span,
        Writer = AnyWriter,
    };
}

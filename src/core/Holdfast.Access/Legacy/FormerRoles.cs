namespace Holdfast.Access;

/// <summary>What roles were before there were functions, scripts and channels. Users from that time still have these rules.</summary>
/// <remarks>Delete it once such users need no longer be shown with their role.</remarks>
internal static class FormerRoles
{
    /// <summary>The rules of each role, newest first.</summary>
    public static IReadOnlyList<Dictionary<string, string[]>> Words { get; } =
    [
        Roles.Of(
            reader:
            [
                "+@read", "+@pubsub", "-publish", "-spublish", "+eval_ro", "+evalsha_ro", "+script", "-script|flush", .. Roles.Common,
            ],
            writer: ["+@read", "+@write", "+@pubsub", "+@scripting", .. Roles.Common]),
        Roles.Of(
            reader: ["+@read", "+@pubsub", "-publish", "-spublish", .. Roles.Common],
            writer: ["+@read", "+@write", "+@pubsub", .. Roles.Common]),
        Roles.Of(reader: ["+@read", .. Roles.Common], writer: ["+@read", "+@write", .. Roles.Common]),
    ];
}

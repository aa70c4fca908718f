using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.EtcdSnapshot;

/// <summary>
/// The buckets in which etcd stores its authentication.
/// <code>
/// auth       authEnabled: one byte; authRevision: u64; holdfastNeedsLogin: one byte, which etcd ignores
/// authUsers  name: a User with its name (1), roles (3) and options (4)
/// authRoles  name: a Role with its name (1) and permissions (2), each with a type (1), key (2) and range end (3)
/// </code>
/// </summary>
internal static class AuthBuckets
{
    public const string State = "auth";
    public const string Users = "authUsers";
    public const string Roles = "authRoles";

    private static ReadOnlySpan<byte> EnabledKey => "authEnabled"u8;

    private static ReadOnlySpan<byte> NeedsLoginKey => "holdfastNeedsLogin"u8;

    /// <summary>Whether an entry of the bucket <see cref="State"/> says that clients have to log in.</summary>
    public static bool RequiresLogin(BoltEntry entry) =>
        (entry.Key.Span.SequenceEqual(EnabledKey) || entry.Key.Span.SequenceEqual(NeedsLoginKey)) && entry.Value.Span is not [0];

    public static void Write(BoltWriter bolt, SnapshotAccess access)
    {
        if (access.EnablesAuth)
        {
            bolt.Add(EnabledKey, [1]);
            bolt.Add("authRevision"u8, [0, 0, 0, 0, 0, 0, 0, 1]);
        }

        if (access.NeedsLogin)
        {
            bolt.Add(NeedsLoginKey, [1]);
        }

        bolt.EndBucket(State);
        WriteBucket(bolt, Roles, access.Roles.Select(static role => (role.Name, role.Permissions.Select(FieldOf))));

        // Empty options let 'etcdctl user passwd' set a password.
        WriteBucket(bolt, Users, access.Users.Select(static user =>
            (user.Name, user.Roles.Select(static role => Field(3, Encoding.UTF8.GetBytes(role))).Append(Field(4, [])))));
    }

    private static void WriteBucket(BoltWriter bolt, string bucket, IEnumerable<(string Name, IEnumerable<byte[]> Fields)> entries)
    {
        var order = Comparer<byte[]>.Create(static (a, b) => a.AsSpan().SequenceCompareTo(b));
        foreach ((byte[] name, IEnumerable<byte[]> fields) in entries
            .Select(static entry => (Key: Encoding.UTF8.GetBytes(entry.Name), entry.Fields)).OrderBy(static entry => entry.Key, order))
        {
            var message = new ArrayBufferWriter<byte>();
            foreach (byte[] field in fields.Prepend(Field(1, name)))
            {
                message.Write(field);
            }

            bolt.Add(name, message.WrittenSpan);
        }

        bolt.EndBucket(bucket);
    }

    private static byte[] FieldOf(SpacePermission permission)
    {
        byte type = permission.Access switch { KeyAccess.Read => 0, KeyAccess.Write => 1, _ => 2 };
        return Field(2, [1 << 3, type, .. Field(2, permission.Key.Span), .. permission.End.IsEmpty ? [] : Field(3, permission.End.Span)]);
    }

    private static byte[] Field(int number, ReadOnlySpan<byte> bytes)
    {
        byte[] buffer = new byte[1 + ByteWriter.MaxVarintSize + bytes.Length];
        var field = new ByteWriter(buffer);
        field.Byte((byte)((number << 3) | EtcdSchema.BytesType));
        field.Varint((ulong)bytes.Length);
        field.Bytes(bytes);
        return buffer[..field.Written];
    }
}

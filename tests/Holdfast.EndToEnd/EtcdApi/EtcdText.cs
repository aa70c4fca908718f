using System.Text;
using System.Text.Json.Nodes;

namespace Holdfast.EndToEnd.EtcdApi;

/// <summary>Converts between texts and the bytes of etcd's messages.</summary>
internal static class EtcdText
{
    public static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    public static string Decode(JsonNode? base64) => Encoding.UTF8.GetString(Convert.FromBase64String((string)base64!));
}

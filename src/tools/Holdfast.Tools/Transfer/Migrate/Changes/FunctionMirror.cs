using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Gives a server the libraries of functions that a cluster has. Watches don't show their changes.</summary>
internal static class FunctionMirror
{
    /// <summary>
    /// Loads the libraries that differ, and deletes those that the cluster lacks. Returns why it couldn't; null if it could.
    /// A server at its memory limit refuses to load any, and then keeps all that it has.
    /// </summary>
    /// <param name="cluster">A connection to the cluster.</param>
    /// <param name="server">A connection to a Redis, or to another cluster.</param>
    /// <param name="deletes">False if the server has libraries that the cluster couldn't take.</param>
    /// <param name="fence">The server's fence; null if it has none.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="IOException">A connection was lost.</exception>
    public static async Task<string?> RunAsync(
        RedisLink cluster, RedisLink server, bool deletes, WriteFence? fence, CancellationToken cancellationToken)
    {
        RedisReply here = await cluster.CallAsync(["FUNCTION", "LIST", "WITHCODE"], cancellationToken);
        RedisReply there = await server.CallAsync(["FUNCTION", "LIST", "WITHCODE"], cancellationToken);
        if (here.IsError || there.IsError)
        {
            // Servers before Redis 7 have no functions, which matters only if the cluster has some.
            return here.IsError ? here.Text : here.Items.Count > 0 ? there.Text : null;
        }

        Dictionary<string, byte[]> wanted = LibrariesIn(here);
        Dictionary<string, byte[]> found = LibrariesIn(there);
        bool hasAll = wanted.All(library => library.Value.AsSpan().SequenceEqual(found.GetValueOrDefault(library.Key)));

        // One payload, so that a function can move from one library to another.
        byte[] payload = FunctionDump.Write(wanted.Values.Select(code => (ReadOnlyMemory<byte>)code)).ToArray();
        IEnumerable<RedisWord[]> commands = hasAll
            ? found.Keys.Where(name => deletes && !wanted.ContainsKey(name)).Select(name => (RedisWord[])["FUNCTION", "DELETE", name])
            : [["FUNCTION", "RESTORE", payload, deletes ? "FLUSH" : "REPLACE"]];
        string? error = null;
        foreach (RedisWord[] command in commands)
        {
            error = await WriteFence.WriteAsync(server, fence, command, cancellationToken) ?? error;
        }

        return error;
    }

    /// <summary>The code of each library in a reply to <c>FUNCTION LIST WITHCODE</c>.</summary>
    public static Dictionary<string, byte[]> LibrariesIn(RedisReply list)
    {
        static RedisReply Field(RedisReply library, string name) => library.Items.Chunk(2).First(pair => pair[0].Text == name)[1];
        return list.Items.ToDictionary(library => Field(library, "library_name").Text!, library => Field(library, "library_code").Bytes!);
    }
}

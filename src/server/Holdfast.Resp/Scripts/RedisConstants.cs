using System.Text;
using Holdfast.Lua;
using Holdfast.Resp.Monitoring;

namespace Holdfast.Resp.Scripts;

/// <summary>What <c>redis</c> offers to scripts and to libraries that are loaded alike.</summary>
internal static class RedisConstants
{
    /// <summary>Adds it.</summary>
    public static void Fill(LuaTable redis)
    {
        (string Name, double Value)[] levels = [("LOG_DEBUG", 0), ("LOG_VERBOSE", 1), ("LOG_NOTICE", 2), ("LOG_WARNING", 3)];
        foreach ((string name, double value) in levels)
        {
            redis.Set(name, new LuaValue(value));
        }

        var version = Version.Parse(ServerInfo.RedisVersion);
        redis.Set("REDIS_VERSION", Encoding.ASCII.GetBytes(ServerInfo.RedisVersion));
        redis.Set("REDIS_VERSION_NUM", new LuaValue((version.Major << 16) | (version.Minor << 8) | version.Build));
    }
}

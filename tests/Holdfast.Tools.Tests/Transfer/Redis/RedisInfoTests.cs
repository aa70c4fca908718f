using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Tests.Redis;

public sealed class RedisInfoTests
{
    [Fact]
    public void Commands_databases_and_modules_are_read_as_all_versions_write_them()
    {
        var info = new RedisInfo("""
            # Server
            redis_version:7.0.15
            executable:/usr/bin/a:b
            # Commandstats
            cmdstat_get:calls=12,usec=5,usec_per_call=0.42
            cmdstat_client|id:calls=3,usec=5,usec_per_call=1.60,rejected_calls=0,failed_calls=0
            cmdstat_JSON.SET:calls=1,usec=5,usec_per_call=1.60
            # Modules
            module:name=ReJSON,ver=20000,api=1,filters=0,usedby=[search],using=[],options=[handle-io-errors]
            # Keyspace
            db0:keys=7,expires=2,avg_ttl=0
            db15:keys=1,expires=0,avg_ttl=0,subexpiry=0
            """.ReplaceLineEndings("\r\n"));

        Assert.Equal(("7.0.15", "/usr/bin/a:b", null), (info.Text("redis_version"), info.Text("executable"), info.Text("role")));
        Assert.Equal([("JSON.SET", 1), ("client|id", 3), ("get", 12)], info.Calls.OrderBy(call => call.Key, StringComparer.Ordinal).Select(call => (call.Key, call.Value)));
        Assert.Equal([new DatabaseSize(0, 7, 2), new DatabaseSize(15, 1, 0)], info.Databases);
        Assert.Equal(["ReJSON"], info.Modules);
    }
}

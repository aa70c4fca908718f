using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;

namespace Holdfast.Etcd.Tests;

/// <summary>Short forms of keys and operations. Texts are Latin-1, so that they can hold any byte.</summary>
internal static class Samples
{
    public static ByteString Bytes(string text) => ByteString.CopyFrom(text, Encoding.Latin1);

    public static ByteString Zeros(int count) => UnsafeByteOperations.UnsafeWrap(new byte[count]);

    public static SpaceKeys Keys(string key, string end = "") => new(Bytes(key).Memory, Bytes(end).Memory);

    public static SpacePut Put(string key) => new(Bytes(key).Memory, default);

    public static SpaceDelete Delete(string key, string end = "") => new(Keys(key, end));

    public static SpaceTxn Txn(SpaceOperation[] success, SpaceOperation[]? failure = null) => new([], success, failure ?? []);

    /// <summary>Asserts that an action fails with one of etcd's errors.</summary>
    public static void AssertRefused(string text, Action action, StatusCode code = StatusCode.InvalidArgument)
    {
        Status status = Assert.Throws<RpcException>(action).Status;
        Assert.Equal((code, "etcdserver: " + text), (status.StatusCode, status.Detail));
    }
}

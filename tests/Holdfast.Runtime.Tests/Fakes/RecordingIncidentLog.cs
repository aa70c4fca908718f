using Holdfast.Api;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>Keeps the internal errors that an engine survived.</summary>
internal sealed class RecordingIncidentLog : IIncidentLog
{
    public List<Exception> Errors { get; } = [];

    public void InternalError(string subject, Exception failure) => Errors.Add(failure);

    public void Disconnect(DisconnectReason reason, string client, string? detail) => Assert.Fail("the engine disconnects no client");
}

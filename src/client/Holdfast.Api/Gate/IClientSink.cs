namespace Holdfast.Api;

/// <summary>A sink that serves one client, and can fail without the node.</summary>
public interface IClientSink : IReplySink
{
    /// <summary>
    /// The sink threw, or routing one of its requests did. It gets nothing more, and must end its connection or call, since the outcome
    /// of its open requests is unknown. Called once, on the engine's thread, maybe within <see cref="IRequestSession.Submit"/>.
    /// </summary>
    void OnFailed(Exception failure);
}

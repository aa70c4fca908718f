using Holdfast.Workbench.Processes;

namespace Holdfast.EndToEnd.Harness;

/// <summary>One run of <c>holdfast server</c> or a similar command, whose waits fail the test instead of hanging.</summary>
internal sealed class NodeProcess(ServerProcess process) : IAsyncDisposable
{
    /// <summary>Its output so far.</summary>
    public string Log => process.Output;

    public int Pid => process.Id;

    public bool HasExited => process.HasExited;

    public long ResidentBytes => process.ResidentBytes;

    /// <summary>Starts the program with arguments; <paramref name="wrapper"/> is a command that starts it, such as a tracer.</summary>
    public static NodeProcess Start(IEnumerable<string> arguments, IReadOnlyList<string>? wrapper = null, string? folder = null) =>
        Run([.. wrapper ?? [], .. Repository.Command, .. arguments], folder);

    /// <summary>Starts a command that runs the program in another way.</summary>
    public static NodeProcess Run(string[] command, string? folder = null) => new(new ServerProcess(CommandOf(command, folder)));

    public static ProcessCommand CommandOf(string[] words, string? folder) =>
        new(words[0], words[1..]) { WorkingDirectory = folder, KillsChildren = true };

    /// <summary>Ends it as a crash does: it gets no chance to do anything.</summary>
    public Task KillAsync() => process.KillAsync();

    public Task SignalAsync(string signal) => Tool.SignalAsync(signal, Pid);

    /// <summary>Waits for its end; gives the exit status.</summary>
    public async Task<int> ExitAsync()
    {
        using var bound = new CancellationTokenSource(Patience.Bound);
        try
        {
            return await process.WaitForExitAsync(bound.Token);
        }
        catch (OperationCanceledException late)
        {
            throw new TimeoutException($"process {Pid} did not end\n{Log}", late);
        }
    }

    public ValueTask DisposeAsync() => process.DisposeAsync();
}

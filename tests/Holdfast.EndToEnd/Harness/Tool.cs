using System.Diagnostics;
using System.Globalization;
using Holdfast.Workbench.Processes;

namespace Holdfast.EndToEnd.Harness;

/// <summary>What a program that ran to its end left.</summary>
internal sealed record Ended(int Status, string Out, string Error)
{
    /// <summary>The output's lines.</summary>
    public string[] Lines => Out.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>This, when the program succeeded.</summary>
    public Ended Succeeded()
    {
        Assert.True(Status == 0, $"status {Status}\n{Out}\n{Error}");
        return this;
    }
}

/// <summary>Runs programs to their end.</summary>
internal static class Tool
{
    /// <summary>Whether the program is installed.</summary>
    public static bool Has(string name) => Find(name) is not null;

    /// <summary>Where the program is; null when it is not installed.</summary>
    public static string? Find(string name) =>
        (Environment.GetEnvironmentVariable("PATH") ?? string.Empty).Split(':').Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    /// <summary>Runs a program; one that hangs is ended, and fails the test.</summary>
    public static async Task<Ended> RunAsync(
        string program, IEnumerable<string> arguments, string? input = null, string? folder = null, TimeSpan? patience = null)
    {
        using Process process = Start(program, arguments, folder);
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> error = process.StandardError.ReadToEndAsync();
        if (input is not null)
        {
            await process.StandardInput.WriteAsync(input);
        }

        process.StandardInput.Close();
        return await EndOfAsync(process, output, error, patience);
    }

    /// <summary>Runs <c>holdfast</c> with arguments, against the endpoint in its environment.</summary>
    public static Task<Ended> HoldfastAsync(string[] arguments, string? input = null, TimeSpan? patience = null) =>
        RunAsync(Repository.Command[0], [.. Repository.Command[1..], .. arguments], input, patience: patience);

    /// <summary>Starts <c>holdfast</c>, or another version of it, with all its streams redirected.</summary>
    public static Process StartHoldfast(string[] arguments, string? program = null) =>
        Process.Start(ProcessCommand.OfFile(program ?? Repository.Program).Append(arguments).StartInfo())!;

    /// <summary>Waits for a program and what it says.</summary>
    public static async Task<Ended> EndOfAsync(Process process, Task<string> output, Task<string> error, TimeSpan? patience = null)
    {
        using var bound = new CancellationTokenSource(patience ?? Patience.Bound);
        try
        {
            await process.WaitForExitAsync(bound.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            Assert.Fail($"'{process.StartInfo.FileName}' did not end\n{await output}\n{await error}");
        }

        return new Ended(process.ExitCode, await output, await error);
    }

    /// <summary>Starts a program with all its streams redirected.</summary>
    public static Process Start(string program, IEnumerable<string> arguments, string? folder = null) =>
        Process.Start(new ProcessCommand(program, [.. arguments]) { WorkingDirectory = folder }.StartInfo())!;

    /// <summary>Sends a signal.</summary>
    public static async Task SignalAsync(string signal, int pid) =>
        (await RunAsync("kill", [$"-{signal}", pid.ToString(CultureInfo.InvariantCulture)])).Succeeded();
}

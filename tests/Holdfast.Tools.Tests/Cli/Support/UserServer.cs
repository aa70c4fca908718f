using System.Collections.Concurrent;
using System.Net;
using System.Text;

namespace Holdfast.Cli.Tests.Support;

/// <summary>A node as far as its users go: notes what it is asked over HTTP, and answers what a test says.</summary>
internal sealed class UserServer : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly int _port = PortRange.Default.FindFree();

    public UserServer()
    {
        _listener.Prefixes.Add($"http://127.0.0.1:{_port}/");
        _listener.Start();
        _ = ServeAsync();
    }

    /// <summary>Where it is, as <c>--endpoint</c> takes it.</summary>
    public string Address => $"127.0.0.1:{_port}";

    /// <summary>What is answered to a method and a path, such as <c>GET /v1/users</c>: one after another, of which the last stays.</summary>
    public ConcurrentDictionary<string, Queue<(int Status, string Body)>> Answers { get; } = new();

    /// <summary>The calls that change something, each with its body.</summary>
    public ConcurrentQueue<string> Changes { get; } = new();

    /// <summary>How the last call logged in.</summary>
    public string? Authorization { get; private set; }

    /// <summary>Sets the next answer to a call.</summary>
    public void Answer(string call, string body, int status = 200) => Answers.GetOrAdd(call, _ => new()).Enqueue((status, body));

    public void Dispose() => _listener.Close();

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                await AnswerAsync(await _listener.GetContextAsync());
            }
        }
        catch (Exception exception) when (exception is HttpListenerException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private async Task AnswerAsync(HttpListenerContext context)
    {
        Authorization = context.Request.Headers["Authorization"];
        string call = $"{context.Request.HttpMethod} {context.Request.RawUrl}";
        using var reader = new StreamReader(context.Request.InputStream, Encoding.UTF8);
        string asked = await reader.ReadToEndAsync();
        if (context.Request.HttpMethod != "GET")
        {
            Changes.Enqueue($"{call} {asked}".TrimEnd());
        }

        (int status, string body) = Answers.TryGetValue(call, out Queue<(int, string)>? answers) && answers.Count > 0
            ? answers.Count > 1 ? answers.Dequeue() : answers.Peek()
            : (404, """{"code":"not-found","detail":"there is no such user"}""");
        context.Response.StatusCode = status;
        await context.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(body));
        context.Response.Close();
    }
}

using System.Globalization;
using System.Text.Json;

namespace Swim.Conformance.Tests.Programs;

/// <summary>One program, the scripted cluster that drives it, and a temporary folder for its files.</summary>
internal sealed class Session(ScriptedCluster cluster) : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim-conformance-");
    private TestProgram? _program;
    private WorkerStream? _stream;

    public ScriptedCluster Cluster => cluster;

    /// <summary>Gets the program's environment variables, which a case can change before it starts the program.</summary>
    public Dictionary<string, string> Environment { get; } = new() { ["SWIM_SERVER"] = cluster.Addresses };

    public TestProgram Program => _program ?? throw new InvalidOperationException("Start the program first.");

    /// <summary>Gets the stream that was accepted last.</summary>
    public WorkerStream Stream => _stream ?? throw new InvalidOperationException("Accept a stream first.");

    public string Log => _program?.Log ?? "";

    public bool IsConnected => _stream is { Received.HasEnded: false };

    public Task StartClientAsync(Language language) => StartAsync(language, "client", static _ => Task.Delay(500));

    public Task StartWorkerAsync(Language language, int drainMs = WorkerStream.LongLeaseMs)
    {
        Environment["CONFORMANCE_DRAIN_MS"] = drainMs.ToString(CultureInfo.InvariantCulture);
        return StartAsync(language, "worker", _ => Task.WhenAny(cluster.Nodes.Select(WaitForConnectionAsync)));
        static Task WaitForConnectionAsync(ScriptedNode node) => node.Connections.WaitAsync("a connection", static _ => true);
    }

    public async Task<WorkerStream> AcceptAsync() => _stream = await cluster.AcceptAsync();

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>Replaces a file atomically, as a node does, and returns its path.</summary>
    public string WriteFile(string name, string text)
    {
        File.WriteAllText(PathOf($"{name}.new"), text);
        File.Move(PathOf($"{name}.new"), PathOf(name), overwrite: true);
        return PathOf(name);
    }

    public static Assignment AssignmentOf(string handler, object? arguments)
    {
        var id = Guid.NewGuid().ToString("N");
        return new Assignment
        {
            Tool = handler,
            ArgumentsJson = arguments as string ?? JsonSerializer.Serialize(arguments ?? new object()),
            Namespace = "default",
            WorkflowId = id,
            TaskId = "task",
            Attempt = 1,
            IdempotencyKey = id,
            FencingToken = 1,
            TimeoutMs = 300_000,
            LastAttempt = false,
        };
    }

    /// <summary>Assigns an attempt. Without <paramref name="arguments"/>, the handler gets none.</summary>
    public Attempt Assign(string handler, object? arguments = null, Action<Assignment>? change = null)
    {
        var assignment = AssignmentOf(handler, arguments);
        change?.Invoke(assignment);
        var attempt = new Attempt(this, $"token-{Guid.NewGuid():N}", assignment.WorkflowId);
        Stream.Send(new NodeMessage { Token = attempt.Token, Assignment = assignment });
        return attempt;
    }

    /// <summary>Assigns an attempt of a handler that runs until its gate is opened.</summary>
    public Attempt AssignGated(string handler = "test:wait", long leaseUntilUnixMs = 0) => Assign(handler, change: assignment =>
    {
        assignment.ArgumentsJson = JsonSerializer.Serialize(new { gate = PathOf(assignment.WorkflowId) });
        assignment.LeaseUntilUnixMs = leaseUntilUnixMs;
    });

    /// <summary>Assigns an attempt of a handler that runs until its gate is opened, and waits until the handler has started.</summary>
    public async Task<Attempt> StartGatedAsync(string handler = "test:wait")
    {
        var attempt = AssignGated(handler);
        await Program.WaitForEventAsync("started", attempt.Id);
        return attempt;
    }

    /// <summary>Assigns an attempt, and returns its final message after releasing it.</summary>
    public Task<WorkerMessage> RunAsync(string handler, object? arguments = null) => Assign(handler, arguments).FinishAsync();

    public async ValueTask DisposeAsync()
    {
        if (_program is not null) await _program.DisposeAsync();
        await cluster.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private async Task StartAsync(Language language, string mode, Func<TestProgram, Task> waitForStartup)
    {
        Environment["CONFORMANCE_MODE"] = mode;
        _program = await TestProgram.StartAsync(language, Environment, waitForStartup);
        _ = _program.EndOnExitAsync(cluster.Streams);
    }
}

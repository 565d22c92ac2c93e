using System.Collections.Concurrent;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows;

/// <summary>A workflow method whose body is a lambda of the test.</summary>
public sealed class Scripted(WorkflowContext wf)
{
    public static readonly SwimEvent<int> Number = new("number");

    internal static readonly ConcurrentDictionary<string, Func<WorkflowContext, Task>> Bodies = new();

    public static void AddTo(SwimBuilder swim, Effects effects) => Shop.AddTo(swim, effects).AddTasks<Tools>().AddWorkflows<Scripted>();

    public static void Set(string name, Func<WorkflowContext, Task> body) => Bodies[name] = body;

    /// <summary>Returns the name under which a test calls this body as a child.</summary>
    public static string Child(Func<WorkflowContext, Task> body)
    {
        var name = $"{Guid.NewGuid()}";
        Set(name, body);
        return name;
    }

    [SwimWorkflow("scripted", Version = 3)]
    public async Task<string?> RunAsync(string name)
    {
        var body = Bodies[name](wf);
        await body;
        return (body as Task<string>)?.Result;
    }
}

public sealed record Booking(int Seat, string Guest, string[] Notes);

public sealed class Tools(Effects effects)
{
    [SwimTask("tools:echo", Aliases = ["tools:old-echo"])]
    public int Echo(int value) => value;

    [SwimTask("tools:draw")]
    public Guid Draw() => Guid.NewGuid();

    [SwimTask("tools:note")]
    public void Note(string value, TaskContext? task = null) => effects.Add(task, value);

    [SwimTask("tools:release", Concurrency = 1, ConcurrencyBy = nameof(Booking.Guest))]
    public async Task ReleaseAsync(Booking booking, TaskContext? task = null)
    {
        await Task.Yield();
        effects.Add(task, $"release {booking.Seat} of {booking.Guest}: {string.Join(',', booking.Notes)}");
    }

    [SwimTask("tools:flaky", Attempts = 1)]
    public int Flaky(int value, TaskContext? task = null)
    {
        var isFirst = !effects.Done.Contains($"flaky {value}");
        effects.Add(task, $"flaky {value}");
        return isFirst ? throw new TaskFailedException("DOWN", "It is down.") : value;
    }

    [SwimTask("tools:fail")]
    public void Fail(TaskContext? task = null)
    {
        effects.Add(task, "fail");
        throw new TaskFailedException("DOWN", "It is down.");
    }
}

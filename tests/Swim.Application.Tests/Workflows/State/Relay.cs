using System.Collections.Concurrent;
using System.Text.Json;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows.State;

/// <summary>What a successor has received, with its stored arguments.</summary>
internal sealed record Relayed<T>(T State, string Arguments);

/// <summary>Passes a value through <c>ContinueAs</c> on a test cluster.</summary>
internal static class Relay
{
    public static ConcurrentDictionary<string, object?> Sent { get; } = new();

    public static ConcurrentDictionary<string, object?> Received { get; } = new();

    public static async Task<T> CarryAsync<T>(T state, bool isAlone = false, Action<JsonSerializerOptions>? json = null) =>
        (await RunAsync(state, isAlone, json)).State;

    /// <summary>Passes a value that must block the run, and returns the reason.</summary>
    public static async Task<string> RejectAsync<T>(T state, bool isAlone = false, Action<JsonSerializerOptions>? json = null) =>
        (await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(state, isAlone, json))).Message;

    public static async Task<Relayed<T>> RunAsync<T>(T state, bool isAlone = false, Action<JsonSerializerOptions>? json = null)
    {
        var name = Guid.NewGuid().ToString();
        await using var cluster =
            new SwimTestCluster(swim => swim.AddWorkflows<Relay<T>>().Configure(options => json?.Invoke(options.Json)));
        Sent[name] = state;
        var options = new JobOptions { Headers = new Dictionary<string, string> { ["name"] = name } };
        var first = await cluster.Client.EnqueueAsync<Relay<T>>(relay => relay.SendAsync(isAlone), options);
        await cluster.SettleAsync();
        var input = await cluster.Client.GetInputAsync(new() { WorkflowId = (await first.StatusAsync()).WorkflowId });
        Sent.TryRemove(name, out _);
        Assert.True(Received.TryRemove(name, out var received));
        return new((T)received!, input.InputJson);
    }
}

public sealed class Relay<T>(WorkflowContext wf)
{
    [SwimWorkflow("send")]
    public Task SendAsync(bool isAlone)
    {
        var state = (T)Relay.Sent[wf.Headers["name"]]!;
        if (isAlone) wf.ContinueAs((Relay<T> next) => next.ReceiveAloneAsync(state));
        else wf.ContinueAs((Relay<T> next) => next.ReceiveAsync(state, 1));
        return Task.CompletedTask;
    }

    [SwimWorkflow("receive")]
    public Task ReceiveAsync(T state, int other) => other == 1 ? ReceiveAloneAsync(state) : Task.CompletedTask;

    [SwimWorkflow("receive-alone")]
    public Task ReceiveAloneAsync(T state)
    {
        Relay.Received[wf.Headers["name"]] = state;
        return Task.CompletedTask;
    }
}

/// <summary>Keeps a value where the serializer doesn't see it.</summary>
public class Hidden<T>
{
    private T _content = default!;

    public string Owner { get; set; } = "Ada";

    public T Get() => _content;

    public void Set(T content) => _content = content;
}

public sealed class Item
{
    private int _count;

    public string Name { get; set; } = "";

    public int Counted() => _count;

    public Item Add(int count)
    {
        _count += count;
        return this;
    }
}

public class Shape
{
    public string Color { get; set; } = "";
}

public sealed class Circle(double radius) : Shape
{
    public double Diameter() => 2 * radius;
}

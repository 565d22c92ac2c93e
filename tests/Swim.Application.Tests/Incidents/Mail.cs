using System.Collections.Concurrent;

namespace Swim.Application.Tests.Incidents;

/// <summary>Handlers that record when they start, and that fail while their provider is down.</summary>
public sealed class Mail(SwimClient client)
{
    public ConcurrentQueue<(string What, DateTimeOffset At)> Starts { get; } = new();

    public TimeProvider Time { get; set; } = TimeProvider.System;

    public bool IsDown { get; set; }

    public string[] Sent => [.. Starts.Select(static start => start.What)];

    public int MostStartsIn(int seconds) =>
        Starts.Max(first => Starts.Count(other => other.At >= first.At && other.At < first.At.AddSeconds(seconds - 0.1)));

    [SwimTask("mail:send")]
    public void Send(string what)
    {
        Starts.Enqueue((what, Time.GetUtcNow()));
        if (IsDown) throw new IOException("The provider is down.");
    }

    [SwimTask("mail:slow")]
    public async Task SendSlowly(string what)
    {
        Send(what);
        await (await client.StartAsync("tasks: [{ id: a, tool: 'builtin:delay', arguments: { ms: 5000 } }]")).EndAsync();
    }

    [SwimTask("mail:rated", Rate = "2 per MINUTE", RateBy = "header:tenant's", LimitGroup = "smtp")]
    public void SendRated(string what) => Send(what);

    [SwimTask("sms:rated", Rate = "2/60s", RateBy = nameof(tenant), LimitGroup = "smtp")]
    public void Text(string tenant) => Send(tenant);

    [SwimTask("mail:fair", FairnessBy = nameof(tenant), Concurrency = 1)]
    public Task SendFairly(string tenant) => SendSlowly(tenant);

    [SwimTask("mail:guarded", CircuitBreaker = "smtp", BreakAfter = 2, BreakFor = "10m")]
    public void SendGuarded(string what) => Send(what);

    [SwimTask("mail:agreed", NeedsMajority = true)]
    public void SendAgreed(string what) => Send(what);
}

using System.Collections.Concurrent;

namespace Swim.Application.Tests;

public sealed record Receipt(int Order, string Locale);

public sealed record Letter(string To, string Text);

/// <summary>What the handlers of a test have done, and when.</summary>
public sealed class Journal
{
    private readonly ConcurrentQueue<(string Text, DateTimeOffset At)> _lines = new();

    public TimeProvider Time { get; set; } = TimeProvider.System;

    public IReadOnlyList<string> Lines => [.. _lines.Select(static line => line.Text)];

    public IReadOnlyList<DateTimeOffset> Times => [.. _lines.Select(static line => line.At)];

    public void Add(string text) => _lines.Enqueue((text, Time.GetUtcNow()));
}

public class Mailer(Journal journal)
{
    [SwimTask("mail:send", Aliases = ["mail:deliver"])]
    public Task<Receipt> Send(int orderId, string locale = "en", CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        journal.Add($"send {orderId} {locale}");
        return Task.FromResult(new Receipt(orderId, locale));
    }

    [SwimTask("mail:write")]
    public void Write(Letter letter) => journal.Add($"write {letter.To} {letter.Text}");

    [SwimTask("mail:list")]
    public string List(IReadOnlyList<string> to, Guid id, DayOfWeek? day = DayOfWeek.Friday, string? note = null) =>
        $"{journal.Lines.Count} {string.Join('+', to)} {id} {day} {note}";

    [SwimTask("mail:digest")]
    public ValueTask Digest(DateTimeOffset tick)
    {
        journal.Add($"digest {tick:u}");
        return ValueTask.CompletedTask;
    }

    [SwimTask("mail:bounce")]
    public void Bounce()
    {
        journal.Add("bounce");
        throw new IOException("The server is away.");
    }

    [SwimTask("mail:once", Attempts = 1)]
    public void Once() => Bounce();

    [SwimTask("mail:open")]
    public void Open(Uri address) => journal.Add($"open {address}");

    [SwimTask("mail:any")]
    public void Any(int number, object value) => journal.Add($"any {number} {value}");

    public void Unmarked() => journal.Add("unmarked");
}

internal static class Clusters
{
    public static readonly DateTimeOffset Start = new SwimTestOptions().Start;

    /// <summary>With a <see cref="Mailer"/>, and a journal on the virtual clock.</summary>
    public static SwimTestCluster Mailing(out Journal journal, Action<SwimBuilder>? more = null, SwimTestOptions? options = null)
    {
        var lines = journal = new Journal();
        var cluster = new SwimTestCluster(options ?? new SwimTestOptions(), swim =>
        {
            swim.AddTasks<Mailer>().Services.AddSingleton(lines);
            more?.Invoke(swim);
        });
        journal.Time = cluster.Time;
        return cluster;
    }

    public static async Task<WorkflowState> StateAsync(this WorkflowHandle run) => (await run.StatusAsync()).State;

    public static void AssertSoonAfter(DateTimeOffset expected, DateTimeOffset actual) =>
        Assert.InRange(actual, expected, expected.AddSeconds(2));
}

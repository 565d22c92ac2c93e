using System.Diagnostics;
using System.Diagnostics.Metrics;
using Google.Protobuf;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Chores;
using Swim.Client.Handlers;
using AckLevel = Swim.V1.AckLevel;

namespace Swim.EntityFrameworkCore;

/// <summary>
/// Submits the committed rows of an outbox, and deletes each once two disks of the cluster have its workflow. Every instance runs one.
/// No row is ever dropped.
/// </summary>
internal sealed class OutboxRelay<TContext> : Chore
    where TContext : DbContext
{
    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(5);

    private readonly IServiceProvider _services;
    private readonly OutboxLink _link;
    private readonly SwimClient _client;
    private readonly ILogger _log;
    private volatile OldestRow? _oldest;
    private volatile string? _fault;
    private int _faults;

    public OutboxRelay(IServiceProvider services, OutboxLink<TContext> link, SwimClient client, ILoggerFactory loggers)
    {
        (_services, _link) = (services, link);
        (_client, _log) = (client, loggers.CreateLogger("Swim.Outbox"));
        link.Committed += Wake;
        services.GetService<IMeterFactory>()?.Create(AttemptTelemetry.Name).CreateObservableGauge(
            "swim.outbox.oldest",
            () => new Measurement<double>(AgeOf(_oldest).TotalSeconds, KeyValuePair.Create("swim.outbox", (object?)Name)),
            "s", "How long the oldest row of the outbox has waited.");
    }

    // A database that is away is asked less often, since each failure is logged.
    public override TimeSpan Period => TimeSpan.FromSeconds(1 << Math.Min(_faults, 5));

    public override bool Polls => true;

    protected override string? Problem => (_fault, _oldest) switch
    {
        ({ } fault, _) => $"The outbox of {Name} cannot be read: {fault}",
        (_, { } row) when AgeOf(row) >= AgeMax => $"'{row.Name}' has waited in the outbox of {Name} since {SinceOf(row):u}. {row.Error}",
        _ => null,
    };

    private static string Name => typeof(TContext).Name;

    public override async Task<TimeSpan?> RunAsync(CancellationToken cancel)
    {
        try
        {
            var scope = _services.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                var again = await RelayAsync(TableIn(scope.ServiceProvider), cancel).ConfigureAwait(false);
                (_fault, _faults) = (null, 0);
                return again;
            }
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // Providers and the application's own context may throw anything.
            if (_fault != fault.Message && !cancel.IsCancellationRequested) OutboxLog.Unreadable(_log, Name, fault);
            (_fault, _faults) = (fault.Message, _faults + 1);
            return null;
        }
    }

    private static DateTimeOffset SinceOf(OldestRow row) => DateTimeOffset.UnixEpoch.AddMilliseconds(row.CreatedUnixMs);

    // Null where its request cannot be read.
    private static Submission? SubmissionOf(SwimOutboxRow row)
    {
        try
        {
            return new Submission(V1.SubmitWorkflowRequest.Parser.ParseFrom(row.Request))
            {
                Name = row.Name,
                Aliases = row.Aliases.Split(' ', StringSplitOptions.RemoveEmptyEntries),
                HasBusinessKey = row.HasBusinessKey,
                Trace = new TraceHeaders(row.TraceParent, row.TraceState),
            };
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static string? WhyKept(BatchResult result) => !result.IsStored ? $"{result.Error.Code}: {result.Error.Message}"
        : result.Workflow.Acked >= AckLevel.K ? null
        : $"Workflow {result.Workflow.Id} is not on two disks of the cluster yet.";

    private TimeSpan AgeOf(OldestRow? row) => row is null ? TimeSpan.Zero : _client.Surroundings.Time.GetUtcNow() - SinceOf(row);

    private OutboxTable TableIn(IServiceProvider scope)
    {
        _link.RelayScope = scope;
        return new OutboxTable(scope.GetRequiredService<TContext>(), _client.Surroundings.Time);
    }

    // A long round ends early, so that the age of the oldest row stays current.
    private async Task<TimeSpan?> RelayAsync(OutboxTable table, CancellationToken cancel)
    {
        var begun = Stopwatch.GetTimestamp();
        var due = await table.FirstDueAsync(cancel).ConfigureAwait(false);
        while (due <= table.NowMs && Stopwatch.GetElapsedTime(begun) < RoundMax)
        {
            await RelayBatchAsync(table, cancel).ConfigureAwait(false);
            due = await table.FirstDueAsync(cancel).ConfigureAwait(false);
        }

        _oldest = due is null ? null : await table.OldestAsync(cancel).ConfigureAwait(false);
        return due is null ? null : TimeSpan.FromMilliseconds(Math.Clamp(due.Value - table.NowMs, 0, int.MaxValue));
    }

    private async Task RelayBatchAsync(OutboxTable table, CancellationToken cancel)
    {
        var rows = await table.ClaimAsync(cancel).ConfigureAwait(false);
        var errors = await SubmitAsync(rows, cancel).ConfigureAwait(false);
        await table.DeleteAsync([.. rows.Where((_, at) => errors[at] is null).Select(static row => row.Id)], cancel).ConfigureAwait(false);
        foreach (var (row, error) in rows.Zip(errors).Where(static one => one.Second is not null))
        {
            if (int.IsPow2(row.Failures + 1)) OutboxLog.Kept(_log, row.Name, row.Id, error!);
            await table.PutOffAsync(row, error!, cancel).ConfigureAwait(false);
        }
    }

    // Gives for each row why it has to stay.
    private async Task<string?[]> SubmitAsync(List<SwimOutboxRow> rows, CancellationToken cancel)
    {
        var submissions = rows.ConvertAll(SubmissionOf);
        var batch = _client.NewBatch();
        foreach (var submission in submissions.OfType<Submission>()) batch.Add(submission);
        var results = new Queue<BatchResult>(await batch.SubmitAsync(cancel).ConfigureAwait(false));
        return [.. submissions.Select(submission => submission is null ? "Its request is damaged." : WhyKept(results.Dequeue()))];
    }
}

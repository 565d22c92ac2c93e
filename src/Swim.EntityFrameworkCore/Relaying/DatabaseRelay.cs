using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Chores;
using AckLevel = Swim.V1.AckLevel;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Submits the committed rows of one database, and deletes each once two disks of the cluster have its workflow. Every instance runs one.
/// No row is ever dropped.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Its loop may outlive its retirement, and the source holds no timer.")]
internal sealed class DatabaseRelay(IServiceProvider services, OutboxSetup setup, string? tenant, RelayDirectory directory, ILogger log)
    : Chore
{
    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(5);

    private readonly SwimClient _client = services.GetRequiredService<SwimClient>();
    private readonly CancellationTokenSource _retired = new();
    private volatile OldestRow? _oldest;
    private volatile string? _fault;
    private int _faults;
    private bool _hasCheckedIsolation;

    // A database that is away is asked less often, since each failure is logged.
    public override TimeSpan Period => setup.Options.PollInterval + TimeSpan.FromSeconds((1 << Math.Min(_faults, 5)) - 1);

    public TimeSpan OldestAge => AgeOf(_oldest);

    /// <summary>True until it has told the directory which database it reads, or has failed to find out.</summary>
    public bool IsStarting => _fault is null && !directory.Has(this);

    public string? Trouble => Problem;

    protected override string? Problem => (_fault, _oldest) switch
    {
        ({ } fault, _) => $"The outbox of {Name} cannot be read: {fault}",
        (_, { } row) when AgeOf(row) >= AgeMax => $"'{row.Name}' has waited in the outbox of {Name} since {SinceOf(row):u}. {row.Error}",
        _ => null,
    };

    private string Name => tenant is null ? setup.Context.Name : $"{setup.Context.Name} for the tenant '{tenant}'";

    /// <summary>Ends its loop, because its tenant is no longer listed.</summary>
    public void Retire()
    {
        _ = _retired.CancelAsync();
        directory.Remove(this);
    }

    public override async Task RepeatAsync(CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping, _retired.Token);
        await base.RepeatAsync(over.Token).ConfigureAwait(false);
        directory.Remove(this);
    }

    public override async Task<TimeSpan?> RunAsync(CancellationToken cancel)
    {
        try
        {
            var scope = services.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                var db = RelayScopes.ContextIn(scope.ServiceProvider, setup, tenant);
                directory.Set(this, DatabaseName.Of(db));
                var again = await RelayAsync(db, cancel).ConfigureAwait(false);
                (_fault, _faults) = (null, 0);
                return again;
            }
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // Providers and the application's own context may throw anything.
            if (_fault != fault.Message && !cancel.IsCancellationRequested) OutboxLog.Unreadable(log, Name, fault);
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
                Aliases = (row.Aliases ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries),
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

    // It is tried only once, so that a login which may not read the setting still relays.
    private async Task CheckIsolationAsync(DbContext db, CancellationToken cancel)
    {
        _hasCheckedIsolation = true;
        if (await OutboxProbe.DoReadersWaitAsync(db, cancel).ConfigureAwait(false)) OutboxLog.ReadersWait(log, Name);
    }

    // A long round ends early, so that the age of the oldest row stays current.
    private async Task<TimeSpan?> RelayAsync(DbContext db, CancellationToken cancel)
    {
        if (!_hasCheckedIsolation) await CheckIsolationAsync(db, cancel).ConfigureAwait(false);
        var table = new OutboxTable(db, _client.Surroundings.Time);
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
            if (int.IsPow2(row.Failures + 1)) OutboxLog.Kept(log, row.Name, row.Id, error!);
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

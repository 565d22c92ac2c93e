using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Swim.Client.Handlers;
using Swim.Client.Workflows.Escapes;
using Swim.Client.Workflows.Replay;
using Swim.V1;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Serving;

/// <summary>Reads one page of a run's journal from the node.</summary>
internal delegate Task<JournalPage> JournalReader(ReadJournal read);

/// <summary>
/// Runs the attempts of workflow methods in a worker. Each attempt asks for one decision, which is one resumption of the method. The runner
/// takes the run's instance from the cache or creates one, replays the stored decisions that it is missing, and returns the new decision or
/// the reason why the run is blocked.
/// </summary>
internal sealed class WorkflowRunner(HandlerTable handlers, ILoggerFactory loggers, IMeterFactory meters)
{
    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(30);

    private readonly WorkflowEnvironment _environment = new(handlers, loggers);

    // Labels: swim.tool
    private readonly Counter<long> _replayed = meters.Create(AttemptTelemetry.Name).CreateCounter<long>(
        "swim.workflow.replayed", "{decision}",
        "Stored decisions of workflow methods that were replayed because this process didn't have them in memory.");

    public InstanceCache Cache { get; init; } = new();

    public EscapeTracking Escapes { get; init; } = new(handlers, WorkflowEnvironment.LogOf(loggers), RuntimeMembers.Current);

    public CodeWatchdog Watchdog { get; init; } = new(TimeSpan.FromSeconds(10));

    /// <summary>
    /// Gets or sets whether each run is also replayed from its start, at decisions 1, 2, 4 and so on and when it finishes. A test cluster
    /// sets this to detect nondeterministic code.
    /// </summary>
    public bool ChecksReplay { get; set; }

    /// <inheritdoc cref="WorkflowEnvironment.StepsOfLongRun"/>
    public int StepsOfLongRun
    {
        get => _environment.StepsOfLongRun;
        set => _environment.StepsOfLongRun = value;
    }

    public bool Handles(Assignment task) => task.Decide is not null || handlers[task.Tool].Declared.IsWorkflow;

    public async Task<WorkerMessage> DecideAsync(Assignment task, JournalReader journal, CancellationToken stop)
    {
        if (FindKindMismatch(task) is { } reason) return Failure("INVALID_WORKFLOW", reason);
        await Escapes.StartAsync().ConfigureAwait(false);
        stop.ThrowIfCancellationRequested();
        var cached = Cache.Take(new RunKey(task.Namespace, task.WorkflowId));
        if (CheckVersion(task.Tool, task.Decide.Needs) is { } tooOld) return Blocked(task, tooOld);
        var instance = await CatchUpAsync(task.Decide.After == 0 ? null : cached, task, journal, stop).ConfigureAwait(false);
        if (instance is null) return new WorkerMessage { Stopped = true };

        while (instance.Steps.Renames.Unsettled is { Count: > 0 } unsettled && instance.Scheduler.BlockReason is not { IsStuck: true })
        {
            var (member, renamed) = unsettled.GetAt(0);
            var trial = NewInstance(task, [.. instance.Versions.Assumed], member);
            if (await ReplayMissingAsync(trial, task, journal, stop).ConfigureAwait(false) is not { } tried)
                return new WorkerMessage { Stopped = true };
            if (tried.Scheduler.BlockReason is not { IsMismatch: true }) return Blocked(task, renamed);
            unsettled.Remove(member);
        }

        DecisionAnswer? answer = null;
        await Watchdog.RunAsync(instance, () => answer = instance.Decide(task.Decide)).ConfigureAwait(false);

        // The exception has ended this instance, so the decision is made again from a replay, without the request.
        if (instance.FaultyHandler is { IsDroppedAfterBug: true, Wait: var wait }
            && instance.Scheduler.BlockReason!.Cause is { } bug and not OutOfMemoryException)
        {
            instance = await CatchUpAsync(null, task, journal, stop).ConfigureAwait(false);
            if (instance is null) return new WorkerMessage { Stopped = true };
            var rejected = RejectedSignal.Failed(wait, bug);
            await Watchdog.RunAsync(instance, () => answer = instance.Decide(task.Decide, rejected)).ConfigureAwait(false);
            if (instance.Scheduler.BlockReason is null) instance.Warnings.OnRejected(wait, bug);
        }

        var blockReason = instance.Scheduler.BlockReason;
        if (blockReason is not null && instance.FaultyHandler is { } faulty)
            blockReason = blockReason.InHandlerOf(instance.Key, faulty.Wait);
        if (blockReason is null && ChecksReplay && (int.IsPow2(instance.DecisionCount) || instance.Scheduler.IsHalted))
            blockReason = await CheckReplayAsync(task, answer!, journal, stop).ConfigureAwait(false) ?? instance.Scheduler.BlockReason;
        if (blockReason is not null) return Blocked(task, blockReason);

        if (!instance.Scheduler.IsHalted) Cache.Put(instance);
        else if (!await TryAddUnusedAsync(instance, task, answer!, journal, stop).ConfigureAwait(false))
            return new WorkerMessage { Stopped = true };
        return new WorkerMessage { Decided = answer };
    }

    /// <summary>Replays a whole journal without making a new decision. Returns the reason why its run would be blocked, or null.</summary>
    public async Task<BlockReason?> CheckAsync(JournalFile journal, bool acceptsChangedDelays)
    {
        await Escapes.StartAsync().ConfigureAwait(false);
        var run = journal.Run;
        if (CheckVersion(run.Tool, journal.Decisions.Select(static decision => decision.Needs).DefaultIfEmpty().Max()) is { } tooOld)
            return tooOld;
        var task = new Assignment { Namespace = run.Namespace, WorkflowId = run.WorkflowId, Tool = run.Tool, Headers = { run.Headers } };
        var first = await ReplayAssumingAsync([]).ConfigureAwait(false);
        var best = (await UnguardedChanges.ResolveAsync(first, ReplayAssumingAsync).ConfigureAwait(false))!;
        if (best.MayBeBlockedByPoolWork) best = await TryAheadOfPoolAsync(task, [.. journal.Decisions]).ConfigureAwait(false) ?? best;
        return best.Scheduler.BlockReason
            ?? (best.ChangedDelay is { } delay && !acceptsChangedDelays ? BlockReason.ChangedDelay(delay) : null);

        async Task<WorkflowInstance?> ReplayAssumingAsync(int[] changes)
        {
            var instance = NewInstance(task, changes);
            await ReplayAsync(instance, [.. journal.Decisions]).ConfigureAwait(false);
            return instance;
        }
    }

    // The failure is marked as permanent, so that it doesn't trip a circuit breaker. The node retries the decision anyway.
    private static WorkerMessage Failure(string code, string message) =>
        new() { Failure = new AttemptFailure { Code = code, Message = AttemptOutbox.Truncate(message), Permanent = true } };

    private static Decision AsStored(DecisionRequest request, DecisionAnswer answer) => new()
    {
        TimeUnixMs = request.TimeUnixMs,
        Inputs = { request.Inputs },
        Commands = { answer.Commands },
        Version = answer.Version,
        IsolatesSignals = answer.IsolatesSignals,
    };

    private static async Task<JournalPage> ReadAsync(JournalReader journal, ulong after, CancellationToken stop)
    {
        try
        {
            return await journal(new ReadJournal { After = after }).WaitAsync(PageTimeout, stop).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return new JournalPage { Error = "The node does not answer." };
        }
    }

    private WorkerMessage Blocked(Assignment task, BlockReason reason)
    {
        WorkerLog.RunBlocked(_environment.Log, task.WorkflowId, task.Tool, reason.Code, reason.Message, reason.Cause);
        return Failure(reason.Code, reason.Message);
    }

    private BlockReason? CheckVersion(string tool, int requiredVersion) =>
        handlers[tool] is var method && requiredVersion > method.Version
            ? BlockReason.TooOld(method.Origin, method.Version, requiredVersion)
            : null;

    private WorkflowInstance NewInstance(Assignment task, int[] assumed, Values.UnreadMember? onTrial = null) =>
        new(_environment, task) { Versions = { Assumed = assumed }, Steps = { Renames = { OnTrial = onTrial } } };

    private string? FindKindMismatch(Assignment task)
    {
        if (task.Decide is null)
        {
            return $"{task.Tool} is a workflow method, and cannot run as an ordinary task or step. Start it with EnqueueAsync, "
                + "or from a document whose task has 'replay: true'.";
        }

        return handlers[task.Tool].Declared.IsWorkflow
            ? null
            : $"{task.Tool} is an ordinary handler here, but its task has 'replay: true'. Mark the method with [SwimWorkflow].";
    }

    // Returns an instance that has applied all earlier decisions or is blocked. Returns null if the journal can't be read now.
    private async Task<WorkflowInstance?> CatchUpAsync(
        WorkflowInstance? cached, Assignment task, JournalReader journal, CancellationToken stop)
    {
        if (cached?.Scheduler.BlockReason is not null) return cached;
        var first = await ReplayMissingAsync(cached ?? NewInstance(task, []), task, journal, stop).ConfigureAwait(false);
        var best = await UnguardedChanges.ResolveAsync(first, taken => ReplayMissingAsync(NewInstance(task, taken), task, journal, stop))
            .ConfigureAwait(false);
        if (best is not { MayBeBlockedByPoolWork: true }) return best;

        // Held work occupies thread pool threads, so the whole journal is read before the replay starts.
        var decisions = new List<Decision>();
        for (var after = 0UL; after != task.Decide.After; after = decisions[^1].Id)
        {
            if (await ReadPageAsync(task, journal, after, stop).ConfigureAwait(false) is not { } page) return null;
            if (page.FromStart) decisions.Clear();
            decisions.AddRange(page.Decisions);
        }

        return await TryAheadOfPoolAsync(task, decisions).ConfigureAwait(false) ?? best;
    }

    // Replays the journal while all thread pool work is held. A worker that doesn't track escapes may have outrun that work, and its stored
    // decisions are final. Returns null if this replay is blocked too.
    private async Task<WorkflowInstance?> TryAheadOfPoolAsync(Assignment task, List<Decision> decisions)
    {
        var first = await ReplayAssumingAsync([]).ConfigureAwait(false);
        var best = await UnguardedChanges.ResolveAsync(first, ReplayAssumingAsync).ConfigureAwait(false);
        return best?.Scheduler.BlockReason is null ? best : null;

        async Task<WorkflowInstance?> ReplayAssumingAsync(int[] changes)
        {
            var instance = NewInstance(task, changes);
            await Watchdog.RunAsync(instance, () => instance.ReplayAheadOfPool(decisions)).ConfigureAwait(false);
            return instance;
        }
    }

    private async Task<JournalPage?> ReadPageAsync(Assignment task, JournalReader journal, ulong after, CancellationToken stop)
    {
        var page = await ReadAsync(journal, after, stop).ConfigureAwait(false);
        if (page.Decisions.Count > 0 && (page.More || page.Decisions[^1].Id == task.Decide.After)) return page;
        WorkerLog.JournalNotRead(_environment.Log, task.WorkflowId, page.Error.Length > 0 ? page.Error : "The attempt is outdated.");
        return null;
    }

    private async Task<WorkflowInstance?> ReplayMissingAsync(
        WorkflowInstance instance, Assignment task, JournalReader journal, CancellationToken stop)
    {
        while (instance.LastDecisionId != task.Decide.After && instance.Scheduler.BlockReason is null)
        {
            if (await ReadPageAsync(task, journal, instance.LastDecisionId, stop).ConfigureAwait(false) is not { } page) return null;
            if (page.FromStart) instance = NewInstance(task, [], instance.Steps.Renames.OnTrial);
            await ReplayAsync(instance, [.. page.Decisions]).ConfigureAwait(false);
            _replayed.Add(page.Decisions.Count, KeyValuePair.Create<string, object?>("swim.tool", task.Tool));
        }

        return instance;
    }

    private async Task<BlockReason?> ReplayAsync(WorkflowInstance instance, List<Decision> decisions)
    {
        await Watchdog.RunAsync(instance, () => decisions.ForEach(instance.Replay)).ConfigureAwait(false);
        return instance.Scheduler.BlockReason;
    }

    private async Task<BlockReason?> CheckReplayAsync(Assignment task, DecisionAnswer answer, JournalReader journal, CancellationToken stop)
    {
        if (await CatchUpAsync(null, task, journal, stop).ConfigureAwait(false) is not { } replayed) return null;
        return await ReplayAsync(replayed, [AsStored(task.Decide, answer)]).ConfigureAwait(false);
    }

    // Adds the commands that have the unused losers of races compensated or reported. Returns false if the journal can't be read now.
    private async Task<bool> TryAddUnusedAsync(
        WorkflowInstance finished, Assignment task, DecisionAnswer answer, JournalReader journal, CancellationToken stop)
    {
        if (!task.Decide.MayIsolate || answer.Commands is not [.., { Kind: Kind.Return or Kind.Fail or Kind.Cancelled } end]) return true;
        if (finished.Steps.Losers.FindBranches(hasReturned: end.Kind == Kind.Return) is not [_, ..] branches) return true;
        if (await new LoserTrials(ReplayWithoutAsync).FindUnusedAsync(branches).ConfigureAwait(false) is not { } unused) return false;
        var at = answer.Commands.Count - (answer.Commands is [.., { Kind: Kind.Continue }, _] ? 2 : 1);
        foreach (var command in unused) answer.Commands.Insert(at++, command);
        return true;

        async Task<WorkflowInstance?> ReplayWithoutAsync(IReadOnlySet<int> steps)
        {
            var trial = NewInstance(task, [.. finished.Versions.Assumed]);
            trial.Steps.Losers.OnTrial = steps;
            if (await ReplayMissingAsync(trial, task, journal, stop).ConfigureAwait(false) != trial) return null;
            await ReplayAsync(trial, [AsStored(task.Decide, answer)]).ConfigureAwait(false);
            return trial;
        }
    }
}

using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Limits;

/// <summary>A pool whose workers declare limits for their two handlers. It records each attempt that they start.</summary>
internal sealed class LimitedPool(Simulator cluster)
{
    public const string Name = "limited";
    public const string Send = "limited:send";
    public const string Sync = "limited:sync";

    // The workers of other pools have lower indexes.
    private const int FirstWorkerIndex = 200;

    private readonly Dictionary<string, LimitedJob> _jobs = [];
    private readonly List<LimitedWorker> _workers = [];
    private readonly List<LimitedStart> _starts = [];

    /// <summary>Raised after an attempt has been added to <see cref="Starts"/>.</summary>
    public event Action<LimitedStart>? Started;

    public static IReadOnlyList<string> Tools { get; } = [Send, Sync];

    public IReadOnlyList<LimitedWorker> Workers => _workers;

    public IReadOnlyList<LimitedStart> Starts => _starts;

    public IEnumerable<LimitedStart> Running => _starts.Where(static start => start.Attempt.Result is null);

    /// <summary>The handler whose attempts fail at present, or null.</summary>
    public string? FailingTool { get; set; }

    /// <summary>Draws a declaration for each handler. The handlers may share their limits as a group.</summary>
    public static Func<string, HandlerLimits?> DrawLimits(Prng prng)
    {
        string[] rates = ["2/1s", "5/1s", "2/2s", "6/2s", "5/5s"];
        var isGroup = prng.Chance(300);
        var first = Draw(isGroup ? $"{HandlerLimits.GroupPrefix}all" : Send);
        var second = isGroup ? first : Draw(Sync);
        return tool => tool == Send ? first : second;

        HandlerLimits Draw(string name)
        {
            var limits = new HandlerLimits(name) { IsEnforced = true, FairnessBy = DrawBy() };
            if (prng.Chance(750)) limits = limits with { Concurrency = 1 + prng.Next(4), ConcurrencyBy = DrawBy() };
            return prng.Chance(650) ? limits with { Rate = rates[prng.Next(rates.Length)], RateBy = DrawBy() } : limits;
        }

        string DrawBy() => prng.Chance(500) ? LimitedJob.ByTenant : "";
    }

    /// <summary>Starts a worker. Without a <paramref name="home"/>, it tries all nodes in turn.</summary>
    public LimitedWorker AddWorker(Func<string, HandlerLimits?> limitsOf, int slots, SimNode? home = null)
    {
        _workers.Add(new LimitedWorker(cluster, this, FirstWorkerIndex + _workers.Count, limitsOf, slots, home));
        return _workers[^1];
    }

    /// <summary>Makes a job known to the handlers, and returns its document.</summary>
    public byte[] Register(LimitedJob job)
    {
        _jobs.Add(job.Name, job);
        return job.ToDocument();
    }

    public ToolOutcome Run(LimitedWorker worker, SimAttempt attempt)
    {
        var job = _jobs[(string)JsonNode.Parse(attempt.Assignment.Dispatch.Arguments.Span)!["value"]!["effect"]!];
        var start = new LimitedStart(job, worker, attempt, cluster.Elapsed, Fails: job.Tool == FailingTool);
        _starts.Add(start);
        Started?.Invoke(start);
        var duration = TimeSpan.FromMilliseconds(job.Ms);
        return start.Fails
            ? ToolOutcome.Failed("UNAVAILABLE", "", retryable: true) with { Delay = duration }
            : ToolOutcome.Succeeded(null, duration);
    }
}

/// <summary>An attempt that a worker of <see cref="LimitedPool"/> has started.</summary>
internal sealed record LimitedStart(LimitedJob Job, LimitedWorker Worker, SimAttempt Attempt, TimeSpan At, bool Fails);

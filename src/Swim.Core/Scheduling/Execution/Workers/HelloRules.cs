using System.Text;
using Swim.Core.Contract;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Validates a <c>WorkerHello</c>, the first message of a worker. The host checks it before it passes the message to <c>SchedulerCore</c>.
/// </summary>
internal static class HelloRules
{
    /// <summary>The maximum number of pools that one worker serves.</summary>
    public const int PoolsMax = 64;

    /// <summary>The maximum number of handlers that one worker has.</summary>
    public const int HandlersMax = 1_000;

    /// <summary>The maximum total length of the argument schemas in one pool.</summary>
    public const int SchemasLengthMax = 256 * 1024;

    private const int IdLengthMax = 128;
    private const int SlotsMax = 10_000;
    private const int TokensMax = 20_000;

    /// <summary>Returns a message for each error in the hello. If there are none, it can be passed to the core.</summary>
    /// <remarks>A worker that <paramref name="declaresSchedules"/> needs no pool.</remarks>
    public static IEnumerable<string> FaultsIn(WorkerHello hello, bool declaresSchedules = false)
    {
        if (hello.Id.Length is 0 or > IdLengthMax || hello.Id.Any(char.IsControl))
            yield return $"The worker's ID must have 1 to {IdLengthMax} characters in one line.";
        if (hello.Pools.Count > PoolsMax || (hello.Pools.Count == 0 && !declaresSchedules))
            yield return $"A worker must serve 1 to {PoolsMax} pools.";
        if (hello.Pools.DistinctBy(static pool => pool.Pool).Count() < hello.Pools.Count) yield return "A pool is named twice.";
        if (hello.Pools.Sum(static pool => pool.Handlers.Count) > HandlersMax) yield return $"A worker can have {HandlersMax} tasks.";
        if (hello.TotalSlots is < 0 or > SlotsMax) yield return $"total_slots must be 1 to {SlotsMax}, or 0 for no limit.";
        if (hello.Tokens.Count > TokensMax) yield return $"A worker can bring {TokensMax} attempts along.";
        if (hello.Capabilities.Count > WorkerTool.CapabilitiesMax || !hello.Capabilities.All(WorkerTool.IsName))
            yield return $"A worker can have {WorkerTool.CapabilitiesMax} capabilities, each of {WorkerTool.NameRule}.";
        foreach (var error in hello.Pools.SelectMany(FaultsIn)) yield return error;
    }

    /// <summary>Returns false if the cluster can't store the sensitive paths that a valid hello adds.</summary>
    public static bool HasSpaceForMarks(WorkerHello hello, DeclaredMarks known)
    {
        var marks = hello.Pools.SelectMany(static pool => pool.Handlers)
            .Aggregate(known, static (all, handler) => all.With(new(handler.Tool, SensitivePaths.Join(handler.Sensitive))));
        return marks == known || marks.Count <= DeclaredMarks.CountMax;
    }

    private static IEnumerable<string> FaultsIn(ServedPool pool)
    {
        var name = DocumentPath.Shorten(pool.Pool);
        if (!WorkerTool.IsPool(pool.Pool))
            yield return $"'{name}' cannot be a pool: use {WorkerTool.NameRule}, and none of {string.Join(", ", WorkerTool.Reserved)}.";
        if (pool.Slots is < 1 or > SlotsMax) yield return $"The pool '{name}' must have 1 to {SlotsMax} slots.";
        if (pool.Handlers.Count == 0) yield return $"The pool '{name}' has no tasks.";
        if (pool.Handlers.DistinctBy(static handler => handler.Tool).Count() < pool.Handlers.Count)
            yield return $"The pool '{name}' names a task twice.";
        if (pool.Handlers.Sum(static handler => handler.Schema.Length) > SchemasLengthMax)
            yield return $"The schemas of the pool '{name}' can have {SchemasLengthMax} characters together.";
        if (pool.Handlers.Sum(static handler => handler.Limits?.ArgumentForm.Length ?? 0) > SchemasLengthMax)
            yield return $"The limits of the pool '{name}' depend on arguments with too many members. Base them on simpler arguments.";
        foreach (var error in pool.Handlers.SelectMany(FaultsIn)) yield return error;
    }

    private static IEnumerable<string> FaultsIn(HandlerOffer handler)
    {
        var name = DocumentPath.Shorten(handler.Tool);
        if (!WorkerTool.Is(handler.Tool)) yield return $"'{name}' cannot be a task: name it without its pool, with {WorkerTool.NameRule}.";
        if (handler.Attempts is < 0 or > WorkflowLimits.AttemptsMax)
            yield return $"{name} can have {WorkflowLimits.AttemptsMax} attempts.";
        if (handler.Version < 0) yield return $"The version of {name} must not be negative.";
        if (handler.Limits?.FindError() is { } invalid) yield return $"The limits of {name} are not valid: {invalid}";
        if (handler.Limits?.ArgumentForm is [_, ..] form && ValueForm.Parse(form) is null)
            yield return $"The limits of {name} are not valid: argument_form_json must be a JSON object.";
        if (handler.Sensitive.Sum(static entry => Encoding.UTF8.GetByteCount(entry) + 1L) - 1 > SensitivePaths.BytesMax)
            yield return $"The sensitive entries of {name} can have {SensitivePaths.BytesMax} bytes together. Use * to mark everything.";
        else if (!handler.Sensitive.All(SensitivePaths.IsValidEntry))
            yield return $"Each sensitive entry of {name} must name a member in one line, such as token or cards.number, or be *.";
        if (!IsTimeout(handler.Timeout) || !IsTimeout(handler.HeartbeatTimeout))
            yield return $"The timeouts of {name} must be from 0 to {DurationText.Of(WorkflowLimits.TimeoutMax)}.";
        if (handler.Schema.Length > 0 && JsonDocumentReader.Read(Encoding.UTF8.GetBytes(handler.Schema)).Error is { } error)
            yield return $"The schema of {name} cannot be read as JSON: {error}";
    }

    private static bool IsTimeout(TimeSpan time) => time >= TimeSpan.Zero && time <= WorkflowLimits.TimeoutMax;
}

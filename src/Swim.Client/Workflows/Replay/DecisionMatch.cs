using Swim.V1;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Checks that replayed code does what a stored decision did: that it starts and cancels the same steps, and finishes in the same way. Its
/// messages never contain values, which may be confidential.
/// </summary>
internal static class DecisionMatch
{
    private const int PathLengthMax = 200;

    /// <summary>Assigns the replayed steps their stored numbers. Returns a description of the first difference, or null.</summary>
    public static string? Bind(DecisionDraft made, Decision stored) => BindSteps(made.Opened, stored.Commands, stored.TimeUnixMs)
        ?? CompareCancels(made.Cancelled, stored.Commands)
        ?? CompareEnds(made, stored.Commands);

    /// <summary>Returns a replayed delay whose stored deadline is different, or null. <c>Bind</c> must have been called first.</summary>
    public static Step? FindChangedDelay(DecisionDraft made, Decision stored)
    {
        if (made.Opened.FindAll(static step => step.Name.Length == 0) is not [_, ..] delays) return null;
        var deadlines = stored.Commands.Select(command => (command.Step, Clamp(command.DeadlineUnixMs, stored.TimeUnixMs))).ToHashSet();
        return delays.Find(delay => !deadlines.Contains((delay.Number, Clamp(delay.DeadlineMs, stored.TimeUnixMs))));
    }

    // Raises a past deadline to the decision's time, because that is how journals from before version 0.6 stored it.
    private static long Clamp(long deadlineMs, long nowMs) => deadlineMs == 0 ? 0 : Math.Max(deadlineMs, nowMs);

    private static string? BindSteps(List<Step> opened, IList<DecisionCommand> commands, long nowMs)
    {
        var names = NamesOfAliases(opened);
        var made = opened.ToLookup(step => KeyOf(step.IsCall, step.Name));
        var stored = commands.Where(static command => command.Kind is Kind.Call or Kind.Wait)
            .ToLookup(command => KeyOf(command.Kind == Kind.Call, command.Name));
        Step? added = null;
        var missing = stored.FirstOrDefault(same => !made.Contains(same.Key))?.First();
        foreach (var same in made)
        {
            List<DecisionCommand> partners = [.. stored[same.Key]];
            var left = same.Key.IsCall ? CallMatch.Bind([.. same], partners) : BindWaits([.. same], partners, nowMs);
            if (left is ([var step, ..], [var command, ..])) return $"{step} has {Difference(step.InputJson, command.Json)}";
            added ??= left.Made.FirstOrDefault();
            missing ??= left.Stored.FirstOrDefault();
        }

        if (missing is null) return added is null ? null : $"{added} is new";
        var former = Step.Describe(missing.Kind == Kind.Call, missing.Name, missing.Source);
        return added is null ? $"{former} is missing" : $"{added} stands in place of {former}";

        (bool IsCall, string Name) KeyOf(bool isCall, string name) => (isCall, isCall ? names.GetValueOrDefault(name, name) : name);
    }

    // Maps all names of a handler, including its aliases, to a single name.
    private static Dictionary<string, string> NamesOfAliases(List<Step> opened)
    {
        var names = new Dictionary<string, string>();
        foreach (var step in opened.Where(static step => step.Aliases.Count > 0))
        {
            names.TryAdd(step.Name, step.Name);
            foreach (var alias in step.Aliases) names.TryAdd(alias, names[step.Name]);
        }

        return names;
    }

    // Pairs waits by deadline if both sides have the same deadlines, and otherwise by order. So code may change either the order of delays
    // or their durations.
    private static (List<Step> Made, List<DecisionCommand> Stored) BindWaits(List<Step> made, List<DecisionCommand> stored, long nowMs)
    {
        var earliestMs = stored.Exists(one => one.DeadlineUnixMs > 0 && one.DeadlineUnixMs < nowMs) ? 0 : nowMs;
        long DeadlineOf(Step wait) => Clamp(wait.DeadlineMs, earliestMs);
        if (made.Select(DeadlineOf).Order().SequenceEqual(stored.Select(static one => one.DeadlineUnixMs).Order()))
        {
            made = [.. made.OrderBy(DeadlineOf)];
            stored = [.. stored.OrderBy(static one => one.DeadlineUnixMs)];
        }

        foreach (var (step, command) in made.Zip(stored)) step.Number = command.Step;
        return ([.. made.Skip(stored.Count)], [.. stored.Skip(made.Count)]);
    }

    private static string? CompareCancels(List<Step> made, IList<DecisionCommand> commands)
    {
        var stored = commands.Where(static command => command.Kind == Kind.Cancel).Select(static command => command.Step).ToHashSet();
        if (made.Find(step => !stored.Remove(step.Number)) is { } added) return $"it cancels {added}, which went on";
        return stored.Count > 0 ? $"it no longer cancels step {stored.Min()}" : null;
    }

    private static string? CompareEnds(DecisionDraft draft, IList<DecisionCommand> stored)
    {
        var (made, last) = (draft.End, stored.LastOrDefault());
        var continues = made?.Kind == Kind.Return && draft.Successor is not null;

        // The node replaces a decision to continue if a cancellation has overtaken it.
        if (continues && last?.Kind == Kind.Cancelled) return null;
        if (last?.Kind is not (Kind.Return or Kind.Fail or Kind.Cancelled)) return made is null ? null : "it ends where the run went on";
        if (made?.Kind != last.Kind || made.Code != last.Code) return "it does not end as the run did";
        if (continues != stored is [.., { Kind: Kind.Continue }, _])
            return continues ? "it continues as a new run" : "it no longer continues";
        return Difference(made.Json, last.Json) is { } difference ? $"its result has {difference}" : null;
    }

    private static string? Difference(string made, string stored) => JsonMatch.Difference(JsonMatch.Parse(made), JsonMatch.Parse(stored)) switch
    {
        null => null,
        "" => "another value",
        var path => $"another value for '{RunLimits.Cut(path.TrimStart('.'), PathLengthMax)}'",
    };
}

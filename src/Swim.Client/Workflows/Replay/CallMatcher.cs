using System.Text.Json;
using Swim.V1;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Pairs the calls that a replay makes to one handler with the calls that the same decision stored in the journal. Calls are matched by
/// their arguments, in any order, so that reordering parallel calls doesn't break a replay.
/// </summary>
internal static class CallMatcher
{
    /// <summary>Assigns each matched call its stored step number. Returns the unmatched calls of both sides.</summary>
    public static (List<Step> Made, List<DecisionCommand> Stored) Bind(List<Step> replayed, List<DecisionCommand> stored)
    {
        if (replayed is [var only] && stored is [var onlyStored] && only.InputJson == onlyStored.Json)
        {
            only.Number = onlyStored.Step;
            return ([], []);
        }

        var calls = replayed.ConvertAll(static step => new ReplayedCall(step, JsonMatcher.Parse(step.InputJson)));
        var commands = stored.ConvertAll(static command => new StoredCall(command, JsonMatcher.Parse(command.Json)));
        // Exact matches are paired first. Otherwise, a call that matches loosely could take the partner of another.
        Pair(calls, commands, JsonMatcher.HashOf);
        if (calls.Count == 0 && commands.Count == 0) return ([], []);
        Pair(calls, commands, HashOfSharedValues(calls, commands));
        var unmatched = new List<Step>();
        var rest = new Queue<DecisionCommand>(commands.Select(static entry => entry.Command));
        foreach (var (step, _) in calls)
        {
            if (step.Options!.AcceptChanged && rest.TryDequeue(out var command)) step.Number = command.Step;
            else unmatched.Add(step);
        }

        return (unmatched, [.. rest]);
    }

    private static bool Matches(ReplayedCall call, StoredCall stored) =>
        JsonMatcher.FindDifference(call.Arguments, stored.Arguments) is null;

    // Returns a hash function over the JSON paths that all calls have. Matching calls agree on those, so hashing avoids comparing every
    // pair.
    private static Func<JsonElement, int> HashOfSharedValues(List<ReplayedCall> calls, List<StoredCall> commands)
    {
        var all = calls.Select(static entry => entry.Arguments).Concat(commands.Select(static entry => entry.Arguments));
        var shared = all.SelectMany(static arguments => JsonMatcher.ValuesOf(arguments)).CountBy(static value => value.Path)
            .Where(path => path.Value == calls.Count + commands.Count).Select(static path => path.Key).ToHashSet();
        return arguments => JsonMatcher.ValuesOf(arguments).Where(value => shared.Contains(value.Path))
            .Aggregate(0, static (sum, value) => sum + value.GetHashCode());
    }

    // Pairs each call with the first stored call that has its hash and matches. Both are removed from their lists.
    private static void Pair(List<ReplayedCall> calls, List<StoredCall> commands, Func<JsonElement, int> hashOf)
    {
        var byHash = commands.GroupBy(entry => hashOf(entry.Arguments))
            .ToDictionary(static same => same.Key, static same => new LinkedList<StoredCall>(same));
        var taken = new HashSet<int>();
        calls.RemoveAll(TryTake);
        commands.RemoveAll(entry => taken.Contains(entry.Command.Step));

        bool TryTake(ReplayedCall call)
        {
            var partner = byHash.GetValueOrDefault(hashOf(call.Arguments))?.First;
            while (partner is not null && !Matches(call, partner.Value)) partner = partner.Next;
            if (partner is null) return false;
            partner.List!.Remove(partner);
            call.Step.Number = partner.Value.Command.Step;
            return taken.Add(call.Step.Number);
        }
    }

    private sealed record ReplayedCall(Step Step, JsonElement Arguments);

    private sealed record StoredCall(DecisionCommand Command, JsonElement Arguments);
}

using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Simulation.Flows;

/// <summary>
/// A tool of the simulation alone: <c>builtin:delay</c> with a value that has a <c>mood</c>. It gives a number from 0 to 2 and a short
/// list.
/// </summary>
internal static class ProbeTool
{
    /// <summary>What the answer depends on: the value alone, or the node too. A flaky one fails often, a broken one always.</summary>
    public const string Steady = "steady", Moody = "moody", Flaky = "flaky", Broken = "broken";

    public const string Code = "PROBE_FAILED";

    /// <summary>The answer; null where the arguments are not for it.</summary>
    public static ToolOutcome? Run(int node, JsonObject arguments)
    {
        if (arguments["value"] is not JsonObject value || value["mood"]?.ToString() is not { } mood) return null;
        var prng = new Prng(StableHash.Of(CanonicalJson.Write(value), mood == Steady ? 0 : (ulong)node + 1));
        var takes = TimeSpan.FromMilliseconds(prng.Next(arguments["ms"]!.GetValue<int>()));
        if (prng.Chance(mood switch { Steady => 30, Moody => 150, Flaky => 400, _ => 1_000 }))
            return ToolOutcome.Failed(Code, "As its mood will have it.", retryable: true);
        var list = Enumerable.Range(0, prng.Next(4)).Select(JsonNode (_) => $"{"abc"[prng.Next(3)]}");
        return ToolOutcome.Succeeded(new JsonObject { ["list"] = new JsonArray([.. list]), ["n"] = prng.Next(3) }, takes);
    }
}

using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;
using Swim.Simulation.Lies;
using Swim.Simulation.Methods;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Entities;

/// <summary>The document and the input of an entity's runs, and the names of its signals.</summary>
internal static class EntityDocuments
{
    public const string WorkflowName = "entity";

    /// <summary>The handler of <c>add</c> is synchronous, that of <c>work</c> calls a step, and that of <c>ask</c> replies.</summary>
    public const string Add = "add", Work = "work", Ask = "ask", Close = "close";

    /// <summary>No run waits for this signal, so it is copied along the whole chain.</summary>
    public const string Misspelled = "adds";

    /// <summary>A chain whose name starts with this prefix counts as one piece of work.</summary>
    public const string FollowedPrefix = "followed-";

    public static IReadOnlyList<string> HandledNames { get; } = [Add, Work, Ask, Close];

    public static byte[] OfRun { get; } = MakeRun();

    /// <summary>Makes the input of a run. <paramref name="decision"/> names the decision that continues as this run, if any.</summary>
    public static byte[] InputOf(string chain, int failsPerMille, string decision = "") => CanonicalJson.Write(
        Formula.Fields(("entity", Formula.Fields(("chain", chain), ("fails", failsPerMille), ("decision", decision)))));

    /// <summary>Draws the time until a request's deadline. Many deadlines pass just as the request is stored or handled.</summary>
    public static int DrawTimeoutMs(Prng prng) => 1 + prng.Next(prng.Pick([60, 600, 6_000]));

    private static byte[] MakeRun()
    {
        var arguments = Formula.Fields(("entity", "$INPUT.entity"));
        var method = Formula.Fields(("id", "run"), ("tool", MethodDocuments.Method), ("replay", true), ("arguments", arguments));
        var document = Formula.Fields(("name", WorkflowName), ("tasks", new JsonArray(method)), ("output", "$OUTPUT[run]"));
        return WorkflowGenerator.Canonical(document);
    }
}

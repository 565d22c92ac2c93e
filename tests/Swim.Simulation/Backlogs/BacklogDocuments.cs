using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Backlogs;

/// <summary>The documents of a backlog. A method's tool is named after its <see cref="BacklogKind"/>, which selects its code.</summary>
internal static class BacklogDocuments
{
    public const string Work = "jobs:work", Parent = "jobs:parent", StepTool = "steps:work", Entity = "workflows:entity";

    // This is about the size of an error message, and too large to be stored regardless of the memory.
    public const int ResultBytes = 600;

    private const string Arguments = """ "arguments":{"text":"$INPUT.text"} """;

    public static byte[] Job { get; } = Of($$"""{"id":"run","tool":"{{Work}}",{{Arguments}}}""");

    public static byte[] Reminder { get; } = Delayed("720h");

    public static byte[] OfEntity { get; } = OfMethod(Entity);

    public static byte[] OfStep { get; } = Of($$"""{"id":"step","tool":"{{StepTool}}",{{Arguments}}}""", isStep: true);

    public static byte[] OfChild { get; } =
        Of($$"""{"id":"step","tool":"{{ToolOf(BacklogKind.Enqueues)}}","replay":true,{{Arguments}}}""", isStep: true);

    public static string ToolOf(BacklogKind kind) => $"workflows:{kind}";

    public static byte[] Of(BacklogKind kind) => kind switch
    {
        BacklogKind.Jobs => Job,
        BacklogKind.DelayedJobs => Delayed("20s"),
        BacklogKind.FollowUps => Of($$"""{"id":"run","tool":"{{Parent}}",{{Arguments}},"retry":{"max_attempts":5,"backoff_ms":2000} }"""),
        BacklogKind.Documents => Of(
            $$"""{"id":"loop","foreach":[1,2,3],"tool":"{{StepTool}}","arguments":{"text":""} },"""
            + $$"""{"id":"run","depends_on":["loop"],"tool":"{{Work}}",{{Arguments}}}"""),
        _ => OfMethod(ToolOf(kind)),
    };

    public static byte[] InputOf(int bytes) => Encoding.UTF8.GetBytes($$"""{"text":"{{new string('x', bytes)}}"}""");

    private static byte[] OfMethod(string tool) => Of($$"""{"id":"run","tool":"{{tool}}","replay":true,{{Arguments}}}""");

    private static byte[] Delayed(string delay) => Of(
        $$"""{"id":"wait","wait_for":{"delay":"{{delay}}"} },{"id":"run","depends_on":["wait"],"tool":"{{Work}}",{{Arguments}}}""");

    private static byte[] Of(string tasks, bool isStep = false) => WorkflowGenerator.Canonical(
        JsonNode.Parse($$"""{"name":"backlog","tasks":[{{tasks}}],"output":"$OUTPUT[{{(isStep ? "step" : "run")}}]"}""")!.AsObject(),
        new ReaderOptions { IsStep = isStep });
}

using System.Globalization;
using Swim.V1;

namespace Swim.Chaos;

/// <summary>A kind of workflow that the load submits, and how it must end. A workflow's tag ends with the name of its kind.</summary>
/// <param name="Name">For tags and the scorecard.</param>
/// <param name="Effects">The folders of its effects, below that of its tag; empty for that folder itself.</param>
/// <param name="Tasks">Its tasks and output in YAML.</param>
/// <param name="IsRight">Whether the workflow with this tag has the right result.</param>
internal sealed record Kind(string Name, string[] Effects, Func<Order, string> Tasks, Func<string, Workflow, bool> IsRight)
{
    /// <summary>The task that has the effect in the folder of the tag itself.</summary>
    public const string EffectTask = "effect";

    /// <summary>Waits a moment, has an effect, and answers. Every version of the nodes understands it.</summary>
    public static readonly Kind Plain = new("plain", [""], PlainTasks, IsDone);

    /// <summary>Has its effect only after an event, whose payload it answers.</summary>
    public static readonly Kind Approval = new("approval", [""], ApprovalTasks, IsDone);

    /// <summary>All kinds, which a mixed load submits in turn.</summary>
    public static readonly IReadOnlyList<Kind> All =
    [
        Plain,
        new("loop", ["1", "2", "3"], LoopTasks, static (_, workflow) => workflow.OutputJson == "[2,4,6]"),
        Approval,
        new("saga", ["", "undo"], SagaTasks, IsUndone) { End = WorkflowState.Failed },
        new("worker", [""], WorkerTasks, IsDone),
    ];

    public WorkflowState End { get; private init; } = WorkflowState.Succeeded;

    public static Kind Of(string tag) => All.Single(kind => tag.EndsWith($"-{kind.Name}", StringComparison.Ordinal));

    /// <summary>The name of the load that made the tag.</summary>
    public static string RunOf(string tag) => tag[..tag.IndexOf('-', StringComparison.Ordinal)];

    /// <summary>A name for a load, which no other has.</summary>
    public static string NewRun() => Guid.NewGuid().ToString("N")[..8];

    /// <summary>The folders of all effects of that workflow.</summary>
    public static IEnumerable<string> EffectsOf(string sink, string tag) => Of(tag).Effects.Select(name => Path.Combine(sink, tag, name));

    /// <summary>What most kinds answer, as JSON.</summary>
    public static string DoneOf(string tag) => $"\"{tag} done\"";

    /// <summary>The submission of a load's workflow with that number. Its idempotency key is its tag.</summary>
    public SubmitWorkflowRequest Request(string run, int number, string sink, string consistency)
    {
        var tag = string.Create(CultureInfo.InvariantCulture, $"{run}-{number}-{Name}");
        var tasks = Tasks(new Order(tag, number, Path.Combine(sink, tag), consistency == "majority"));
        return new SubmitWorkflowRequest { IdempotencyKey = tag, Document = $"name: {tag}\nconsistency: {consistency}\n{tasks}" };
    }

    private static bool IsDone(string tag, Workflow workflow) => workflow.OutputJson == DoneOf(tag);

    private static bool IsUndone(string tag, Workflow workflow) => workflow.Rollback is { Undone: 1, Owed: 0, Failed: 0, Unknown: 0 };

    // With a majority the effect lasts long enough that a cut meets runs that are under way.
    private static string PlainTasks(Order order) => $$"""
        tasks:
          - { id: wait, tool: "builtin:delay", arguments: { ms: {{50 + (order.Number * 37 % 750)}} } }
          - { id: {{EffectTask}}, depends_on: [wait], {{Sink.TaskFields(order.Folder, order.IsMajority ? " && sleep 0.4" : "")}} }
          - { id: answer, tool: "builtin:concat", arguments: { values: ["{{order.Tag}}", " done"] }, depends_on: [{{EffectTask}}] }
        output: "$OUTPUT[answer]"
        """;

    private static string LoopTasks(Order order) => $$$"""
        tasks:
          - id: each
            foreach: [1, 2, 3]
            max_concurrency: 2
            tasks:
              - { id: item, {{{Sink.TaskFields(order.Folder + "/${{ $ITEM }}")}}} }
              - { id: twice, depends_on: [item], tool: "builtin:echo", arguments: { value: "${{ 2 * $ITEM }}" } }
            output: $OUTPUT[twice]
        output: $OUTPUT[each]
        """;

    private static string ApprovalTasks(Order order) => $$"""
        tasks:
          - { id: boss, wait_for: { event: {{Approver.Event}} } }
          - { id: {{EffectTask}}, depends_on: [boss], {{Sink.TaskFields(order.Folder)}} }
        output: $OUTPUT[boss].comment
        """;

    private static string SagaTasks(Order order) => $$"""
        tasks:
          - { id: {{EffectTask}}, {{Sink.TaskFields(order.Folder)}}, compensate: { {{Sink.TaskFields(order.Folder + "/undo")}} } }
          - { id: ship, depends_on: [{{EffectTask}}], tool: "builtin:fail", arguments: { message: out of stock } }
        """;

    private static string WorkerTasks(Order order) => $$"""
        tasks:
          - { id: {{EffectTask}}, tool: "{{Worker.Tool}}", arguments: { tag: "{{order.Tag}}", folder: "{{order.Folder}}" } }
        output: $OUTPUT[{{EffectTask}}]
        """;
}

/// <summary>What sets one workflow apart from the others of its kind.</summary>
internal sealed record Order(string Tag, int Number, string Folder, bool IsMajority);

namespace Swim.Core.Workflows;

/// <summary>
/// Handles <c>depends_on</c> entries that name a task in another stage. Such a dependency waits for that whole stage, which may succeed
/// even though the task didn't. This class therefore generates a condition that also tests the task's own state.
/// </summary>
internal sealed class StageDependencies
{
    private static readonly string[] LenientFields = ["when", "run_if", "on_partial_failure"];

    private readonly Dictionary<string, string> _stagePathByTaskId = new(StringComparer.Ordinal);

    public StageDependencies(LocatedNode stages)
    {
        // Without any of these fields, a stage succeeds only if all its tasks do, so no conditions are needed.
        if (!stages.Node.Items.SelectMany(static stage => TasksOf(stage).Append(stage)).Any(IsLenient)) return;
        foreach (var stage in Enumerable.Range(0, stages.Node.Items.Count).Select(stages.Item))
        {
            foreach (var task in TasksOf(stage.Node).Where(task => IdOf(task) != IdOf(stage.Node)))
                _stagePathByTaskId[IdOf(task)] = stage.Path;
        }
    }

    /// <summary>Returns the expression that applies a start rule to the dependencies in other stages, or null if none is needed.</summary>
    public string? ConditionOf(StartRule rule, LocatedNode dependsOn)
    {
        var states = dependsOn.Node.Items.Where(item => IsInOtherStage(item.Value, dependsOn))
            .Select(static item => $"$STATE[{item.Value}]");
        return string.Join(", ", states) is not [_, ..] list ? null : rule switch
        {
            StartRule.AllSucceeded => $"[{list}].all(s, s == 'SUCCEEDED')",
            StartRule.NoneFailed => $"[{list}].all(s, s in ['SUCCEEDED', 'SKIPPED'])",
            _ => null,
        };
    }

    private static bool IsLenient(DocumentNode node) =>
        node.Members.Any(static member => LenientFields.Contains(ObjectFields.ToSnakeCase(member.Name)));

    private static IReadOnlyList<DocumentNode> TasksOf(DocumentNode stage) => FieldOf(stage, "tasks")?.Items ?? [];

    private static string IdOf(DocumentNode node) => FieldOf(node, "id")?.Value ?? "";

    private static DocumentNode? FieldOf(DocumentNode node, string name) =>
        node.Members.FirstOrDefault(member => member.Name == name)?.Value;

    private bool IsInOtherStage(string task, LocatedNode from) =>
        _stagePathByTaskId.TryGetValue(task, out var stage) && !from.Path.StartsWith(stage, StringComparison.Ordinal);
}

using Swim.V1;

namespace Swim.Benchmarks;

/// <summary>Workflows of tasks that depend on nothing.</summary>
internal static class FlatDocument
{
    /// <summary>So many tasks that take so long, and more <paramref name="fields"/> of the workflow.</summary>
    public static SubmitWorkflowRequest Of(int tasks, int ms, string fields)
    {
        var all = Enumerable.Range(0, tasks)
            .Select(at => $$"""{"id":"t{{at}}","arguments":{"ms":{{ms}}},"timeout_ms":3600000,"tool":"builtin:delay"}""");
        return new SubmitWorkflowRequest { Format = "json", Document = $$"""{{{fields}},"tasks":[{{string.Join(',', all)}}]}""" };
    }
}

using System.Text;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Simulation.Workloads;

/// <summary>Writes a workflow anew, so that it needs the next level of the language and gives the same.</summary>
internal static class NextLanguage
{
    /// <summary>The run with the tool of that level in the place of the one that does the same; as it was where it has none.</summary>
    public static ExpectedRun Of(ExpectedRun run)
    {
        var written = Encoding.UTF8.GetString(run.Definition);
        written = written.Replace($"\"tool\":\"{ToolCatalog.Echo}\"", $"\"tool\":\"{ToolCatalog.Trial}\"", StringComparison.Ordinal);
        var definition = WorkflowReader.FromCanonical(Encoding.UTF8.GetBytes(written), ClusterVersion.Trial).Definition!;
        return new ExpectedRun(CanonicalWorkflow.Write(definition), run.Tasks);
    }
}

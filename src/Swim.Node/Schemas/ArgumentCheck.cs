using System.Diagnostics;
using System.Text.Json.Nodes;
using Swim.Core.Pools;
using Swim.Core.Workflows.Tools;

namespace Swim.Node.Schemas;

/// <summary>
/// Validates the task arguments in one workflow document against the JSON Schemas that workers have announced for their tools. Create an
/// instance for each document, because it has one time budget.
/// </summary>
internal sealed class ArgumentCheck(IEnumerable<WorkerGroup> groups)
{
    private const int FaultsMax = 10;

    // Time is limited, because even a small schema can require any amount of work.
    private static readonly TimeSpan Budget = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, List<ArgumentSchema>> _byTool = [];
    private readonly Stopwatch _spent = new();

    /// <summary>
    /// Returns no errors if any version of the tool might accept the arguments. Otherwise, returns the errors for the version that fits
    /// best.
    /// </summary>
    public IReadOnlyList<SchemaFault> FaultsIn(string tool, JsonObject arguments)
    {
        if (!_byTool.TryGetValue(tool, out var schemas)) schemas = _byTool[tool] = SchemasOf(tool);
        if (schemas.Count == 0) return [];
        _spent.Start();
        var fewest = schemas.Select(schema => schema.Check(arguments).Take(FaultsMax).ToList()).MinBy(static faults => faults.Count)!;
        _spent.Stop();
        return fewest;
    }

    // Workers that have disconnected or are stopping count only if there are no others. If any version of the tool has no schema, nothing
    // is validated.
    private List<ArgumentSchema> SchemasOf(string tool)
    {
        var takesTasks = groups.Where(group => group.Has(tool)).ToLookup(static group => group.Slots > 0);
        var schemas = takesTasks[takesTasks.Contains(true)].Select(group => group.SchemaOf(tool)).Distinct().ToList();
        return schemas.Contains("") ? [] : schemas.ConvertAll(schema => new ArgumentSchema(schema, () => _spent.Elapsed < Budget));
    }
}
